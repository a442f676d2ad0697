/**
 * The membership of a cluster whose runners may crash and be replaced.
 *
 * A *view* is the list of all runners' incarnations. A waiting runner polls the others for their incarnations, and ends
 * the view if one has changed. It therefore learns of a replacement from the new runner itself, whichever messages it
 * has missed.
 *
 * @module
 */
import { Effect, Schedule } from "effect"
import { ClusterFailed, ViewChanged } from "../engine/cluster/runners.ts"
import { HEARTBEAT_INTERVAL, type Identity } from "./mailbox.ts"

type Identify = (name: string) => Effect.Effect<typeof Identity.Type | undefined>

/** One runner's knowledge of the other runners. */
export interface Membership {
  /** Requests a runner's identity. The result is `undefined` if that runner does not respond in time. */
  readonly identify: Identify
  /** Notifies the user if a runner has just become unreachable, or reachable again. */
  readonly notePresence: (name: string, isReachable: boolean) => void
  /** Numbers the next exchange within the current view. If there is no view, it first waits for all runners. */
  readonly nextExchange: Effect.Effect<{ readonly view: string; readonly exchange: number }, ClusterFailed>
  /** Polls all runners until one of them has been replaced, and then ends the view. */
  readonly watchView: (view: string) => Effect.Effect<never, ClusterFailed | ViewChanged>
  /** Ends the current view, because a runner has been replaced. */
  readonly endView: Effect.Effect<never, ViewChanged>
}

/** Tracks the membership for the runner with index `self`, whose identity is `own`. */
export const membership = (
  own: typeof Identity.Type,
  self: number,
  identify: Identify,
  onNotice: (sentence: string) => void,
  onViewEnded: (view: string) => void,
): Membership => {
  const unreachable = new Set<string>()
  const notePresence = (name: string, isReachable: boolean): void => {
    if (!isReachable) {
      if (!unreachable.has(name)) onNotice(`waiting for ${name}, which is not responding`)
      unreachable.add(name)
    } else if (unreachable.delete(name)) {
      onNotice(`${name} is reachable`)
    }
  }
  const incarnationOf = Effect.fnUntraced(function*(name: string, runner: number) {
    const { incarnation, runners } = runner === self ? own : yield* identify(name).pipe(
      Effect.tap((identity) => Effect.sync(() => notePresence(name, identity !== undefined))),
      Effect.flatMap(Effect.fromNullishOr),
      Effect.retry(Schedule.spaced(HEARTBEAT_INTERVAL)),
      Effect.orDie,
    )
    return runners.join() === own.runners.join() ? incarnation : yield* Effect.fail(
      new ClusterFailed(
        `${name} has the runners ${runners.join(", ")}; all runners need the same list, in the same order`,
      ),
    )
  })
  const pollView = Effect.map(
    Effect.forEach(own.runners, incarnationOf, { concurrency: "unbounded" }),
    (all) => all.join(),
  )

  let current: { readonly view: string; exchanges: number } | undefined
  const endView = Effect.suspend(() => {
    if (current !== undefined) onViewEnded(current.view)
    current = undefined
    onNotice("a runner was replaced; all runners restart from their last checkpoint, or from the beginning")
    return Effect.fail(new ViewChanged())
  })
  return {
    identify,
    notePresence,
    endView,
    nextExchange: Effect.gen(function*() {
      current ??= { view: yield* pollView, exchanges: 0 }
      return { view: current.view, exchange: current.exchanges++ }
    }),
    watchView: Effect.fnUntraced(function*(view: string) {
      do yield* Effect.sleep(HEARTBEAT_INTERVAL)
      while ((yield* pollView) === view)
      return yield* endView
    }),
  }
}
