/**
 * A balancer in an Effect program.
 *
 * @module
 */
import { Data, Effect, Random } from "effect"
import { type Awaitable, awaitable } from "../model/awaitable.ts"
import { callbackEffect } from "../model/callback-effect.ts"
import { type Backend, type Balancer, InvalidBackends, type Membership, sampleChoice } from "./balancer.ts"

/**
 * No backend can take a request.
 *
 * @category Errors
 */
export class NoBackend extends Data.TaggedError("NoBackend") {
  override get message(): string {
    return "no healthy backend can take the request; retry it later"
  }
}

/** Runs a request on a backend, which it receives by name. */
type Route = <A, E = never, R = never>(
  request: (backend: string) => Effect.Effect<A, E, R> | PromiseLike<A>,
  key?: string,
) => Awaitable<A, E | NoBackend, R>

/**
 * Returns `route`, which runs a request on the next backend, and releases that afterwards. `healthy` gives the
 * candidates of each request, by default all `backends`. Only hashing balancers read the `key`.
 *
 * A request returns an Effect or a promise. A promise cannot be interrupted, so `Effect.timeout` waits for it.
 *
 * @category Balancers
 * @example
 * ```ts
 * import { backends, roundRobin, routeOf } from "touchstone/balance"
 * import { Effect } from "effect"
 *
 * const route = Effect.runSync(routeOf(roundRobin, backends({ a: 1, b: 1 })))
 * const request = route((backend) => Effect.succeed(`http://${backend}/`))
 * Effect.runSync(Effect.replicateEffect(request, 3)) // => ["http://a/", "http://b/", "http://a/"]
 * ```
 */
export const routeOf = <S extends Membership, C>(
  balancer: Balancer<S, C>,
  backends: ReadonlyArray<Backend>,
  healthy: (name: string) => boolean = () => true,
): Awaitable<Route, InvalidBackends> =>
  awaitable(Effect.gen(function*() {
    let state = yield* Effect.catchDefect(
      Effect.sync(() => balancer.start(backends)),
      (cause) => cause instanceof InvalidBackends ? Effect.fail(cause) : Effect.die(cause),
    )
    const pick = (key: string) =>
      Effect.flatMap(Random.next, (random) => {
        const request = { key, candidates: backends.filter(({ name }) => healthy(name)) }
        const chosen = balancer.choose(state, request, sampleChoice(balancer.chances(state, request), random))
        state = chosen.state
        return chosen.backend === null ? Effect.fail(new NoBackend()) : Effect.succeed(chosen.backend)
      })
    const release = (backend: string) => Effect.sync(() => state = balancer.release(state, backend))
    const route: Route = (request, key = "") =>
      awaitable(
        Effect.acquireUseRelease(
          pick(key),
          (backend) => callbackEffect("the request", () => request(backend)),
          release,
        ),
      )
    return route
  }))
