/**
 * # Primary-backup replication
 *
 * What must hold of the servers of `src/replication/primary-backup.ts` besides what clients expect of any {@link replicatedService}: one primary
 * in each view, and none that has not what was acknowledged.
 *
 * @module
 */
import {
  type CommonVariables,
  encode,
  type Language,
  type Processes,
  type Properties,
  type State,
  type StateOf,
} from "../../src/index.ts"
import type { primaryBackupServer, viewService } from "../../src/replication/index.ts"
import type { ServiceVariables } from "./replicated-service.ts"

/** What is looked at: what servers and the view service are at, and what clients were answered. */
export type PrimaryBackupVariables = Pick<CommonVariables<Processes>, "state"> & ServiceVariables

type Server = StateOf<ReturnType<typeof primaryBackupServer>>
type Views = StateOf<ReturnType<typeof viewService>>

/** Whether a server takes itself for the primary of its view, and has a state to serve. Who is down has neither. */
export const leads = ({ state, status }: State<PrimaryBackupVariables>, server: string): boolean => {
  const { sessions, view } = state[server] as Server
  return (status[server] === "up" || status[server] === "paused") && sessions !== null && view.members[0] === server
}

/**
 * The properties of the servers.
 *
 * | property | formula |
 * |---|---|
 * | `onePrimary` | `∀ s ≠ t : leads(s) ∧ leads(t) ⇒ view[s] ≠ view[t]` |
 * | `keepsAcknowledged` | who leads the last view has every request in its state that a client was answered |
 *
 * @param language - the constructors of properties over the variables of the system.
 * @param views - the name of the process that says who serves: `views`, unless given.
 */
export const primaryBackupProperties = (
  { always }: Pick<Language<PrimaryBackupVariables>, "always">,
  servers: ReadonlyArray<string>,
  views = "views",
): Properties => ({
  onePrimary: always(
    { pair: servers.flatMap((one, index) => servers.slice(index + 1).map((other) => ({ one, other }))) },
    (s, { pair: { one, other } }) =>
      !leads(s, one) || !leads(s, other) ||
      (s.state[one] as Server).view.number !== (s.state[other] as Server).view.number,
  ),
  keepsAcknowledged: always({ server: servers }, (s, { server }) => {
    const { sessions, view } = s.state[server] as Server
    if (!leads(s, server) || view.number !== (s.state[views] as Views).view.number) return true
    return Object.entries(s.history).every(([client, { completed }]) =>
      (sessions?.answers[client]?.sequence ?? 0) >= completed.length
    )
  }),
})

/**
 * What a primary knows of its backups is true, and it remembers nothing for ever.
 *
 * | property | meaning |
 * |---|---|
 * | `copiesAreTrue` | a backup has the requests that it has confirmed, and no more than the primary of its view; with as many, it has the same state |
 * | `waitsForBackups` | a primary lets a client wait only for a request that some backup has not confirmed |
 * | `confirmationsStay` | within a view, what a backup has confirmed only grows |
 */
export const backupsAreCopies = (
  { always, step }: Pick<Language<PrimaryBackupVariables>, "always" | "step">,
  servers: ReadonlyArray<string>,
): Properties => ({
  copiesAreTrue: always({ primary: servers, backup: servers }, (s, { backup, primary }) => {
    const [own, its] = [s.state[primary] as Server, s.state[backup] as Server]
    if (!leads(s, primary) || s.status[backup] !== "up" || its.sessions === null) return true
    const { [backup]: confirmed } = own.copied
    if (its.view.number !== own.view.number || confirmed === undefined) return true
    return confirmed <= its.count &&
      (its.count < own.count || (its.count === own.count && encode(its.sessions) === encode(own.sessions)))
  }),
  waitsForBackups: always({ primary: servers }, (s, { primary }) => {
    const { copied, unanswered, view } = s.state[primary] as Server
    return !leads(s, primary) ||
      Object.values(unanswered).every((count) => view.members.slice(1).some((name) => (copied[name] ?? -1) < count))
  }),
  confirmationsStay: step({ primary: servers }, (before, after, { primary }) => {
    const [earlier, later] = [before.state[primary] as Server, after.state[primary] as Server]
    return !leads(after, primary) || earlier.view.number !== later.view.number ||
      Object.entries(earlier.copied).every(([name, count]) => (later.copied[name] ?? -1) >= count)
  }),
})

/**
 * What it costs to change views.
 *
 * | property | meaning |
 * |---|---|
 * | `fewViews` | there are at most so many `changes` of the view |
 * | `leadsComplete` | who comes first in a view is known to have the state |
 *
 * @param definition - the name of the process that says who serves: `views`; how many `changes` of the view there may be.
 */
export const viewsChange = (
  { always }: Pick<Language<Pick<CommonVariables<Processes>, "state">>, "always">,
  { changes, views }: { readonly changes: number; readonly views: string },
): Properties => ({
  fewViews: always(({ state }) => (state[views] as Views).view.number <= 1 + changes),
  leadsComplete: always(({ state }) => {
    const { complete, members: [leading = ""] } = (state[views] as Views).view
    return complete.includes(leading)
  }),
})
