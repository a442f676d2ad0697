/**
 * The acceptor of Paxos Commit, which serves all instances.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { ignore } from "../../system/process/process.ts"
import { withSafetyParameters } from "../../system/process/safety-parameters.ts"
import { machine } from "../../system/process/shipped-machine.ts"
import { withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { Acceptances, inBallot, parametersOf, PaxosCommitMessage, type PaxosCommitRoles, Values } from "./message.ts"

/**
 * An acceptor of Paxos Commit, which serves all instances. Its log holds the highest ballot that it has `promised`, and
 * the value that it has `accepted` in each instance.
 *
 * In ballot 0 it buffers *prepared* votes in memory and accepts them when all have arrived. It thus forces its log
 * once, and sends the first leader one message for all instances. It accepts an *aborted* vote immediately, and no
 * other vote with it.
 *
 * @param roles - the names of the processes.
 *
 * @category Paxos Commit
 * @example
 * ```ts
 * import { paxosCommitAcceptor } from "touchstone/commit"
 * import { react } from "touchstone"
 *
 * const acceptor = paxosCommitAcceptor({ leaders: ["l1", "l2"], acceptors: ["a1"], participants: ["p1"] })
 * const promised = { ...acceptor.start.state, promised: 1 }
 * const late = { _tag: "Phase2a", ballot: 0, values: { p1: "prepared" } }
 * react("a1", acceptor, promised, { _tag: "Message", message: late }, { now: 0, from: "p1" }) // => { _tag: "Ignored" }
 * ```
 */
export const paxosCommitAcceptor = (roles: PaxosCommitRoles) => {
  const { leaders, participants } = knownOptions("paxosCommitAcceptor", roles, ["leaders", "acceptors", "participants"])
  const first = leaders[0]
  const { next, process, send } = machine({
    durable: {
      /** The highest ballot that it has promised, for all instances. */
      promised: Schema.Int,
      /** Per participant, the value that it accepted last, with its ballot. */
      accepted: Acceptances,
    },
    volatile: {
      /** Proposals of ballot 0 that are buffered and not yet accepted. */
      proposed: Values,
    },
    messages: PaxosCommitMessage,
  })
  const acceptor = process({
    initial: { promised: 0, accepted: {}, proposed: {} },
    receive: {
      /** If `ballot > promised`, set `promised` to it, clear `proposed`, and respond `Phase1b` with `accepted`. */
      Phase1a: (state, { ballot }, { from }) =>
        ballot > state.promised
          ? next(
            { ...state, promised: ballot, proposed: {} },
            send(from, { _tag: "Phase1b", ballot, accepted: state.accepted }),
          )
          : ignore,
      /**
       * Ignore a ballot below `promised`. Accept a leader's proposal, or a participant's *aborted*, immediately. Ignore
       * a participant's *prepared* if it has accepted *aborted*; otherwise buffer it in `proposed`, and accept once
       * every participant has one. To accept, update `promised` and `accepted`, and send `Phase2b` to the ballot's
       * leader: for ballot 0, the first leader.
       */
      Phase2a: (state, { ballot, values }, { from }) => {
        if (ballot < state.promised) return ignore
        const aborts = Object.values(values).includes("aborted")
        // In ballot 0, *aborted* is a participant's own vote, so the others' votes no longer matter. In a higher ballot
        // it may be a leader's proposal that was never chosen, and a later *prepared* must be able to replace it.
        const isDoomed = ballot === 0 && Object.values(state.accepted).some(({ value }) => value === "aborted")
        if (!aborts && isDoomed) return ignore
        const proposed = aborts ? values : { ...state.proposed, ...values }
        if (!aborts && !participants.every((name) => name in proposed)) return next({ ...state, proposed })
        return next(
          {
            promised: ballot,
            accepted: { ...state.accepted, ...inBallot(ballot, proposed) },
            proposed: aborts ? {} : proposed,
          },
          send(ballot === 0 ? first : from, { _tag: "Phase2b", ballot, values: proposed }),
        )
      },
    },
    observed: ["promised", "accepted"],
  })
  // In ballot 0, each Phase2b may report another participant's vote.
  const rules = withSubjects(
    acceptor,
    (message) => message._tag === "Phase2b" && message.ballot === 0 ? JSON.stringify(message) : message._tag,
  )
  return withSettings(withSafetyParameters(rules, () => parametersOf(roles)), resolveSettings("paxosCommitAcceptor"))
}
