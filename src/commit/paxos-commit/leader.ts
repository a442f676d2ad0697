/**
 * The leader of Paxos Commit: a single-decree Paxos proposer that acts in all instances together.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { validateLimits } from "../../model/validation/whole-number.ts"
import { withGrowingTimers } from "../../system/process/growing-timers.ts"
import { ignore } from "../../system/process/process.ts"
import { withSafetyParameters } from "../../system/process/safety-parameters.ts"
import { machine, type MachineCommand, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { Decision, TransactionOutcome } from "../decision.ts"
import { announcement } from "../message.ts"
import {
  Acceptances,
  type Accepted,
  inBallot,
  parametersOf,
  PaxosCommitMessage,
  type PaxosCommitRoles,
  type Value,
} from "./message.ts"

/**
 * A leader of Paxos Commit. The first leader requests all votes and collects the acceptors' results for ballot 0; the
 * others wait for a timeout. A leader that learns the decision replies `committed` or `aborted` to the client.
 *
 * Its log holds the last `ballot` that it started, so that it never reuses one.
 *
 * @param roles - the names of the processes.
 * @param ballots - an exclusive upper bound on ballot numbers. Default: unbounded.
 *
 * @category Paxos Commit
 * @example
 * ```ts
 * import { paxosCommitLeader } from "touchstone/commit"
 * import { react } from "touchstone"
 *
 * const leader = paxosCommitLeader({ leaders: ["l1", "l2"], acceptors: ["a1"], participants: ["p1"] }, "l2")
 * const reaction = react("l2", leader, leader.start.state, { _tag: "Timer", timer: "l1" }, { now: 0 })
 * reaction._tag === "Next" && reaction.commands.filter(({ _tag }) => _tag === "Send") // => [{ _tag: "Send", to: "a1", message: { _tag: "Phase1a", ballot: 1 } }]
 * ```
 */
export const paxosCommitLeader = (
  roles: PaxosCommitRoles,
  self: string,
  ballots: number = Infinity,
) => {
  validateLimits({ ballots })
  const { acceptors, leaders, participants } = knownOptions("paxosCommitLeader", roles, [
    "leaders",
    "acceptors",
    "participants",
  ])
  const rank = leaders.indexOf(self)
  const [first] = leaders
  const majority = Math.floor(acceptors.length / 2) + 1
  const others = leaders.filter((name) => name !== self)
  const watched = self === first ? participants : [first]
  const leader = machine({
    durable: {
      /** The latest ballot that it has started. */
      ballot: Schema.Int,
    },
    volatile: {
      /** The outcome, once it is known. */
      decision: Decision,
      /** Whether `ballot` is in phase 1 or phase 2. */
      phase: Schema.Literals(["asking", "proposed"]),
      /** The acceptors' phase 1 reports in the current ballot, until the leader proposes. */
      promises: Schema.Record(Schema.String, Acceptances),
      /** The values that each acceptor has reported as accepted, in any ballot. */
      accepts: Schema.Record(Schema.String, Acceptances),
    },
    messages: PaxosCommitMessage,
    timers: [...watched, "ballot"],
    replies: TransactionOutcome,
  })
  const { broadcast, cancelTimer, next, process, reply, send, setTimer } = leader
  type State = MachineState<typeof leader>

  const unwatch = watched.map((name) => cancelTimer(name))

  /** The next ballot that this leader owns. It owns those congruent to its rank, modulo the number of leaders. */
  const nextBallot = (ballot: number) => {
    const own = ballot - ballot % leaders.length + rank
    return own > ballot ? own : own + leaders.length
  }
  const startBallot = (state: State) => {
    const ballot = nextBallot(state.ballot)
    if (ballot >= ballots) return ignore
    return next(
      { ...state, ballot, phase: "asking", promises: {} },
      unwatch,
      broadcast(acceptors, { _tag: "Phase1a", ballot }),
      nextBallot(ballot) < ballots ? [setTimer("ballot")] : [],
    )
  }

  /** The value to propose in an instance: the one accepted in the highest ballot, or else *aborted*. */
  const latest = (promises: State["promises"], participant: string): Value =>
    Object.values(promises)
      .flatMap((accepted) => accepted[participant] ?? [])
      .reduce<Accepted>((one, other) => one.ballot < other.ballot ? other : one, { ballot: -1, value: "aborted" })
      .value

  /** The chosen value of an instance: one that a majority has accepted in one ballot. */
  const choice = (accepts: State["accepts"], participant: string): Value | undefined => {
    const reports = Object.values(accepts).flatMap((accepted) => accepted[participant] ?? [])
    return reports.find(({ ballot }) => reports.filter((other) => other.ballot === ballot).length >= majority)?.value
  }

  const learn = (
    state: State,
    decision: TransactionOutcome,
    ...commands: ReadonlyArray<MachineCommand<typeof leader>>
  ) =>
    next(
      { ...state, decision, promises: {}, accepts: {} },
      unwatch,
      cancelTimer("ballot"),
      commands,
      reply(decision),
    )
  const decide = (state: State, decision: TransactionOutcome) =>
    learn(state, decision, ...broadcast([...participants, ...others], announcement(decision)))
  const rules = process({
    initial: { ballot: 0, decision: "none", phase: "proposed", promises: {}, accepts: {} },
    /** The first leader sends `Prepare` to all participants, and times each. The others time the first leader. */
    start: (state) =>
      next(
        state,
        self === first ? broadcast(participants, { _tag: "Prepare" }) : [],
        watched.map((name) => setTimer(name)),
      ),
    receive: {
      /**
       * While undecided and `asking` in this ballot, record the report. With reports from a majority, send `Phase2a` to
       * all acceptors: for each participant, the value of the highest reported ballot, or else *aborted*. No lower
       * ballot can choose a value that this majority has not reported.
       */
      Phase1b: (state, { accepted, ballot }, { from }) => {
        if (ballot !== state.ballot || state.decision !== "none" || state.phase === "proposed") return ignore
        const promises = { ...state.promises, [from]: accepted }
        if (Object.keys(promises).length < majority) return next({ ...state, promises })
        const values = Object.fromEntries(participants.map((name) => [name, latest(promises, name)]))
        return next(
          { ...state, phase: "proposed", promises: {} },
          broadcast(acceptors, { _tag: "Phase2a", ballot, values }),
        )
      },
      /**
       * While undecided, record the values in `accepts`. One is chosen when a majority has accepted it in one ballot.
       * Commit when all instances have chosen *prepared*, and abort as soon as one has chosen *aborted*: cancel the
       * timers, and tell the participants, the other leaders and the client.
       */
      Phase2b: (state, { ballot, values }, { from }) => {
        const known = state.accepts[from] ?? {}
        const news = Object.entries(values).filter(([name]) => ballot > (known[name]?.ballot ?? -1))
        if (state.decision !== "none" || news.length === 0) return ignore
        const accepts = {
          ...state.accepts,
          [from]: { ...known, ...inBallot(ballot, Object.fromEntries(news)) },
        }
        const chosen = participants.map((name) => choice(accepts, name))
        if (chosen.includes("aborted")) return decide(state, "aborted")
        return chosen.every((value) => value === "prepared")
          ? decide(state, "committed")
          : next({ ...state, accepts })
      },
      /** If undecided, adopt the commit, cancel the timers, and reply to the client. */
      Commit: (state) => state.decision === "none" ? learn(state, "committed") : ignore,
      /** If undecided, adopt the abort, cancel the timers, and reply to the client. */
      Abort: (state) => state.decision === "none" ? learn(state, "aborted") : ignore,
      /** If decided, respond with the decision. */
      DecisionRequest: (state, _, { from }) =>
        state.decision === "none" ? ignore : next(state, send(from, announcement(state.decision))),
    },
    /**
     * On any timeout, start its next own ballot, if one is left: send `Phase1a` to all acceptors, and keep only the
     * `ballot` timer, for a further attempt.
     */
    timers: Object.fromEntries([...watched, "ballot"].map((name) => [name, startBallot])),
    /** Start its next own ballot, as on a timeout, to find the decision again. */
    restart: startBallot,
    observed: ["ballot", "decision"],
  })
  return withSafetyParameters(
    withGrowingTimers(withSubjects(rules, byTag), { ballot: ["Phase1b"] }),
    () => parametersOf(roles),
  )
}
