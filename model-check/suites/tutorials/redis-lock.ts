/**
 * The suite for the Redis lock of tutorials, with its successive bugs and their fixes.
 *
 * @module
 */
import { mutualExclusion, onlyTheOwnerReleases, withReleases } from "../../../spec/lock/index.ts"
import { type Faults, names, unordered } from "../../../src/index.ts"
import { tutorialLock, type TutorialLockRules } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { holds } from "../rows.ts"
import { suite } from "../shipped-suite.ts"
import { tutorialLockPage } from "./redis-lock.page.ts"

const constants = {
  clients: atLeast(2, "clients"),
  lease: atLeast(1, "ticks after which the key expires"),
  work: atLeast(0, "ticks for which a client needs the lock"),
}

type Constants = ConstantsOf<typeof constants>

/** The tutorial's rules and the faults. Default: all fixes, and no faults. */
interface Scenario extends Timing {
  readonly rules?: TutorialLockRules
  readonly faults?: Faults
}

/** A message takes at most one tick, and all clocks are exact. */
const locks = (constants: Constants, { faults = {}, rules = { set: "ifAbsent", del: "ifOwner" } }: Scenario) =>
  withReleases(
    tutorialLock({ ...constants, rules, network: unordered({ delay: { min: 0, max: 1 } }), clock: {}, faults }),
  )

/** Every request gets a response. */
const answered = (system: ReturnType<typeof locks>, { clients }: Constants) => ({
  answered: system.always(
    { client: names("c", clients) },
    ({ network, phase }, { client }) =>
      phase[client] === "idle" || phase[client] === "holding" || network.some({ _tag: "Envelope", from: client }) ||
      network.some({ _tag: "Envelope", to: client }),
  ),
})

const { modelWith, violating } = configurationRows(locks, [mutualExclusion, { onlyTheOwnerReleases }], {})

/** Every client finishes before its lease expires. */
const inTime = modelWith({}, mutualExclusion, { onlyTheOwnerReleases }, answered)

const base = { clients: 2, lease: 3, work: 1 }

/** The suite `tutorials/redis-lock`. */
export const tutorialLockSuite: Suite = suite({
  name: "tutorials/redis-lock",
  page: tutorialLockPage,
  description: "The Redis lock of tutorials, with SET and DEL, and the fixes of its bugs",
  source: "the Redis documentation of the command SET, and Kleppmann, How to do distributed locking (2016)",
  constants,
  // dprint-ignore
  configurations: [
    holds("in-time-2", "All fixes, and no pauses", { constants: base, model: inTime }),
    violating("answer-ignored", "The client uses `NX` but ignores the response, so it proceeds after a rejection", {
      constants: base, scenario: { rules: { answer: "ignored", set: "ifAbsent", del: "always" } },
      violates: "exclusive", steps: 6, kind: "flawed",
    }),
    violating("set-overwrites", "SET without NX", {
      constants: base, scenario: { rules: { set: "always", del: "always" } }, violates: "exclusive", steps: 6,
    }),
    // `DEL` does not compare the value. It arrives after the key has expired, and deletes the key of the next holder.
    violating("deletes-anothers", "DEL without checking the owner", {
      constants: base, scenario: { rules: { set: "ifAbsent", del: "always" } },
      violates: "onlyTheOwnerReleases", steps: 11,
    }),
    violating("does-not-notice", "With all fixes, a client is paused until its lease has expired", {
      constants: base, scenario: { faults: { pause: 1 } }, violates: "exclusive", steps: 11,
    }),
    // With all fixes and no pause, a client's work simply outlasts its lease.
    violating("needs-longer", "The work outlasts the key", {
      constants: { ...base, work: 2 }, scenario: {}, violates: "exclusive", steps: 10,
    }),
  ],
})
