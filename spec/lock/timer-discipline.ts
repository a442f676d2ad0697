/**
 * # Timers of locks
 *
 * The timer invariants of each kind of lock: an owner's lease expires automatically, each client that relies on a lease
 * has a timer for its end, and no timer is set needlessly.
 *
 * @module
 */
import type { Schema } from "effect"
import type { Always, BagOf, Envelope, Language, Properties, RecordOf, StateOf } from "../../src/index.ts"
import type {
  fencedLeaseClient,
  fencedLeaseServer,
  leaderElectionCandidate,
  LockPhase,
  pessimisticLockClient,
  pessimisticLockServer,
  queueEnsemble,
  redlockClient,
  redlockNode,
  replicatedLockClient,
  replicatedLockServer,
  sharedLockClient,
  sharedLockServer,
} from "../../src/lock/index.ts"
import { asLemma } from "../lemma.ts"
import { type TimerLanguage, waits } from "../timer-discipline.ts"
import { lockClientsOf, lockServersOf, type LockSystem } from "./mutual-exclusion.ts"

/**
 * A lock system whose processes have timers.
 *
 * @category Timers
 */
export type WaitingLock = Pick<LockSystem, "definition"> & TimerLanguage

/**
 * The variables that the property reads: the clients' phases, and the messages in flight.
 *
 * @category Timers
 */
export type AnswerVariables = {
  readonly phase: RecordOf<string, Schema.Schema<LockPhase>>
  readonly network: BagOf<Envelope>
}

/**
 * Every waiting client has a request or a response in flight. This holds if no message is lost and no process crashes.
 *
 * @category Timers
 */
export const waitersHaveMessageInFlight = (
  system: Pick<LockSystem, "definition"> & Pick<Language<AnswerVariables>, "always">,
): Always =>
  asLemma(system.always(
    { client: lockClientsOf(system) },
    ({ network, phase }, { client }) =>
      phase[client] !== "waiting" || network.some({ _tag: "Envelope", from: client }) ||
      network.some({ _tag: "Envelope", to: client }),
  ))

/**
 * The server of a `fencedLease` has its expiry timer set exactly while the lock has an owner. A client has its term
 * timer set from its request until it is done.
 *
 * @category Timers
 */
export const fencedLeaseWaits = (system: WaitingLock): Properties => ({
  serverWaits: waits(
    system,
    ["server"],
    ({ owner }: StateOf<ReturnType<typeof fencedLeaseServer>>) => owner === null ? [] : ["expire"],
  ),
  clientsWait: waits(
    system,
    lockClientsOf(system),
    ({ phase }: StateOf<ReturnType<typeof fencedLeaseClient>>) => phase === "idle" ? [] : ["end"],
  ),
})

/**
 * The server of a `pessimisticLock` has its expiry timer set exactly while the lock has an owner. A client has timers
 * for the lease that it relies on and for the one that it has requested.
 *
 * @category Timers
 */
export const pessimisticLockWaits = (system: WaitingLock): Properties => ({
  serverWaits: waits(
    system,
    ["server"],
    ({ owner }: StateOf<ReturnType<typeof pessimisticLockServer>>) => owner === null ? [] : ["expire"],
  ),
  clientsWait: waits(
    system,
    lockClientsOf(system),
    ({ asked, extension, phase }: StateOf<ReturnType<typeof pessimisticLockClient>>) => {
      const timers = (["even", "odd"] as const).filter((_, odd) =>
        [extension, asked].some((lease) => lease % 2 === odd)
      )
      return phase === "idle" ? [] : timers
    },
  ),
})

/**
 * A `redlock` node has its expiry timer set exactly while it holds a key, and its rejoin timer while it stays out after
 * a restart. A client has its term timer set from its request until it is done, and a timer for the current node until
 * it holds the lock.
 *
 * @category Timers
 */
export const redlockWaits = (system: WaitingLock): Properties => ({
  nodesWait: waits(
    system,
    lockServersOf(system),
    ({ owner, silent }: StateOf<ReturnType<typeof redlockNode>>) => [
      ...owner === null ? [] : ["expire"],
      ...silent ? ["rejoin"] : [],
    ],
  ),
  clientsWait: waits(
    system,
    lockClientsOf(system),
    ({ phase }: StateOf<ReturnType<typeof redlockClient>>) => [
      ...phase === "idle" ? [] : ["end"],
      ...phase === "waiting" ? ["next"] : [],
    ],
  ),
})

/**
 * The server of a `semaphore` or a `readerWriterLock` has a timer for each current lease. A client has its term timer
 * set exactly while it holds the lock.
 *
 * @category Timers
 */
export const sharedLockWaits = (system: WaitingLock): Properties => ({
  serverWaits: waits(
    system,
    ["server"],
    ({ held }: StateOf<ReturnType<typeof sharedLockServer>>) => held.map(({ client }) => client),
  ),
  clientsWait: waits(
    system,
    lockClientsOf(system),
    ({ phase }: StateOf<ReturnType<typeof sharedLockClient>>) => phase === "holding" ? ["term"] : [],
  ),
})

/**
 * The replica and the clients of a `replicatedLock` monitor the primary until they suspect it. A retired replica does not.
 *
 * @category Timers
 */
export const replicatedLockWaits = (system: WaitingLock): Properties => ({
  replicaWaits: waits(
    system,
    ["replica"],
    ({ isRetired, serves }: StateOf<ReturnType<typeof replicatedLockServer>>) => serves || isRetired ? [] : ["primary"],
  ),
  clientsWait: waits(
    system,
    lockClientsOf(system),
    ({ failedOver }: StateOf<ReturnType<typeof replicatedLockClient>>) => failedOver ? [] : ["primary"],
  ),
})

/**
 * The ensemble of a `queueLock` monitors each client until its session expires.
 *
 * @category Timers
 */
export const queueLockWaits = (system: WaitingLock): Properties => ({
  ensembleWaits: waits(
    system,
    ["ensemble"],
    ({ expired }: StateOf<ReturnType<typeof queueEnsemble>>) =>
      lockClientsOf(system).filter((client) => !expired.includes(client)),
  ),
})

/**
 * A candidate of a `leaderElection` has an expiry timer from the last change that it saw, and a deadline timer while it
 * leads. Its polling timer is always set, for any interval. It has a confirmation timer only while an update is pending.
 *
 * @category Timers
 */
export const leaderElectionWaits = (system: WaitingLock): Properties => ({
  candidatesWait: waits(
    system,
    lockClientsOf(system),
    ({ asked, isLate, isOver, phase, version }: StateOf<ReturnType<typeof leaderElectionCandidate>>, process, s) => [
      "retry",
      ...version > 0 && !isOver ? ["over"] : [],
      ...phase === "holding" ? ["deadline"] : [],
      // Without `ignoresLateConfirmation`, this timer is never set.
      ...asked !== null && !isLate
        ? s.timers.where({ _tag: "Timer", process, timer: "confirmation" }).map(({ timer }) => timer)
        : [],
    ],
  ),
})
