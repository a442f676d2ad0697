/**
 * # Failure detectors
 *
 * The properties of a failure detector, independent of its implementation: Chandra and Toueg, *Unreliable Failure
 * Detectors for Reliable Distributed Systems* (1996), section 2.
 *
 * @module
 */
import type { Schema } from "effect"
import type { CommonVariables, Language, Processes, Properties, RecordOf, State } from "../../src/index.ts"

/**
 * The variables that these properties read: the status of each process, and the servers that the `watcher` suspects.
 *
 * @category Failure detection
 */
export type SuspicionVariables = Pick<CommonVariables<Processes>, "status"> & {
  readonly suspected: RecordOf<string, Schema.Schema<ReadonlyArray<string>>>
}

const isSuspected = ({ suspected }: State<SuspicionVariables>, server: string): boolean =>
  suspected["watcher"]?.includes(server) === true

/**
 * The liveness properties of a failure detector.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `complete` | a stopped server is eventually suspected | `∀ s : stopped(s) ↝ s ∈ suspected` |
 * | `trustsAgain` | a running server that is suspected is eventually trusted again | `∀ s : up(s) ∧ s ∈ suspected ↝ ¬up(s) ∨ s ∉ suspected` |
 *
 * @category Failure detection
 */
export const detects = (
  { leadsTo }: Pick<Language<SuspicionVariables>, "leadsTo">,
  servers: ReadonlyArray<string>,
): Properties => ({
  complete: leadsTo(
    { server: servers },
    (s, { server }) => s.status[server] === "stopped",
    (s, { server }) => isSuspected(s, server),
  ),
  trustsAgain: leadsTo(
    { server: servers },
    (s, { server }) => s.status[server] === "up" && isSuspected(s, server),
    (s, { server }) => s.status[server] !== "up" || !isSuspected(s, server),
  ),
})

/**
 * *Strong accuracy*. A paused server has not failed, so suspecting it is a violation.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `accurate` | only a failed server is suspected | `∀ s ∈ suspected : status[s] ∉ {up, paused}` |
 *
 * @category Failure detection
 */
export const accurate = (
  { always }: Pick<Language<SuspicionVariables>, "always">,
  servers: ReadonlyArray<string>,
): Properties => ({
  accurate: always(
    { server: servers },
    (s, { server }) => !isSuspected(s, server) || (s.status[server] !== "up" && s.status[server] !== "paused"),
  ),
})
