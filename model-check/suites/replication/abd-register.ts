/**
 * The ABD register suite: one or several writers, a stopped minority, crashes of any process, and seeded bugs.
 *
 * @module
 */
import { Schema } from "effect"
import { clientHistoryRecording } from "../../../spec/consensus/replicated-log.ts"
import { abdAnswers, abdProperties } from "../../../spec/replication/index.ts"
import { flexible, majority, type QuorumSystem, quorumSystem } from "../../../src/consensus/index.ts"
import {
  type ClientHistory,
  type Faults,
  fifo,
  names,
  type Network,
  range,
  type RegisterOperation,
  unordered,
} from "../../../src/index.ts"
import { abdClient, abdRegister } from "../../../src/replication/index.ts"
import { untyped } from "../../../src/system/process/machine.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { fuzzed, holds } from "../rows.ts"
import { type Change, mute } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { abdRegisterPage } from "./abd-register.page.ts"
import { completes, everyPair, serviceFeatures } from "./service-features.ts"
import { everyCrash } from "./service-scenarios.ts"

/** Untyped constructors, for seeded bugs. */
const { next, reply } = untyped

const constants = {
  replicas: atLeast(1, "replicas"),
  writers: atLeast(1, "clients that write"),
  writes: atLeast(1, "writes per writer"),
  readers: atLeast(0, "clients that read"),
  reads: atLeast(1, "reads per reader"),
  crashes: atLeast(0, "crashes, each followed by a recovery"),
  crashing: Schema.Literals(["replicas", "writers", "readers", "all"]).annotate({
    description: "the processes that may crash",
  }),
  stops: atLeast(0, "replicas that stop permanently"),
}

type Constants = ConstantsOf<typeof constants>

/** The network, faults and quorums of a configuration. */
interface Scenario extends Timing {
  readonly network?: Network
  /** Replaces the faults that the constants give. */
  readonly faults?: Faults
  /** The quorum system. Defaults to majorities. */
  readonly quorums?: (replicas: ReadonlyArray<string>) => QuorumSystem
}

/** Each writer has its own values, one per write. */
const definitionOf = (
  { readers, reads, replicas, writers, writes }: Constants,
  { quorums = majority }: Scenario,
) => ({
  quorums: quorums(names("r", replicas)),
  initial: "v0",
  clients: [
    ...range(1, writers).map((writer) => ({
      operations: range((writer - 1) * writes + 1, writer * writes).map((value) =>
        ({ _tag: "Write", value: `v${value}` }) as const
      ),
      requests: writes,
    })),
    ...range(1, readers).map(() => ({ operations: [{ _tag: "Read" }] as const, requests: reads })),
  ],
})

const faultsOf = ({ crashes, crashing, readers, replicas, stops, writers }: Constants): Faults => {
  const clients = names("c", writers + readers)
  const groups = { replicas: names("r", replicas), writers: clients.slice(0, writers), readers: clients.slice(writers) }
  return {
    crashRecovery: { total: crashes, of: crashing === "all" ? Object.values(groups).flat() : groups[crashing] },
    crashStop: { total: stops, of: groups.replicas },
  }
}

const registerOf = (constants: Constants, scenario: Scenario) =>
  abdRegister({
    ...definitionOf(constants, scenario),
    network: scenario.network ?? unordered(),
    faults: scenario.faults ?? faultsOf(constants),
    recording: clientHistoryRecording,
  })

type Register = ReturnType<typeof registerOf>

const safe = (system: Register, constants: Constants, scenario: Scenario) =>
  abdProperties(system, definitionOf(constants, scenario))

const answered = (system: Register, constants: Constants, scenario: Scenario) => ({
  answered: abdAnswers(system, definitionOf(constants, scenario)),
})

const { again, broken, modelWith, violating } = configurationRows(registerOf, [safe, answered], {})

/** FIFO channels. */
const inOrder: Scenario = { network: fifo() }

/** Write one, read all. */
const writeToOne = (members: ReadonlyArray<string>) => flexible(members, { phase1: members.length, phase2: 1 })

/** Read one, write all. */
const readFromOne = (members: ReadonlyArray<string>) => flexible(members, { phase1: 1, phase2: members.length })

/** Seeded bug: each client assumes that it is the only writer. */
const asSoleWriter = (process: AnyProcess, self: string, all: ReadonlyArray<string>) =>
  abdClient({
    self,
    quorums: majority(all.filter((name) => name.startsWith("r"))),
    operations: process.inputs["ask"].parameters["operation"] as ReadonlyArray<RegisterOperation>,
    requests: 1,
    isSoleWriter: true,
  })

/** Seeded bug: a replica treats every incoming version as newer than its own. */
const acceptsOlderVersion: Change = {
  receive: { Store: (original, { version }) => original({ version: { ...version, number: -1 } }) },
}

const base = {
  replicas: 3,
  writers: 1,
  writes: 1,
  readers: 1,
  reads: 1,
  crashes: 0,
  crashing: "replicas",
  stops: 0,
} as const
/** Both replicas are needed. */
const two = { ...base, replicas: 2 }
const writerCrashes = { ...two, writes: 2, crashes: 1, crashing: "writers" } as const
const readerCrashes = { ...two, reads: 2, crashes: 1, crashing: "readers" } as const

/** The suite `replication/abd-register`. */
export const abdRegisterSuite: Suite = suite({
  name: "replication/abd-register",
  page: abdRegisterPage,
  description: "A linearizable register on quorums, without consensus, for one or several writers",
  source:
    "Attiya, Bar-Noy and Dolev, Sharing memory robustly in message-passing systems (1995); Lynch and Shvartsman (1997)",
  constants,
  pairwise: {
    features: {
      reads: serviceFeatures.reads,
      serverRestart: serviceFeatures.serverRestart,
      clientRestart: ({ history }) =>
        Object.values<ClientHistory>(history).some(({ abandoned }) => abandoned !== undefined),
      severalWriters: ({ state }) => state.c1.written > 0 && state.c2.written > 0,
    },
    progress: completes,
  },
  // dprint-ignore
  configurations: [
    holds("one-writer", "Messages are delayed and reordered", {
      constants: base, model: modelWith({}, safe, answered),
    }),
    // A message may be delivered any number of times, or never.
    holds("duplicated", "Messages are duplicated without limit", {
      constants: base, model: modelWith({ network: unordered({ duplication: "unbounded" }) }, safe),
    }),
    holds("reads-again", "A client reads twice", {
      constants: { ...base, reads: 2 }, model: modelWith(inOrder, safe, answered),
    }),
    holds("writes-again", "A client writes twice", {
      constants: { ...base, writes: 2 }, model: modelWith(inOrder, safe),
    }),
    holds("two-readers", "Two clients read", {
      constants: { ...two, readers: 2 }, model: modelWith({}, safe, answered),
    }),
    holds("two-writers", "Two clients write", {
      constants: { ...two, writers: 2 }, model: modelWith({}, safe, answered),
    }),
    holds("two-readers-3", "Two clients read from three replicas", {
      constants: { ...base, readers: 2 }, model: modelWith(inOrder, safe), long: true,
    }),
    // One of three replicas stops, and every operation still completes.
    holds("minority-stops", "One of three replicas stops permanently", {
      constants: { ...base, stops: 1 }, model: modelWith({}, safe, answered),
    }),
    fuzzed(
      "all-faults-5",
      "Five replicas and two writers: a stop, restarts of a replica and a client, and duplicates",
      {
        constants: { ...base, replicas: 5, writers: 2, reads: 2 }, fuzz: { walks: 35, depth: 300 },
        model: modelWith(
          { network: unordered({ duplication: 2 }), faults: everyCrash(names("r", 5), names("c", 3)) },
          safe,
          answered,
        ),
        covers: everyPair(
          "reads",
          "serverRestart",
          "clientRestart",
          "severalWriters",
          "duplication",
          "crashStop",
          "crashRecovery",
        ),
      },
    ),
    // Two of three replicas stop. Safety holds, but operations block.
    violating("majority-stops", "Two of three replicas stop permanently", {
      constants: { ...base, readers: 0, stops: 2 }, scenario: {}, violates: "answered", steps: 5,
    }),
    holds("replica-crashes", "A replica crashes and restarts", {
      constants: { ...base, crashes: 1 }, model: modelWith({}, safe, answered),
    }),
    holds("writer-crashes", "A client crashes during a write", {
      constants: writerCrashes, model: modelWith({}, safe, answered),
    }),
    holds("reader-crashes", "A client crashes during a read", {
      constants: readerCrashes, model: modelWith({}, safe, answered),
    }),
    holds("writes-to-one", "The write quorum is one replica, and the read quorum is all", {
      constants: two, model: modelWith({ quorums: writeToOne }, safe, answered),
    }),
    holds("reads-from-one", "The read quorum is one replica, and the write quorum is all", {
      constants: two, model: modelWith({ quorums: readFromOne }, safe, answered),
    }),
    violating("sabotage-one-answer", "Quorums consist of a single replica", {
      constants: base, violates: "linearizable", steps: 8,
      scenario: {
        quorums: (members) => quorumSystem({ members, phase1: members.map((member) => [member]), mayBeDisjoint: true }),
      },
    }),
    // A read skips the write-back of a value that only one replica may have, so the next read can find an older
    // version.
    broken("sabotage-no-write-back", "A read skips the write-back phase", {
      constants: { ...base, reads: 2 }, violates: "linearizable", steps: 12, target: "c2",
      bug: {
        receive: {
          Queried: (original) => {
            const reaction = original()
            if (reaction._tag !== "Next" || reaction.state.phase._tag !== "Storing") return reaction
            return next({ ...reaction.state, phase: { _tag: "Idle" } }, reply(reaction.state.phase.answer))
          },
        },
      },
    }),
    broken("sabotage-version-forgotten", "A replica loses its value in a crash", {
      constants: { ...base, crashes: 1 }, violates: "linearizable", steps: 16,
      target: "r", bug: { forgets: ["version"] },
    }),
    broken("sabotage-version-not-asked", "Two writers skip the query phase", {
      constants: { ...two, writers: 2 }, violates: "linearizable", steps: 19, target: "c", bug: asSoleWriter,
    }),
    broken("sabotage-late-answer-counts", "Responses to an earlier operation count towards the quorum", {
      constants: { ...base, writes: 2 }, scenario: inOrder, violates: "linearizable", steps: 19, target: "c",
      bug: { receive: (original, state, message) => original(state, { ...message, operation: state.operations }) },
    }),
    broken("sabotage-older-version-taken", "A replica overwrites a newer version with an older one", {
      // With two replicas both must do so, which takes one more step than with three.
      constants: { ...two, readers: 2 }, violates: "linearizable", steps: 21, target: "r", bug: acceptsOlderVersion,
    }),
    broken("sabotage-older-version-taken-3", "One of three replicas overwrites a newer version with an older one", {
      constants: { ...base, readers: 2 }, scenario: inOrder, violates: "linearizable", steps: 20, long: true,
      target: "r", bug: acceptsOlderVersion,
    }),
    // A writer loses its last version number in a crash, and reuses it for another value.
    broken("sabotage-number-forgotten", "A writer loses its last version number in a crash", {
      constants: writerCrashes, violates: "oneValue", steps: 6, target: "c1", bug: { forgets: ["written"] },
    }),
    // A client loses its operation counter in a crash, and attributes late responses to its next operation.
    broken("sabotage-operation-forgotten", "A client loses its operation counter in a crash", {
      constants: readerCrashes, violates: "linearizable", steps: 17, target: "c2", bug: { forgets: ["operations"] },
    }),
    broken("sabotage-mute-replicas", "Replicas handle requests, but do not respond", {
      constants: { ...base, readers: 0 }, violates: "answered", steps: 4, target: "r", bug: mute,
    }),
    again(
      "sabotage-older-version-taken-decreases",
      "A replica overwrites a newer version with an older one, so its version decreases",
      { repeats: "sabotage-older-version-taken", violates: "forward", steps: 8 },
    ),
  ],
})
