/**
 * Lets `await` run the calls of a node. The interfaces of nodes have ordinary Effects, so that a mock can implement them.
 *
 * @module
 */
import { Effect, Record } from "effect"
import { type Awaitable, awaitable } from "../../model/awaitable.ts"

type AwaitableCall<M> = M extends Effect.Effect<infer A, infer E> ? Awaitable<A, E>
  : M extends (...args: infer P) => Effect.Effect<infer A, infer E> ? (...args: P) => Awaitable<A, E>
  : M

/** The node `N`, with an {@link Awaitable} in place of each Effect. */
export type AwaitableCalls<N> = { readonly [name in keyof N]: AwaitableCall<N[name]> }

/** A copy of a node, whose Effects `await` can run. */
export const withAwaitableCalls = <N extends object>(node: N): AwaitableCalls<N> =>
  Record.map(node as Record<string, any>, (member) => {
    if (typeof member === "function") return (...args: Array<unknown>) => awaitable(member(...args))
    return Effect.isEffect(member) ? awaitable(member) : member
  }) as AwaitableCalls<N>
