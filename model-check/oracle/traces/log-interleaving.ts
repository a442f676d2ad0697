/**
 * Merges the logs of several machines: searches for an interleaving of their events that is a behaviour of the model.
 *
 * Most steps of different machines commute. So only one log advances from each state, and another is tried there only
 * if a later step reveals a dependency (Flanagan and Godefroid, *Dynamic Partial-Order Reduction for Model Checking
 * Software*, POPL 2005). Likewise, if an event matches several steps, an alternative is tried only if a later step read
 * the difference.
 *
 * @module
 */
import type { CompiledModel, CompiledState } from "../../engine/step/compiled-model.ts"
import type { Written } from "../../engine/step/outcomes.ts"
import type { Instance } from "../../engine/step/transitions.ts"
import type { Expected } from "./expected-event.ts"
import { type Explanation, stepsOf } from "./explanation.ts"
import type { LoggedEvents, NextEvent } from "./logged-events.ts"
import { readField, whereRead } from "./logged-state.ts"

/** All fields. */
const ALL = -1

/** What the events of a log have to do with the state. */
interface Footprint {
  /** The event after the last that was looked at. */
  until: number
  /** Fields that were read. */
  readonly reads: Set<number>
  /** Fields that were written. */
  readonly writes: Set<number>
  /** Members of sets that were taken out by the steps that are about them, such as a message that is received. */
  readonly takes: Set<number>
}

/** The logs that go on from a state, and what has come of it. */
interface Node {
  readonly explanation: Explanation
  readonly key: string
  /** Per log, how it can go on. */
  readonly steps: ReadonlyArray<ReadonlyArray<Explanation>>
  /** Per log, what its next event has to do with this state; nobody asks before something has gone wrong. */
  own: ReadonlyArray<Footprint> | undefined
  /** Per log, what all that came later has to do with it. */
  readonly all: ReadonlyArray<Footprint>
  /** The logs that go on, one after the other. */
  readonly logs: Array<number>
  /** Which of these does, and how many of its steps have been looked at. */
  log: number
  step: number
  /** Its steps that have been tried, and what came after them. */
  tried: Array<readonly [state: CompiledState, later: ReadonlyArray<Footprint>]>
}

const footprint = (until = 0): Footprint => ({ until, reads: new Set(), writes: new Set(), takes: new Set() })

const add = (to: Footprint, { reads, takes, until, writes }: Footprint): void => {
  to.until = Math.max(to.until, until)
  reads.forEach((field) => to.reads.add(field))
  writes.forEach((field) => to.writes.add(field))
  takes.forEach((field) => to.takes.add(field))
}

/** Searches for an interleaving of several logs that the model allows. Every step must be logged. */
export class LogInterleaving {
  readonly #compiled: CompiledModel
  readonly #events: LoggedEvents
  readonly #path: Array<Node> = []
  /** Per state that was left, and number of explained events: what came after it. */
  readonly #left = new Map<string, ReadonlyArray<Footprint>>()
  /** Per member of a set, the instances of actions that are about it. */
  readonly #about = new Map<number, Array<Instance>>()
  #bound = 0
  readonly #starts: Array<Explanation>
  readonly #remember: (explanation: Explanation) => void

  /** @param remember - called with every explanation, complete or not. */
  constructor(
    compiled: CompiledModel,
    events: LoggedEvents,
    starts: ReadonlyArray<Explanation>,
    remember: (explanation: Explanation) => void,
  ) {
    this.#compiled = compiled
    this.#events = events
    this.#starts = starts.toReversed()
    this.#remember = remember
  }

  /** The number of states that were exhausted without explaining all events. */
  get left(): number {
    return this.#left.size
  }

  /** Takes one search step. Returns a complete explanation, `none` if there is none, or undefined to continue. */
  next(): Explanation | "none" | undefined {
    const node = this.#path.at(-1)
    if (node === undefined) {
      const start = this.#starts.pop()
      return start === undefined ? "none" : this.#enter(start)
    }
    const log = node.logs[node.log]
    if (log === undefined) {
      this.#leave(node)
      return undefined
    }
    const next = node.steps[log]?.[node.step++]
    if (next !== undefined) {
      return node.tried.some(([state, later]) => !this.#isSeen(state, next.state, next.done, later))
        ? undefined
        : this.#enter(next)
    }
    this.#reconsider(node)
    node.log++
    node.step = 0
    node.tried = []
    return undefined
  }

  #enter(explanation: Explanation): Explanation | undefined {
    if (this.#events.isWhole(explanation.done)) return explanation
    const { done, state } = explanation
    const key = `${this.#compiled.fingerprint(state)}|${done.join()}`
    const known = this.#left.get(key)
    if (known !== undefined) {
      this.#takeUp(state, known)
      return undefined
    }
    this.#remember(explanation)
    const events = this.#events.next(done)
    // Where a clock goes on before an event, it is asked about another state than the others.
    const enabled = events.some(({ expected }) => expected.reading !== undefined)
      ? undefined
      : this.#compiled.enabled(
        state,
        (action, parameters) => events.some(({ expected }) => expected.isAction(action, parameters)),
      )
    const steps = done.map((): ReadonlyArray<Explanation> => [])
    for (const { expected, log } of events) {
      const further = { done: done.with(log, (done[log] as number) + 1), left: 0, before: explanation }
      steps[log] = stepsOf(this.#compiled, state, expected, enabled).map((step) => ({ ...further, ...step }))
    }
    // The log that leaves the least open goes on, and of those the one whose clock is behind: causes have the smaller numbers.
    const clockOf = (log: number): number => {
      const clock = this.#events.after(log, done[log] as number)?.event.clock
      return typeof clock === "object" ? 0 : Number(clock ?? 0)
    }
    const [first] = [...steps.keys()].filter((log) => steps[log]?.length !== 0)
      .toSorted((one, other) =>
        (steps[one]?.length ?? 0) - (steps[other]?.length ?? 0) || clockOf(one) - clockOf(other)
      )
    this.#path.push({
      explanation,
      key,
      steps,
      own: undefined,
      all: done.map(() => footprint()),
      logs: first === undefined ? [] : [first],
      log: 0,
      step: 0,
      tried: [],
    })
    return undefined
  }

  /** What the next events have to do with the state of a node, which is taken up there. */
  #ownOf(node: Node): ReadonlyArray<Footprint> {
    if (node.own === undefined) {
      node.own = this.#look(node.explanation)
      node.own.forEach((footprint, log) => add(node.all[log] as Footprint, footprint))
    }
    return node.own
  }

  #leave(node: Node): void {
    const { all, explanation, key } = node
    this.#ownOf(node)
    this.#path.pop()
    this.#left.set(key, all)
    this.#takeUp(explanation.state, all)
  }

  /** Takes up what came after a step. */
  #takeUp(state: CompiledState, later: ReadonlyArray<Footprint>): void {
    const node = this.#path.at(-1)
    if (node === undefined) return
    node.tried.push([state, later])
    later.forEach((footprint, log) => add(node.all[log] as Footprint, footprint))
  }

  /** Lets other logs go on in the place of one that has, if they may come to something else. */
  #reconsider(node: Node): void {
    const { all, explanation: { done, state }, log, logs, steps } = node
    const own = this.#ownOf(node)
    const taken = logs[log] as number
    const isOpen = (other: number) => steps[other]?.length !== 0
    const others = [...steps.keys()].filter((other) =>
      other !== taken && !logs.includes(other) &&
      this.#isDependent(state, done, [taken, own[taken] as Footprint], [other, all[other] as Footprint])
    )
    // Who cannot go on now may do so after any of the others.
    const further = others.every(isOpen) ? others : [...steps.keys()].filter(isOpen)
    for (const other of further) if (!logs.includes(other)) logs.push(other)
  }

  /** Whether it may matter that the next event of a log comes before what another log does later. */
  #isDependent(
    state: CompiledState,
    done: ReadonlyArray<number>,
    [log, now]: readonly [number, Footprint],
    [other, later]: readonly [number, Footprint],
  ): boolean {
    const hasChanged = later.writes.size + later.takes.size > 0
    if ((now.reads.has(ALL) && hasChanged) || (later.reads.has(ALL) && now.writes.size + now.takes.size > 0)) {
      return true
    }
    const event = this.#events.after(log, done[log] as number) as Expected
    const written = now.writes.union(now.takes)
    const writtenLater = later.writes.union(later.takes)
    // What is not there yet could not have been taken before, unless another one had put it there.
    const isThere = (field: number) => (state[field] ?? 0) !== 0
    return now.reads.intersection(later.writes).size > 0 ||
      now.reads.intersection(later.takes).values().some(isThere) ||
      written.intersection(later.reads).size > 0 ||
      written.intersection(later.writes).size > 0 ||
      written.values().some((field) =>
        isThere(field) && this.#isAwaited(field, other, done[other] as number, later.until)
      ) ||
      writtenLater.values().some((field) => this.#isAbout(field, event))
  }

  /** Whether what came after one state has looked at something in which another one differs. */
  #isSeen(
    one: CompiledState,
    other: CompiledState,
    done: ReadonlyArray<number>,
    later: ReadonlyArray<Footprint>,
  ): boolean {
    for (let field = 0; field < Math.max(one.length, other.length); field++) {
      if ((one[field] ?? 0) === (other[field] ?? 0)) continue
      const isSeen = later.some(({ reads, takes, until, writes }, log) =>
        reads.has(ALL) || reads.has(field) || writes.has(field) || takes.has(field) ||
        this.#isAwaited(field, log, done[log] as number, until)
      )
      if (isSeen) return true
    }
    return false
  }

  /** Whether some events of a log may be about a member of a set. */
  #isAwaited(field: number, log: number, from: number, until: number): boolean {
    for (let at = from; at <= until; at++) {
      const event = this.#events.after(log, at)
      if (event !== undefined && this.#isAbout(field, event)) return true
    }
    return false
  }

  #isAbout(field: number, event: Expected): boolean {
    const { instances } = this.#compiled.transitions
    for (; this.#bound < instances.length; this.#bound++) {
      const instance = instances[this.#bound] as Instance
      for (const member of instance.members) {
        const about = this.#about.get(member) ?? []
        this.#about.set(member, about)
        about.push(instance)
      }
    }
    return this.#about.get(field)?.some(({ question: { asked } }) => event.isAction(asked.name, asked.parameters)) ===
      true
  }

  /** Per log, what its next event has to do with a state. */
  #look({ done, state }: Explanation): ReadonlyArray<Footprint> {
    const { layout } = this.#compiled
    const own = done.map((count) => footprint(count))
    const events = this.#events.next(done)
    for (const { expected, log } of events) {
      for (const { path } of expected.parts) {
        layout.slots.forEach((slot, number) => {
          if (path.some((key, at) => at < slot.path.length && key !== String(slot.path[at]))) return
          const field = layout.valueField[number] as number
          // A set may have members that nobody knows of yet.
          own[log]?.reads.add(field < 0 ? ALL : field)
        })
      }
    }
    for (
      const [read, concerned] of Map.groupBy(
        events,
        ({ expected }) => whereRead(this.#compiled, expected.reading, state),
      )
    ) {
      this.#lookAt(read, concerned, own)
    }
    // No other log is asked what this clock shows; where one has events of the same process, the order matters.
    for (const { expected: { reading }, log } of events) {
      if (reading !== undefined) own[log]?.writes.add(readField(this.#compiled, reading))
    }
    return own
  }

  /** Adds what some events have to do with a state. */
  #lookAt(state: CompiledState, events: ReadonlyArray<NextEvent>, own: ReadonlyArray<Footprint>): void {
    const { layout, transitions } = this.#compiled
    const { instances, words } = this.#compiled.look(state)
    for (const number of instances) {
      const { members, question: { asked, tree } } = transitions.instances[number] as Instance
      const concerned = events.filter(({ expected }) => expected.isAction(asked.name, asked.parameters))
      if (concerned.length === 0) continue
      const { reads, takes, until, writes } = footprint()
      const outcome = transitions.outcome(number, words, 0)
      const read = (field: number): number => {
        if (!members.includes(field)) reads.add(field)
        return layout.get(words, 0, field)
      }
      const mark = (): void => void reads.add(ALL)
      // Where answers are not kept, nobody knows what a function reads.
      if (transitions.questions.trees.retrace(tree, { read, mark }) !== outcome) reads.add(ALL)
      const written = transitions.outcomes[outcome] as Written
      for (let at = 0; at < written.length; at += 2) {
        const field = written[at] as number
        if (members.includes(field) && written[at + 1] === 0) takes.add(field)
        else writes.add(field)
      }
      for (const { log } of concerned) add(own[log] as Footprint, { reads, takes, until, writes })
    }
  }
}
