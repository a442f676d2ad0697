/**
 * The suite for what many tutorials call Paxos: one round in which all voters must agree. It is safe, but blocks after
 * one crash or with two proposers. The obvious fixes either still block or are unsafe.
 *
 * @module
 */
import { Schema } from "effect"
import { agreement, decides } from "../../../spec/consensus/index.ts"
import {
  majority,
  PaxosVote,
  type QuorumSystem,
  tutorialConsensus,
  type tutorialVoter,
  unanimous,
} from "../../../src/consensus/index.ts"
import {
  type Faults,
  ghost,
  type GhostStep,
  names,
  type Network,
  type StateOf,
  system,
  unordered,
} from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { holds } from "../rows.ts"
import { mute } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { tutorialConsensusPage } from "./paxos.page.ts"

const constants = { proposers: atLeast(1, "proposers"), voters: atLeast(1, "voters") }

type Constants = ConstantsOf<typeof constants>

/** The tutorial's rules and the faults. Default: no faults. */
interface Scenario extends Timing {
  /** The quorums. Default: all voters. */
  readonly quorums?: (voters: ReadonlyArray<string>) => QuorumSystem
  readonly changes?: boolean
  readonly network?: Network
  readonly faults?: Faults
}

/** All votes that each voter has cast. There are no ballots, so they are recorded in ballot 0. */
export const votesCast = (voters: ReadonlyArray<string>) =>
  ghost({
    of: voters,
    schema: Schema.Array(PaxosVote),
    initial: [],
    next: (votes, { before, reaction: { state: { vote } } }: GhostStep<StateOf<ReturnType<typeof tutorialVoter>>>) =>
      vote === null || vote === before.vote ? votes : [...votes, { ballot: 0, value: vote }],
  })

const consensus = (
  { proposers, voters }: Constants,
  { changes = false, faults = {}, network = unordered(), quorums = unanimous }: Scenario,
) => {
  const { definition } = tutorialConsensus({
    values: names("v", proposers),
    quorums: quorums(names("a", voters)),
    changes,
    network,
    faults,
  })
  return system({ ...definition, ghosts: { votes: votesCast(names("a", voters)) } })
}

type PropertySet = PropertySource<ReturnType<typeof consensus>, Constants, Scenario>

const safety: PropertySet = (system, { proposers, voters }, { quorums = unanimous }) =>
  agreement(system, {
    deciders: names("p", proposers),
    values: names("v", proposers),
    ballots: [0],
    quorums: quorums(names("a", voters)).phase2,
  })

/** Eventually every proposer knows the decision (`decides`), or at least one does (`isDecided`). */
const decided: PropertySet = (system, { proposers }) => ({
  decides: decides(system, names("p", proposers)),
  isDecided: system.eventually(({ decided }) => names("p", proposers).some((p) => decided[p] !== null)),
})

const { broken, modelWith, violating } = configurationRows(consensus, [safety, decided], {})

/** Any number of messages can be delayed, duplicated or lost, and every process can crash repeatedly. */
const anything: Scenario = {
  network: unordered({ duplication: "unbounded" }),
  faults: { crashRecovery: "unbounded" },
}

const stopping: Faults = { crashStop: { total: 1, of: ["a1"] } }

const alone = { proposers: 1, voters: 3 }
const two = { proposers: 2, voters: 2 }
const majorityOf = { proposers: 2, voters: 3 }

/** The suite `tutorials/paxos`. */
export const tutorialConsensusSuite: Suite = suite({
  name: "tutorials/paxos",
  page: tutorialConsensusPage,
  description: "The unanimous one-round vote that many tutorials call Paxos, and its obvious fixes",
  source: "common tutorial code, and Lamport, Paxos made simple (2001), section 2",
  constants,
  unreachable: {
    "p1 receives Refused": "a proposer ignores a rejection, since it cannot retry",
    "p2 receives Refused": "a proposer ignores a rejection, since it cannot retry",
  },
  // dprint-ignore
  configurations: [
    holds("safe", "Crashes, and lost, delayed and duplicated messages", {
      constants: two, model: modelWith(anything, safety),
    }),
    holds("alone", "One proposer, no faults", { constants: alone, model: modelWith({}, safety, decided) }),
    holds("proposer-crashes", "A proposer crashes, recovers and retries", {
      constants: alone, model: modelWith({ faults: { crashRecovery: { total: 1, of: ["p1"] } } }, safety, decided),
    }),
    violating("voter-stops", "One voter crashes permanently", {
      constants: alone, scenario: { faults: stopping }, violates: "decides", steps: 5,
    }),
    violating("two-proposers", "Two concurrent proposers", {
      constants: two, scenario: {}, violates: "isDecided", steps: 8,
    }),
    // A majority suffices, so one voter can crash.
    holds("majority-stops", "Majority quorums; one voter crashes permanently", {
      constants: alone, model: modelWith({ quorums: majority, faults: stopping }, safety, decided),
    }),
    holds("majority-safe", "Majority quorums; two proposers", {
      constants: majorityOf, model: modelWith({ quorums: majority }, safety),
    }),
    violating("majority-never-learns", "Majority quorums; the second proposer never learns the decision", {
      constants: majorityOf, scenario: { quorums: majority }, violates: "decides", steps: 12,
    }),
    violating("votes-change", "Voters accept every value", {
      constants: majorityOf, scenario: { quorums: majority, changes: true }, violates: "agreement", steps: 8,
    }),
    // Voters do not persist their votes, as in most tutorials.
    broken("votes-in-memory", "Voters do not persist their votes, and crash", {
      constants: two, scenario: { faults: { crashRecovery: { total: 2, of: ["a1", "a2"] } } },
      violates: "agreement", steps: 12, target: "a", bug: { forgets: ["vote"] }, kind: "flawed",
    }),
    broken("sabotage-mute-voters", "Voters record their votes, but do not respond", {
      constants: alone, violates: "isDecided", steps: 3, target: "a", bug: mute,
    }),
  ],
})
