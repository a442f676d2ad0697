/**
 * # Mutual exclusion
 *
 * The specification that every lock must satisfy, stated over what its clients believe and, if there are servers, over
 * the owner that they record. Follows Dijkstra, *Solution of a problem in concurrent programming control* (CACM 8(9),
 * 1965), Gray and Cheriton, *Leases* (SOSP 1989), and Kleppmann, *How to do distributed locking* (2016).
 *
 * A client is a process that observes its `phase`. It *believes* that it holds the lock while the phase is `holding`.
 * That includes a paused client, which acts on the belief when it resumes, but not a crashed one. A server is a process
 * that observes the lock's `owner`.
 *
 * Exclusive use of the protected resource is a separate property, {@link exclusiveAtResource}. Either can hold without
 * the other.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Always,
  type CommonVariables,
  type DeadlockFree,
  type GhostStep,
  type Language,
  type Liveness,
  type Processes,
  type Reachable,
  type RecordOf,
  type State,
} from "../../src/index.ts"
import type { LockPhase, QueueLockPhase } from "../../src/lock/index.ts"
import { asLemma } from "../lemma.ts"
import { withGhost } from "../with-ghost.ts"

/**
 * The observed state of the clients.
 *
 * @category Mutual exclusion
 */
export type LockVariables = Pick<CommonVariables<Processes>, "status"> & {
  readonly phase: RecordOf<string, Schema.Schema<LockPhase | QueueLockPhase>>
}

/**
 * The parts of a system that the specification needs: its processes and its property constructors.
 *
 * @category Mutual exclusion
 */
export interface LockSystem extends Pick<Language<LockVariables>, "always" | "deadlockFree" | "reachable"> {
  readonly definition: { readonly processes: Processes }
}

type Observed = State<LockVariables>

const observing = ({ definition }: Pick<LockSystem, "definition">, field: string): ReadonlyArray<string> =>
  definition.processes
    .filter(({ process }) => (process.observed as ReadonlyArray<string>).includes(field))
    .map(({ name }) => name)

/**
 * The names of a system's clients: the processes that observe `phase`.
 *
 * @category Mutual exclusion
 */
export const lockClientsOf = (system: Pick<LockSystem, "definition">): ReadonlyArray<string> =>
  observing(system, "phase")

/**
 * The names of a system's servers: the processes that observe `owner`. There can be several, or none.
 *
 * @category Mutual exclusion
 */
export const lockServersOf = (system: Pick<LockSystem, "definition">): ReadonlyArray<string> =>
  observing(system, "owner")

/** Whether a client believes that it holds the lock, and will act on it. */
const believes = (s: Observed, client: string): boolean =>
  s.phase[client] === "holding" && (s.status[client] === "up" || s.status[client] === "paused")

/**
 * Mutual exclusion at the lock.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `exclusive` | no two clients believe that they hold the lock | `∀ c ≠ d : ¬(Holds(c) ∧ Holds(d))`, where `Holds(c) ≜ phase[c] = holding ∧ status[c] ∈ {up, paused}` |
 * | `c1MayHold`, … | in some run, this client holds the lock | |
 *
 * @category Mutual exclusion
 * @example
 * ```ts
 * import { check, unordered } from "touchstone"
 * import { tutorialLock } from "touchstone/lock"
 * import { mutualExclusion } from "touchstone/spec/lock"
 * import { Effect } from "effect"
 *
 * // `SET` without `NX` takes the lock from its owner.
 * const rules = { set: "always", del: "ifOwner" } as const
 * const system = tutorialLock({ clients: 2, rules, lease: 10, work: 2, network: unordered(), clock: {} })
 * Effect.runSync(check(system.model(mutualExclusion(system)))).verdict // => "violated"
 * ```
 */
export const mutualExclusion = (
  system: LockSystem,
): { readonly exclusive: Always } & { readonly [mayHold: string]: Always | Reachable } => {
  const { always, reachable } = system
  const Client = lockClientsOf(system)
  return {
    exclusive: always(
      { one: Client, other: Client },
      (s, { one, other }) => one === other || !(believes(s, one) && believes(s, other)),
    ),
    ...Object.fromEntries(Client.map((client) => [`${client}MayHold`, reachable((s) => believes(s, client))])),
  }
}

/**
 * The assumption that no client is paused while it holds the lock, for a model's `constraint`. A client that is paused
 * before it gets the lock must still notice the delay when it resumes.
 *
 * @category Mutual exclusion
 */
export const noHolderPaused = (system: Pick<LockSystem, "definition">): (s: Observed) => boolean => {
  const Client = lockClientsOf(system)
  return (s) => Client.every((client) => s.phase[client] !== "holding" || s.status[client] !== "paused")
}

/**
 * Deadlock freedom: in every terminal state, no live client is waiting for, holding or releasing the lock. This is
 * vacuous if clients lock repeatedly, so that there is no terminal state.
 *
 * @category Mutual exclusion
 */
export const noDeadlock = (system: LockSystem): DeadlockFree => {
  const Client = lockClientsOf(system)
  return system.deadlockFree((s) => Client.every((client) => s.status[client] !== "up" || s.phase[client] === "idle"))
}

/**
 * Starvation freedom: every waiting client eventually holds the lock, unless it fails first.
 *
 * It assumes that every holder releases the lock, which the protocols declare with `due`.
 *
 * @category Mutual exclusion
 * @example Two nodes request the lock, and both get it.
 * ```ts
 * import { check, unordered } from "touchstone"
 * import { ricartAgrawala } from "touchstone/lock"
 * import { starvationFree } from "touchstone/spec/lock"
 * import { Effect } from "effect"
 *
 * const starving = (loss: number) => {
 *   const system = ricartAgrawala({ nodes: 2, entries: 1, network: unordered({ loss }) })
 *   return Effect.runSync(check(system.model({ starvationFree: starvationFree(system) }))).verdict
 * }
 * starving(0) // => "holds"
 * starving(1) // => "violated"
 * ```
 */
export const starvationFree = (
  system: Pick<LockSystem, "definition"> & Pick<Language<LockVariables>, "leadsTo">,
): Liveness =>
  system.leadsTo(
    { client: lockClientsOf(system) },
    (s, { client }) => s.phase[client] === "waiting",
    (s, { client }) => s.phase[client] === "holding" || s.status[client] !== "up",
  )

/**
 * The observed state of the servers.
 *
 * @category Mutual exclusion
 */
export type OwnerVariables = { readonly owner: RecordOf<string, Schema.Schema<string | null>> }

/**
 * A client that believes that it holds the lock is the owner on all its servers, so it never overlaps with the next
 * owner.
 *
 * @category Mutual exclusion
 */
export const holdersOwn = (
  system: Pick<LockSystem, "definition"> & Pick<Language<LockVariables & OwnerVariables>, "always">,
): Always => {
  const Server = lockServersOf(system)
  return asLemma(system.always(
    { client: lockClientsOf(system) },
    (s, { client }) => !believes(s, client) || Server.every((server) => s.owner[server] === client),
  ))
}

/**
 * The lock becomes free: in every terminal state it has no owner, even if an owner crashed. This is vacuous if clients
 * lock repeatedly, so that there is no terminal state.
 *
 * @category Mutual exclusion
 */
export const becomesFree = (
  system: Pick<LockSystem, "definition"> & Pick<Language<OwnerVariables>, "deadlockFree">,
): DeadlockFree => {
  const Server = lockServersOf(system)
  return system.deadlockFree((s) => Server.every((server) => s.owner[server] === null))
}

/** The state of a server, with the owner of the lock. */
interface Owned {
  readonly owner: string | null
}

type OwnedStep = GhostStep<Owned>

/** The recipient of the first message that a step sends. */
const recipientOf = ({ commands }: OwnedStep["reaction"]): string | undefined =>
  commands.find((command) => command._tag === "Send")?.to

/** Whether a message from a client other than the owner has freed the lock. */
const isForeign = ({ before, event, reaction }: OwnedStep): boolean =>
  event._tag === "Message" && before.owner !== null && reaction.state.owner === null &&
  recipientOf(reaction) !== before.owner

/**
 * Adds the ghost variable that {@link onlyTheOwnerReleases} needs: whether a client other than the owner has ever
 * released the lock. The servers must respond to each release.
 *
 * @category Mutual exclusion
 */
export const withReleases = withGhost("foreignRelease", lockServersOf, {
  schema: Schema.Boolean,
  initial: false,
  next: (foreign, step: OwnedStep) => foreign || isForeign(step),
})

/**
 * The ghost variable of {@link withReleases}.
 *
 * @category Mutual exclusion
 */
export type ReleaseVariables = { readonly foreignRelease: RecordOf<string, typeof Schema.Boolean> }

/**
 * Only the owner releases the lock: no message from another client frees it. Expiry and restarts are not constrained.
 *
 * @category Mutual exclusion
 */
export const onlyTheOwnerReleases = (
  system: Pick<LockSystem, "definition"> & Pick<Language<ReleaseVariables>, "always">,
): Always => system.always({ server: lockServersOf(system) }, (s, { server }) => !s.foreignRelease[server])
