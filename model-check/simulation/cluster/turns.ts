/**
 * Scheduling by turns, a form of round-based testing. In each turn only one bare quorum communicates. The turn ends with
 * a torn broadcast, which reaches a minority, and the nodes that missed it form the next quorum. So consecutive quorums
 * overlap in as few nodes as possible, and what those nodes remember decides whether the protocol is safe. A withheld
 * message arrives when it is most easily mistaken for a current one. A broadcast with several messages for one node, such
 * as the batches of a backlog, may instead be truncated, so that the quorum acknowledges only its first part.
 *
 * The schedule knows no protocol. It sees senders, receivers, the types of messages, and the number of disk writes.
 *
 * @module
 */
import { Record } from "effect"
import type { RandomStream, Sample } from "../scheduling/sample.ts"

/** A message between two nodes, which are numbered from 0. */
export interface Message {
  readonly from: number
  readonly to: number
  /** Its method and tags, without its data. */
  readonly type: string
  /** For a response, the type of the message that caused it. */
  respondsTo?: string
  /** Whether its broadcast is more than a retransmission or a heartbeat. */
  isFresh?: boolean
  /** Whether the response to it will be withheld. */
  isMuted?: boolean
  /** Once it has been withheld, the first turn in which it may arrive. */
  due?: number
}

/** A torn broadcast: its first message, and the nodes that it reaches. */
export interface Tear<M> {
  readonly message: M
  readonly reached: ReadonlyArray<number>
  /** If it is truncated, the number of its messages that reach each of these nodes. */
  readonly prefix?: number
}

/** The effects of a schedule. */
export interface Wires<M> {
  deliver(message: M): void
  withhold(message: M): void
  restart(node: number): void
  /** The number of writes to the disk of a node. */
  writes(node: number): number
  /** A turn starts, perhaps after a torn broadcast. */
  started(quorum: ReadonlyArray<number>, tear?: Tear<M>): void
}

/** Probabilities, which each execution draws anew. */
interface Odds<A> {
  /** A fresh broadcast is torn, if a timer or a client has caused it. */
  readonly opening: A
  /** A broadcast is torn, if a message has caused it. */
  readonly reaction: A
  /** A new turn starts before such a broadcast, so that the phases of a round have different quorums. */
  readonly shift: A
  /** A torn broadcast reaches no node at all. */
  readonly total: A
  /** The responses to a torn broadcast are withheld. */
  readonly mute: A
  /** A withheld request follows a fresh one of the same type. */
  readonly competing: A
  /** The receiver of a fresh message restarts. */
  readonly receiver: A
  /** The sender of a torn broadcast restarts. */
  readonly sender: A
}

/** The odds are drawn in this order, on which replay tokens depend. */
const PLAIN = {
  opening: [0],
  reaction: [0.25, 0.6, 0.9],
  shift: [0],
  total: [0],
  mute: [0],
  competing: [0],
  receiver: [0],
  sender: [0],
}

/** As in swarm testing, an execution stresses few kinds of faults, since the others would keep it from getting far. */
const MIXES: ReadonlyArray<Odds<ReadonlyArray<number>>> = [
  { ...PLAIN, competing: [0, 1, 1] },
  { ...PLAIN, reaction: [0.4, 0.6], shift: [0.5, 0.9], total: [0.7], competing: [1] },
  { ...PLAIN, reaction: [0.9], mute: [0.7] },
  { ...PLAIN, opening: [0.4], reaction: [0.1, 0.25], mute: [1], sender: [0, 0.5] },
  { ...PLAIN, opening: [0, 0.25], competing: [1], receiver: [0.4] },
  { ...PLAIN, competing: [0, 1], sender: [0.5] },
]

/** The probability that a broadcast is torn if it is not fresh. */
const REPETITION = 0.5

/** The probability that a broadcast is truncated, if it can be. Each execution draws one. */
const TRUNCATION = [0, 0.5, 1]

interface Node<M> {
  /** The messages to it that are withheld. */
  withheld: Array<M>
  broadcasts: number
  /** The type of its last broadcast, and the number of its disk writes by then. */
  type: string
  writes: number
  wasTruncated?: boolean
  /** Its latest requests of one type to different nodes, each in a step of its own, and the nodes that they reach. */
  series?: { readonly messages: Array<M>; readonly reached: ReadonlyArray<number> | undefined }
}

/** Decides the fate of the messages of one execution. */
export class Turns<M extends Message> {
  /**
   * Whether the first round can decide the whole execution, as in consensus. Then there is no time to learn that a type
   * is sent as a series, and a new type is assumed to be sent like the preceding one.
   */
  isOneShot = false
  readonly nodes: ReadonlyArray<Node<M>>
  readonly #wires: Wires<M>
  readonly #sample: Sample
  readonly #odds: Odds<number>
  /** The maximum number of turns for which a withheld message is ineligible for release. */
  readonly #maxAge: number
  /** Each turn has its own stream, so that shrinking a fault away leaves the draws of later turns as they were. */
  #random: RandomStream
  /** Truncations have their own stream too, so that a replay token without them keeps its schedule. */
  readonly #truncations: RandomStream
  readonly #truncationRate: number
  #quorum: ReadonlyArray<number> = []
  #turn = 0
  /** The broadcasts of other nodes since the quorum's last. Beyond `#patience`, the quorum loses its turn. */
  #silence = 0
  #patience: number
  /** The types that have been sent as a series, and whether their senders included themselves. */
  readonly #serialTypes = new Map<string, boolean>()
  /** The series since the quorum's last broadcast in one step. */
  #series = Infinity

  constructor(size: number, sample: Sample, wires: Wires<M>) {
    const random = this.#random = sample.stream("turns")
    this.#wires = wires
    this.#sample = sample
    this.#odds = Record.map(random.pick(MIXES), (values) => random.pick(values))
    this.nodes = Array.from({ length: size }, () => ({ withheld: [], broadcasts: 0, type: "", writes: 0 }))
    this.#maxAge = random.pick([0, 2])
    this.#patience = 4 * size
    this.#truncations = sample.stream("truncations")
    this.#truncationRate = this.#truncations.pick(TRUNCATION)
    this.#startTurn([])
  }

  /** Is called after the step in which a message was handled. */
  received({ isFresh, to, type }: M): void {
    if (!isFresh) return
    if (this.#strikes(this.#odds.receiver)) this.#wires.restart(to)
    this.#release(to, this.#odds.competing, (other) => other.respondsTo === undefined && other.type === type)
  }

  /** Routes the messages that one node has sent in one step, in which it may have received `cause`. */
  sent(messages: ReadonlyArray<M>, cause: M | undefined): void {
    const [{ from, to }] = messages
    const isBroadcast = messages.some((message) => message.to !== to)
    const isResponse = !isBroadcast && cause?.from === to && cause.respondsTo === undefined
    const isReaction = cause !== undefined
    if (isBroadcast && this.#quorum.includes(from)) this.#series = 0
    if (this.#truncates(messages)) return
    const reached = isBroadcast
      ? this.#broadcast(messages, isReaction, messages.some((message) => message.to === from))
      : (isResponse ? undefined : this.#staggered(messages[0], isReaction)) ?? this.#sideOf(from)
    for (const message of messages) {
      if (isResponse) message.respondsTo = cause.type
      if (isResponse ? !cause.isMuted : reached.includes(message.to)) this.#wires.deliver(message)
      else this.#withhold(message)
    }
  }

  /** Routes the messages of a step if it truncates them. That ends the turn, and the next quorum lacks their sender. */
  #truncates(messages: ReadonlyArray<M>): boolean {
    const [{ from }] = messages
    if (messages.length < 2 || !this.#quorum.includes(from)) return false
    const links = Map.groupBy(messages, ({ to }) => to)
    const reached = this.#quorum.filter((node) => links.has(node))
    const longest = reached.map((node) => links.get(node)!).reduce((a, b) => b.length > a.length ? b : a, [])
    const isBacklog = longest.length > 1 && longest[0].type === longest[1].type
    if (!isBacklog) return false
    const prefix = 1 + this.#truncations.below(longest.length - 1)
    if (!this.#sample.strikes(this.#truncations, this.#truncationRate)) return false
    for (const message of messages) {
      const arrives = reached.includes(message.to) && links.get(message.to)!.indexOf(message) < prefix
      if (arrives) this.#wires.deliver(message)
      else this.#withhold(message)
    }
    this.nodes[from].wasTruncated = true
    this.#silence = 0
    this.#startTurn([], [from], { message: longest[0], reached, prefix })
    return true
  }

  /**
   * A node that calls its peers sequentially, or has a loop for each, spreads a broadcast over several steps. Unless
   * such a series counts as a broadcast, a turn would never end.
   *
   * @returns the nodes that the series of a request reaches, if it counts.
   */
  #staggered(message: M, isReaction: boolean): ReadonlyArray<number> | undefined {
    const { from, to, type } = message
    const node = this.nodes[from]
    const { messages = [], reached } = node.series ?? {}
    if (messages[0]?.type === type && !messages.some((earlier) => earlier.to === to)) {
      messages.push(message)
      this.#serialTypes.set(type, this.#serialTypes.get(type) || messages.some((one) => one.to === from))
      message.isFresh = messages[0].isFresh === true
      message.isMuted = messages[0].isMuted === true
      return reached
    }
    const preceding = this.isOneShot ? this.#serialTypes.get(messages[0]?.type) : undefined
    const includesSender = this.#serialTypes.get(type) ?? preceding
    const counts = includesSender !== undefined && this.#series++ >= 1
    // A later phase reacts to the preceding one, even if that has ended with a failed call instead of a reply.
    const [openingType] = this.#serialTypes.keys()
    const isLaterPhase = preceding !== undefined && type !== openingType && type !== messages[0].type
    node.series = {
      messages: [message],
      reached: counts ? this.#broadcast([message], isReaction || isLaterPhase, includesSender) : undefined,
    }
    return node.series.reached
  }

  /** Returns the nodes that a broadcast reaches. */
  #broadcast(messages: ReadonlyArray<M>, isReaction: boolean, includesSender: boolean): ReadonlyArray<number> {
    const { mute, opening, reaction, sender, shift, total } = this.#odds
    const [{ from, type }] = messages
    const size = this.nodes.length
    const node = this.nodes[from]
    const writes = this.#wires.writes(from)
    const isFresh = node.type !== type || node.writes !== writes
    Object.assign(node, { type, writes, broadcasts: node.broadcasts + 1 })
    for (const message of messages) message.isFresh = isFresh
    // Stale responses matter when the current ones fall short of a quorum.
    const releaseResponses = (rate: number): boolean => this.#release(from, rate, (old) => old.respondsTo === type)
    if (!this.#quorum.includes(from)) {
      // A node outside the quorum takes the turn if it reacts to a message, or if the quorum has long been silent.
      if (!isReaction && ++this.#silence <= this.#patience) {
        releaseResponses(0.5)
        return this.#sideOf(from)
      }
      if (!isReaction) this.#patience += size
      this.#startTurn([from])
    } else if (isReaction && this.#strikes(shift)) this.#startTurn([])
    this.#silence = 0
    const unprompted = isFresh ? opening : REPETITION
    if (!this.#strikes(isReaction ? reaction : unprompted)) return this.#quorum

    // A node that sends nothing to itself has acted on its own broadcast.
    const minority = this.#random.fill(
      this.#strikes(total) ? 0 : (size - 1) >> 1,
      includesSender ? [] : [from],
      this.#quorum,
    )
    const isMuted = !releaseResponses(1) && this.#strikes(mute)
    for (const message of messages) message.isMuted = isMuted
    if (this.#strikes(sender)) this.#wires.restart(from)
    const reached = isMuted && !includesSender
      ? this.#random.fill(minority.length + 1, minority, this.#except([]))
      : minority
    this.#startTurn([], minority, { message: messages[0], reached })
    return reached
  }

  #startTurn(members: ReadonlyArray<number>, excluded: ReadonlyArray<number> = [], tear?: Tear<M>): void {
    this.#random = this.#sample.stream(`turn ${++this.#turn}`)
    const quorum = this.#random.fill((this.nodes.length >> 1) + 1, members, this.#except(excluded))
    // As a fault, the partition of a turn can be shrunk away.
    this.#quorum = this.#strikes(1) ? quorum : this.#except([])
    this.#wires.started(this.#quorum, tear)
  }

  /** Keeps one message per sender, receiver and type. The others are lost. */
  #withhold(message: M): void {
    const { withheld } = this.nodes[message.to]
    message.due = this.#turn + this.#random.below(this.#maxAge + 1)
    message.isMuted = false
    this.#wires.withhold(message)
    const index = withheld.findIndex(({ from, type }) => from === message.from && type === message.type)
    if (index < 0) withheld.push(message)
    else if (this.#random.below(2) === 0) withheld[index] = message
  }

  /** Delivers withheld messages to a node, and returns whether there were any. */
  #release(to: number, rate: number, matches: (message: M) => boolean): boolean {
    const node = this.nodes[to]
    const due = node.withheld.filter((message) => message.due! <= this.#turn && matches(message) && this.#strikes(rate))
    if (due.length === 0) return false
    node.withheld = node.withheld.filter((message) => !due.includes(message))
    for (const message of due) this.#wires.deliver(message)
    return true
  }

  /** The nodes outside the quorum communicate with each other. */
  #sideOf(node: number): ReadonlyArray<number> {
    return this.#quorum.includes(node) ? this.#quorum : this.#except([node, ...this.#quorum])
  }

  #except(nodes: ReadonlyArray<number>): Array<number> {
    return [...this.nodes.keys()].filter((node) => !nodes.includes(node))
  }

  #strikes(rate: number): boolean {
    return this.#sample.strikes(this.#random, rate)
  }
}
