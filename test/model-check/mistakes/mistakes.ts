/**
 * The rows of the table of mistakes: small sequential objects, each with one mistake that users make.
 *
 * Every entry point checks the same claim, that no operation returns `"alarm"`. A row has no expected verdict: that comes
 * from running its operations in plain JavaScript.
 *
 * @module
 */
import { Schema } from "effect"

/** An operation is a word. A service passes it on as it is. */
type Apply = (state: any, operation: string) => readonly [state: any, result: string]

/** A sequential object with finitely many states. */
export interface Mistake {
  /** A new object, since some have hidden state. */
  readonly create: () => { readonly initial: unknown; readonly apply: Apply }
  /** The Schema of its state. Default: any value, so that the Schema is not what finds the mistake. */
  readonly schema?: Schema.Top
  /** Operations that raise the alarm or throw, if any can. */
  readonly run: ReadonlyArray<string>
  /** The words with which an error names the mistake. Without them, only the verdict is acceptable. */
  readonly named?: RegExp
  /** A smaller version, for the services, whose states multiply with each request. */
  readonly small?: Mistake
}

const alarmIf = (isRaised: boolean): string => isRaised ? "alarm" : "ok"
const of = (initial: () => unknown, apply: Apply): Mistake["create"] => () => ({ initial: initial(), apply })

/** An account whose second withdrawal goes through `second`. */
const withdrawing = (second: (state: any) => any, named: RegExp): Mistake => ({
  create: of(() => ({ balance: 1 }), (state) => state.balance === 1 ? [{ balance: 0 }, "ok"] : second(state)),
  run: ["withdraw", "withdraw", "withdraw"],
  named,
})

/** An account whose updates seem to change nothing, because they return the state that they have changed in place. */
const mutating = (initial: () => unknown): Mistake => ({
  create: of(initial, (state, operation) => {
    if (operation === "audit") return [state, alarmIf(state.balance < 0)]
    state.balance = operation === "overdraw" ? -1 : 0
    return [state, "ok"]
  }),
  run: ["overdraw", "settle", "overdraw", "audit"],
  named: MUTATION,
})

class Account extends Schema.Class<Account>("Account")({ balance: Schema.mutableKey(Schema.Int) }) {}

/** An LRU list in some container. `touch` only reorders it, and `peek` only reads it. */
const lru = (from: (keys: ReadonlyArray<string>) => unknown, keysOf: (state: any) => Iterable<string>): Mistake => ({
  create: of(
    () => from(["a", "b"]),
    (state, operation) =>
      operation === "touch" ? [from(["b", "a"]), "ok"] : [state, alarmIf([...keysOf(state)][0] === "b")],
  ),
  run: ["peek", "touch", "peek"],
})
const recordOf = (keys: ReadonlyArray<string>) => Object.fromEntries(keys.map((key) => [key, 0]))

/** The least loaded backend, with ties broken by key order. The tie comes after `steps`, the other order `lag` later. */
export const lateTie = (steps: number, lag = 3): Mistake => ({
  create: of(() => ({ a: 0, b: steps }), (load: Record<string, number>, operation) => {
    const { a, b } = load
    if (operation === "connect") return [a < b + lag ? { a: a + 1, b } : load, "ok"]
    if (operation === "rejoin") return [a < b + lag ? load : { b, a: b }, "ok"]
    return [load, alarmIf(Object.keys(load).find((key) => load[key] === a) === "b")]
  }),
  run: [...Array.from({ length: steps + lag }, () => ["choose", "connect"]).flat(), "choose", "rejoin", "choose"],
  named: ORDER,
})

const ORDER = /insertion order|whose order a proof does not know/
const MUTATION = /mutates its input|an assignment to something|change a copy/
const IMPURITY = /not a pure function|must be pure|an assignment to something|change a copy/

export const MISTAKES: { readonly [name: string]: Mistake } = {
  "throws an Error": withdrawing(() => {
    throw new Error("overdrawn")
  }, /overdrawn|it throws$/),
  "has a typo": withdrawing((state) => [{ balance: state.account.balance }, "ok"], /reading 'balance'/),
  "returns undefined": withdrawing(() => undefined, /return(s|ed) undefined|not iterable/),
  "is async": withdrawing(async (state) => [state, "alarm"], /async|Promise|not iterable/),
  "stores NaN": withdrawing(({ balance }) => [{ balance: balance + Number.NaN }, alarmIf(balance !== 0)], /NaN|JSON/),
  "stores undefined": withdrawing(
    ({ balance, rest }) => [{ balance: rest }, alarmIf(balance !== 0)],
    /JSON|outside the Schema/,
  ),
  "stores a function": withdrawing(
    ({ balance }) => [{ balance: () => 0 }, alarmIf(balance !== 0)],
    /\(\) => 0|JSON|outside the Schema/,
  ),
  "mutates an object": mutating(() => ({ balance: 0 })),
  "mutates an object only once": {
    create: of(() => ({ tokens: 1 }), (state) => [state, alarmIf(state.tokens > 0 && --state.tokens === 0)]),
    run: ["spend"],
    named: MUTATION,
  },
  "mutates a Set": {
    create: of(() => new Set(["token"]), (state) => [state, alarmIf(!state.delete("token"))]),
    run: ["spend", "spend"],
    named: MUTATION,
  },
  "mutates a class instance": { ...mutating(() => new Account({ balance: 0 })), schema: Account },
  "counts in a closure": {
    create: () => {
      let calls = 0
      return { initial: null, apply: (state) => [state, alarmIf(++calls % 2 === 0)] }
    },
    run: ["call", "call"],
    named: IMPURITY,
  },
  "is impure only once": {
    create: () => {
      const tokens = new Set(["token"])
      return { initial: null, apply: (state) => [state, alarmIf(tokens.delete("token"))] }
    },
    run: ["spend"],
    named: IMPURITY,
  },
  "depends on the order of a Map": {
    ...lru((keys) => new Map(keys.map((key) => [key, 0])), (state) => state.keys()),
    named: ORDER,
  },
  "depends on the order of a Set": { ...lru((keys) => new Set(keys), (state) => state), named: ORDER },
  "depends on the order of keys": { ...lru(recordOf, Object.keys), named: ORDER },
  "breaks a late tie by key order": {
    ...lateTie(30),
    small: { ...lateTie(0, 1), run: ["connect", "rejoin", "choose"] },
  },
  "keeps its order in an array (no mistake)": lru((keys) => keys, (state) => state),
  "ignores an order that varies (no mistake)": lru(recordOf, (state) => Object.keys(state).toSorted()),
}

/** The results of a row's operations in plain JavaScript, or `undefined` if one of them throws. */
export const plainResults = ({ create, run }: Mistake): ReadonlyArray<string> | undefined => {
  const { apply, initial } = create()
  let state = initial
  try {
    return run.map((operation) => {
      const [next, result] = apply(state, operation)
      state = next
      return result
    })
  } catch {
    return undefined
  }
}
