/**
 * # Failover
 *
 * What must hold of the servers of `src/replication/failover.ts` besides what clients expect of any {@link replicatedService}, and what holds of primary and
 * backups ({@link primaryBackupProperties}): a server that may lead next has all that counts.
 *
 * @module
 */
import type { Always, DeadlockFree, Language, Properties, Reachable, State, StateOf } from "../../src/index.ts"
import type { failoverManager, failoverServer } from "../../src/replication/index.ts"
import type { TimerVariables } from "../timer-discipline.ts"
import { leads, type PrimaryBackupVariables } from "./primary-backup.ts"

type Server = StateOf<ReturnType<typeof failoverServer>>
type Manager = StateOf<ReturnType<typeof failoverManager>>

/** What the last view is, whoever has heard of it. */
const lastView = ({ state }: State<PrimaryBackupVariables>, views = "manager") => (state[views] as Manager).view

/**
 * The properties of the servers.
 *
 * | property | meaning |
 * |---|---|
 * | `isSuccessor` | who is given the lead was a member of every view that somebody leads and that it has not heard of |
 * | `leadsWithState` | who leads has the state that was there at first, or a later one: never an empty one |
 *
 * @param language - the constructors of properties over the variables of the system.
 */
export const failoverProperties = (
  { always }: Pick<Language<PrimaryBackupVariables>, "always">,
  servers: ReadonlyArray<string>,
): Properties => ({
  isSuccessor: always({ server: servers }, (s, { server }) => {
    const [leading = ""] = lastView(s).members
    const { view } = s.state[server] as Server
    return !leads(s, server) || view.number <= (s.state[leading] as Server).view.number ||
      view.members.includes(leading)
  }),
  leadsWithState: always(
    { server: servers },
    (s, { server }) => !leads(s, server) || (s.state[server] as Server).sessions?.object !== null,
  ),
})

/**
 * Every server that may lead next has every request in its state that a client was answered. So no wrong suspicion loses any.
 *
 * @param restarts - whether servers come back without their state. Then nothing is asked of one that has none; otherwise each has one.
 * @param views - the name of the process that says who serves.
 */
export const mayTakeOver = (
  { always }: Pick<Language<PrimaryBackupVariables>, "always">,
  servers: ReadonlyArray<string>,
  { restarts = true, views = "manager" }: { readonly restarts?: boolean; readonly views?: string } = {},
): Always =>
  always({ server: servers }, (s, { server }) => {
    const { sessions } = s.state[server] as Server
    if (s.status[server] !== "up" || !lastView(s, views).complete.includes(server)) return true
    if (sessions === null) return restarts
    return Object.entries(s.history).every(([client, { completed }]) =>
      (sessions.answers[client]?.sequence ?? 0) >= completed.length
    )
  })

/** Where nothing can happen any more, every server that is up may lead next: no failure costs a copy for good. */
export const regainsCopies = (
  { deadlockFree }: Pick<Language<PrimaryBackupVariables>, "deadlockFree">,
  servers: ReadonlyArray<string>,
  views = "manager",
): DeadlockFree =>
  deadlockFree((s) =>
    servers.every((server) => s.status[server] !== "up" || lastView(s, views).complete.includes(server))
  )

/** While nobody has failed, the first primary leads. */
export const leadsUndisturbed = (
  { always }: Pick<Language<PrimaryBackupVariables>, "always">,
  servers: ReadonlyArray<string>,
): Always => always((s) => lastView(s).number === 1 || servers.some((server) => s.status[server] !== "up"))

/** A server watches nobody in vain: the primary its replicas alone, a replica the primary, and who has no state nobody. */
export const watchesItsOwn = (
  { always }: Pick<Language<PrimaryBackupVariables & TimerVariables>, "always">,
  servers: ReadonlyArray<string>,
): Always =>
  always({ server: servers }, (s, { server }) => {
    const { sessions, view: { members } } = s.state[server] as Server
    const own = sessions === null ? [] : members[0] === server ? members.slice(1) : members.slice(0, 1)
    return s.timers.where({ _tag: "Timer", process: server }).every(({ timer }) =>
      !servers.includes(timer) || own.includes(timer)
    )
  })

/** The lead may move so many times: there is a view for each, and the last one has a primary. */
export const leadMoves = (
  { reachable }: Pick<Language<PrimaryBackupVariables>, "reachable">,
  times: number,
): Reachable => reachable((s) => lastView(s).number === 1 + times && leads(s, lastView(s).members[0] ?? ""))
