import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { range } from "../../../src/index.ts"
import { SendBuffer } from "../../../src/runtime/delivery/send-buffer.ts"
import { scoped } from "../../../src/system/process/subjects.ts"
import { reaching } from "../../support/reaching.ts"
import { slow } from "../../support/slow.ts"
import { deliversItems, MessagePair } from "./message-pair.ts"

describe("a channel without loss", () => {
  slow("drops only superseded messages, despite lost and reordered frames and restarts of the receiver", async () => {
    const seen = { superseded: 0 }
    await fc.assert(deliversItems(seen), reaching(100, { superseded: 20 }, () => seen))
  })

  it.each([
    { outage: 4_000, trace: false, received: [0, 1, 2, 3, 4] },
    { outage: 6_000, trace: false, received: [1, 3, 4] },
    { outage: 6_000, trace: true, received: [0, 1, 2, 3, 4] },
  ])("delivers $received after $outage ms, with trace: $trace", ({ outage, received, trace }) => {
    const pair = new MessagePair({ trace })
    pair.crash("b")
    for (const subject of ["x", "", "x", "y", "x"]) pair.send({ subject })
    pair.run(outage)
    pair.start("b")
    pair.run(500)
    expect(pair.received).toEqual(received)
  })

  it.each([0, 1])("sends little besides the data on a slow link that loses %i messages", (losses) => {
    const pair = new MessagePair()
    let left = losses
    Object.assign(pair, { bytesPerMillisecond: 125, drops: () => left-- > 0 })
    pair.send({ count: 4, length: 250_000 })
    pair.run(20_000)
    expect(pair.received).toEqual([0, 1, 2, 3])
    expect(pair.bytes.sent).toBeLessThan((1.1 + losses) * 1e6)
  })

  it.each([
    { subject: undefined, size: 100_001, overflows: true },
    { subject: scoped("main", "x"), size: 1, overflows: false },
  ])("keeps $size of 100,001 traced messages, and overflows: $overflows", ({ overflows, size, subject }) => {
    const buffer = new SendBuffer(true)
    for (let number = 1; number <= 100_001; number++) {
      buffer.add({ numbered: { instance: "main", number, message: null }, length: 1, subject })
    }
    buffer.elapsed()
    expect([buffer.size, buffer.overflows]).toEqual([size, overflows])
    buffer.acknowledged(1, null)
    expect(buffer.overflows).toBe(false)
  })
})

describe("deferred messages", () => {
  const deferring = (): MessagePair => {
    const pair = new MessagePair()
    pair.input("b", "toggle")
    // One message arrives at a time, so that each has a write of its own.
    pair.bytesPerMillisecond = 200
    pair.send({ count: 250 })
    pair.run(1_000)
    return pair
  }

  it("are written once, keep their order across restarts, and are delivered once", () => {
    const pair = deferring()
    pair.restart("b")
    pair.send()
    pair.run(100)
    pair.restart("b")
    pair.input("b", "toggle")
    expect(pair.received).toEqual(range(0, 250))
    expect(pair.bytes.written).toBeLessThan(250 * 1_000)
    expect(pair.diskBytes("b")).toBeLessThan(1_000)
  })

  it("are deleted with their instance", () => {
    const pair = deferring()
    expect(pair.diskBytes("b")).toBeGreaterThan(10_000)
    pair.end("b", "main")
    expect(pair.diskBytes("b")).toBeLessThan(1_000)
  })
})
