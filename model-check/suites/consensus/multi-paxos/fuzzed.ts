/**
 * The general fuzzed configurations of Multi-Paxos: every kind of fault, the safety properties, and progress.
 *
 * @module
 */
import { convergedBallot } from "../../../../spec/consensus/multi-paxos.ts"
import { withSlotVotes } from "../../../../spec/consensus/slot-votes.ts"
import { voteLemmas } from "../../../../spec/consensus/vote-lemmas.ts"
import { stabilizing } from "../../../../spec/stabilization.ts"
import { majority, multiPaxos } from "../../../../src/consensus/index.ts"
import { type Model, names, unordered } from "../../../../src/index.ts"
import type { AnyState } from "../../../../src/model/actions/action.ts"
import type { ConstantsOf } from "../../../suite-definition/constant.ts"
import { fuzzed } from "../../../suite-definition/suite.ts"
import { omitting } from "../../configuration-rows.ts"
import { always, consistentRetries, type constants, definitionOf, withNacks } from "./service.ts"

type Options = Pick<Parameters<typeof multiPaxos>[0], "acknowledgedHeartbeats" | "batchBytes">

/** Duplication is bounded, since no state would record an unbounded fault for a witness. */
const withOptions = (options: Options) => (given: ConstantsOf<typeof constants>): Model<any> => {
  const definition = {
    ...definitionOf(given, majority),
    ...options,
    profile: "full" as const,
    network: unordered({ loss: given.losses, duplication: 20 }),
  }
  const service = withSlotVotes(multiPaxos(definition), definition)
  const servers = definition.quorums.members
  const live = (s: AnyState, cutOff: ReadonlyArray<string>) =>
    servers.filter((name) => s.status[name] !== "stopped" && !cutOff.includes(name))
  const safety = {
    ...always(service, definition),
    ...consistentRetries(service, definition),
    ...voteLemmas(service, definition.quorums),
  }
  return stabilizing(service.model(safety), {
    servers,
    within: 1_000,
    holdsFor: 40,
    duration: ({ process, timer }) => timer === "election" ? 25 + 2 * servers.indexOf(process) : 20,
    // With plain heartbeats, a candidate that cannot receive preempts the others forever.
    tolerates: (s, { blocks, of }) =>
      (options.acknowledgedHeartbeats === true || blocks === "both") && 2 * live(s, of).length > servers.length,
    goal: (s, cutOff) =>
      names("c", given.clients).every((client) => !s.state[client].waiting) && convergedBallot(s, live(s, cutOff)),
  })
}

/** Clients have more requests than a walk completes. Gaps in the log are left to the configuration `gaps`. */
const modelOf = (options: Options) => omitting(withOptions(options), "mayAnswerAll", "mayFillGap")

/** Any server may lead, and no walk is long enough to use up its candidacies. */
const allFaults = {
  ...withNacks,
  servers: 5,
  leaders: 5,
  candidacies: 1_000,
  clients: 3,
  requests: 8,
  crashes: 10,
  crashing: 5,
  clientsCrash: true,
  stops: 1,
  stopping: "all",
  network: "dropped",
  losses: 100,
} as const
const effort = { walks: 30, depth: 1_600, scheduler: "profiles" } as const

/** The rows of the suite. */
export const fuzzedServices = [
  fuzzed(
    "all-faults-5",
    allFaults,
    modelOf({ acknowledgedHeartbeats: true, batchBytes: 1 }),
    effort,
    "leaderChange + crashStop + crashRecovery",
  ),
  fuzzed(
    "all-faults-3",
    { ...allFaults, servers: 3, stops: 0 },
    modelOf({ acknowledgedHeartbeats: true, batchBytes: 250 }),
    effort,
    "leaderChange + crashRecovery",
  ),
  fuzzed(
    "all-faults-client-crashes",
    { ...allFaults, servers: 3, requests: 3, crashing: 0 },
    modelOf({ acknowledgedHeartbeats: false }),
    { ...effort, walks: 25 },
    "leaderChange + clientRestart + crashRecovery + crashStop + loss + duplication",
  ),
]
