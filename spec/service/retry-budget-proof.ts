/**
 * # Proof of the retry budget
 *
 * Each retrier of a chain keeps two bounds. Between two of its restarts, *n* calls cause at most
 * `reserve` + (*n* − 1) / `callsPerRetry` retries, and no call gets more than `attempts` attempts.
 *
 * The proof does not compose these bounds into `maxCalls`, which would need a count of the messages in flight.
 *
 * @module
 */
import { Schema } from "effect"
import { caller, type CallMessage, callTimer, fallibleService } from "../../src/service/call.ts"
import { retrierProcesses } from "../../src/service/retry-budget/constructors.ts"
import { named } from "../../src/system/blueprint.ts"
import { ghost, type GhostStep } from "../../src/system/process/ghost.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"

type Names = ReadonlyArray<`s${number}`>

/**
 * The calls that a retrier has received since its last restart, and its retries. A retry counts when its timer is set.
 * A timer fires at most once, so each call that the retrier sends is covered by a received call or by a retry.
 */
const loadOf = (retriers: Names) =>
  ghost({
    of: retriers,
    schema: Schema.Struct({ calls: Schema.Int, retries: Schema.Int }),
    initial: { calls: 0, retries: 0 },
    next: (before, { event, reaction: { commands } }: GhostStep<unknown>) => {
      const { calls, retries } = event._tag === "Restart" ? { calls: 0, retries: 0 } : before
      const isCall = event._tag === "Message" && event.message._tag === "Call"
      const scheduled = commands.filter((command) => command._tag === "SetTimer").length
      const sent = commands.filter((command) => command._tag === "Send" && command.message._tag === "Call").length
      const unscheduled = isCall || event._tag === "Timer" ? Math.max(0, sent - 1) : sent
      return { calls: isCall ? calls + 1 : calls, retries: retries + scheduled + unscheduled }
    },
  })

/** For each caller, the attempts since its latest call arrived. A retry counts when its timer is set, as above. */
const attemptsOf = (retriers: Names, callers: ReadonlyArray<string>) =>
  ghost({
    of: retriers,
    schema: Schema.Record(Schema.String, Schema.Int),
    initial: {},
    next: (made, { event, reaction: { commands } }: GhostStep<unknown>) => {
      const { length } = commands.filter((command) =>
        command._tag === "SetTimer" || (command._tag === "Send" && command.message._tag === "Call")
      )
      if (event._tag === "Timer" && length > 1) {
        // The timer's first attempt has been counted already.
        const caller = callers.find((caller) => event.timer === callTimer(caller))
        return caller === undefined ? made : { ...made, [caller]: (made[caller] ?? 0) + length - 1 }
      }
      if (event._tag !== "Message") return made
      const { _tag, caller } = event.message as CallMessage
      return { ...made, [caller]: (_tag === "Call" ? 0 : made[caller] ?? 0) + length }
    },
  })

/**
 * The proof that each retrier of a chain stays within its budget and its attempts, for any number of retriers and
 * callers, and any policy.
 *
 * @category Proofs
 */
export const retryBudgetProof: Proof = proof({ name: "service/retry-budget", module: import.meta.url }, (any) => {
  const callers = any.names("c", "callers")
  const retriers = any.names("s", "retriers")
  const calls = any.budget("calls")
  const attempts = any.integer("attempts", 1)
  const reserve = any.integer("reserve", 1)
  const callsPerRetry = any.integer("callsPerRetry", 1)
  any.fixed("payloads", "none")
  any.fixed("other options", "default")
  const { always, lemma } = any.system({
    processes: [
      ...retrierProcesses(retriers, "service", callers, { attempts, budget: { reserve, callsPerRetry } }),
      named("service", fallibleService({ outages: "unbounded" })),
      ...callers.map((self) => named(self, caller({ self, to: retriers[0], calls }))),
    ],
    ghosts: { load: loadOf(retriers), made: attemptsOf(retriers, callers) },
    unreachable: { "s receives Refused": "there is no breaker", "c receives Refused": "there is no breaker" },
  })
  /** The credit that a number of calls provides. The bucket starts full, so the first call earns none. */
  const earnedBy = (calls: number) => reserve * callsPerRetry + Math.max(0, calls - 1)

  return {
    withinBudget: always(
      "Between two restarts of a retrier, n calls to it cause at most reserve + (n − 1) / callsPerRetry retries.",
      (s) =>
        retriers.every((retrier) => {
          const { calls, retries } = s.ghost(retrier, "load")
          return retries * callsPerRetry <= earnedBy(calls)
        }),
    ),
    withinAttempts: always(
      "However often a call fails, a retrier schedules no more attempts than its policy allows.",
      (s) => retriers.every((retrier) => callers.every((c) => (s.ghost(retrier, "made")[c] ?? 0) <= attempts)),
    ),

    creditIsEarned: lemma(
      "The remaining credit and the price of all retries add up to at most what was earned.",
      (s) =>
        retriers.every((retrier) => {
          const { credit } = s.state(retrier)
          const { calls, retries } = s.ghost(retrier, "load")
          return credit >= 0 && credit + retries * callsPerRetry <= earnedBy(calls)
        }),
    ),
    startsIdle: lemma("Before its first call, a retrier has nothing to retry.", (s) =>
      retriers.every((retrier) => {
        const { calls, retries } = s.ghost(retrier, "load")
        return calls > 0 || (calls === 0 && retries === 0 && Object.keys(s.state(retrier).underWay).length === 0)
      })),
    countsAgree: lemma(
      "A retrier counts the same attempts as its ghost.",
      (s) =>
        retriers.every((retrier) =>
          callers.every((c) => {
            const tried = s.state(retrier).underWay[c]
            return tried === undefined || tried.attempt === s.ghost(retrier, "made")[c]
          })
        ),
    ),
  }
})
