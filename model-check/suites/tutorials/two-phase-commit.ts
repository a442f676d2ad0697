/**
 * The suite for two-phase commit as asyncio tutorials teach it, with its common bugs and their fixes. The missing log
 * remains after all other fixes.
 *
 * @module
 */
import { abortsForCause, atomicCommitment, terminates } from "../../../spec/commit/index.ts"
import { tutorialCommit, type TutorialCommitRules } from "../../../src/commit/index.ts"
import { type Faults, fifo, names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../shipped-suite.ts"
import { tutorialCommitPage } from "./two-phase-commit.page.ts"

const constants = {
  participants: atLeast(1, "participants"),
  coordinators: atLeast(1, "coordinators, each with its own transaction"),
}

type Constants = ConstantsOf<typeof constants>

/** The tutorial's rules and the faults. Default: all fixes, and no faults. */
interface Scenario extends Timing {
  readonly rules?: TutorialCommitRules
  readonly faults?: Faults
}

const commits = (constants: Constants, { faults = {}, rules = {} }: Scenario) =>
  tutorialCommit({ ...constants, rules, network: fifo(), faults })

type PropertySet = PropertySource<ReturnType<typeof commits>, Constants, Scenario>

/** If the client receives `committed`, every participant that does not crash eventually commits. */
const commitHonoured: PropertySet = (system, { participants }) => ({
  kept: system.leadsTo(
    { p: names("p", participants) },
    ({ replies }) => replies.some({ _tag: "Reply", value: "committed" }),
    ({ decision, status }, { p }) => decision[p] === "committed" || status[p] === "stopped",
  ),
})

/** Selects some properties of atomic commitment, for variants in which not all can hold. */
const only = (...names: ReadonlyArray<string>): PropertySet => (system) =>
  Object.fromEntries(Object.entries(atomicCommitment(system)).filter(([name]) => names.includes(name)))

/**
 * The properties of participants. The clients' results are not checked, because there are several transactions and each
 * participant takes part in only one.
 */
const agreeing = only("agreement", "validity", "stability", "votedWhenAsked")

/** Participants that can still reject a commit need not agree. */
const withoutAgreement = only("validity", "stability", "votedWhenAsked", "mayCommit", "mayAbort")

const { modelWith, violating } = configurationRows(commits, [atomicCommitment, { terminates }, commitHonoured], {})

/** A participant can crash permanently. */
const stopping: Faults = { crashStop: { total: 1, of: ["p1"] } }

/** The coordinator crashes, and restarts without its state. */
const forgetting: Faults = { crashRecovery: { total: 1, of: ["c1"] } }

const base = { participants: 2, coordinators: 1 }

/** The suite `tutorials/two-phase-commit`. */
export const tutorialCommitSuite: Suite = suite({
  name: "tutorials/two-phase-commit",
  page: tutorialCommitPage,
  aliases: [],
  description: "Two-phase commit as asyncio tutorials teach it, with its common bugs and their fixes",
  source: "common tutorial code, and the Python documentation, Coroutines and Tasks",
  constants,
  configurations: [
    holds(
      "nothing-fails-2",
      base,
      modelWith({ rules: { timeout: "none" } }, atomicCommitment, { abortsForCause }, commitHonoured),
    ),
    holds("repaired-2", base, modelWith({ faults: stopping }, atomicCommitment, { terminates }, commitHonoured)),
    holds("two-at-once-2", { ...base, coordinators: 2 }, modelWith({}, agreeing, { terminates })),
    holds("coordinator-crashes-2", base, modelWith({ faults: forgetting }, atomicCommitment)),
    holds(
      "asks-again-2",
      base,
      modelWith({ rules: { commit: "asksAgain" } }, withoutAgreement, { terminates }, commitHonoured),
    ),
    // The object that should notify the participants is `None`.
    violating("nobody-commits", base, "terminates", 6, { rules: { commit: "never" } }),
    violating("commit-not-awaited", base, "kept", 6, { rules: { commit: "notAwaited" } }),
    violating("rollback-not-awaited", base, "terminates", 6, { rules: { rollback: "notAwaited" } }),
    violating("decides-again", base, "truthful", 12, { rules: { commit: "asksAgain" } }),
    violating("exception-escapes", base, "terminates", 6, { rules: { exception: "escapes" } }),
    violating("no-time-out", base, "terminates", 4, { rules: { timeout: "none" }, faults: stopping }),
    violating("no-identifier", { ...base, coordinators: 2 }, "agreement", 10, { rules: { identifier: "none" } }),
    violating("no-log", base, "kept", 10, { faults: forgetting }),
    violating("no-log-of-participant", base, "kept", 10, { faults: { crashRecovery: { total: 1, of: ["p1"] } } }),
  ],
})
