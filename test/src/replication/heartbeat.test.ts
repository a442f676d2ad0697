import { describe, expect, it } from "vitest"
import { InvalidDefinition, unordered } from "../../../src/index.ts"
import {
  type HeartbeatClock,
  heartbeats,
  heartbeatTiming,
  InvalidReplicaSet,
  TimeoutTooShort,
} from "../../../src/replication/index.ts"
import { HandDriven } from "../hand-driven.ts"

const network = unordered({ delay: { min: 0, max: 1 } })
const watched = (timeout: number, clock: HeartbeatClock = {}, period = 2, servers = ["s1", "s2"]) =>
  heartbeats({ servers, period, timeout, network, clock }).definition

describe("heartbeats", () => {
  it("mark a silent server as suspected until its next heartbeat", () => {
    const run = new HandDriven(watched(4))
    expect(run.after.get("watcher: s1")).toBe(4)
    run.settle()
    run.timeout("watcher", "s1")
    run.timeout("watcher", "s2")
    expect(run.states.get("watcher")).toEqual({ suspected: ["s1", "s2"] })
    run.timeout("s2", "beat")
    run.settle()
    expect(run.states.get("watcher")).toEqual({ suspected: ["s1"] })
    expect([...run.timers].toSorted()).toEqual(["s1: beat", "s2: beat", "watcher: s2"])
  })

  it.each([[3, {}, 4], [8, { rate: { min: 1, max: 2 }, late: 1 }, 9]])(
    "reject a timeout of %i ticks with the clock %j",
    (timeout, clock, least) => {
      expect(() => watched(timeout, clock)).toThrow(new TimeoutTooShort({ period: 2, timeout, least }))
      expect(watched(least, clock).name).toBe("heartbeats")
    },
  )

  it("accept a too short timeout only with allowUnsafeTiming", () => {
    const short = { period: 2, timeout: 3 }
    expect(() => heartbeatTiming(short, {}, network.delay)).toThrow(TimeoutTooShort)
    expect(heartbeatTiming({ ...short, allowUnsafeTiming: true }, {}, network.delay)).toEqual(short)
  })

  it("reject an invalid timeout, period or server list", () => {
    expect(() => watched(1)).toThrow("give a timeout of 4 or more")
    expect(() => watched(1.5)).toThrow(InvalidDefinition)
    expect(() => watched(4, {}, 0)).toThrow(InvalidDefinition)
    expect(() => watched(4, {}, 2, ["s1", "s1"])).toThrow(InvalidReplicaSet)
  })
})
