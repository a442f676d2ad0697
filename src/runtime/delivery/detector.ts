/**
 * The runtime's failure detector, for the processes that ask for it with `withProbes`. It only postpones their timers
 * while the monitored peer responds. An `unreliable` detector permits that, since its wrong suspicions are optional.
 *
 * @module
 */
import { Effect } from "effect"
import { type AnyProcess, awaitedBy, type PeerFailures } from "../../system/process/process.ts"
import type { RunnableSystem } from "../options.ts"
import type { Channels } from "./channels.ts"

/** A timeout has this many periods, and a probe follows each silent one, so one lost probe causes no suspicion. */
const PERIODS = 5

/** A peer that a timer monitors. */
export interface Monitored {
  readonly peer: string
  readonly failures: PeerFailures
}

/** The peer that each timer monitors, for the probed timers that the system's detector governs. */
export const monitoredBy = (
  { detector }: RunnableSystem["definition"],
  process: AnyProcess,
  peers: ReadonlyArray<string>,
): ReadonlyMap<string, Monitored> => {
  if (detector === undefined) return new Map()
  const { of = peers } = typeof detector === "object" ? detector : {}
  return new Map(
    process.probedTimers?.flatMap(({ failures, timer }) => {
      const peer = awaitedBy(process, timer)
      return peer !== undefined && peers.includes(peer) && of.includes(peer)
        ? [[timer, { peer, failures }] as const]
        : []
    }),
  )
}

/** Waits until a peer has been silent for this long, although it was probed. */
export const silenceOf = Effect.fnUntraced(function*(
  channels: Channels,
  { failures, peer }: Monitored,
  milliseconds: number,
) {
  // It counts periods and reads no clock, so that a pause of this process is not taken for the peer's silence.
  for (let silent = 0; silent < PERIODS;) {
    const before = channels.signsOfLife(peer)
    if (silent > 0) yield* channels.probe(peer)
    yield* Effect.sleep(Math.max(1, milliseconds / PERIODS))
    const hasStopped = failures === "crashStop" && channels.hasRestarted(peer)
    silent = hasStopped || channels.signsOfLife(peer) === before ? silent + 1 : 0
  }
})
