/**
 * Configurations in which heartbeats fire while data is in flight, as they do on a slow link. A model has no bandwidth,
 * so they check the cause of a congestion collapse: a second copy of the data in the channel.
 *
 * @module
 */
import { counter } from "../../../../spec/consensus/multi-paxos.ts"
import { type AnyModel, fifo, isQuiet, unordered } from "../../../../src/index.ts"
import { withTiming } from "../../consensus/timers.ts"
import { holds } from "../../rows.ts"
import { raftSabotage } from "./sabotage.ts"
import { extended, lagging, tinyMessages } from "./scenarios.ts"
import {
  broken,
  followersCatchUp,
  lemmas,
  modelWith,
  reaching,
  safe,
  type Scenario,
  sendsOnce,
  violating,
} from "./service.ts"

const sabotage = raftSabotage(counter)

const inFlight = (s: any): number => "channels" in s ? Object.values(s.channels).flat().length : s.network.size

const eagerHeartbeats = (limit: number) => (model: AnyModel): AnyModel =>
  withTiming(
    model,
    "a slow link",
    `heartbeats fire while fewer than ${limit} messages are in flight; election timers fire only ` +
      "when no message is in flight and no server leads",
    (s: any, { timer }) =>
      timer === "heartbeat"
        ? inFlight(s) < limit
        : isQuiet(s) && s.state.s1.role._tag !== "Leader",
  )

const writing = { terms: [1, 0], clients: 2, requests: 1, crashes: 0 }
const idle = { terms: [2, 0], clients: 0, requests: 0, crashes: 0 }

const entries: Scenario = { isWatched: true, options: extended, network: fifo({ loss: 1 }), timers: eagerHeartbeats(3) }
const snapshot: Scenario = { ...entries, network: fifo({ loss: 2 }), past: lagging }
const chunks: Scenario = { ...snapshot, options: { ...extended, limits: tinyMessages } }

const resending = (scenario: Scenario): Scenario => ({
  ...scenario,
  network: fifo(),
  options: { ...scenario.options, emptyHeartbeats: false },
})

/** Heartbeats overtake the data, so the leader gets rejections that are false, stale or repeated. */
const reordering = (scenario: Scenario): Scenario => ({
  ...scenario,
  network: unordered({ duplication: 1 }),
  timers: eagerHeartbeats(2),
})

const mayProbe = ({ role }: any): boolean => role?.probing !== undefined
const mayMissSnapshot = ({ role }: any): boolean => role.probing !== undefined && role.nextIndex.s2 === 1
const mayMissChunk = ({ role }: any): boolean => role.probing !== undefined && role.transfers !== undefined

const claims = [safe, lemmas, sendsOnce, followersCatchUp]

/** The configurations, for the suite `replication/raft-cluster`. */
// dprint-ignore
export const withSlowLinks = [
  holds("slow-link", "Entries take longer than a heartbeat interval, or are lost", {
    constants: writing, model: modelWith(entries, ...claims, reaching({ mayProbe })),
  }),
  holds("slow-link-snapshot", "A snapshot takes longer than a heartbeat interval, or is lost", {
    constants: idle, model: modelWith(snapshot, ...claims, reaching({ mayMissSnapshot })),
  }),
  holds("slow-link-chunks", "Snapshot chunks take longer than a heartbeat interval, or are lost", {
    constants: idle, model: modelWith(chunks, ...claims, reaching({ mayMissChunk })),
  }),
  holds("slow-link-reordered", "Heartbeats overtake entries, and a message is duplicated", {
    constants: writing, model: modelWith(reordering(entries), safe, lemmas, reaching({ mayProbe })),
  }),
  holds("slow-link-chunks-reordered", "Heartbeats overtake snapshot chunks, and a message is duplicated", {
    constants: idle, model: modelWith(reordering(chunks), safe, lemmas, reaching({ mayMissChunk })),
  }),
  violating("sabotage-heartbeat-resends", "Heartbeats resend the entries in flight", {
    constants: writing, scenario: resending(entries), violates: "entriesAreSentOnce", steps: 10,
  }),
  violating("sabotage-heartbeat-resends-snapshot", "Heartbeats resend the snapshot in flight", {
    constants: idle, scenario: resending(snapshot), violates: "entriesAreSentOnce", steps: 6,
  }),
  broken("sabotage-probe-skipped", "The leader resends entries after every rejection", {
    constants: writing, scenario: entries, violates: "entriesAreSentOnce", steps: 17,
    target: "s", bug: sabotage.probeSkipped,
  }),
  broken("sabotage-missing-chunk-ignored", "The leader never resends a lost chunk", {
    constants: idle, scenario: chunks, violates: "catchUp", steps: 11, target: "s", bug: sabotage.missingChunkIgnored,
  }),
]
