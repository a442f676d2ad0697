/**
 * Reads that bypass the log: Ongaro, *Consensus: Bridging Theory and Practice* (2014), section 6.4.
 *
 * A leader may have been deposed without knowing it. So it answers a read only after a majority has confirmed its
 * leadership in a round that started after the read arrived (*ReadIndex*). Rounds overlap, as in etcd: confirming one
 * confirms all earlier ones, so a new read never delays an older one.
 *
 * With a *lease*, a follower that confirms also ignores vote requests until its election timer fires, and the leader
 * answers without a round for a slightly shorter time (6.4.1).
 *
 * @module
 */
import { isServedAsRead } from "../../history/failed-operation.ts"
import type { MachineRole } from "../../system/composition/role.ts"
import { andThen, defer, ignore } from "../../system/process/process.ts"
import type { ClientRequest } from "../sessions.ts"
import { asksForLeader } from "./announcement.ts"
import { isMajority, peersOf } from "./members.ts"
import type { Settings } from "./options.ts"
import { query } from "./state-machine.ts"
import { hasCommittedInTerm, including, type Leader, server, type State, type Step, withField } from "./state.ts"

const { broadcast, next, send, setTimer } = server

type Round = NonNullable<Leader["earlier"]>[number]

/** The rounds of a leader, oldest first. */
const roundsOf = ({ asked, confirmed, earlier = [], reads }: Leader): ReadonlyArray<Round> => [
  ...earlier,
  { asked, confirmed, reads, grantsLease: true },
]

const withRounds = (role: Leader, rounds: ReadonlyArray<Round>): Leader => {
  const { asked, confirmed, reads } = rounds.at(-1)!
  const earlier = rounds.slice(0, -1).filter(({ reads }) => reads.length > 0)
  return withField({ ...role, asked, confirmed, reads }, "earlier", earlier.length > 0 ? earlier : undefined)
}

/** Entries are applied when they are committed, so the state machine has reached the read index already. */
const respond = (settings: Settings, state: State, { client, operation, sequence }: ClientRequest) =>
  send(client, { _tag: "Response", sequence, result: query(settings, state, operation) })

/** Answers the reads of all rounds that a majority has confirmed. */
const respondToConfirmed = (settings: Settings, state: State, role: Leader, hasExpired: boolean): Step => {
  const rounds = roundsOf(role)
  const done = rounds.filter(({ confirmed }) => isMajority(state, confirmed))
  // The followers restarted their timers after the leader started its own, so the lease ends first.
  const isGranted = role.lease === "asked" && done.some(({ grantsLease }) => grantsLease)
  const lease = !isGranted ? role.lease : hasExpired ? "over" : "held"
  const left = rounds.map((round) => done.includes(round) ? { ...round, reads: [] } : round)
  return next(
    { ...state, role: withRounds({ ...role, lease }, left) },
    done.flatMap(({ reads }) => reads.map((request) => respond(settings, state, request))),
  )
}

/** Sends the latest round to the members that have not confirmed it. */
const requestConfirmations = ({ self }: Settings, state: State, { asked, confirmed }: Leader) =>
  broadcast(
    peersOf(state, self).filter((name) => !confirmed.includes(name)),
    { _tag: "Confirm", term: state.currentTerm, asked },
  )

const hasPendingReads = (role: State["role"]): role is Leader =>
  role._tag === "Leader" && roundsOf(role).some(({ reads }) => reads.length > 0)

/**
 * Continues pending reads after a membership change, or a lost message. In a smaller configuration their confirmations
 * may be a majority already, and a new member has not been asked yet.
 */
export const reconfirmReads = (settings: Settings, state: State): Step =>
  !hasPendingReads(state.role) ? next(state) : andThen(
    // A lease whose time is up may be marked as held here; it is never used, since each read checks the timer.
    respondToConfirmed(settings, state, state.role, false),
    (state) => next(state, hasPendingReads(state.role) ? requestConfirmations(settings, state, state.role) : []),
  )

/** The rules for reads. */
export const reads = (settings: Settings): MachineRole<typeof server> => ({
  receive: {
    /**
     * As the leader, defer a read until an entry of this term is committed. Then start a round for the read: increment
     * `asked`, count itself as `confirmed`, and send `Confirm` to the other members. Drop the client's earlier reads. A
     * repeated read starts a round too, but stays in its first round.
     *
     * @extension leases - If the lease is `held`, respond immediately. Otherwise also start the lease timer, unless it
     *   is running.
     */
    Request: (state, message, { from: client, isDue = () => false }) => {
      const { operation, sequence } = message
      const { isRead, lease, self } = settings
      const { role } = state
      if (asksForLeader(settings, message)) return ignore
      if (role._tag !== "Leader" || !isServedAsRead(isRead, operation)) return ignore
      // A new leader has all committed entries, but may not have applied them yet.
      if (!hasCommittedInTerm(state)) return defer
      const request = { client, sequence, operation }
      // After a pause, a request may be handled before an overdue timer.
      const isTimerRunning = role.lease !== "over" && !isDue("lease")
      if (role.lease === "held" && isTimerRunning) return next(state, respond(settings, state, request))

      // A running timer is not restarted, or a steady stream of reads would keep the lease from ever being held.
      const startsTimer = lease > 0 && !isTimerRunning
      const earlier = roundsOf(role).map((round) => ({
        ...round,
        // A client has one request outstanding, so it no longer waits for its earlier ones.
        reads: round.reads.filter((read) => read.client !== client || read.sequence >= sequence),
        // Confirmations of an older round may predate the timer, and expire before it.
        grantsLease: round.grantsLease && !startsTimer,
      }))
      // A retried read keeps its place. The new round then only serves as a retransmission.
      const isRetry = earlier.some(({ reads }) => reads.some((read) => read.client === client))
      const round = { asked: role.asked + 1, confirmed: [self], reads: isRetry ? [] : [request], grantsLease: true }
      const confirming = withRounds({ ...role, lease: lease > 0 ? "asked" : "over" }, [...earlier, round])
      return andThen(
        next(state, requestConfirmations(settings, state, confirming), startsTimer ? setTimer("lease", lease) : []),
        // The leader alone may be a majority.
        (state) => respondToConfirmed(settings, state, confirming, false),
      )
    },
    /** If `term` is current, reply `Confirmed`. */
    Confirm: (state, { asked, term }, { from: leader }) =>
      term < state.currentTerm ? ignore : next(state, send(leader, { _tag: "Confirmed", term, asked })),
    /**
     * As the leader of this `term`, count the sender for round `asked` and all earlier ones. Respond to the reads of
     * each round with a majority.
     *
     * @extension leases - With a majority, hold the lease if its timer has run since that round started.
     */
    Confirmed: (state, { asked, term }, { from: follower, isDue = () => false }) => {
      const { currentTerm, role } = state
      // Each term numbers its rounds from 1.
      if (role._tag !== "Leader" || term !== currentTerm) return ignore
      // The follower may have responded before a later round's reads arrived, so that round is not confirmed.
      const isNewlyConfirmed = (round: Round) =>
        round.asked <= asked && !round.confirmed.includes(follower) && !isMajority(state, round.confirmed)
      if (!roundsOf(role).some(isNewlyConfirmed)) return ignore
      const rounds = roundsOf(role).map((round) =>
        isNewlyConfirmed(round) ? { ...round, confirmed: including(round.confirmed, follower) } : round
      )
      return respondToConfirmed(settings, state, withRounds(role, rounds), isDue("lease"))
    },
  },
  timers: {
    /** If reads are pending, resend `Confirm` to the members that have not confirmed the latest round. */
    heartbeat: (state) => reconfirmReads(settings, state),
    /** As the leader, end the lease. */
    lease: (state) =>
      state.role._tag === "Leader" ? next({ ...state, role: { ...state.role, lease: "over" } }) : ignore,
  },
})
