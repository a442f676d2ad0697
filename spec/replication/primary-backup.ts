/**
 * # Primary-backup replication
 *
 * The properties of `src/replication/primary-backup.ts` beyond those of any {@link replicatedService}: each view has
 * one primary, and no acknowledged request is lost.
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
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import type { primaryBackupServer, viewService } from "../../src/replication/index.ts"
import { asLemmas } from "../lemma.ts"
import { isRunning, type ServiceVariables } from "./replicated-service.ts"

/**
 * The variables that these properties read: the states of the servers and the view service, and the history.
 *
 * @category Primary-backup
 */
export type PrimaryBackupVariables = Pick<CommonVariables<Processes>, "state"> & ServiceVariables

type Server = StateOf<ReturnType<typeof primaryBackupServer>>
type Views = StateOf<ReturnType<typeof viewService>>

/** Whether a server is running, has the state, and is the primary of its own view. */
export const leads = (s: State<PrimaryBackupVariables>, server: string): boolean => {
  const { sessions, view } = s.state[server] as Server
  return isRunning(s, server) && sessions !== null && view.members[0] === server
}

/** Whether a server has applied every acknowledged request. One that has crashed has applied none. */
const hasAcknowledged = (s: State<PrimaryBackupVariables>, server: string): boolean => {
  const sessions = isRunning(s, server) ? (s.state[server] as Server).sessions : null
  return Object.entries(s.history).every(([client, { completed }]) =>
    (sessions?.answers[client]?.sequence ?? sessions?.expiry?.upTo ?? 0) >= completed.length
  )
}

/**
 * The invariants of the servers.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `onePrimary` | each view has at most one primary | `∀ s ≠ t : leads(s) ∧ leads(t) ⇒ view[s] ≠ view[t]` |
 * | `keepsAcknowledged` | some running server has applied every acknowledged request, and so has the primary of the latest view | `∀ s : IF leads(s) ∧ view[s] = latest THEN applied[s] ⊇ completed ELSE ∃ t : applied[t] ⊇ completed` |
 *
 * @param language - the property constructors of the system.
 * @param views - the name of the view service. Defaults to `views`.
 *
 * @category Primary-backup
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
    if (hasAcknowledged(s, server)) return true
    const { view } = s.state[server] as Server
    if (leads(s, server) && view.number === (s.state[views] as Views).view.number) return false
    // Once the last copy is lost, no server ever leads again, so the primary alone would not show the loss.
    return servers.some((other) => hasAcknowledged(s, other))
  }),
})

/**
 * Lemmas about the primary's knowledge of its backups.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `copiesAreTrue` | a backup whose confirmation counts has entered the view; it has the requests that it confirmed, and no more than its primary; with equal counts, the states are equal | `∀ p, b ∈ DOMAIN copied[p] : view[b] > view[p] ∨ (view[b] = view[p] ∧ copied[p][b] ≤ count[b] ≤ count[p] ∧ (count[b] = count[p] ⇒ sessions[b] = sessions[p]))` |
 * | `waitsForBackups` | a primary delays a response only while some backup has not confirmed the request | `∀ p, n ∈ unanswered[p] : ∃ b : copied[p][b] < n` |
 * | `confirmationsStay` | within a view, a backup's confirmed count never decreases | `∀ p, b : view′[p] = view[p] ⇒ copied′[p][b] ≥ copied[p][b]` |
 *
 * @category Primary-backup
 */
export const backupsAreCopies = (
  { always, step }: Pick<Language<PrimaryBackupVariables>, "always" | "step">,
  servers: ReadonlyArray<string>,
): Properties => asLemmas({
  copiesAreTrue: always({ primary: servers, backup: servers }, (s, { backup, primary }) => {
    const [primaryState, backupState] = [s.state[primary] as Server, s.state[backup] as Server]
    if (!leads(s, primary) || s.status[backup] !== "up") return true
    const { [backup]: confirmed } = primaryState.copied
    if (confirmed === undefined) return true
    // A backup that has not entered this view can only have confirmed in an earlier one.
    if (backupState.view.number < primaryState.view.number) return false
    if (backupState.view.number > primaryState.view.number || backupState.sessions === null) return true
    return confirmed <= backupState.count &&
      (backupState.count < primaryState.count ||
        (backupState.count === primaryState.count && encode(backupState.sessions) === encode(primaryState.sessions)))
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
 * Properties of the sequence of views.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `fewViews` | the number of view changes is bounded | `view.number ≤ 1 + changes` |
 * | `leadsComplete` | the first member of a view is known to have the state | `Head(view.members) ∈ view.complete` |
 *
 * @category Primary-backup
 */
export const viewsChange = (
  { always }: Pick<Language<Pick<CommonVariables<Processes>, "state">>, "always">,
  { changes, views }: {
    /** The maximum number of view changes. */
    readonly changes: number
    /** The name of the view service. */
    readonly views: string
  },
): Properties => {
  validateLimits({ changes })
  return asLemmas({
    fewViews: always(({ state }) => (state[views] as Views).view.number <= 1 + changes),
    leadsComplete: always(({ state }) => {
      const { complete, members } = (state[views] as Views).view
      return complete.includes(members[0])
    }),
  })
}
