/**
 * The general fuzzed configurations of Multi-Paxos: every kind of fault, the safety properties, and progress.
 *
 * @module
 */
import { convergedBallot } from "../../../../spec/consensus/multi-paxos.ts"
import { withSlotVotes } from "../../../../spec/consensus/slot-votes.ts"
import { voteLemmas } from "../../../../spec/consensus/vote-lemmas.ts"
import { stabilizing } from "../../../../spec/stabilization.ts"
import { ruleDuties, type Rules, ruleViolations, sentIn } from "../../../../spec/step-rules.ts"
import { flexible, type LogMessage, majority, multiPaxos } from "../../../../src/consensus/index.ts"
import { hasQuorum } from "../../../../src/consensus/quorum-system.ts"
import { type AnyModel, names, type SequentialObject, system, unordered } from "../../../../src/index.ts"
import type { AnyState } from "../../../../src/model/actions/action.ts"
import type { ConstantsOf } from "../../../suite-definition/constant.ts"
import { overriding } from "../../../suite-definition/used-constants.ts"
import { forWalks } from "../../../suite-definition/witness.ts"
import { account, hasFailure, withFailures } from "../../account.ts"
import { omitting } from "../../configuration-rows.ts"
import { acceptingDataLoss, isAfterDataLoss } from "../../data-loss.ts"
import { somewhere } from "../../progress.ts"
import { fuzzed } from "../../rows.ts"
import { type SeededChange, withBug } from "../../sabotage.ts"
import { duties } from "./duties.ts"
import { always, consistentRetries, type constants, definitionOf, deployed } from "./service.ts"

type Options =
  & Partial<Pick<Parameters<typeof multiPaxos>[0], "batchBytes" | "quorums">>
  & { readonly object?: SequentialObject<any, any, any>; readonly operations?: Array<any>; readonly lostDisks?: number }
  & { readonly further?: typeof duties }

/** A message carries at most `batchBytes` of votes, or a single vote. A real transport would drop a larger one. */
const sizeRules = (batchBytes = Infinity): Rules<unknown> => ({
  messagesAreBounded: (step) =>
    sentIn<typeof LogMessage.Type>(step)
      .every((sent) =>
        !("votes" in sent) || sent.votes.length <= 1 || JSON.stringify(sent.votes).length <= batchBytes + 1
      ),
})

/** Duplication is bounded, since no state would record an unbounded fault for a witness. */
const withOptions =
  ({ further, lostDisks = 0, ...options }: Options, bug?: SeededChange) =>
  (
    given: ConstantsOf<typeof constants>,
  ): AnyModel => {
    const original = definitionOf(given, majority)
    const clients = names("c", given.clients)
    const definition = {
      ...original,
      ...options,
      network: unordered({ loss: given.losses, duplication: 20 }),
      faults: { ...original.faults, replacement: { total: lostDisks, of: clients } },
    }
    const rules = sizeRules(options.batchBytes)
    const { ghosts, processes, ...plain } = withSlotVotes(multiPaxos(definition), definition).definition
    const service = system({
      ...plain,
      processes: withBug(processes, bug),
      ghosts: { ...ghosts!, conduct: ruleViolations(definition.quorums.members, rules) },
    })
    const { members: servers, phase1, phase2 } = definition.quorums
    const live = (s: AnyState, cutOff: ReadonlyArray<string>) =>
      servers.filter((name) => s.status[name] !== "stopped" && !cutOff.includes(name))
    const safety = {
      ...always(service, { ...definition, object: withFailures(definition.object) }),
      ...ruleDuties(service, rules),
      ...consistentRetries(service, definition),
      ...voteLemmas(service, definition.quorums),
      ...further?.(service, definition),
    }
    const { process: client } = service.definition.processes.at(-1)!
    const model = service.model({
      ...safety,
      ...options.object === account &&
        { mayThrow: service.reachable(somewhere(({ applied }) => applied && hasFailure(applied))) },
      ...lostDisks > 0 &&
        { mayWriteAfterDataLoss: service.reachable(somewhere(({ log }) => log?.some(isAfterDataLoss))) },
    })
    return stabilizing(lostDisks > 0 ? acceptingDataLoss(model, client) : model, {
      servers,
      within: 1_000,
      holdsFor: 40,
      inputs: ["ask"],
      maxInputs: clients.length,
      duration: ({ process, timer }) => timer === "election" ? 25 + 2 * servers.indexOf(process) : 20,
      // With plain heartbeats, a candidate that cannot receive preempts the others forever.
      tolerates: (s, { blocks, of }) =>
        (given.acknowledgedHeartbeats || blocks === "both") &&
        [phase1, phase2].every((quorums) => hasQuorum(quorums, live(s, of))),
      goal: (s, cutOff) => clients.every((name) => !s.state[name].waiting) && convergedBallot(s, live(s, cutOff)),
    })
  }

/** Clients have more requests than a walk completes. Gaps in the log are left to the configuration `gaps`. */
const modelOf = (options: Options, bug?: SeededChange) =>
  omitting(withOptions(options, bug), "mayAnswerAll", "mayFillGap")

/** These duties need a proposal that has a peer's vote and is still open, which `flexible-5` lacks. */
const tallyDuties: typeof duties = (service, definition) => {
  const { choosesWithQuorum, retransmits } = duties(service, definition)
  return { choosesWithQuorum, retransmits }
}

/** The witnesses are left to `all-faults-5`, since shrinking them would take longer than the walks in rounds. */
const inRounds = (bug?: SeededChange) => (given: ConstantsOf<typeof constants>): AnyModel =>
  forWalks(modelOf({ batchBytes: 1, further: tallyDuties }, bug)(overriding(given, { network: "dropped" })))

/** All servers but one must promise, and two votes choose. Operations may throw, and a batch holds a few votes. */
const withFlexibleQuorums = (bug?: SeededChange) => (given: ConstantsOf<typeof constants>): AnyModel => {
  const quorums = flexible(names("s", given.servers), { phase1: given.servers - 1, phase2: 2 })
  return forWalks(
    modelOf({ quorums, batchBytes: 250, object: account, operations: [1, -1], further: duties }, bug)(
      overriding(given, { network: "dropped" }),
    ),
  )
}

/** Any server may lead, and no walk is long enough to use up its candidacies. */
const allFaults = {
  ...deployed,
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

/** The rows of the suite. A test passes a bug to show that they find it. */
// dprint-ignore
export const fuzzedServices = (bug?: SeededChange) => [
  fuzzed("all-faults-5", "Five servers under every kind of fault", {
    constants: allFaults, model: modelOf({ batchBytes: 1 }, bug), fuzz: effort,
    covers: ["leaderChange + crashStop + crashRecovery"],
  }),
  // A search with three leaders and two competing entries would take minutes.
  fuzzed("rounds-5", "Bare majorities of five servers take turns, under every kind of fault", {
    constants: allFaults, model: inRounds(bug), fuzz: { walks: 60, depth: 200, scheduler: "rounds", seed: 1 },
  }),
  fuzzed("flexible-5", "Four of five servers must promise, and two votes choose; every kind of fault", {
    constants: { ...allFaults, clients: 2 }, model: withFlexibleQuorums(bug), fuzz: { ...effort, walks: 10 },
  }),
  fuzzed("all-faults-3", "Three servers restart, with loss and duplication", {
    constants: { ...allFaults, servers: 3, stops: 0 }, fuzz: effort, covers: ["leaderChange + crashRecovery"],
    model: modelOf({ batchBytes: 250, object: account, operations: [1, -1] }, bug),
  }),
  // Plain heartbeats are the default of bounded systems, so one configuration keeps them.
  fuzzed("all-faults-client-crashes", "Clients restart, under every kind of fault", {
    constants: { ...allFaults, servers: 3, requests: 3, crashing: 0, acknowledgedHeartbeats: false },
    model: modelOf({}, bug), fuzz: { ...effort, walks: 25 },
    covers: ["leaderChange + clientRestart + crashRecovery + crashStop + loss + duplication"],
  }),
  fuzzed("all-faults-client-disks", "Clients restart and lose their disks; a server crashes permanently", {
    // `validity` finds an entry's operation by its sequence number, and these clients skip numbers.
    constants: { ...allFaults, servers: 3, clients: 2, requests: 3, crashing: 0 },
    model: omitting(modelOf({ lostDisks: 4 }, bug), "validity"), fuzz: { ...effort, walks: 20 },
    covers: [
      "leaderChange + clientRestart + crashRecovery + replacement",
      "crashStop + loss + duplication + replacement",
      "leaderChange + clientRestart + crashRecovery + crashStop + loss + duplication",
    ],
  }),
]
