/**
 * The Redis lock as it is commonly taught, and after each repair: four ways to break it, one behind the
 * other.
 *
 * @module
 */
import { mutualExclusion, onlyTheOwnerReleases, withReleases } from "../../../spec/lock/index.ts"
import { type Faults, names, unordered } from "../../../src/index.ts"
import { tutorialLock, type TutorialLockRules } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { claims, type Timing } from "../claims.ts"
import { atLeast } from "../constants.ts"
import { tutorialLockPage } from "./redis-lock/page.ts"

const constants = {
  clients: atLeast(2, "clients"),
  lease: atLeast(1, "ticks after which the key expires"),
  work: atLeast(0, "ticks that a client needs with the lock"),
}

type Constants = ConstantsOf<typeof constants>

/** What is taught, and what goes wrong: nothing, after all repairs, unless given. */
interface Circumstances extends Timing {
  readonly rules?: TutorialLockRules
  readonly faults?: Faults
}

/** A message takes at most one tick, and all clocks are right. */
const locks = (constants: Constants, { faults = {}, rules = { set: "ifAbsent", del: "ifOwner" } }: Circumstances) =>
  withReleases(
    tutorialLock({ ...constants, rules, network: unordered({ delay: { min: 0, max: 1 } }), clock: {}, faults }),
  )

/** Whoever has asked for something is answered. */
const answered = (system: ReturnType<typeof locks>, { clients }: Constants) => ({
  answered: system.always(
    { client: names("c", clients) },
    ({ network, phase }, { client }) =>
      phase[client] === "idle" || phase[client] === "holding" || network.some({ _tag: "Envelope", from: client }) ||
      network.some({ _tag: "Envelope", to: client }),
  ),
})

const { claiming, violating } = claims(locks, [mutualExclusion, { onlyTheOwnerReleases }], {})

/** Every client is done before its lease ends. */
const inTime = claiming({}, mutualExclusion, { onlyTheOwnerReleases }, answered)

const base = { clients: 2, lease: 3, work: 1 }

/** The suite `tutorials/redis-lock`. */
export const tutorialLockSuite: Suite = suite({
  name: "tutorials/redis-lock",
  page: tutorialLockPage,
  aliases: ["redis-lock"],
  description: "The Redis lock as it is commonly taught, with SET and DEL, and after each repair",
  source: "the page of the command SET of Redis, and Kleppmann, How to do distributed locking (2016)",
  constants,
  configurations: [
    holds("in-time-2", base, inTime, 205, 445, 16),
    // With `NX`, and nobody looks at the answer: a client that is told no goes on.
    violating("answer-ignored", base, "exclusive", 6, { rules: { answer: "ignored", set: "ifAbsent", del: "always" } }),
    // As taught: `SET` without `NX`.
    violating("set-overwrites", base, "exclusive", 6, { rules: { set: "always", del: "always" } }),
    // With `NX`, and a `DEL` that does not compare: it arrives when the key has expired, and deletes what another has set meanwhile.
    violating("deletes-anothers", base, "onlyTheOwnerReleases", 11, { rules: { set: "ifAbsent", del: "always" } }),
    // All repairs, and a client is paused until its lease has ended.
    violating("does-not-notice", base, "exclusive", 11, { faults: { pause: 1 } }),
    // All repairs, and nobody is paused: a client just needs longer than the lease lasts.
    violating("needs-longer", { ...base, work: 2 }, "exclusive", 10, {}),
  ],
})
