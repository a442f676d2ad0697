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
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { holds } from "../rows.ts"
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
  description: "Two-phase commit as asyncio tutorials teach it, with its common bugs and their fixes",
  source: "common tutorial code, and the Python documentation, Coroutines and Tasks",
  constants,
  // dprint-ignore
  configurations: [
    holds("nothing-fails-2", "No faults", {
      constants: base,
      model: modelWith({ rules: { timeout: "none" } }, atomicCommitment, { abortsForCause }, commitHonoured),
    }),
    holds("repaired-2", "All fixes; a participant crashes permanently", {
      constants: base, model: modelWith({ faults: stopping }, atomicCommitment, { terminates }, commitHonoured),
    }),
    holds("two-at-once-2", "All fixes; two concurrent transactions", {
      constants: { ...base, coordinators: 2 }, model: modelWith({}, agreeing, { terminates }),
    }),
    holds("coordinator-crashes-2", "All fixes; the coordinator crashes, so participants agree but can block", {
      constants: base, model: modelWith({ faults: forgetting }, atomicCommitment),
    }),
    holds("asks-again-2", "Participants can reject `commit`, so they can disagree, but none blocks", {
      constants: base,
      model: modelWith({ rules: { commit: "asksAgain" } }, withoutAgreement, { terminates }, commitHonoured),
    }),
    // The object that should notify the participants is `None`.
    violating("nobody-commits", "`self.coordinator` is `None`", {
      constants: base, scenario: { rules: { commit: "never" } }, violates: "terminates", steps: 6,
    }),
    violating("commit-not-awaited", "`node.commit()` without `await`", {
      constants: base, scenario: { rules: { commit: "notAwaited" } }, violates: "kept", steps: 6, kind: "flawed",
    }),
    violating("rollback-not-awaited", "`node.rollback()` without `await`", {
      constants: base, scenario: { rules: { rollback: "notAwaited" } }, violates: "terminates", steps: 6,
      kind: "flawed",
    }),
    violating("decides-again", "Participants can reject `commit`", {
      constants: base, scenario: { rules: { commit: "asksAgain" } }, violates: "truthful", steps: 12,
    }),
    violating("exception-escapes", "`gather` propagates an exception", {
      constants: base, scenario: { rules: { exception: "escapes" } }, violates: "terminates", steps: 6, kind: "flawed",
    }),
    violating("no-time-out", "A participant crashes, and there is no timeout", {
      constants: base, scenario: { rules: { timeout: "none" }, faults: stopping }, violates: "terminates", steps: 4,
      kind: "flawed",
    }),
    violating("no-identifier", "`commit` and `rollback` have no transaction identifier", {
      constants: { ...base, coordinators: 2 }, scenario: { rules: { identifier: "none" } },
      violates: "agreement", steps: 10,
    }),
    violating("no-log", "All fixes; the coordinator crashes", {
      constants: base, scenario: { faults: forgetting }, violates: "kept", steps: 10,
    }),
    violating("no-log-of-participant", "All fixes; a participant crashes and recovers", {
      constants: base, scenario: { faults: { crashRecovery: { total: 1, of: ["p1"] } } }, violates: "kept", steps: 10,
      kind: "flawed",
    }),
  ],
})
