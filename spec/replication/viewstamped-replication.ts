/**
 * # Viewstamped Replication
 *
 * What must hold of the replicas of `src/replication/viewstamped-replication.ts` besides what clients expect of any {@link replicatedService}: each view has one
 * log, and what was acknowledged is in that of the last one.
 *
 * @module
 */
import {
  type Always,
  type CommonVariables,
  type DeadlockFree,
  encode,
  type Processes,
  type Properties,
  type StateOf,
} from "../../src/index.ts"
import type { Language, State } from "../../src/index.ts"
import { type ClientRequest, type viewstampedReplica, viewstampedView } from "../../src/replication/index.ts"
import type { ServiceVariables } from "./replicated-service.ts"

/** What is looked at: what replicas are at, and what clients were answered. */
export type ViewstampedVariables = Pick<CommonVariables<Processes>, "state"> & ServiceVariables

type Replica = StateOf<ReturnType<typeof viewstampedReplica>>

/** What a replica is at that is up, and takes part in a view; nothing of any other one. */
const normal = ({ state, status }: State<ViewstampedVariables>, name: string): Replica | undefined => {
  const replica = state[name] as Replica
  return (status[name] === "up" || status[name] === "paused") && replica.status._tag === "Normal" ? replica : undefined
}

const isPrefix = (one: ReadonlyArray<ClientRequest>, other: ReadonlyArray<ClientRequest>): boolean =>
  one.length <= other.length && encode(one) === encode(other.slice(0, one.length))

/**
 * The properties of the replicas.
 *
 * | property | formula |
 * |---|---|
 * | `oneLogPerView` | `∀ r, s` in normal status: `view[r] = view[s] ⇒ log[r]` is a prefix of `log[s]`, or `log[s]` of `log[r]` |
 * | `keepsAcknowledged` | the primary of the last view has every request in its log that a client was answered |
 * | `committedByMajority` | what a replica has executed is in the logs of `f + 1`, unless they have failed |
 * | `onceInLog` | no request stands in a log twice |
 *
 * @param language - the constructors of properties over the variables of the system.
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
    const primary = normal(s, replica)
    if (primary === undefined || viewstampedView(replicas, primary.view).members[0] !== replica) return true
    if (replicas.some((name) => s.status[name] === "up" && (s.state[name] as Replica).view > primary.view)) return true
    return Object.entries(s.history).every(([client, { completed }]) =>
      primary.log.filter((request) => request.client === client).length >= completed.length
    )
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
 * When a view has begun, no majority works in an earlier one: else both could acknowledge requests. For that, who has left a view must not go back to it, also after a crash.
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
 * What replicas know of their view.
 *
 * | property | formula |
 * |---|---|
 * | `viewIsKnown` | `∀ r : view[r] = 0 ⇔ r` recovers; and where the view is on the disk, it is that of the replica |
 * | `viewsBegin` | when nothing can happen any more, no replica waits for a view to begin, or to be given the state; unless the view has changed since it was answered, for it asks only once |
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
    replicas.every((name) => {
      const own = (state[name] as Replica).status
      const isOld = ({ view }: { readonly view: number }) =>
        replicas.some((other) => (state[other] as Replica).view > view)
      const isOvertaken = own._tag === "Recovering" && Object.values(own.responses).some(isOld)
      return status[name] !== "up" || own._tag === "Normal" || isOvertaken
    })
  ),
})

/** In a state in which nothing can happen any more, all replicas that are up have executed their logs. */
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
 * What heartbeats achieve in the first view, whose primary may stop.
 *
 * | property | meaning |
 * |---|---|
 * | `nobodySuspected` | nobody leaves the view while the primary is up |
 * | `takesOver` | all others leave it in the end when the primary has stopped |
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
