/**
 * Online linearizability checking: checks a history event by event, while it is recorded.
 *
 * After each response, the checker keeps every possible configuration (*way*): the object's state, and the pending
 * operations that have already taken effect. An operation takes effect as late as possible, when it or another one
 * returns. This is the just-in-time linearization of Lowe, *Testing for linearizability* (Concurrency and Computation:
 * Practice and Experience 29(4), 2017). Completed operations are dropped, so memory depends only on what can still be
 * reordered.
 *
 * @module
 */
import { Data } from "effect"
import type { Answer } from "../../../src/history/sequential-object.ts"
import { unknownOperation, wordsOf } from "../../../src/history/words.ts"
import { encode } from "../../../src/model/encoding.ts"
import { InvalidDefinition } from "../../../src/model/errors.ts"
import { show } from "../../../src/model/show.ts"
import type { JudgedObject } from "./consistency.ts"
import { type HistoryEvent, InvalidHistory, OpenOperations } from "./recorded-operation.ts"

/**
 * An operation's effect depends on its result, which arrived after the {@link OnlineJudge} had dropped the events
 * needed to check it.
 *
 * @category Errors
 */
export class AnswerTooLate extends Data.TaggedError("AnswerTooLate")<{ readonly operation: unknown }> {
  override get message(): string {
    return `the effect of ${
      show(this.operation)
    } depends on its result, which arrived too many events later; raise \`ways\`, or check the whole history with judge`
  }
}

/**
 * The verdict of an {@link OnlineJudge} so far. `inconsistent` and `unknown` are final.
 *
 * @category Linearizability
 */
export type OnlineVerdict<Operation, Result> =
  | { readonly verdict: "consistent" }
  | {
    readonly verdict: "inconsistent"
    /**
     * The process of the offending operation. If `result` is undefined, it was reported as failed although others
     * observed it.
     */
    readonly process: string
    readonly operation: Operation
    readonly result: Result | undefined
  }
  | { readonly verdict: "unknown"; readonly reached: "memory" }

interface State {
  readonly value: unknown
  readonly key: string
}

/** Describes an update that was linearized before its response: its assumed result, or its state transition. */
interface Mark {
  readonly key: string
  readonly step?: readonly [before: State, after: State]
}

/** The mark of an indeterminate update, whose result will never be known. */
const LOST: Mark = { key: "" }

/** A configuration: one possible outcome of linearizing the operations so far. */
interface Way {
  readonly state: State
  /** The pending updates that have already been linearized. */
  readonly early: ReadonlyMap<number, Mark>
  /** For each pending query, the results that were possible at some point since its invocation. */
  readonly seen: ReadonlyMap<number, ReadonlyMap<string, State>>
}

interface Open {
  readonly id: number
  readonly operation: unknown
  readonly asks: boolean
  /** Whether its outcome is indeterminate. */
  readonly isLost?: boolean
}

/** The possible configurations and the pending operations at one point of the history. */
interface Known {
  readonly ways: ReadonlyMap<string, Way>
  readonly open: ReadonlyMap<number, Open>
}

/** An event, with the snapshot from before it. */
interface Moment extends Known {
  readonly happened: Happened
}

interface Happened {
  readonly _tag: HistoryEvent["_tag"]
  readonly operation: Open
  readonly answer: Answer<unknown>
}

const keyOf = ({ early, seen, state }: Way): string => {
  const parts = [state.key]
  for (const id of [...early.keys()].toSorted((one, other) => one - other)) parts.push(`${id}=${early.get(id)?.key}`)
  for (const [id, answers] of seen) parts.push(`${id}?${[...answers.keys()].toSorted().join()}`)
  return parts.join("\n")
}

const without = <Value>(map: ReadonlyMap<number, Value>, id: number): ReadonlyMap<number, Value> =>
  map.has(id) ? new Map([...map].filter(([other]) => other !== id)) : map

/**
 * The possible configurations of one partition, which is checked independently.
 *
 * An operation's effect may depend on its result, as with a lock that issues tokens. If it must be linearized before
 * its response, only the effects common to all results are assumed. If the actual result implies a different state, all
 * events since its invocation are replayed.
 */
class Frontier {
  readonly #object: JudgedObject
  /** The maximum number of configurations. */
  readonly #most: number
  #known: Known
  /** The events since the invocation of the oldest pending update, retained for replay. */
  #moments: Array<Moment> = []
  /** The total number of configurations in the journal. */
  #kept = 0
  /** During a replay, the results that are now known in advance. */
  readonly #later = new Map<number, Answer<unknown>>()

  constructor(object: JudgedObject, most: number) {
    this.#object = object
    this.#most = most
    const way: Way = {
      state: { value: object.initial, key: encode(object.initial) },
      early: new Map(),
      seen: new Map(),
    }
    this.#known = { ways: new Map([[keyOf(way), way]]), open: new Map() }
  }

  /** @returns whether any configuration survives the event; `undefined` if there are too many configurations. */
  take(happened: Happened): boolean | undefined {
    let isRight: boolean | undefined = true
    const left = [happened]
    for (let next = left.pop(); next !== undefined && isRight === true; next = left.pop()) {
      try {
        isRight = this.#next(next)
      } catch (error) {
        if (!(error instanceof AnswerTooLate)) throw error
        for (const again of this.#since(next.operation.id, error).toReversed()) left.push(again)
      }
    }
    this.#later.clear()
    this.#forgetMoments()
    return isRight
  }

  /** Rewinds to an operation's invocation, and returns the events to replay. */
  #since(id: number, error: AnswerTooLate): ReadonlyArray<Happened> {
    const invoked = this.#moments.findIndex(({ happened: { _tag, operation } }) =>
      _tag === "Invoked" && operation.id === id
    )
    const moments = invoked < 0 ? [] : this.#moments.splice(invoked)
    if (moments[0] === undefined) throw error
    this.#known = moments[0]
    return moments.map(({ happened, ways }) => {
      this.#kept -= ways.size
      if (happened.answer !== undefined) this.#later.set(happened.operation.id, happened.answer)
      return happened
    })
  }

  #next(happened: Happened): boolean | undefined {
    const { _tag, operation } = happened
    if ("step" in this.#object) {
      this.#moments.push({ ...this.#known, happened })
      this.#kept += this.#known.ways.size
    }
    switch (_tag) {
      case "Invoked":
        return this.#invoked(operation)
      case "Unknown":
        return this.#lost(operation)
      case "Failed":
        return this.#failed(operation)
      case "Ok":
        return this.#answered(operation, happened.answer)
    }
  }

  #invoked(open: Open): boolean {
    this.#known = { ...this.#known, open: new Map([...this.#known.open, [open.id, open]]) }
    if (open.asks) {
      this.#map((way) => ({ ...way, seen: new Map([...way.seen, [open.id, this.#answer(way.state, open)]]) }))
    }
    return true
  }

  /** Handles an indeterminate outcome: an update may still take effect, and a query can be dropped. */
  #lost(operation: Open): boolean {
    const { asks, id } = operation
    if (asks) this.#forget(id)
    else {
      this.#known = { ...this.#known, open: new Map([...this.#known.open, [id, { ...operation, isLost: true }]]) }
      this.#map((way) => way.early.has(id) ? { ...way, early: new Map([...way.early, [id, LOST]]) } : way)
    }
    return true
  }

  /** Discards the configurations in which a failed operation took effect. */
  #failed({ id }: Open): boolean {
    this.#known = { ...this.#known, ways: new Map([...this.#known.ways].filter(([, { early }]) => !early.has(id))) }
    this.#forget(id)
    return this.#known.ways.size > 0
  }

  #answered({ asks, id, operation }: Open, answer: Answer<unknown>): boolean | undefined {
    const { open, ways } = this.#known
    const found = new Map<string, Way>()
    const tried = new Set<string>()
    const left = [...ways.values()]
    for (let way = left.pop(); way !== undefined; way = left.pop()) {
      const key = keyOf(way)
      if (tried.has(key)) continue
      tried.add(key)
      if (tried.size + found.size > this.#most) return undefined
      const early = way.early.get(id)
      const isOver = asks
        ? Array.from(way.seen.get(id)?.values() ?? []).some((state) => this.#after(state, operation, answer).length > 0)
        : early !== undefined
      if (isOver) {
        if (early === undefined || this.#isRight(early, operation, answer)) found.set(key, way)
        continue
      }
      if (!asks) {
        for (const state of this.#after(way.state, operation, answer)) {
          const next = this.#moved(way, state)
          found.set(keyOf(next), next)
        }
      }
      // Alternatively, linearize another pending update first.
      for (const other of open.values()) {
        if (other.asks || other.id === id || way.early.has(other.id)) continue
        for (const state of this.#after(way.state, other.operation, this.#later.get(other.id))) {
          const moved = this.#moved(way, state)
          const mark = other.isLost === true ? LOST : this.#mark(way.state, other.operation, state)
          left.push({ ...moved, early: new Map([...way.early, [other.id, mark]]) })
        }
      }
    }
    this.#known = { ...this.#known, ways: found }
    this.#forget(id)
    return found.size > 0
  }

  /** Drops the events that no replay can need, or all events if the journal exceeds the limit. */
  #forgetMoments(): void {
    if (this.#moments.length === 0) return
    const { open } = this.#known
    const first = this.#moments.findIndex(({ happened: { _tag, operation: { asks, id } } }) =>
      _tag === "Invoked" && !asks && open.get(id)?.isLost === undefined && open.has(id)
    )
    const gone = this.#moments.splice(0, first < 0 || this.#kept > this.#most ? Infinity : first)
    for (const { ways } of gone) this.#kept -= ways.size
  }

  #forget(id: number): void {
    this.#known = { ...this.#known, open: without(this.#known.open, id) }
    this.#map((way) => ({ ...way, early: without(way.early, id), seen: without(way.seen, id) }))
  }

  #map(change: (way: Way) => Way): void {
    const ways = Array.from(this.#known.ways.values(), (way) => {
      const changed = change(way)
      return [keyOf(changed), changed] as const
    })
    this.#known = { ...this.#known, ways: new Map(ways) }
  }

  /** Moves a configuration to a new state, which the pending queries may observe. */
  #moved(way: Way, state: State): Way {
    const seen = Array.from(
      way.seen,
      ([id, answers]) => [id, new Map([...answers, ...this.#answer(state, this.#known.open.get(id) as Open)])] as const,
    )
    return { ...way, state, seen: new Map(seen) }
  }

  /** Maps a query's result in a state to that state, which represents all states with the same result. */
  #answer(state: State, { operation }: Open): ReadonlyMap<string, State> {
    const key = "apply" in this.#object ? encode(this.#object.apply(state.value, operation)[1]) : state.key
    return new Map([[key, state]])
  }

  #after(state: State, operation: unknown, answer: Answer<unknown>): ReadonlyArray<State> {
    const states = (value: unknown): State => ({ value, key: encode(value) })
    if ("step" in this.#object) return this.#object.step(state.value, operation, answer).map(states)
    const [after, result] = this.#object.apply(state.value, operation)
    return answer === undefined || encode(result) === encode(answer.result) ? [states(after)] : []
  }

  #mark(before: State, operation: unknown, after: State): Mark {
    return "apply" in this.#object
      ? { key: encode(this.#object.apply(before.value, operation)[1]) }
      : { key: before.key + after.key, step: [before, after] }
  }

  #isRight({ key, step }: Mark, operation: unknown, answer: Answer<unknown>): boolean {
    if (step === undefined) return key === encode(answer?.result)
    const [before, after] = step
    const possible = this.#after(before, operation, answer)
    if (possible.length > 0 && !possible.some(({ key }) => key === after.key)) throw new AnswerTooLate({ operation })
    return possible.length > 0
  }
}

/**
 * Checks linearizability online, event by event, and reports a violation at the response that causes it.
 *
 * Memory does not grow with the length of the history, but with its concurrency and the number of operations whose
 * outcome stays unknown.
 *
 * @example
 * ```ts
 * import { OnlineJudge } from "touchstone/oracle"
 * import { register } from "touchstone"
 *
 * const judge = new OnlineJudge(register(0))
 * judge.record({ process: "a", _tag: "Invoked", operation: { _tag: "Read" } }).verdict // => "consistent"
 * judge.record({ process: "a", _tag: "Ok", result: { _tag: "ReadOk", value: 7 } }).verdict // => "inconsistent"
 * ```
 *
 * @category Linearizability
 */
export class OnlineJudge<Operation, Result> {
  readonly #object: JudgedObject<Operation, Result>
  readonly #most: number
  readonly #open = new OpenOperations<Open & { readonly frontier: Frontier }>()
  readonly #frontiers = new Map<string | undefined, Frontier>()
  #verdict: OnlineVerdict<Operation, Result> = { verdict: "consistent" }

  /**
   * @param options - `ways`: the maximum number of candidate linearizations to keep; 100,000 by default.
   *
   * @throws InvalidDefinition for a timed object, such as a lease.
   */
  constructor(object: JudgedObject<Operation, Result>, { ways = 100_000 }: { readonly ways?: number } = {}) {
    if ("step" in object && object.timed !== undefined) {
      const reason = "a timed object cannot be checked online; record the history, and pass it to `judge`"
      throw new InvalidDefinition({ reason })
    }
    this.#object = object
    this.#most = ways
  }

  /**
   * Adds the next event, in real-time order.
   *
   * @returns the verdict so far.
   * @throws {@link InvalidHistory} as {@link HistoryRecorder} does.
   * @throws {@link AnswerTooLate} if a result that determines an operation's effect, such as the token of a
   *   `fencedLock`, arrives after more than `ways` candidates had to be kept for it.
   */
  record(event: HistoryEvent<Operation, Result>): OnlineVerdict<Operation, Result> {
    const { process } = event
    if (event._tag === "Invoked") {
      const { operation } = event
      const words = wordsOf(this.#object)
      const reason = words && unknownOperation(words, operation)
      if (reason !== undefined) throw new InvalidHistory({ what: "event", index: this.#open.at, reason })
      const part = this.#object.part?.(operation)
      const frontier = this.#frontiers.get(part) ?? new Frontier(this.#object, this.#most)
      this.#frontiers.set(part, frontier)
      const open = { id: this.#open.at, operation, asks: this.#object.isQuery?.(operation) === true, frontier }
      this.#open.invoked(process, open)
      if (this.#verdict.verdict === "consistent") frontier.take({ _tag: "Invoked", operation: open, answer: undefined })
      return this.#verdict
    }
    const { frontier, ...open } = this.#open.told(process, event._tag)
    if (this.#verdict.verdict !== "consistent") return this.#verdict
    const result = event._tag === "Ok" ? event.result : undefined
    const answer = event._tag === "Ok" ? { result } : undefined
    const isRight = frontier.take({ _tag: event._tag, operation: open, answer })
    if (isRight === undefined) this.#verdict = { verdict: "unknown", reached: "memory" }
    else if (!isRight) {
      this.#verdict = { verdict: "inconsistent", process, operation: open.operation as Operation, result }
    }
    return this.#verdict
  }
}
