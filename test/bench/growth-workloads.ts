/**
 * A workload for each built-in specification, and its histories: correct, or with one violation after nine tenths.
 *
 * @module
 */
import {
  balanced,
  type HistoryEvent,
  type JudgedObject,
  type RecordableName,
  recordableObjects,
} from "../../model-check/oracle/index.ts"
import { roundRobin } from "../../src/balance/index.ts"
import { compactFormOf } from "../../src/history/compact-form.ts"
import { below, getOrPut, readOrWrite, restartRandom, withFewValues } from "./generated-histories.ts"

/** The situation in which a client chooses its next operation. */
interface Turn {
  readonly index: number
  /** The length of the whole history. */
  readonly count: number
  readonly owner: string
  /** The client's previous result. */
  readonly last: any
  /** The number of updates that have taken effect. */
  readonly updates: number
}

/** The operations of some clients on an object. */
export interface Workload {
  readonly object: JudgedObject
  /** The specification that produces the results, if it is a stricter one. */
  readonly system?: JudgedObject
  readonly next: (turn: Turn) => unknown
  /** The operation with which a client must continue, such as the release of a lock. */
  readonly due?: (turn: Turn) => unknown
  /** For a nondeterministic object, results to choose from. If none is possible, the operation blocks. */
  readonly results?: (operation: any, state: any, effects: ReadonlyArray<any>) => ReadonlyArray<unknown>
  /** The operations of one client while the others are idle. The last one gets the result `wrong`. */
  readonly interlude: ReadonlyArray<unknown>
  /** The impossible result, given the interlude's right ones. */
  readonly wrong: (results: ReadonlyArray<any>) => unknown
}

const made = (name: RecordableName, settings = {}): JudgedObject => recordableObjects[name].make(settings)
const oneOf = <A>(...values: ReadonlyArray<A>): A => values[below(values.length)]
const ok = ({ _tag }: { readonly _tag: string }, ...fields: ReadonlyArray<object>): ReadonlyArray<unknown> =>
  (fields.length === 0 ? [{}] : fields).map((own) => ({ _tag: `${_tag}Ok`, ...own }))
/** Reads of the whole state come ten times in all. Otherwise the history's own size would be quadratic. */
const readsAll = ({ count, index }: Turn): boolean => (index + 1) % Math.ceil(count / 10) === 0

/** The second read misses an update. */
const staleRead = (read: unknown, ...updates: ReadonlyArray<unknown>): Pick<Workload, "interlude" | "wrong"> => ({
  interlude: [...updates.slice(0, -1), read, updates.at(-1), read],
  wrong: (results) => results.at(-3),
})
const staleRegister = staleRead({ _tag: "Read" }, { _tag: "Write", value: -1 }, { _tag: "Write", value: -2 })
const staleText = staleRead({ _tag: "Get", key: "k" }, { _tag: "Append", key: "k", value: "!" })

const queueOf = (next: Workload["next"]): Workload => ({
  object: made("queue"),
  next,
  interlude: [{ _tag: "Enqueue", value: 0 }, { _tag: "Dequeue" }],
  wrong: () => ({ _tag: "Empty" }),
})
/** The backlog grows until the middle of the history, and then shrinks. */
const withBacklog = (valueOf: (index: number) => number): Workload["next"] => ({ count, index }) =>
  below(4) < (2 * index < count ? 3 : 1) ? { _tag: "Enqueue", value: valueOf(index) } : { _tag: "Dequeue" }

const lockOf = (object: JudgedObject, _tag: string): Workload => ({
  object,
  next: ({ owner }) => ({ _tag, owner }),
  due: ({ last, owner }) => last?._tag === "LockOk" || last?.locked === true ? { _tag: "Unlock", owner } : undefined,
  results: (operation, state) => {
    const token: number | undefined = state.token
    if (operation._tag === "Unlock") return ok(operation, { unlocked: true })
    if (operation._tag === "TryLock") return ok(operation, { locked: true }, { locked: false })
    return ok(operation, token === undefined ? {} : { token: token + 1 })
  },
  interlude: [{ _tag, owner: "p0" }, { _tag: "Unlock", owner: "p0" }],
  wrong: () => ({ _tag: "UnlockOk", unlocked: false }),
})
const LEASE = { milliseconds: 1_000_000 }
const BACKENDS = ["a", "b", "c"]
const choices = (operation: any): ReadonlyArray<unknown> =>
  operation._tag === "Choose" ? ok(operation, ...[...BACKENDS, null].map((backend) => ({ backend }))) : ok(operation)

/** The workloads of objects that hold data. Only these are measured with timeouts, and at the weaker levels. */
export const DATA_WORKLOADS: { readonly [title: string]: Workload } = {
  register: { object: made("register"), next: ({ index }) => readOrWrite(index), ...staleRegister },
  "compare-and-set, 5 values": { object: made("compare-and-set-register"), next: withFewValues, ...staleRegister },
  "store, 100 keys": {
    object: made("key-value-store"),
    next: ({ index }) => getOrPut(index),
    ...staleRead({ _tag: "Get", key: "k0" }, ...[-1, -2].map((value) => ({ _tag: "Put", key: "k0", value }))),
  },
  "store, appends to one key": {
    object: made("key-value-store"),
    next: (turn) => readsAll(turn) ? { _tag: "Get", key: "k" } : { _tag: "Append", key: "k", value: `${turn.index};` },
    ...staleText,
  },
  "store, appends and puts": {
    object: made("key-value-store"),
    next: ({ index }) =>
      below(2) === 0
        ? { _tag: "Get", key: "k" }
        : { _tag: below(10) === 0 ? "Put" : "Append", key: "k", value: `${index};` },
    ...staleText,
  },
  counter: {
    object: made("counter"),
    next: () => oneOf<unknown>({ _tag: "Read" }, { _tag: "Add", amount: 1 }),
    ...staleRead({ _tag: "Read" }, { _tag: "Add", amount: 1 }),
  },
  "set, 100 values": {
    object: made("set"),
    next: () => ({ _tag: oneOf("Add", "Remove", "Has"), value: below(100) }),
    ...staleRead({ _tag: "Has", value: -1 }, { _tag: "Add", value: -1 }),
  },
  "grow-only set": {
    object: made("grow-only-set"),
    next: (turn) => readsAll(turn) ? { _tag: "Read" } : { _tag: "Add", value: turn.index },
    results: (operation, _, effects) =>
      ok(operation, operation._tag === "Add" ? {} : { values: effects.map(({ value }) => value) }),
    ...staleRead({ _tag: "Read" }, { _tag: "Add", value: -1 }),
  },
  log: {
    object: made("log"),
    next: ({ index, updates }) =>
      below(4) === 0 ? { _tag: "Read", from: Math.max(0, updates - 5) } : { _tag: "Append", value: index },
    ...staleRead({ _tag: "Read", from: -1 }, ...[-1, -2].map((value) => ({ _tag: "Append", value }))),
  },
  "bank, 5 accounts": {
    object: made("bank", { initial: { 0: 20, 1: 20, 2: 20, 3: 20, 4: 20 } }),
    next: () =>
      below(2) === 0
        ? { _tag: "Balances" }
        : { _tag: "Transfer", from: `${below(5)}`, to: `${below(5)}`, amount: 1 + below(5) },
    interlude: [{ _tag: "Balances" }],
    wrong: ([{ balances }]) => ({ _tag: "BalancesOk", balances: { ...balances, 0: balances[0] + 1 } }),
  },
}

/** All workloads, by title. */
export const WORKLOADS: { readonly [title: string]: Workload } = {
  ...DATA_WORKLOADS,
  "queue, backlog": queueOf(withBacklog((index) => index + 1)),
  "queue, backlog, 5 values": queueOf(withBacklog(() => below(5))),
  "queue, 5 values": queueOf(() => below(5) < 2 ? { _tag: "Enqueue", value: below(5) } : { _tag: "Dequeue" }),
  mutex: lockOf(made("mutex"), "Lock"),
  "mutex, TryLock": lockOf(made("mutex"), "TryLock"),
  "leased mutex": { ...lockOf(made("leased-mutex", LEASE), "TryLock"), system: made("mutex") },
  "fenced lock": lockOf(made("fenced-lock"), "Lock"),
  "leased fenced lock": { ...lockOf(made("leased-fenced-lock", LEASE), "Lock"), system: made("fenced-lock") },
  "fenced resource": {
    object: made("fenced-resource"),
    next: ({ index }) => ({ _tag: "Access", token: index >> 2 }),
    interlude: [{ _tag: "Access", token: 0 }],
    wrong: () => ({ _tag: "AccessOk", accepted: true }),
  },
  semaphore: {
    object: made("semaphore", { permits: 2 }),
    next: () => ({ _tag: "TryAcquire", permits: 1 }),
    due: ({ last }) => last?.acquired === true ? { _tag: "Release", permits: 1 } : undefined,
    results: (operation) =>
      operation._tag === "Release" ? ok(operation) : ok(operation, { acquired: true }, { acquired: false }),
    interlude: [{ _tag: "TryAcquire", permits: 3 }],
    wrong: () => ({ _tag: "TryAcquireOk", acquired: true }),
  },
  consensus: {
    object: made("consensus"),
    next: ({ index }) => ({ _tag: oneOf("Propose", "Learn"), instance: `${index >> 3}`, value: index }),
    ...staleRead({ _tag: "Learn", instance: "x" }, { _tag: "Propose", instance: "x", value: 1 }),
  },
  "atomic commit": {
    object: made("atomic-commit", { participants: ["0", "1", "2"] }),
    next: ({ index }) => {
      const own = { transaction: `${Math.floor(index / 6)}`, participant: `${index % 3}` }
      return index % 6 < 3 ? { _tag: "Vote", ...own, yes: below(10) > 0 } : { _tag: "Decide", ...own }
    },
    results: (operation) =>
      operation._tag === "Vote" ? ok(operation) : ok(operation, { committed: true }, { committed: false }),
    interlude: [{ _tag: "Decide", transaction: "x", participant: "0" }],
    wrong: () => ({ _tag: "DecideOk", committed: true }),
  },
  "backend pool": {
    object: made("backend-pool", { healthy: BACKENDS }),
    next: () =>
      below(10) === 0
        ? { _tag: "SetHealth", backend: oneOf(...BACKENDS), healthy: below(2) === 0 }
        : { _tag: "Choose" },
    results: choices,
    interlude: [{ _tag: "SetHealth", backend: "a", healthy: false }, { _tag: "Choose" }],
    wrong: () => ({ _tag: "ChooseOk", backend: "a" }),
  },
  "round robin": {
    object: balanced(roundRobin, { a: 1, b: 1, c: 1 }),
    next: () => ({ _tag: "Choose" }),
    results: choices,
    interlude: [{ _tag: "Choose" }, { _tag: "Choose" }],
    wrong: ([first]) => first,
  },
}

/** The parameters of a history. */
export interface Shape {
  readonly count: number
  readonly clients: number
  readonly isViolated: boolean
  /** The number of updates that a query may miss, as far as sequential consistency allows. */
  readonly lag?: number
  /** The share of operations that time out. Half of them take effect, and the client continues under a new name. */
  readonly timeouts?: number
}

/** The events of a workload. Each operation takes effect at a random time while it is pending. */
export function* workloadEvents(
  { due, interlude, next, object: specification, results, system = specification, wrong }: Workload,
  { clients, count, isViolated, lag = 0, timeouts = 0 }: Shape,
): Generator<HistoryEvent> {
  restartRandom()
  const object = compactFormOf(system)
  /** The updates in the order of their effects, and for each the state of its partition before it. */
  const [effects, before] = [[] as Array<unknown>, [] as Array<unknown>]
  const states = new Map<string | undefined, unknown>()
  const sessions = Array.from({ length: clients }, (_, client) => ({
    owner: `p${client}`,
    /** The number of updates that it has seen. */
    position: 0,
    last: undefined as unknown,
    operation: undefined as unknown,
    result: undefined as unknown,
  }))
  /** The result of an operation that takes effect now, or `undefined` if it blocks. */
  const perform = (session: typeof sessions[number], operation: unknown, maxLag: number): unknown => {
    const [part, isQuery] = [object.part?.(operation), object.isQuery?.(operation) === true]
    session.position = Math.max(session.position, effects.length - (isQuery && maxLag > 0 ? below(maxLag + 1) : 0))
    const missed = effects.slice(session.position).findIndex((update) => object.part?.(update) === part)
    const state = missed >= 0 ? before[session.position + missed] : states.getOrInsert(part, object.initial)
    const outcome = "apply" in object
      ? object.apply(state, operation)
      : results!(operation, state, missed >= 0 ? effects.slice(0, session.position) : effects)
        .flatMap((result) => object.step(state, operation, { result }).map((after) => [after, result] as const)).at(0)
    if (outcome !== undefined && !isQuery) {
      session.position = effects.push(operation)
      before.push(state)
      states.set(part, outcome[0])
    }
    return outcome?.[1]
  }
  let [index, names] = [0, clients]
  const turnOf = ({ last, owner }: typeof sessions[number]): Turn => ({
    index,
    count,
    owner,
    last,
    updates: effects.length,
  })
  /** Runs the clients until all are idle, after this many operations. */
  function* until(end: number): Generator<HistoryEvent> {
    const isBusy = (session: typeof sessions[number]) => (session.operation ?? due?.(turnOf(session))) !== undefined
    while (index < end || sessions.some(isBusy)) {
      const session = sessions[below(clients)]
      const { operation, owner: process, result } = session
      if (operation === undefined) {
        session.operation = due?.(turnOf(session)) ?? (index < end ? next(turnOf(session)) : undefined)
        if (session.operation === undefined) continue
        index++
        yield { process, _tag: "Invoked", operation: session.operation }
      } else if (timeouts > 0 && below(2 / timeouts) === 0) {
        Object.assign(session, { owner: `p${names++}`, operation: undefined, result: undefined })
        yield { process, _tag: "Unknown" }
      } else if (result === undefined) session.result = perform(session, operation, lag)
      else {
        Object.assign(session, { last: result, operation: undefined, result: undefined })
        yield { process, _tag: "Ok", result }
      }
    }
  }
  yield* until(0.9 * count)
  const right = interlude.map((operation) => perform(sessions[0], operation, 0))
  for (const [at, result] of (isViolated ? [...right.slice(0, -1), wrong(right)] : right).entries()) {
    yield { process: sessions[0].owner, _tag: "Invoked", operation: interlude[at] }
    yield { process: sessions[0].owner, _tag: "Ok", result }
  }
  yield* until(count)
}
