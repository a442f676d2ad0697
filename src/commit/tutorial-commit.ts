/**
 * # Two-phase commit in asyncio
 *
 * Two-phase commit as short Python tutorials present it: a function gathers the votes of all participants, and calls
 * them again if all voted yes. This version is deliberately flawed. Each fix is an option, so that the checker can show
 * which bugs remain. It follows what such tutorials have in common, and Python's documentation of [coroutines and
 * tasks](https://docs.python.org/3/library/asyncio-task.html) for how `gather` handles exceptions and what happens to a
 * coroutine that is never awaited.
 *
 * **Guarantees** nothing as taught. With all fixes, the participants reach the same decision, and they eventually
 * decide unless the coordinator crashes.
 *
 * | option | as taught | fixed |
 * |---|---|---|
 * | `commit` | `never`: the object that sends the commits is `None`; `notAwaited`: the commit calls never run; `asksAgain`: participants may still reject the commit, and the client receives these second answers | `tells`: a yes vote is binding, so the votes decide |
 * | `rollback` | `notAwaited`: the rollback calls never run | `tells` |
 * | `exception` | `escapes`: one participant's exception ends the function, and the others receive nothing more | `isNo` |
 * | `timeout` | `none`: the coordinator waits indefinitely for each response | `isNo` |
 * | `identifier` | `none`: a participant obeys any coordinator | `compared`: it obeys only the one for which it prepared |
 *
 * **Remaining flaw.** Even with all fixes, no process has a log. A coordinator that crashes forgets the transaction,
 * possibly after reporting a commit to the client, and the participants block forever. {@link twoPhaseCommit} adds a
 * log and decision requests.
 *
 * **Assumes** FIFO delivery between each pair of processes, as on a connection, and that no message is lost. Since
 * nothing is logged, no participant may restart, and no new coordinator may run the same transaction again.
 *
 * **Costs**, for `n` participants: `3n` messages in 3 rounds; `4n` in 4 where the participants are asked again.
 *
 * **Differences from the tutorials.** A participant compares the coordinator's *name*. A real one would compare a
 * unique transaction identifier.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Network } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import { ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { system } from "../system/system.ts"
import { Decision, TransactionOutcome, Vote } from "./decision.ts"

/**
 * The calls of the tutorials' two-phase commit, and their results.
 *
 * @category Tutorial variants
 */
export const TutorialCommitMessage = Schema.TaggedUnion({
  /** A participant is asked whether it can commit. */
  Prepare: {},
  /** The participant agrees. */
  Yes: {},
  /** The participant declines. */
  No: {},
  /** A participant throws an exception, so it neither prepares nor votes. */
  Exception: {},
  /** The decision is to commit. */
  Commit: {},
  /** The decision is to abort. */
  Rollback: {},
})

/**
 * The fixes to apply to the tutorials' two-phase commit. Each rule defaults to its fixed form.
 *
 * @category Tutorial variants
 */
export interface TutorialCommitRules {
  /** The coordinator's action when all participants have voted yes. */
  readonly commit?: "never" | "notAwaited" | "asksAgain" | "tells"
  /** Whether the rollback calls are awaited. */
  readonly rollback?: "notAwaited" | "tells"
  /** How the coordinator treats a participant's exception. */
  readonly exception?: "escapes" | "isNo"
  /** How the coordinator treats a participant that does not respond. */
  readonly timeout?: "none" | "isNo"
  /** Whether a participant checks which transaction a message belongs to. */
  readonly identifier?: "none" | "compared"
}

const coordinator = machine({
  volatile: {
    /** Whether it is gathering the responses to `Prepare` or to `Commit`. */
    gathers: Schema.Literals(["votes", "commits"]),
    /** The participants whose response is outstanding. Empty once the coordinator is done. */
    awaited: Schema.Array(Schema.String),
    /** Whether any response has counted as a no. */
    refused: Schema.Boolean,
  },
  messages: TutorialCommitMessage,
  timers: ["answers"],
  replies: TransactionOutcome,
})

/**
 * The coordinator of the tutorials' two-phase commit, which models a function that is called once. It replies with the
 * function's result, `committed` or `aborted`, and does not reply if the function throws. It has no log, so it does
 * nothing after a crash.
 *
 * @category Tutorial variants
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { tutorialCoordinator } from "touchstone/commit"
 *
 * const coordinator = tutorialCoordinator(["p1"], { commit: "notAwaited" })
 * const yes = { _tag: "Message", message: { _tag: "Yes" } } as const
 * const reaction = react("c1", coordinator, coordinator.start.state, yes, { now: 0, from: "p1" })
 * reaction._tag === "Next" && reaction.commands.at(-1) // => { _tag: "SendReply", value: "committed" }
 * ```
 */
export const tutorialCoordinator = (
  participants: ReadonlyArray<string>,
  options: TutorialCommitRules = {},
) => {
  const { commit = "tells", exception, rollback, timeout } = knownOptions("tutorialCoordinator", options, [
    "commit",
    "rollback",
    "exception",
    "timeout",
    "identifier",
  ])
  const { broadcast, cancelTimer, next, process, reply, setTimer } = coordinator
  type State = MachineState<typeof coordinator>

  const callAll = (_tag: "Prepare" | "Commit" | "Rollback") => broadcast(participants, { _tag })
  const end = (state: State, ...commands: Parameters<typeof next>[1][]) =>
    next({ ...state, awaited: [] }, cancelTimer("answers"), ...commands)
  const rollBack = (state: State) => end(state, rollback === "notAwaited" ? [] : callAll("Rollback"), reply("aborted"))
  const commits = {
    never: end,
    notAwaited: (state: State) => end(state, reply("committed")),
    asksAgain: (state: State) =>
      next({ ...state, gathers: "commits", awaited: participants }, cancelTimer("answers"), callAll("Commit")),
    tells: (state: State) => end(state, callAll("Commit"), reply("committed")),
  }
  /** Continues once all participants have responded, whatever the responses are. */
  const gather = (state: State, from: string, isNo: boolean) => {
    if (!state.awaited.includes(from)) return ignore
    const awaited = state.awaited.filter((name) => name !== from)
    const after = { ...state, awaited, refused: state.refused || isNo }
    if (awaited.length > 0) return next(after)
    if (state.gathers === "commits") return end(after, reply(after.refused ? "aborted" : "committed"))
    return after.refused ? rollBack(after) : commits[commit](after)
  }

  return process({
    initial: { gathers: "votes", awaited: participants, refused: false },
    /** Send `Prepare` to all participants. Set the timer, unless `timeout` is `none`. */
    start: (state) => next(state, callAll("Prepare"), timeout === "none" ? [] : setTimer("answers")),
    receive: {
      /**
       * Stop awaiting the sender. After the last vote, roll back if any was a no, and otherwise commit as the option
       * `commit` says. After the last response to `Commit`, reply to the client.
       */
      Yes: (state, _, { from }) => gather(state, from, false),
      /** Set `refused`, and continue as for `Yes`. */
      No: (state, _, { from }) => gather(state, from, true),
      /** Count it as a no. If `exception` is `escapes`, stop without telling any process. */
      Exception: (state, _, { from }) => exception === "escapes" ? end(state) : gather(state, from, true),
    },
    timers: {
      /** Send `Rollback` to all participants, unless `rollback` is `notAwaited`, and reply *aborted*. */
      answers: rollBack,
    },
    /** Stop: it has no log to recover from. */
    restart: (state) => end(state),
  })
}

const participant = machine({
  volatile: {
    /** The coordinator whose transaction it is preparing. */
    coordinator: Schema.NullOr(Schema.String),
    /** Whether it has been asked to prepare. */
    asked: Schema.Boolean,
    /** Its vote. */
    vote: Vote,
    /** Whether it has received a `Commit` that it may still reject. */
    isAskedAgain: Schema.Boolean,
    /** The outcome that it has applied. */
    decision: Decision,
  },
  messages: TutorialCommitMessage,
})

/**
 * A participant of the tutorials' two-phase commit. It prepares for one transaction and rejects all others. After
 * `Prepare`, the application responds through the input `answer`. It has no log.
 *
 * @category Tutorial variants
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { tutorialParticipant } from "touchstone/commit"
 *
 * const participant = tutorialParticipant({ identifier: "none" })
 * const prepared = { ...participant.start.state, coordinator: "c1", asked: true, vote: "yes" } as const
 * const rollback = { _tag: "Message", message: { _tag: "Rollback" } } as const
 * const reaction = react("p1", participant, prepared, rollback, { now: 0, from: "c2" })
 * reaction._tag === "Next" && reaction.state.decision // => "aborted"
 * ```
 */
export const tutorialParticipant = (options: TutorialCommitRules = {}) => {
  const { commit, identifier } = knownOptions("tutorialParticipant", options, [
    "commit",
    "rollback",
    "exception",
    "timeout",
    "identifier",
  ])
  const { due, input, next, process, send } = participant
  type State = MachineState<typeof participant>

  const obeys = (state: State, from: string) => identifier === "none" || state.coordinator === from
  return process({
    initial: { coordinator: null, asked: false, vote: "none", isAskedAgain: false, decision: "none" },
    receive: {
      /** If already `asked`, respond `No`. Otherwise record the sender as `coordinator`. */
      Prepare: (state, _, { from }) =>
        state.asked ? next(state, send(from, { _tag: "No" })) : next({ ...state, coordinator: from, asked: true }),
      /**
       * Commit, or only set `isAskedAgain` if `commit` is `asksAgain`. Obey only its own `coordinator`, unless
       * `identifier` is `none`.
       */
      Commit: (state, _, { from }) => {
        if (!obeys(state, from)) return ignore
        return next(commit === "asksAgain" ? { ...state, isAskedAgain: true } : { ...state, decision: "committed" })
      },
      /** Abort. Obey only its own `coordinator`, unless `identifier` is `none`. */
      Rollback: (state, _, { from }) => obeys(state, from) ? next({ ...state, decision: "aborted" }) : ignore,
    },
    inputs: {
      /**
       * If undecided and a response is outstanding, send it. `No` and `Exception` abort. `Yes` is its vote, or commits
       * if it was asked again.
       */
      answer: due(input({ answer: ["Yes", "No", "Exception"] }, (state, { answer }) => {
        const { coordinator, decision, isAskedAgain, vote } = state
        if (coordinator === null || decision !== "none" || (vote === "yes" && !isAskedAgain)) return ignore
        const answered = send(coordinator, { _tag: answer })
        if (answer !== "Yes") return next({ ...state, vote: isAskedAgain ? vote : "no", decision: "aborted" }, answered)
        return next(isAskedAgain ? { ...state, decision: "committed" } : { ...state, vote: "yes" }, answered)
      })),
    },
    observed: ["asked", "vote", "decision"],
  })
}

/**
 * A system that runs the tutorials' two-phase commit: coordinators `c1`, `c2`, …, each with its own transaction, and
 * participants `p1`, `p2`, ….
 *
 * @category Tutorial variants
 * @example
 * ```ts
 * import { fifo } from "touchstone"
 * import { tutorialCommit } from "touchstone/commit"
 *
 * const { definition } = tutorialCommit({ participants: 2, rules: { commit: "never" }, network: fifo() })
 * definition.processes.map(({ name }) => name) // => ["c1", "p1", "p2"]
 * ```
 */
export const tutorialCommit = (definition: {
  /** The number of participants. */
  readonly participants: number
  /** The number of concurrent transactions. Defaults to 1. */
  readonly coordinators?: number
  /** The fixes to apply. Defaults to all. */
  readonly rules?: TutorialCommitRules
  /** The network between the processes. */
  readonly network: Network
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { coordinators = 1, faults = {}, network, participants, rules } = knownOptions(
    "tutorialCommit",
    definition,
    ["participants", "coordinators", "rules", "network", "faults"],
    { rules: ["commit", "rollback", "exception", "timeout", "identifier"] },
  )
  const all = names("p", participants)
  return system({
    options: definition,
    name: "the two-phase commit of the tutorials",
    processes: [
      ...names("c", coordinators).map((name) => named(name, tutorialCoordinator(all, rules))),
      ...all.map((name) => named(name, tutorialParticipant(rules))),
    ],
    network,
    faults,
    symmetric: [all],
  })
}
