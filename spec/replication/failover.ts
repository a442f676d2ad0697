/**
 * # Failover
 *
 * The properties of `src/replication/failover.ts` beyond those of any {@link replicatedService} and the
 * {@link primaryBackupProperties}: every server that may be promoted has every acknowledged request.
 *
 * @module
 */
import type {
  Always,
  DeadlockFree,
  Language,
  Processes,
  Properties,
  Reachable,
  State,
  StateOf,
} from "../../src/index.ts"
import { validateFlags } from "../../src/model/validation/flags.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import type { failoverManager, failoverServer } from "../../src/replication/index.ts"
import { asLemma, asLemmas } from "../lemma.ts"
import type { TimerVariables } from "../timer-discipline.ts"
import { leads, type PrimaryBackupVariables } from "./primary-backup.ts"

type Server = StateOf<ReturnType<typeof failoverServer>>
type Manager = StateOf<ReturnType<typeof failoverManager>>

/** The latest view, which servers may not have received yet. */
const lastView = ({ state }: State<PrimaryBackupVariables>, views = "manager") => (state[views] as Manager).view

/**
 * The invariants of promotion.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `isSuccessor` | the promoted server is a member of every active view that is newer than its own | `∀ s : leads(s) ∧ view[s] > view[primary] ⇒ primary ∈ view[s].members` |
 * | `leadsWithState` | a primary has the initial state or a later one, never an empty one | `∀ s : leads(s) ∧ applied[s] = ∅ ∧ object[s] = null ⇒ initial = null` |
 *
 * @param language - the system, or only its property constructors if its object does not start as `null`.
 *
 * @category Failover
 */
export const failoverProperties = (
  { always, definition }: Pick<Language<PrimaryBackupVariables>, "always"> & {
    readonly definition?: { readonly processes: Processes }
  },
  servers: ReadonlyArray<string>,
): Properties => {
  const startsAsNull = definition?.processes.some(({ process }) => process.start.state.sessions?.object === null)
  /** `null` is also a valid state of the object, at the start or after a request. */
  const isEmpty = ({ sessions }: Server): boolean =>
    !startsAsNull && sessions?.object === null && Object.keys(sessions.answers).length === 0
  return asLemmas({
    isSuccessor: always({ server: servers }, (s, { server }) => {
      const leading = lastView(s).members[0]
      const { view } = s.state[server] as Server
      return !leads(s, server) || view.number <= (s.state[leading] as Server).view.number ||
        view.members.includes(leading)
    }),
    leadsWithState: always(
      { server: servers },
      (s, { server }) => !leads(s, server) || !isEmpty(s.state[server] as Server),
    ),
  })
}

/**
 * Every server that may be promoted has applied every acknowledged request, so no wrong suspicion can lose one.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `mayTakeOver` | every running complete member has every acknowledged request | `∀ running s ∈ view.complete, c : applied[s][c] ≥ completed[c]` |
 *
 * @param options - `restarts` says whether servers can restart without their state. If so, such a server is exempt;
 *   otherwise every complete member must have a state. `views` names the process that owns the view.
 *
 * @category Failover
 */
export const mayTakeOver = (
  { always }: Pick<Language<PrimaryBackupVariables>, "always">,
  servers: ReadonlyArray<string>,
  options: { readonly restarts?: boolean; readonly views?: string } = {},
): Always => {
  const { restarts = true, views = "manager" } = knownOptions("mayTakeOver", options, ["restarts", "views"])
  validateFlags(options, ["restarts"])
  return asLemma(always({ server: servers }, (s, { server }) => {
    const { sessions } = s.state[server] as Server
    if (s.status[server] !== "up" || !lastView(s, views).complete.includes(server)) return true
    if (sessions === null) return restarts
    return Object.entries(s.history).every(([client, { completed }]) =>
      (sessions.answers[client]?.sequence ?? sessions.expiry?.upTo ?? 0) >= completed.length
    )
  }))
}

/**
 * In a terminal state, every running server may be promoted: no failure permanently reduces the number of copies.
 *
 * @category Failover
 */
export const restoresRedundancy = (
  { deadlockFree }: Pick<Language<PrimaryBackupVariables>, "deadlockFree">,
  servers: ReadonlyArray<string>,
  views = "manager",
): DeadlockFree =>
  deadlockFree((s) =>
    servers.every((server) => s.status[server] !== "up" || lastView(s, views).complete.includes(server))
  )

/**
 * The view does not change while all servers are up.
 *
 * @category Failover
 */
export const noSpuriousFailover = (
  { always }: Pick<Language<PrimaryBackupVariables>, "always">,
  servers: ReadonlyArray<string>,
): Always => always((s) => lastView(s).number === 1 || servers.some((server) => s.status[server] !== "up"))

/**
 * A primary monitors only its replicas, and a replica only the primary. A server without a state monitors no process.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `watchesItsOwn` | a primary monitors only its replicas, and a replica only the primary | `∀ s : monitored(s) ⊆ IF primary(s) THEN replicas(s) ELSE {primaryOf(s)}` |
 *
 * @category Failover
 */
export const monitorsOwnView = (
  { always }: Pick<Language<PrimaryBackupVariables & TimerVariables>, "always">,
  servers: ReadonlyArray<string>,
): Always =>
  asLemma(always({ server: servers }, (s, { server }) => {
    const { sessions, view: { members } } = s.state[server] as Server
    const own = sessions === null ? [] : members[0] === server ? members.slice(1) : members.slice(0, 1)
    return s.timers.where({ _tag: "Timer", process: server }).every(({ timer }) =>
      !servers.includes(timer) || own.includes(timer)
    )
  }))

/**
 * A witness that the primary can change `times` times, and that the last view has an active primary.
 *
 * @category Failover
 */
export const mayChangePrimary = (
  { reachable }: Pick<Language<PrimaryBackupVariables>, "reachable">,
  times: number,
): Reachable => {
  validateLimits({ times })
  return reachable((s) => lastView(s).number === 1 + times && leads(s, lastView(s).members[0]))
}
