/**
 * The exports whose results `await` cannot run, each with the advice in its error. `entry-points.slow.test.ts` checks that
 * every other Effect of the package is an `Awaitable`, and `awaited-effects.test.ts` awaits these.
 *
 * @module
 */
const SERVED = "needs Scope, Transport; use yield* in Effect.gen, and end with " +
  ".pipe(Effect.scoped, Effect.provide(…), Effect.runPromise)"

/** By entry point and name. */
export const REJECTING_AWAIT: { readonly [path: string]: string } = {
  "touchstone checkStream": "which is a Stream; await check(…)",
  "touchstone/cluster joinCluster": ".pipe(Effect.scoped, Effect.runPromise)",
  "touchstone/runtime participant": SERVED,
  "touchstone/runtime postgresParticipant": SERVED,
  "touchstone/runtime recordedTrace": ".pipe(Effect.provide(…), Effect.runPromise)",
  "touchstone/runtime serve": SERVED,
  "touchstone/runtime start": "needs Scope, Transport, Store, Environment",
}
