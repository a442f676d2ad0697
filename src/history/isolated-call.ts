/**
 * Calls a function that may change a JSON state in place, and leaves that state as it is. Replicas share the initial
 * state, a snapshot shares a later one, and an operation that throws must have no effect.
 *
 * The function receives a copy. A large state takes too long to copy, so the call is first tried on a read-only view,
 * and then, unless it has tried to write, on the state itself.
 *
 * Freezing the state would be simpler, but code outside strict mode, such as Lodash's `set`, would then lose its writes
 * without an error. A copy-on-write draft would slow down every function that spreads its state.
 *
 * @module
 */
import { isProgrammingError } from "../model/caught-error.ts"
import { FEW_VALUES, Inventory, inventoryOf } from "./inventory.ts"
import { type Container, copyJson, isContainer } from "./json-copy.ts"

type Outcome<S, R> = readonly [state: S, result: R]
type Call<S, R> = (state: S) => Outcome<S, R>

/** A read-only view of a container, whose parts are views too. Each read spends 1, and each write Infinity. */
const viewOf = (original: Container, spend: (cost: number) => true, costOfKeys = 1): Container => {
  const parts = new Map<string, Container>()
  const get = (_: unknown, key: any): unknown => {
    spend(1)
    const value = original[key]
    return isContainer(value) && Object.hasOwn(original, key)
      ? parts.getOrInsertComputed(key, () => viewOf(value, spend))
      : value
  }
  const write = (): true => spend(Infinity)
  // A proxy of a frozen object could return no views of its parts.
  const target = Object.isExtensible(original) ? original : Array.isArray(original) ? [] : {}
  return new Proxy<any>(target, {
    get,
    has: (_, key) => key in original,
    getPrototypeOf: () => Object.getPrototypeOf(original),
    getOwnPropertyDescriptor: (_, key) => {
      if (!Object.hasOwn(original, key)) return undefined
      const isEntry = !Array.isArray(original) || key !== "length"
      return { value: get(_, key), writable: true, enumerable: isEntry, configurable: isEntry }
    },
    ownKeys: () => spend(costOfKeys) && Reflect.ownKeys(original),
    set: write,
    defineProperty: write,
    deleteProperty: write,
    preventExtensions: write,
    setPrototypeOf: write,
  })
}

/** Whether an exception is the function's own. `structuredClone`, for example, rejects a view. */
const isRejection = (error: unknown): boolean =>
  error instanceof Error && !isProgrammingError(error) && !error.message.includes("could not be cloned")

/** Tries a call on the state itself, and undoes any change. A changed part may be shared, unlike that of a copy. */
const onOriginal = <S, R>(state: S, inventory: Inventory, call: Call<S, R>): Outcome<S, R> | undefined => {
  try {
    const outcome = call(state)
    if (inventory.isIntact) return outcome
  } catch {
    // The state may be frozen. The call on the copy throws any other error again.
  }
  return void inventory.restore()
}

const onCopy = <S, R>(state: S, call: Call<S, R>): Outcome<S, R> => {
  const copy = copyJson(state)
  const inventory = new Inventory(copy)
  const [after, result] = call(copy)
  return [after === copy && inventory.isIntact ? state : after, result]
}

/** Tries a call on a view, which costs nothing for the parts that it does not read. It must read few, and write none. */
const onLargeState = <S, R>(
  state: S & Container,
  inventory: Inventory,
  call: Call<S, R>,
): Outcome<S, R> | undefined => {
  // This outlives the exception, which the function may catch.
  let budget = FEW_VALUES
  const spend = (cost: number): true => {
    if ((budget -= cost) < 0) throw new Error("the call is repeated without a view of the state")
    return true
  }
  try {
    // A write usually starts by spreading the state, whose keys may take long to list.
    const view = viewOf(state, spend, FEW_VALUES + 1)
    const [after, result] = call(view as S)
    if (after === view && spend(0)) return [state, copyJson(result)]
  } catch (error) {
    if (budget >= 0) {
      // The error may compute its message from parts of the view.
      budget = Infinity
      if (isRejection(error)) throw error
    }
  }
  const hasWritten = budget === -Infinity
  return hasWritten ? undefined : onOriginal<S, R>(state, inventory, call)
}

/**
 * The next state and the result of a call, which may be repeated. The call must throw if its result is not JSON. If it
 * returns its argument unchanged, the next state is `state` itself.
 */
export const isolated = <S, R>(state: S, call: Call<S, R>): Outcome<S, R> => {
  if (!isContainer(state)) return call(state)
  const inventory = inventoryOf(state)
  return (inventory.isLarge ? onLargeState(state, inventory, call) : undefined) ?? onCopy<S, R>(state, call)
}
