/**
 * The heartbeat suite: the minimum safe timeout, and one that is a tick shorter.
 *
 * @module
 */
import { accurate, detects } from "../../../spec/replication/index.ts"
import { type Faults, names, unordered } from "../../../src/index.ts"
import { type HeartbeatClock, heartbeats, minTimeout } from "../../../src/replication/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { fuzzed, holds } from "../rows.ts"
import { tryingOnce, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { heartbeatPage } from "./heartbeat.page.ts"

const constants = {
  servers: atLeast(1, "monitored servers"),
  period: atLeast(1, "ticks between heartbeats"),
}

type Constants = ConstantsOf<typeof constants>

/** The timing and faults of a configuration. `missing` is the number of ticks by which the timeout is too short. */
interface Scenario extends Timing {
  readonly delay?: { readonly min: number; readonly max: number }
  readonly clock?: HeartbeatClock
  readonly faults?: Faults
  readonly missing?: number
}

const systemOf = (
  { period, servers }: Constants,
  { clock = {}, delay = { min: 0, max: 1 }, faults = {}, missing = 0 }: Scenario,
) =>
  heartbeats({
    servers: names("s", servers),
    period,
    timeout: minTimeout(period, clock, delay) - missing,
    allowUnsafeTiming: missing > 0,
    network: unordered({ delay }),
    clock,
    faults,
  })

type PropertySet = PropertySource<ReturnType<typeof systemOf>, Constants, Scenario>

const completeness: PropertySet = (system, { servers }) => detects(system, names("s", servers))
const accuracy: PropertySet = (system, { servers }) => accurate(system, names("s", servers))

const drifting: HeartbeatClock = { rate: { min: 1, max: 2 }, late: 1 }
const { again, broken, modelWith, violating } = configurationRows(systemOf, [completeness, accuracy], {
  faults: { crashStop: { total: 1, of: ["s1"] } },
})

/** Local clocks advance by 2 per global tick, and every message takes one global tick. */
const finer = { clock: { rate: { min: 2, max: 2 } }, delay: { min: 1, max: 1 } }

const base = { servers: 1, period: 2 }

/** The suite `replication/heartbeat`. */
export const heartbeatSuite: Suite = suite({
  name: "replication/heartbeat",
  page: heartbeatPage,
  description: "A failure detector that suspects a server when its heartbeats time out",
  source: "Chandra and Toueg, Unreliable failure detectors for reliable distributed systems (1996)",
  constants,
  pairwise: { progress: (before, after) => before.suspected.watcher.length !== after.suspected.watcher.length },
  // dprint-ignore
  configurations: [
    holds("stops", "One of two servers stops permanently", {
      constants: { ...base, servers: 2 },
      model: modelWith({ faults: { crashStop: { total: 1, of: ["s1", "s2"] } } }, completeness, accuracy),
    }),
    holds("drifting", "One clock runs up to twice as fast as another", {
      constants: base,
      model: modelWith({ clock: drifting, faults: { crashStop: { total: 1, of: ["s1"] } } }, completeness, accuracy),
    }),
    holds("restarts", "A server crashes and restarts", {
      constants: base, model: modelWith({ faults: { crashRecovery: { total: 1, of: ["s1"] } } }, completeness),
    }),
    holds("finer-clocks", "A server stops; clocks tick twice per message delay", {
      constants: { ...base, period: 3 },
      model: modelWith({ ...finer, faults: { crashStop: { total: 1, of: ["s1"] } } }, completeness, accuracy),
    }),
    fuzzed("all-faults-5", "Four servers and late timers: a stop, a restart and a pause", {
      constants: { ...base, servers: 4 },
      model: modelWith({
        clock: { late: 1 },
        faults: {
          crashStop: { total: 1, of: ["s1"] },
          crashRecovery: { total: 1, of: ["s2"] },
          pause: { total: 1, of: ["s3", "watcher"] },
        },
      }, completeness),
      fuzz: { walks: 40, depth: 200 }, covers: ["crashStop + crashRecovery + pause"],
    }),
    violating("too-short", "The timeout is one tick too short", {
      constants: base, scenario: { missing: 1 }, violates: "accurate", steps: 6,
    }),
    violating("too-short-drifting", "The timeout is one tick too short, and the monitor's clock runs fast", {
      constants: base, scenario: { clock: drifting, missing: 1 }, violates: "accurate", steps: 7, kind: "flawed",
    }),
    violating("too-short-finer", "The timeout is one tick too short; clocks tick twice per message delay", {
      constants: { ...base, period: 3 }, scenario: { ...finer, missing: 1 }, violates: "accurate", steps: 6,
      kind: "flawed",
    }),
    // A long garbage collection.
    violating("paused", "A server pauses", {
      constants: base, scenario: { faults: { pause: { total: 1, of: ["s1"] } } }, violates: "accurate", steps: 7,
    }),
    broken("sabotage-beats-once", "A server sends only two heartbeats", {
      constants: base, violates: "accurate", steps: 10, target: "s", bug: tryingOnce,
    }),
    // The monitor does not reset its timer on a heartbeat, so it misses a later crash.
    broken("sabotage-waits-once", "The monitor does not reset its timer after a heartbeat", {
      constants: base, violates: "complete", steps: 11,
      target: "watcher", bug: { receive: { Heartbeat: (original) => without(original(), () => true) } },
    }),
    again("sabotage-beats-once-distrusted", "A server sends only two heartbeats, so it stays suspected", {
      repeats: "sabotage-beats-once", violates: "trustsAgain", steps: 10,
    }),
  ],
})
