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
import type { Instance } from "../../engine/step/transitions.ts"
import type { Expected } from "./expected-event.ts"
import { type Explanation, stepsOf } from "./explanation.ts"
import type { LoggedEvents, NextEvent } from "./logged-events.ts"
import { readField, withReading } from "./logged-state.ts"

/** The number of exhausted states after which a merge gives way to a slower, more general search. */
export const MAX_MERGE_STATES = 5_000

/** All fields. */
const ALL = -1

/** The read and write sets of a log's events. */
interface Footprint {
  /** The index of the event after the last one examined. */
  until: number
  /** Fields that were read. */
  readonly reads: Set<number>
  /** Fields that were written. */
  readonly writes: Set<number>
  /** Set members removed by steps that take them as arguments, such as a received message. */
  readonly takes: Set<number>
}

/** A frame of the depth-first search. */
interface Node {
  readonly explanation: Explanation
  readonly key: string
  /** Per log, the steps that match its next event. */
  readonly steps: ReadonlyArray<ReadonlyArray<Explanation>>
  /** Per log, the footprint of its next event in this state. Computed only on backtracking. */
  own: ReadonlyArray<Footprint> | undefined
  /** Per log, the accumulated footprint of the subtree. */
  readonly all: ReadonlyArray<Footprint>
  /** The backtrack set: the logs to advance from this state, in order. */
  readonly logs: Array<number>
  /** The current index in `logs`, and the number of that log's steps examined. */
  log: number
  step: number
  /** The current log's explored successors, with the footprints of their subtrees. */
  tried: Array<readonly [state: CompiledState, later: ReadonlyArray<Footprint>]>
}

const footprint = (until = 0): Footprint => ({ until, reads: new Set(), writes: new Set(), takes: new Set() })

const add = (to: Footprint, { reads, takes, until, writes }: Footprint): void => {
  to.until = Math.max(to.until, until)
  reads.forEach((field) => to.reads.add(field))
  writes.forEach((field) => to.writes.add(field))
  takes.forEach((field) => to.takes.add(field))
}

/** Negative if a step clears a field, as by taking a message from a set. Otherwise the number of fields that it sets. */
const growthOf = (before: CompiledState, after: CompiledState): number => {
  let growth = 0
  for (let field = 0; field < Math.max(before.length, after.length); field++) {
    const [was, is] = [(before[field] ?? 0) !== 0, (after[field] ?? 0) !== 0]
    if (was && !is) return -1
    if (is && !was) growth++
  }
  return growth
}

/** Searches for an interleaving of several logs that the model allows. Every step must be logged. */
export class LogInterleaving {
  readonly #compiled: CompiledModel
  readonly #events: LoggedEvents
  readonly #path: Array<Node> = []
  /** The subtree footprints of exhausted nodes, by state and log positions. */
  readonly #exhausted = new Map<string, ReadonlyArray<Footprint>>()
  /** Per set member, the action instances that take it as an argument. */
  readonly #instancesByMember = new Map<number, Array<Instance>>()
  /** The number of instances that are in that index. The model discovers more as the search goes on. */
  #indexed = 0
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
  get exhausted(): number {
    return this.#exhausted.size
  }

  /** The number of explanations on the current path, including its start. */
  get depth(): number {
    return this.#path.length
  }

  /** The explanation on the current path that has this many more events than its start. */
  prefix(events: number): Explanation {
    return this.#path[events].explanation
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
      // An alternative fails like an explored one, unless that subtree looked at their difference.
      return node.tried.some(([state, later]) => !this.#isDistinguished(state, next.state, next.done, later))
        ? undefined
        : this.#enter(next)
    }
    this.#addBacktrackPoints(node)
    node.log++
    node.step = 0
    node.tried = []
    return undefined
  }

  #enter(explanation: Explanation): Explanation | undefined {
    if (this.#events.isComplete(explanation.done)) return explanation
    const { done, state } = explanation
    const key = `${this.#compiled.fingerprint(state)}|${done.join()}|${this.#compiled.variations}`
    const known = this.#exhausted.get(key)
    if (known !== undefined) {
      this.#propagate(state, known)
      return undefined
    }
    this.#remember(explanation)
    const events = this.#events.next(done)
    // A clock reading changes the state before its event, so the events cannot share one list of enabled steps.
    const enabled = events.some(({ expected }) => expected.reading !== undefined)
      ? undefined
      : this.#compiled.enabled(
        state,
        (action, parameters) => events.some(({ expected }) => expected.isAction(action, parameters)),
      )
    const steps = done.map((): ReadonlyArray<Explanation> => [])
    for (const { expected, log } of events) {
      const further = { done: done.with(log, done[log] + 1), left: 0, before: explanation }
      steps[log] = stepsOf(this.#compiled, state, expected, enabled).map((step) => ({ ...further, ...step }))
    }
    // Advance the log with the fewest matching steps. Break ties by the lowest Lamport clock, so that causes come
    // first. Otherwise keep the state small: if a sender ran ahead, its messages would pile up in every state.
    const clockOf = (log: number): number => {
      const clock = this.#events.after(log, done[log])?.event.clock
      return typeof clock === "object" ? 0 : Number(clock ?? 0)
    }
    const growth = (log: number): number => growthOf(state, steps[log][0].state)
    const [first] = [...steps.keys()].filter((log) => steps[log]?.length !== 0)
      .toSorted((one, other) =>
        steps[one].length - steps[other].length || clockOf(one) - clockOf(other) || growth(one) - growth(other)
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

  /** The footprints of a node's next events. The first call adds them to its accumulated footprints. */
  #ownOf(node: Node): ReadonlyArray<Footprint> {
    if (node.own === undefined) {
      node.own = this.#footprintsOf(node.explanation)
      node.own.forEach((footprint, log) => add(node.all[log], footprint))
    }
    return node.own
  }

  #leave(node: Node): void {
    const { all, explanation, key } = node
    this.#ownOf(node)
    this.#path.pop()
    this.#exhausted.set(key, all)
    this.#propagate(explanation.state, all)
  }

  /** Propagates the footprints of an explored subtree to its parent. */
  #propagate(state: CompiledState, later: ReadonlyArray<Footprint>): void {
    const node = this.#path.at(-1)
    if (node === undefined) return
    node.tried.push([state, later])
    later.forEach((footprint, log) => add(node.all[log], footprint))
  }

  /** Extends the backtrack set with the logs whose later events depend on the one just explored. */
  #addBacktrackPoints(node: Node): void {
    const { all, explanation: { done, state }, log, logs, steps } = node
    const own = this.#ownOf(node)
    const taken = logs[log]
    const isEnabled = (other: number) => steps[other]?.length !== 0
    const others = [...steps.keys()].filter((other) =>
      other !== taken && !logs.includes(other) &&
      this.#isDependent(state, done, [taken, own[taken]], [other, all[other]])
    )
    // If a dependent log is blocked here, any enabled log may unblock it, so try them all.
    const further = others.every(isEnabled) ? others : [...steps.keys()].filter(isEnabled)
    for (const other of further) if (!logs.includes(other)) logs.push(other)
  }

  /** Whether the next event of one log may fail to commute with later events of another. */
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
    const event = this.#events.after(log, done[log]) as Expected
    const written = now.writes.union(now.takes)
    const writtenLater = later.writes.union(later.takes)
    // An absent member cannot be removed earlier, unless another step adds it first.
    const isPresent = (field: number) => (state[field] ?? 0) !== 0
    return now.reads.intersection(later.writes).size > 0 ||
      now.reads.intersection(later.takes).values().some(isPresent) ||
      written.intersection(later.reads).size > 0 ||
      written.intersection(later.writes).size > 0 ||
      written.values().some((field) => isPresent(field) && this.#isAwaited(field, other, done[other], later.until)) ||
      writtenLater.values().some((field) => this.#isAbout(field, event))
  }

  /** Whether the subtree of one state accessed a field in which the other state differs. */
  #isDistinguished(
    one: CompiledState,
    other: CompiledState,
    done: ReadonlyArray<number>,
    later: ReadonlyArray<Footprint>,
  ): boolean {
    for (let field = 0; field < Math.max(one.length, other.length); field++) {
      if ((one[field] ?? 0) === (other[field] ?? 0)) continue
      const isSeen = later.some(({ reads, takes, until, writes }, log) =>
        reads.has(ALL) || reads.has(field) || writes.has(field) || takes.has(field) ||
        this.#isAwaited(field, log, done[log], until)
      )
      if (isSeen) return true
    }
    return false
  }

  /** Whether any event in a range of a log may take a set member as an argument. */
  #isAwaited(field: number, log: number, from: number, until: number): boolean {
    for (let at = from; at <= until; at++) {
      const event = this.#events.after(log, at)
      if (event !== undefined && this.#isAbout(field, event)) return true
    }
    return false
  }

  #isAbout(field: number, event: Expected): boolean {
    const { instances } = this.#compiled.transitions
    for (; this.#indexed < instances.length; this.#indexed++) {
      const instance = instances[this.#indexed]
      for (const member of instance.elementFields) {
        this.#instancesByMember.getOrInsertComputed(member, () => []).push(instance)
      }
    }
    const takers = this.#instancesByMember.get(field) ?? []
    return takers.some(({ call: { callee } }) => event.isAction(callee.name, callee.parameters))
  }

  /** Per log, the footprint of its next event in a state. */
  #footprintsOf({ done, state }: Explanation): ReadonlyArray<Footprint> {
    const { layout } = this.#compiled
    const own = done.map((count) => footprint(count))
    const events = this.#events.next(done)
    for (const { expected, log } of events) {
      for (const { path } of expected.parts) {
        layout.slots.forEach((slot, number) => {
          if (path.some((key, at) => at < slot.path.length && key !== String(slot.path[at]))) return
          const field = layout.valueField[number]
          // A set may have undiscovered members, so reading it counts as reading all fields.
          own[log]?.reads.add(field < 0 ? ALL : field)
        })
      }
    }
    const byState = Map.groupBy(events, ({ expected }) => withReading(this.#compiled, expected.reading, state))
    for (const [read, concerned] of byState) this.#addFootprints(read, concerned, own)
    // A reading writes its process's clock, so it conflicts only with other logs that have events of that process.
    for (const { expected: { reading }, log } of events) {
      if (reading !== undefined) own[log]?.writes.add(readField(this.#compiled, reading))
    }
    return own
  }

  /** Adds the footprints of some events in a state. */
  #addFootprints(state: CompiledState, events: ReadonlyArray<NextEvent>, own: ReadonlyArray<Footprint>): void {
    const { layout, transitions } = this.#compiled
    const { instances, words } = this.#compiled.look(state)
    for (const number of instances) {
      const { elementFields, call: { callee, tree } } = transitions.instances[number]
      const concerned = events.filter(({ expected }) => expected.isAction(callee.name, callee.parameters))
      if (concerned.length === 0) continue
      const { reads, takes, until, writes } = footprint()
      const outcome = transitions.outcome(number, words, 0)
      const read = (field: number): number => {
        if (!elementFields.includes(field)) reads.add(field)
        return layout.get(words, 0, field)
      }
      const endQuery = (): void => void reads.add(ALL)
      // The read set of an unmemoised call is unknown.
      if (transitions.calls.trees.retrace(tree, { read, endQuery }) !== outcome) reads.add(ALL)
      const written = transitions.outcomes[outcome]
      for (let at = 0; at < written.length; at += 2) {
        const field = written[at]
        if (elementFields.includes(field) && written[at + 1] === 0) takes.add(field)
        else writes.add(field)
      }
      for (const { log } of concerned) add(own[log], { reads, takes, until, writes })
    }
  }
}
