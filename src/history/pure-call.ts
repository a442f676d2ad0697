/**
 * Calls a user's function as if it were pure: its inputs stay as they are, and an impure result is an error.
 *
 * An impure *state*, such as one with a timestamp, is harmless until a result depends on it. So such a state gets a
 * *twin*, the state that the repeated call has returned, and later calls must have the same result on both.
 *
 * @module
 */
import { encode } from "../model/values/encoding.ts"
import { type Arrangement, isSameInOrder, rearranged, unchanged } from "../model/values/insertion-order.ts"
import { isObject } from "../model/values/plain.ts"
import { intactParts } from "./intact-parts.ts"
import { ImpureObject } from "./object-errors.ts"

/** The convention of a function: `apply` returns a state and a result, and `step` returns the possible states. */
export type Method = "apply" | "step"
/** The return value of `apply` or `step`. */
export type Outcome = ReadonlyArray<unknown>
/** One of these two functions, with its other arguments bound. */
export type Call<A = Outcome> = (state: any, operation: any) => A

type Inputs = readonly [state: unknown, operation: unknown]
type Impurity = Pick<ImpureObject, "first" | "operation" | "second">

const twins = new WeakMap<object, { readonly state: unknown; readonly cause: Impurity }>()

/** Unlike `isSameValue`, it throws for a value that cannot be encoded, which would otherwise look like an impurity. */
const isSame = (one: unknown, other: unknown): boolean => isSameInOrder(one, other) || encode(one) === encode(other)

/** The next states in an outcome. */
export const statesIn = (method: Method, outcome: Outcome): Outcome => method === "step" ? outcome : outcome.slice(0, 1)

/** Whether a history cannot tell two outcomes apart yet. A call that has thrown has no outcome. */
export const hasSameResult = (method: Method, one: Outcome | undefined, other: Outcome | undefined): boolean =>
  one?.length === other?.length && (method === "step" || isSame(one?.[1], other?.[1]))

const copiesOf = ([state, operation]: Inputs, arrange: Arrangement, copies: Map<object, unknown>): Inputs => {
  const copy = rearranged(operation, unchanged, copies)
  return [rearranged(state, arrange, copies), copy]
}

const attempt = <A>(call: Call<A>, inputs: Inputs): A | undefined => {
  try {
    return call(...inputs)
  } catch {
    return undefined
  }
}

/** Calls a function on copies of its inputs, with the state rearranged. There is no outcome if it throws. */
export const onCopies = <A>(call: Call<A>, inputs: Inputs, arrange: Arrangement = unchanged): A | undefined =>
  attempt(call, copiesOf(inputs, arrange, new Map()))

/** Records the twins of an outcome's states. A primitive state cannot have one. */
const pair = (method: Method, outcome: Outcome, other: Outcome | undefined, cause: Impurity): void => {
  if (other === undefined || !hasSameResult(method, outcome, other)) throw new ImpureObject(cause)
  for (const [at, state] of statesIn(method, outcome).entries()) {
    if (isSame(state, other[at])) continue
    if (!isObject(state)) throw new ImpureObject(cause)
    twins.set(state, { state: other[at], cause })
  }
}

/**
 * Makes a call that leaves its inputs as they are. A trial shows which parts the function changes, and it gets copies of
 * these. The others are the originals, because it may compare them with `===`, and its next state then shares their memory.
 *
 * @throws ImpureObject, or what the function throws.
 */
export const callPurely = <A extends Outcome>(method: Method, call: Call<A>, ...inputs: Inputs): A => {
  const [state, operation] = inputs
  const copies = new Map<object, unknown>()
  const trial = attempt(call, copiesOf(inputs, unchanged, copies))
  const intact = intactParts(copies)
  const run = intact === undefined ? () => call(...inputs) : () => call(...copiesOf(inputs, unchanged, new Map(intact)))
  const outcome = run()
  const twin = isObject(state) ? twins.get(state) : undefined
  if (!isSame(trial, outcome)) {
    // The copies alone may explain the difference. Then both calls can be repeated.
    for (const [first, second] of [[outcome, run()], [trial, onCopies(call, inputs)]]) {
      if (!isSame(first, second)) pair(method, outcome, trial, { operation, first, second })
    }
  }
  if (twin !== undefined) pair(method, outcome, onCopies(call, [twin.state, operation]), twin.cause)
  return outcome
}
