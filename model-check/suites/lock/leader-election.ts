/**
 * The suite for leader election by lease. There is one leader if it steps down in time, and there can be two if it does
 * not or is paused.
 *
 * @module
 */
import {
  electsAgain,
  leaderElectionProperties,
  leaderElectionWaits,
  leaderKeepsLease,
  mutualExclusion,
} from "../../../spec/lock/index.ts"
import { type AnyModel, type Clock, type Faults, ignore, names, unordered } from "../../../src/index.ts"
import { type ElectionLease, leaderElection, minDuration } from "../../../src/lock/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { somewhere } from "../progress.ts"
import { fuzzed, holds, violated } from "../rows.ts"
import { next, sabotaged } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { leaderElectionPage } from "./leader-election.page.ts"

const constants = {
  candidates: atLeast(1, "candidates"),
  updates: atLeast(1, "updates of the record per candidate"),
}

type Constants = ConstantsOf<typeof constants>

/**
 * The clocks, faults and lease settings of a configuration. `missing` is the number of ticks by which the lease is too
 * short.
 */
interface Scenario extends Timing {
  readonly clock?: Clock
  readonly faults?: Faults
  readonly expiryBy?: ElectionLease["expiryBy"]
  readonly missing?: number
  readonly renewDeadline?: number
  readonly retryPeriod?: number
  readonly timeout?: number
  readonly minDelay?: number
  readonly loss?: number
  readonly partitions?: number
  readonly drainsAfterRestart?: boolean
  readonly ignoresLateConfirmation?: boolean
}

/** A message takes at most one tick. The lease has the minimum safe length, less `missing`. */
const elections = (
  { candidates, updates }: Constants,
  {
    clock = {},
    drainsAfterRestart,
    ignoresLateConfirmation,
    minDelay = 0,
    loss = 0,
    partitions = 0,
    timeout = 3,
    faults = {},
    expiryBy = "change",
    missing = 0,
    renewDeadline = 2,
    retryPeriod = 1,
  }: Scenario,
) => {
  const network = unordered({ delay: { min: minDelay, max: 1 }, loss, partitions })
  const deadline = { renewDeadline, retryPeriod, expiryBy }
  const duration = minDuration(deadline, clock, network.delay) + (partitions > 0 ? network.delay.max : 0) - missing
  return leaderElection({
    candidates,
    lease: { ...deadline, duration, timeout },
    ...drainsAfterRestart !== undefined && { drainsAfterRestart },
    ...ignoresLateConfirmation !== undefined && { ignoresLateConfirmation },
    mayOverlap: missing > 0,
    updates,
    network,
    clock,
    faults,
  })
}

/**
 * A lease short enough for a second one to start before the clock's horizon. It cannot be renewed in time, so the
 * report has a warning.
 */
const SHORT = { renewDeadline: 1 } as const

type PropertySet = PropertySource<ReturnType<typeof elections>, Constants, Scenario>

/**
 * The safety properties, and a witness that the candidates can use their whole budget of updates, which a recovery
 * resets.
 */
const allProperties = (recoveries = 0): PropertySet => (system, { candidates, updates }) => ({
  ...mutualExclusion(system),
  ...leaderElectionWaits(system),
  ...leaderElectionProperties(system, names("c", candidates), (candidates + recoveries) * updates),
})

/** A sole leader keeps its lease while it has renewals left. */
const leading: PropertySet = (system, { candidates, updates }) => ({
  leadsOn: leaderKeepsLease(system, names("c", candidates), updates),
})

const { broken, modelWith, violating } = configurationRows(elections, [allProperties(), leading], {})

/** The leader stops, and another one leads. */
const leaderStops = modelWith({ faults: { crashStop: { total: 1, of: ["c1"] } } }, allProperties(), {
  mayFollow: ({ reachable }) => reachable((s) => s.phase["c2"] === "holding" && s.status["c1"] === "stopped"),
})

/** A candidate crashes and recovers. */
const crashes = modelWith({ faults: { crashRecovery: { total: 1, of: ["c1", "c2"] } } }, allProperties(1))

/** A candidate polls twice, so a second record is in flight ahead of the confirmation of its update when it crashes. */
const restartsAfterTimeout: Scenario = {
  ...SHORT,
  minDelay: 1,
  timeout: 2,
  faults: { crashRecovery: { total: 1, of: ["c1"] } },
}

/** A partition holds back messages. The horizon and the long timeout bound the polls that accumulate meanwhile. */
const partitioned: Scenario = { ...SHORT, partitions: 1, timeout: 9, clock: { horizon: 6 } }

/** The deadline leaves time for one timeout and ten messages, but not for a second timeout. */
const lossy: Scenario = { loss: 1, renewDeadline: 14 }

/** The store or the only candidate crashes. The horizon bounds the messages that accumulate while the store is down. */
const anyProcessCrashes = modelWith({ clock: { horizon: 7 }, faults: { crashRecovery: 1 } }, allProperties(1))

/** The store crashes, and recovers the leader record. */
const storeCrashes = (horizon: number): Scenario => ({
  clock: { horizon },
  faults: { crashRecovery: { total: 1, of: ["store"] } },
  ...SHORT,
})

/** With synchronised clocks, expiry by timestamp is safe. */
const stampWithoutSkew = modelWith({ clock: { horizon: 6 }, expiryBy: "stamp", ...SHORT }, allProperties())

/**
 * The leader crashes permanently, and another candidate is eventually elected. Conflicting updates do not count towards
 * its budget, which could otherwise run out.
 */
const reelection = (change: (process: AnyProcess) => Partial<AnyProcess>) => (constants: Constants): AnyModel => {
  const original = elections(constants, { ...SHORT, faults: { crashStop: { total: 1, of: ["c1"] } } })
  const system = sabotaged(original, "attempts that meet a change not counted", (process, name) => {
    if (name !== "c2") return process
    const { receive } = process
    const Conflict: typeof receive[string] = (state, message, context) =>
      receive["Conflict"]({ ...state, updates: 0 }, message, context)
    return { ...process, receive: { ...receive, Conflict }, ...change(process) }
  })
  return system.model({ electsAgain: electsAgain(system, "c1", "c2") })
}

/** Seeded bug: a candidate never considers another's lease expired. */
const neverExpires = reelection(({ timers }) => ({ timers: { ...timers, over: (state) => next(state) } }))

const base = { candidates: 2, updates: 1 }

/** Any process restarts, and a candidate stops. */
const allFaults = modelWith(
  ({ candidates }) => ({
    renewDeadline: 5,
    faults: { crashStop: { total: 1, of: names("c", candidates) }, crashRecovery: 1 },
  }),
  mutualExclusion,
  leaderElectionWaits,
)

/** A partition, with the crashes that the protocol tolerates during one: a candidate must not restart. */
const partitionAndCrashes = (loss: number) =>
  modelWith(
    ({ candidates }) => ({
      loss,
      renewDeadline: 5,
      partitions: 1,
      faults: { crashStop: { total: 1, of: names("c", candidates) }, crashRecovery: { total: 1, of: ["store"] } },
    }),
    mutualExclusion,
    leaderElectionWaits,
  )

/** The suite `lock/leader-election`. */
export const leaderElectionSuite: Suite = suite({
  name: "lock/leader-election",
  page: leaderElectionPage,
  description: "Leader election with a renewable lease in a shared record",
  source: "the package leaderelection of client-go, and Gray and Cheriton, Leases (1989)",
  constants,
  pairwise: {
    features: { renewal: somewhere(({ phase, updates }) => phase === "holding" && updates > 1) },
    progress: (before, after) => after.state.store.version > before.state.store.version,
    excluded: { pause: { violated: "paused-2" } },
  },
  // dprint-ignore
  configurations: [
    // The lease of `stamp-without-skew`, with a clock skew of one tick. A candidate that trusts the timestamp sees the
    // lease as expired while the leader still holds it.
    violating("stamp-with-skew-2", "Expiry by timestamp, with skewed clocks", {
      constants: base, scenario: { clock: { horizon: 3, skew: 1 }, expiryBy: "stamp", missing: 4, ...SHORT },
      violates: "exclusive", steps: 16, long: true, kind: "flawed",
    }),
    holds("in-time-2", "No faults", { constants: { ...base, updates: 2 }, model: modelWith({}, allProperties()) }),
    holds("leader-stops-2", "The leader crashes permanently", { constants: base, model: leaderStops }),
    holds("elected-again-2", "The leader crashes permanently, and another eventually takes over", {
      constants: base, model: reelection(() => ({})),
    }),
    holds("crashes-2", "A candidate crashes and recovers", { constants: base, model: crashes, long: true }),
    holds("restarts-after-timeout-2", "A candidate restarts with several responses in flight", {
      constants: { ...base, updates: 2 }, model: modelWith(restartsAfterTimeout, mutualExclusion, leaderElectionWaits),
    }),
    holds("partitioned-2", "A partition delays messages beyond their bound", {
      constants: base, model: modelWith(partitioned, allProperties()),
    }),
    holds("anybody-crashes-1", "One candidate; any process crashes", {
      constants: { candidates: 1, updates: 2 }, model: anyProcessCrashes,
    }),
    holds("store-crashes-2", "The store crashes and recovers", {
      constants: base, model: modelWith(storeCrashes(4), allProperties()),
    }),
    holds("stamp-without-skew-2", "Expiry by timestamp, with synchronised clocks", {
      constants: base, model: stampWithoutSkew,
    }),
    // The deadline leaves time for the four messages of a renewal.
    holds("healthy-1", "No faults, with one candidate", {
      constants: { candidates: 1, updates: 3 }, model: modelWith({ renewDeadline: 5 }, allProperties(), leading),
    }),
    holds("lost-message-1", "One candidate; a message is lost", {
      constants: { candidates: 1, updates: 5 }, model: modelWith(lossy, leaderElectionWaits, leading),
    }),
    fuzzed("all-faults-5", "Five candidates; crashes and recoveries", {
      constants: { candidates: 5, updates: 3 }, model: allFaults, fuzz: { walks: 40, depth: 200 },
      covers: ["renewal + crashStop + crashRecovery"],
    }),
    fuzzed("partition-and-crashes-3", "A partition, a candidate that stops, and a store that restarts", {
      constants: { candidates: 3, updates: 3 }, model: partitionAndCrashes(0), fuzz: { walks: 40, depth: 200 },
      covers: ["renewal + partitions + crashStop + crashRecovery"],
    }),
    fuzzed("loss-and-crashes-3", "Three candidates; lost messages, a partition and crashes", {
      constants: { candidates: 3, updates: 3 }, model: partitionAndCrashes(2), fuzz: { walks: 40, depth: 200 },
      covers: ["renewal + loss + partitions + crashStop + crashRecovery"],
    }),
    violating(
      "wait-forgotten-2",
      "The lease is longer than the `renewDeadline`, but does not cover the leader's wait before it starts renewing",
      {
        constants: base, scenario: { renewDeadline: 3, retryPeriod: 2, missing: 2 }, violates: "exclusive", steps: 22,
        kind: "flawed",
      },
    ),
    // There is no margin: the lease expires for other candidates in the same tick in which the leader steps down.
    violating("no-margin-2", "The lease leaves no margin beyond the renewal", {
      constants: base, scenario: { missing: 1 }, violates: "exclusive", steps: 21,
    }),
    violating("too-short-to-renew-1", "There is no time to renew, so a leader steps down although nothing fails", {
      // client-go rejects such settings.
      constants: { candidates: 1, updates: 2 }, scenario: { renewDeadline: 1 }, violates: "leadsOn", steps: 8,
      kind: "flawed",
    }),
    // client-go accepts this deadline, but the four messages of a renewal can take as long.
    violating("renewal-too-slow-1", "The renew deadline is no longer than a renewal", {
      constants: { candidates: 1, updates: 3 }, scenario: { renewDeadline: 4 }, violates: "leadsOn", steps: 14,
      kind: "flawed",
    }),
    // A leader polls again too early, and each new record overtakes the confirmation of the last renewal.
    violating("timeout-too-short-1", "The timeout is no longer than a round trip", {
      constants: { candidates: 1, updates: 4 }, scenario: { renewDeadline: 5, timeout: 2 },
      violates: "leadsOn", steps: 19, kind: "flawed",
    }),
    violating(
      "sabotage-accepts-old-response",
      "A restarted candidate accepts the confirmation of a lease that expired while it was down",
      {
        constants: { ...base, updates: 2 }, scenario: { ...restartsAfterTimeout, drainsAfterRestart: false },
        violates: "exclusive", steps: 38,
      },
    ),
    violating(
      "sabotage-accepts-late-confirmation",
      "A candidate accepts the confirmation of a lease that expired during a partition",
      {
        constants: base, scenario: { ...partitioned, ignoresLateConfirmation: false }, violates: "exclusive", steps: 19,
      },
    ),
    broken(
      "sabotage-waits-after-late-confirmation",
      "The confirmation of a repeated update is late, and the leader then waits for another timeout",
      {
        constants: { candidates: 1, updates: 5 }, scenario: lossy, violates: "leadsOn", steps: 34,
        target: "c", bug: { receive: { Updated: (original, { isLate }) => isLate ? ignore : original() } },
      },
    ),
    violating("paused-2", "The leader is paused", {
      constants: base, scenario: { faults: { pause: { total: 1, of: ["c1"] } } }, violates: "exclusive", steps: 21,
    }),
    violating("stamp-store-crashes-2", "An update waits while the store is down, so its timestamp is stale", {
      // Other candidates see the lease as expired as soon as it starts, so its confirmation must be ignored.
      constants: base, scenario: { ...storeCrashes(6), expiryBy: "stamp", ignoresLateConfirmation: false },
      violates: "exclusive", steps: 17, kind: "flawed",
    }),
    broken("sabotage-never-steps-down", "A leader does not step down", {
      constants: base, violates: "exclusive", steps: 24,
      target: "c", bug: { timers: { deadline: (_, state) => next(state) } },
    }),
    violated("sabotage-never-over", "A candidate never considers another's lease expired", {
      constants: base, model: neverExpires, violates: "electsAgain", steps: 18,
    }),
    broken("sabotage-overwrites", "The store updates the record regardless of its version", {
      constants: base, violates: "exclusive", steps: 8,
      target: "store", bug: { receive: { Update: (original, state, { version }) => original({ ...state, version }) } },
    }),
    broken("sabotage-impatient", "A candidate takes the record without waiting for the lease to expire", {
      constants: base, violates: "exclusive", steps: 8, target: "c",
      bug: { receive: { Record: (original, state, message) => original(state, { ...message, leader: null }) } },
    }),
  ],
})
