/**
 * # Two-phase commit
 *
 * A coordinator asks all participants to vote. It commits if all vote yes, and aborts otherwise. Follows Gray, *Notes
 * on Data Base Operating Systems* (1978). Timeouts, cooperative termination and recovery follow Bernstein, Hadzilacos
 * and Goodman, *Concurrency Control and Recovery in Database Systems* (1987), chapter 7.
 *
 * **Guarantees.** All processes reach the same decision, which is the one that the coordinator reports to the client.
 * They commit only if all participants voted yes, and a decision is irrevocable.
 *
 * **Assumes** that processes write their log before they send, and read it on recovery. Messages may be lost,
 * duplicated, reordered and delayed, processes may crash any number of times, and safety does not depend on timing.
 * `loses-and-crashes-5` checks the guarantees exhaustively for five participants, with a crash and a lost message.
 *
 * **Liveness.** Every participant eventually decides, however many messages are lost, provided that the coordinator
 * recovers from every crash and each participant votes when asked. If a condition is not met, participants can block
 * forever while holding their locks:
 *
 * | condition | what happens without it | shown by |
 * |---|---|---|
 * | the coordinator recovers | a participant that voted yes is *uncertain*: it may neither commit nor abort until it learns the decision. If all the processes that it can reach are uncertain too, it is *blocked* (Skeen 1981) | `blocked-forever-2` |
 * | a waiting participant and a process that knows the decision are up at the same time | every request arrives too late | `never-up-together-1` |
 * | a waiting participant retries | the response is lost | `sabotage-asked-once` |
 *
 * With a crash and a lost message, termination is checked exhaustively for three participants that retry without bound
 * (`ends-retrying-3`), and for four that ask once, on a network that keeps an early request pending (`ends-4`).
 *
 * **Costs**, for `n` participants and no failures: `3n` messages in 3 rounds (prepare, vote, decision). The client
 * receives the decision after 2 rounds and `n + 1` forced writes (each yes vote, and the commit record); the
 * participants force `n` more to log the decision. An abort takes the same number of messages, and forces each
 * participant's vote and decision.
 *
 * | waiting process | action on timeout |
 * |---|---|
 * | participant, for *prepare* | aborts, since it has not voted |
 * | coordinator, for a vote | aborts: no process can have committed |
 * | participant, for the decision | queries all other processes: one that has decided responds, one that has not voted aborts, and an uncertain one cannot help |
 *
 * | log on recovery | action |
 * |---|---|
 * | coordinator: a commit record | announces the commit again |
 * | coordinator: no record | aborts, since it cannot have announced a commit |
 * | participant: no vote | aborts |
 * | participant: a no vote | resends the vote |
 * | participant: a yes vote, no decision | resends the vote, and queries all other processes |
 *
 * The coordinator never forgets its decision, so it can always respond. {@link presumedAbort} shows how to forget
 * safely.
 *
 * **Differences from the papers.** Decision requests can be bounded, to keep the state space finite. A recovering
 * participant resends its vote, so that the coordinator need not wait for a timeout.
 *
 * **Not implemented**: transaction identifiers in messages, since the processes handle a single transaction; a tree of
 * coordinators; read-only participants (see {@link presumedAbort}).
 *
 * A decision request that arrives before the decision is known is answered only if the network keeps it pending or the
 * participant retries. On a network that drops ignored messages, a participant with a bounded number of requests can
 * block even though all processes are up.
 *
 * Each timer is named after the process that its owner waits for.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Network } from "../system/environment/network.ts"
import type { Budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { withEnding } from "../system/process/ending.ts"
import { andThen, ignore } from "../system/process/process.ts"
import { setOf, withSafetyParameters } from "../system/process/safety-parameters.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../system/process/subjects.ts"
import { system } from "../system/system.ts"
import { TransactionOutcome } from "./decision.ts"
import { coordinatorEnding, participantEnding } from "./ending.ts"
import { announcement, commitmentMessages } from "./message.ts"
import { participantBehaviour, participantLog, participantMemory } from "./participant.ts"

/**
 * The messages of two-phase commit.
 *
 * @category Two-phase commit
 */
export const TwoPhaseCommitMessage = Schema.TaggedUnion({
  ...commitmentMessages,
  /** The participant has prepared, and can commit. */
  Yes: {},
  /** The participant has aborted. */
  No: {},
})

/**
 * The coordinator of two-phase commit. It starts by asking all participants to vote.
 *
 * Its log holds only the commit record, `committed`. It replies `committed` or `aborted` to the client, and repeats the
 * reply after a recovery.
 *
 * @category Two-phase commit
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { twoPhaseCoordinator } from "touchstone/commit"
 *
 * const coordinator = twoPhaseCoordinator(["p1"])
 * const reaction = react(
 *   "coordinator",
 *   coordinator,
 *   coordinator.start.state,
 *   { _tag: "Message", message: { _tag: "No" } },
 *   { now: 0, from: "p1" },
 * )
 * reaction._tag === "Next" && reaction.commands.filter(({ _tag }) => _tag !== "CancelTimer").map(({ _tag }) => _tag) // => ["Send", "SendReply"]
 * ```
 */
export const twoPhaseCoordinator = (participants: ReadonlyArray<string>) => {
  const coordinator = machine({
    durable: {
      /** The commit record. The transaction commits when this is written. */
      committed: Schema.Boolean,
    },
    volatile: {
      /** Whether it has aborted. This needs no record, since a recovery without `committed` aborts too. */
      aborted: Schema.Boolean,
      /** The participants whose vote is outstanding. */
      awaited: Schema.Array(Schema.String),
    },
    messages: TwoPhaseCommitMessage,
    timers: participants,
    replies: TransactionOutcome,
  })
  const { broadcast, cancelTimer, next, process, reply, send, setTimer } = coordinator
  type State = MachineState<typeof coordinator>

  const isUndecided = ({ aborted, committed }: State) => !committed && !aborted
  const cancelTimers = participants.map((name) => cancelTimer(name))
  const commit = (state: State) =>
    next(
      { ...state, committed: true, awaited: [] },
      cancelTimers,
      broadcast(participants, { _tag: "Commit" }),
      reply("committed"),
    )
  const abort = (state: State) =>
    next(
      { ...state, aborted: true, awaited: [] },
      cancelTimers,
      broadcast(participants, { _tag: "Abort" }),
      reply("aborted"),
    )
  const rules = process({
    initial: { committed: false, aborted: false, awaited: participants },
    /** Send `Prepare` to all participants, and set a timer for each. */
    start: (state) =>
      next(state, broadcast(participants, { _tag: "Prepare" }), participants.map((name) => setTimer(name))),
    receive: {
      /**
       * If the sender is in `awaited`, remove it and cancel its timer. If it was the last, log `committed`, send
       * `Commit` to all participants, and reply to the client.
       */
      Yes: (state, _, { from }) => {
        if (!state.awaited.includes(from)) return ignore
        const awaited = state.awaited.filter((name) => name !== from)
        return awaited.length === 0 ? commit(state) : next({ ...state, awaited }, cancelTimer(from))
      },
      /**
       * If undecided, abort: set `aborted`, clear `awaited`, cancel all timers, send `Abort` to all participants, and
       * reply to the client.
       */
      No: (state) => isUndecided(state) ? abort(state) : ignore,
      /** If decided, respond `Commit` or `Abort`. */
      DecisionRequest: (state, _, { from }) =>
        isUndecided(state) ? ignore : next(state, send(from, announcement(state.committed ? "committed" : "aborted"))),
    },
    /** When a participant's vote is overdue, abort, as for `No`. */
    timers: Object.fromEntries(participants.map((name) => [name, abort])),
    /**
     * If `committed` is logged, clear `awaited`, send `Commit` to all participants and reply again. Otherwise abort, as
     * for `No`.
     */
    restart: (state) => state.committed ? commit(state) : abort(state),
  })
  return withSafetyParameters(
    withEnding(withSubjects(rules, byTag), coordinatorEnding),
    () => ({ participants: setOf(participants) }),
  )
}

/**
 * A participant of two-phase commit. After `Prepare`, the application votes through the input `vote({ yes })`.
 *
 * Its log holds its `vote` and its `decision`.
 *
 * @param peers - the names of the other participants, which it queries if the coordinator does not respond.
 * @param maxDecisionRequests - the maximum number of decision requests. Default: no limit. With `unbounded`, requests
 *   are not counted, which keeps the state space finite.
 *
 * @category Two-phase commit
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { twoPhaseParticipant } from "touchstone/commit"
 *
 * const participant = twoPhaseParticipant("coordinator", ["p2"])
 * const uncertain = { ...participant.start.state, vote: "yes" } as const
 * const reaction = react("p1", participant, uncertain, { _tag: "Timer", timer: "coordinator" }, { now: 0 })
 * reaction._tag === "Next" && reaction.commands.flatMap((command) => command._tag === "Send" ? [command.to] : []) // => ["coordinator", "p2"]
 * ```
 */
export const twoPhaseParticipant = (
  coordinator: string,
  peers: ReadonlyArray<string>,
  maxDecisionRequests: Budget = Infinity,
) => {
  const participant = machine({
    durable: participantLog,
    volatile: participantMemory,
    messages: TwoPhaseCommitMessage,
    timers: [coordinator],
  })
  const { broadcast, next, process, send } = participant
  const { abort, behaviour, receive } = participantBehaviour(participant, coordinator, maxDecisionRequests, {
    voteYes: [send(coordinator, { _tag: "Yes" })],
    voteNo: [send(coordinator, { _tag: "No" })],
    requestDecision: broadcast([coordinator, ...peers], { _tag: "DecisionRequest" }),
  })
  const rules = process({
    ...behaviour,
    receive: {
      ...receive,
      /**
       * If decided, respond `Commit` or `Abort`. If it has not voted, *abort*, which sends `No` to the coordinator, and
       * respond `Abort`. An uncertain participant, which voted yes and has no decision, does not respond.
       */
      DecisionRequest: (state, _, { from }) => {
        if (state.decision !== "none") return next(state, send(from, announcement(state.decision)))
        if (state.vote === "yes") return ignore
        return andThen(abort(state), (after) => next(after, send(from, { _tag: "Abort" })))
      },
    },
  })
  // An added peer has not voted, and would answer a request for the decision of a committed transaction with `Abort`.
  return withSafetyParameters(
    withEnding(withSubjects(rules, byTag), participantEnding),
    () => ({ peers: setOf(peers) }),
  )
}

/** The processes of `twoPhaseCommit`. Its proof uses the same function, with an unknown number of names. */
export const twoPhaseCommitProcesses = <N extends string>(
  participants: ReadonlyArray<N>,
  maxDecisionRequests: Budget,
) =>
  [
    named("coordinator", twoPhaseCoordinator(participants)),
    ...participants.map((name) =>
      named(
        name,
        twoPhaseParticipant("coordinator", participants.filter((other) => other !== name), maxDecisionRequests),
      )
    ),
  ] as const

/**
 * A system that runs two-phase commit once: a `coordinator`, and participants `p1`, `p2`, ….
 *
 * @category Two-phase commit
 * @example
 * ```ts
 * import { twoPhaseCommit } from "touchstone/commit"
 * import { unordered } from "touchstone"
 *
 * const { definition } = twoPhaseCommit({ participants: 2, maxDecisionRequests: 1, network: unordered({ loss: 1 }) })
 * definition.processes.map(({ name }) => name) // => ["coordinator", "p1", "p2"]
 * ```
 */
export const twoPhaseCommit = (
  definition: {
    /** The number of participants. */
    readonly participants: number
    /** The maximum number of times that each participant requests the decision. */
    readonly maxDecisionRequests: Budget
    /** The network between the processes. */
    readonly network: Network
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
  },
) => {
  const { faults = {}, maxDecisionRequests, network, participants } = knownOptions("twoPhaseCommit", definition, [
    "participants",
    "maxDecisionRequests",
    "network",
    "faults",
  ])
  const all = names("p", participants)
  return system({
    name: "two-phase commit",
    processes: twoPhaseCommitProcesses(all, maxDecisionRequests),
    network,
    faults,
    symmetric: [all],
  })
}
