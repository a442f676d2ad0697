/**
 * # Viewstamped Replication
 *
 * The properties of `src/replication/viewstamped-replication.ts` beyond those of any {@link replicatedService}: each
 * view has one log, and the log of the latest view contains every acknowledged request.
 *
 * @module
 */
import type { Language, State } from "../../src/index.ts"
import {
  type Always,
  type CommonVariables,
  type DeadlockFree,
  encode,
  type Processes,
  type Properties,
  type StateOf,
} from "../../src/index.ts"
import { type ClientRequest, type viewstampedReplica, viewstampedView } from "../../src/replication/index.ts"
import { isRunning, type ServiceVariables } from "./replicated-service.ts"

/**
 * The variables that these properties read: the states of the replicas, and the history.
 *
 * @category Viewstamped Replication
 */
export type ViewstampedVariables = Pick<CommonVariables<Processes>, "state"> & ServiceVariables

type Replica = StateOf<ReturnType<typeof viewstampedReplica>>

/** The state of a replica, if it is up or paused and its status is normal. */
const normal = (s: State<ViewstampedVariables>, name: string): Replica | undefined => {
  const replica = s.state[name] as Replica
  return isRunning(s, name) && replica.status._tag === "Normal" ? replica : undefined
}

/** Whether a replica has logged every acknowledged request. One that has crashed has logged none. */
const hasAcknowledged = (s: State<ViewstampedVariables>, name: string): boolean => {
  const log = isRunning(s, name) ? (s.state[name] as Replica).log : []
  return Object.entries(s.history).every(([client, { completed }]) =>
    log.filter((request) => request.client === client).length >= completed.length
  )
}

const isPrefix = (one: ReadonlyArray<ClientRequest>, other: ReadonlyArray<ClientRequest>): boolean =>
  one.length <= other.length && encode(one) === encode(other.slice(0, one.length))

/**
 * The invariants of the replicas.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `oneLogPerView` | the logs of replicas with normal status in one view are prefixes of each other | `∀ normal r, s : view[r] = view[s] ⇒ log[r] ⊑ log[s] ∨ log[s] ⊑ log[r]` |
 * | `keepsAcknowledged` | some running replica has logged every acknowledged request, and so has the primary of the latest view | `(∃ r : log[r] ⊇ completed) ∧ log[primary] ⊇ completed` |
 * | `committedByMajority` | an executed prefix is in the logs of a majority, counting replicas that are down or recovering | `∀ normal r : Cardinality({s : failed(s) ∨ executed[r] ⊑ log[s]}) ≥ f + 1` |
 * | `onceInLog` | no request is logged twice | `∀ r, i ≠ j : id(log[r][i]) ≠ id(log[r][j])` |
 *
 * @param language - the property constructors of the system.
 *
 * @category Viewstamped Replication
 */
export const viewstampedProperties = (
  { always }: Pick<Language<ViewstampedVariables>, "always">,
  replicas: ReadonlyArray<string>,
): Properties => ({
  oneLogPerView: always(
    { pair: replicas.flatMap((one, index) => replicas.slice(index + 1).map((other) => ({ one, other }))) },
    (s, { pair: { one, other } }) => {
      const [mine, others] = [normal(s, one), normal(s, other)]
      return mine === undefined || others === undefined || mine.view !== others.view ||
        isPrefix(mine.log, others.log) || isPrefix(others.log, mine.log)
    },
  ),
  keepsAcknowledged: always({ replica: replicas }, (s, { replica }) => {
    if (hasAcknowledged(s, replica)) return true
    // Once the last copy is lost, there may never be a primary again, so the primary alone would not show the loss.
    if (!replicas.some((other) => hasAcknowledged(s, other))) return false
    const primary = normal(s, replica)
    if (primary === undefined || viewstampedView(replicas, primary.view).members[0] !== replica) return true
    return replicas.some((name) => isRunning(s, name) && (s.state[name] as Replica).view > primary.view)
  }),
  committedByMajority: always({ replica: replicas }, (s, { replica }) => {
    const own = normal(s, replica)
    if (own === undefined || own.committed === 0) return true
    const executed = own.log.slice(0, own.committed)
    const have = replicas.filter((name) => {
      const { log, status } = s.state[name] as Replica
      return s.status[name] === "down" || status._tag === "Recovering" || isPrefix(executed, log)
    })
    return have.length > replicas.length / 2
  }),
  onceInLog: always({ replica: replicas }, ({ state }, { replica }) => {
    const { log } = state[replica] as Replica
    return new Set(log.map(({ client, sequence }) => `${client} ${sequence}`)).size === log.length
  }),
})

/**
 * Once a view has started, no majority works in an earlier one; otherwise both could acknowledge requests. This
 * requires that a replica never returns to a view that it has left, even after a crash.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `supersedes` | no majority is behind a view that has started | `∀ normal r : Cardinality({normal s : view[s] < view[r]}) ≤ f` |
 *
 * @category Viewstamped Replication
 */
export const viewsSupersede = (
  { always }: Pick<Language<ViewstampedVariables>, "always">,
  replicas: ReadonlyArray<string>,
): Always =>
  always({ replica: replicas }, (s, { replica }) => {
    const view = normal(s, replica)?.view ?? 0
    const isBehind = (name: string) => (normal(s, name)?.view ?? view) < view
    return replicas.filter(isBehind).length < replicas.length / 2
  })

/**
 * The properties of the replicas' view numbers.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `viewIsKnown` | only a recovering replica has no view; a view on disk is the current one | `∀ r : (view[r] = 0 ⇔ recovering(r)) ∧ (onDisk ∧ ¬recovering(r) ⇒ forced[r] = view[r])` |
 * | `viewsBegin` | in a terminal state, every view change and every recovery has finished | `terminal ⇒ ∀ running r : status[r] = Normal` |
 *
 * @category Viewstamped Replication
 */
export const viewsAreKnown = (
  { always, deadlockFree }: Pick<Language<ViewstampedVariables>, "always" | "deadlockFree">,
  { isOnDisk, replicas }: { readonly isOnDisk: boolean; readonly replicas: ReadonlyArray<string> },
): Properties => ({
  viewIsKnown: always({ replica: replicas }, ({ state, status }, { replica }) => {
    if (status[replica] !== "up") return true
    const { forced, status: { _tag }, view } = state[replica] as Replica
    return (view === 0) === (_tag === "Recovering") && (_tag === "Recovering" || forced === (isOnDisk ? view : 0))
  }),
  viewsBegin: deadlockFree(({ state, status }) =>
    replicas.every((name) => status[name] !== "up" || (state[name] as Replica).status._tag === "Normal")
  ),
})

/**
 * In a terminal state, every running replica with normal status has executed its whole log.
 *
 * @category Viewstamped Replication
 */
export const viewstampedLearns = (
  { deadlockFree }: Pick<Language<ViewstampedVariables>, "deadlockFree">,
  replicas: ReadonlyArray<string>,
): DeadlockFree =>
  deadlockFree((s) =>
    replicas.every((name) => {
      const replica = normal(s, name)
      return replica === undefined || replica.committed === replica.log.length
    })
  )

/**
 * The properties of heartbeats in the first view, whose primary may stop.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `nobodySuspected` | no backup leaves the view while the primary is running | `∀ b : view[b] > 1 ⇒ stopped(primary)` |
 * | `takesOver` | every backup eventually leaves the view after the primary stops | `∀ b : stopped(primary) ↝ view[b] > 1` |
 *
 * @category Viewstamped Replication
 */
export const viewstampedHeartbeats = (
  { always, leadsTo }: Pick<Language<ViewstampedVariables>, "always" | "leadsTo">,
  replicas: ReadonlyArray<string>,
): Properties => {
  const [primary = "", ...backups] = replicas
  const hasLeft = ({ state }: State<ViewstampedVariables>, backup: string): boolean =>
    (state[backup] as Replica).view > 1
  return {
    nobodySuspected: always(
      { backup: backups },
      (s, { backup }) => s.status[primary] === "stopped" || !hasLeft(s, backup),
    ),
    takesOver: leadsTo(
      { backup: backups },
      ({ status }) => status[primary] === "stopped",
      (s, { backup }) => hasLeft(s, backup),
    ),
  }
}
