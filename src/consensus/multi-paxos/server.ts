/**
 * The server of Multi-Paxos, which combines the leader, acceptor and replica roles.
 *
 * @module
 */
import type { SequentialObject } from "../../history/sequential-object.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { roles } from "../../system/composition/role.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import type { QuorumSystem } from "../quorum-system.ts"
import { acceptor } from "./acceptor.ts"
import { leader } from "./leader.ts"
import { nothingApplied, replica } from "./replica.ts"
import { server } from "./state.ts"

/**
 * A server of Multi-Paxos. The timer `election` makes it a candidate. Messages from the leader reset this timer, so a
 * runtime should fire it only after a period of silence. Leaders and candidates also use the timer `heartbeat`.
 *
 * @param definition - `self`: its name; `quorums`, whose members are all the servers; `object`: the replicated state
 *   machine; `rounds`: the maximum number of candidacies (default: unbounded); `negativeAnswers`: whether it rejects a
 *   low ballot with a nack that carries its promise (default: true).
 * @throws InvalidBudget
 *
 * @category Multi-Paxos
 * @example
 * ```ts
 * import { majority, multiPaxosServer } from "touchstone/consensus"
 * import { react, register } from "touchstone"
 *
 * const server = multiPaxosServer({ self: "s2", quorums: majority(["s1", "s2", "s3"]), object: register(0) })
 * const candidacy = react("s2", server, server.start.state, { _tag: "Timer", timer: "election" }, { now: 0 })
 * candidacy._tag === "Next" && candidacy.commands[0]
 * // => { _tag: "Send", to: "s1", message: { _tag: "Prepare", ballot: 1, slot: 0 } }
 * ```
 */
export const multiPaxosServer = (definition: {
  readonly self: string
  readonly quorums: QuorumSystem
  readonly object: SequentialObject<any, any, any>
  readonly rounds?: Budget
  readonly negativeAnswers?: boolean
}) => {
  const { negativeAnswers = true, object, quorums, rounds = "unbounded", self } = knownOptions(
    "multiPaxosServer",
    definition,
    ["self", "quorums", "object", "rounds", "negativeAnswers"],
  )
  const maxRounds = atMost("rounds", rounds)
  return server.process({
    initial: {
      begun: 0,
      promised: -1,
      votes: [],
      log: [],
      role: { _tag: "Follower" },
      ahead: [],
      applied: nothingApplied(object),
    },
    ...roles(leader({ self, quorums, object, rounds: maxRounds }), acceptor(negativeAnswers), replica(object)),
    exhausted: ({ begun, role }) => role._tag === "Follower" && begun > 0 && begun === maxRounds,
    observed: ["log", "promised"],
  })
}
