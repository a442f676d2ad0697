/**
 * Puts a store whose methods return Effects behind the network. Its client must return Effects too, which send a
 * request each time that they run.
 *
 * @module
 */
import { Effect } from "effect"
import { isAsync, isObject } from "../../simulation/base/reflection.ts"
import type { RemoteOptions, World } from "../../simulation/index.ts"

/** Code that expects promises never runs these Effects, and may loop forever. After this many it is suspended. */
const MAX_UNUSED_EFFECTS = 1_000

/**
 * Returns the client of the store. A lost message is a failure in the error channel. `async` methods keep their promises.
 *
 * @param onEffect - is called when the store has really returned an Effect.
 */
export const connectEffects = <Store extends object>(
  world: World,
  name: string,
  store: Store,
  options: RemoteOptions | undefined,
  onEffect: () => void,
): Store => {
  const methods: Record<string, (...args: Array<unknown>) => Promise<unknown>> = {}
  const server = world.remote(name, methods, options)
  let unused = 0

  const clientOf = (member: unknown, owner: unknown, path: string): unknown => {
    if (!isObject(member)) return member
    if (typeof member !== "function" && !Effect.isEffect(member)) {
      return new Proxy(
        {},
        { get: (_, key) => clientOf(Reflect.get(member, key), member, `${path && `${path}.`}${String(key)}`) },
      )
    }
    const method = path || "call"
    methods[method] ??= async (...args) => {
      const result: unknown = typeof member === "function" ? Reflect.apply(member, owner, args) : member
      if (!Effect.isEffect(result)) return result
      onEffect()
      return Effect.runPromise(result as Effect.Effect<unknown, unknown>)
    }
    const send = (args: Array<unknown>): Promise<unknown> => {
      unused = 0
      return server[method](...args)
    }
    const effectOf = (...args: Array<unknown>): unknown =>
      ++unused > MAX_UNUSED_EFFECTS
        ? new Promise(() => {})
        : Effect.tryPromise({ try: () => send(args), catch: (error) => error })
    if (typeof member !== "function") return effectOf()
    return isAsync(member) ? (...args: Array<unknown>) => send(args) : effectOf
  }
  return clientOf(store, undefined, "") as Store
}
