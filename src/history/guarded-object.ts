/**
 * Guards a search against a user's sequential specification. A search shares states between branches, and merges equal
 * ones, which plain JavaScript does not. So each call must be pure (`pure-call.ts`), and states that differ in an
 * insertion order or in their aliasing (`aliasing.ts`) must stay apart.
 *
 * Concurrent insertions multiply the orders of a state, although most objects ignore them. So beyond {@link MAX_ORDERS}
 * the orders are *merged*, and each call is repeated on other orders instead.
 *
 * @module
 */
import { abandonIfPromise } from "../model/user-code.ts"
import { encode, isSameValue } from "../model/values/encoding.ts"
import { type Arrangement, isSameInOrder } from "../model/values/insertion-order.ts"
import { originalOf } from "../model/values/snapshots.ts"
import { isBuiltIn } from "./built-in.ts"
import { dependsOnLostIdentity, MutatedValue } from "./mutated-value.ts"
import { NoAnswer, QueryChangesState } from "./object-errors.ts"
import { operationSchemasOf, withOperationSchemas } from "./operation-schemas.ts"
import { type Call, callPurely, hasSameResult, type Method, onCopies, type Outcome, statesIn } from "./pure-call.ts"
import type { Answer, During, NondeterministicObject, SequentialObject } from "./sequential-object.ts"

/** A deterministic or nondeterministic specification. */
export type AnyObject = SequentialObject<any, any, any> | NondeterministicObject<any, any, any>

/** An object as a search uses it. */
export type GuardedObject = AnyObject & {
  /** Set if states that differ in their aliasing are distinct. Unlike orders, these are never merged. */
  readonly keepsAliases?: true
  /** Set if `isTooLate` takes constant time, so that a search can test the next query in each state, however far ahead it is. */
  readonly looksFarAhead?: true
  /** Whether an update with this result leaves every state as it is, so that a search can treat it like a query. */
  readonly isRejection?: (result: any) => boolean
  /**
   * Present if states that differ in an insertion order are distinct. It receives the number of orders of a state as that
   * grows, and the `total` of further orders of all states, if the search stores them.
   */
  readonly onOrder?: ((orders: number, total?: number) => void) | undefined
}

/** The orders of one state that are kept apart before merging is tried: all those of four entries. */
const MAX_ORDERS = 24
/** The same limit for the further orders of all states together. Even a few per state multiply a long search. */
const MAX_TOTAL_ORDERS = 2_000

/** The members that a guarded object takes over. They are listed, since an instance of a class inherits its methods. */
const MEMBERS: ReadonlyArray<keyof SequentialObject<any, any, any> | keyof NondeterministicObject<any, any, any>> = [
  "initial",
  "part",
  "isQuery",
  "overwrites",
  "isTooLate",
  "queued",
  "locked",
  "answers",
  "owned",
  "timed",
]

/** The functions among them that classify an operation, their first argument. */
const OF_OPERATION: ReadonlySet<string> = new Set(["part", "isQuery", "overwrites", "queued", "locked"])

/** Together, these change the order of each pair, and the entry at each position. */
const TRIALS: ReadonlyArray<Arrangement> = [
  (entries) => entries.toReversed(),
  (entries) => [...entries.slice(1), ...entries.slice(0, 1)],
]

const methodOf = (object: AnyObject): Method => "step" in object ? "step" : "apply"

/** Whether a call has another outcome if the entries of its state are in another order. */
export const dependsOnOrder = (
  method: Method,
  call: Call,
  state: unknown,
  operation: unknown,
  outcome: Outcome,
): boolean => {
  // The states that `step` returns are a set.
  const comparable = (of: Outcome | undefined): unknown => of && method === "step" ? new Set(of) : of
  const isSame = (one: Outcome | undefined, other: Outcome | undefined) =>
    isSameValue(comparable(one), comparable(other))
  return TRIALS.some((arrange) => {
    const trial = onCopies(call, [state, operation], arrange)
    if (isSame(trial, outcome)) return false
    // A copy in the same order differs too if the function compares with `===`, or stores a timestamp.
    const control = onCopies(call, [state, operation])
    return isSame(control, outcome) || !hasSameResult(method, trial, control)
  })
}

/** Makes a classifying function throw if it compares a mutated part of the operation by identity. */
const rejectingLostIdentity =
  (classify: (operation: unknown, answer?: unknown) => unknown): typeof classify => (operation, answer) => {
    const result = classify(operation, answer)
    const isLost = originalOf(operation) !== undefined &&
      dependsOnLostIdentity("apply", (_, given) => [null, classify(given, answer)], [null, operation], [null, result])
    if (isLost) throw new MutatedValue({ operation })
    return result
  }

/** An object whose calls are pure, and are passed to `audit`. */
const guarded = (
  object: AnyObject,
  audit: (call: Call, state: unknown, operation: unknown, outcome: Outcome) => void,
  onOrder?: GuardedObject["onOrder"],
): GuardedObject => {
  const method = methodOf(object)
  const members = MEMBERS.filter((name) => name in object).map((name) => {
    const member: unknown = Reflect.get(object, name)
    if (typeof member !== "function") return [name, member]
    return [name, OF_OPERATION.has(name) ? rejectingLostIdentity(member.bind(object)) : member.bind(object)]
  })
  const transition = (state: unknown, operation: unknown, answer: Answer<unknown>, during?: During): Outcome => {
    const callWith = (given: Answer<unknown>, ...inputs: Parameters<Call>): Outcome => {
      const returned: unknown = "step" in object ? object.step(...inputs, given, during) : object.apply(...inputs)
      if (Array.isArray(returned)) return returned
      abandonIfPromise(returned)
      throw new NoAnswer({ method, operation, returned })
    }
    const call: Call = (...inputs) => callWith(answer, ...inputs)
    const outcome = callPurely(method, call, state, operation)
    if (dependsOnLostIdentity(method, (s, [o, a]) => callWith(a, s, o), [state, [operation, answer]], outcome)) {
      throw new MutatedValue({ operation })
    }
    if (queriedStates(object, operation, outcome).some((after) => after !== state && encode(after) !== encode(state))) {
      throw new QueryChangesState({ operation })
    }
    audit(call, state, operation, outcome)
    return outcome
  }
  const result: GuardedObject = { ...Object.fromEntries(members), [method]: transition, keepsAliases: true, onOrder }
  const schemas = operationSchemasOf(object)
  return schemas === undefined ? result : withOperationSchemas(schemas, result)
}

/** The next states in the outcome of a query; none for an update. */
const queriedStates = (object: AnyObject, operation: unknown, outcome: Outcome): ReadonlyArray<unknown> =>
  object.isQuery?.(operation) === true ? statesIn(methodOf(object), outcome) : []

/**
 * A guarded object whose states are distinct if they differ in an insertion order.
 *
 * @param onExcess - called if the orders should be merged. Without it, they never are.
 */
export const keepingOrders = (object: AnyObject, onExcess?: () => void): GuardedObject =>
  guarded(object, (_, state, operation, outcome) => {
    if (queriedStates(object, operation, outcome).every((after) => isSameInOrder(after, state))) return
    // A search ignores the effects of queries, so this order is lost.
    if (onExcess === undefined) throw new QueryChangesState({ operation })
    onExcess()
  }, (orders, total = 0) => {
    if (orders > MAX_ORDERS || total > MAX_TOTAL_ORDERS) onExcess?.()
  })

/**
 * A guarded object whose states are equal if they differ only in insertion orders.
 *
 * @param onDependence - called if an operation has another outcome in another order.
 */
export const mergingOrders = (object: AnyObject, onDependence: (operation: unknown) => void): GuardedObject =>
  guarded(object, (call, state, operation, outcome) => {
    if (dependsOnOrder(methodOf(object), call, state, operation, outcome)) onDependence(operation)
  })

/** Unwinds a check that must start again. */
class Restart extends Error {}

/**
 * Runs a check on a guarded object: with all orders; if they are too many, with merged ones; and if the object depends on
 * them, with all orders again, however many.
 */
export const withGuardedObject = <A>(object: AnyObject, check: (guarded: GuardedObject, isMerged: boolean) => A): A => {
  if (isBuiltIn(object)) return check(object, false)
  // The explanation of a violation is computed lazily, when the check can no longer start again.
  let isRunning = true
  const restart = (): void => {
    if (isRunning) throw new Restart()
  }
  for (const guard of [keepingOrders, mergingOrders]) {
    try {
      const result = check(guard(object, restart), guard === mergingOrders)
      isRunning = false
      return result
    } catch (error) {
      if (!(error instanceof Restart)) throw error
    }
  }
  return check(keepingOrders(object), false)
}
