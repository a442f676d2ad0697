import { describe, expect, it } from "vitest"
import { messageType } from "../../../../model-check/simulation/cluster/message-type.ts"

const TYPES = ["prepare", "accept"]

describe.each<[string, (type: string, ballot: number) => unknown]>([
  ["a record", (type, ballot) => ({ type, ballot, value: `v${ballot}` })],
  ["a tuple", (type, ballot) => [type, ballot]],
  ["a numeric enum", (type, ballot) => ({ kind: TYPES.indexOf(type), ballot })],
  ["an envelope", (type, ballot) => ({ from: `n${ballot}`, body: { type, ballot } })],
  ["JSON", (type, ballot) => JSON.stringify({ type, ballot })],
  ["a buffer", (type, ballot) => Buffer.from(JSON.stringify({ type, ballot }))],
])("the type of a message in %s", (_, encode) => {
  const typeOf = (type: string, ballot: number) => messageType("receive", [ballot, encode(type, ballot)])

  it("depends on its tag, and not on its data", () => {
    expect(typeOf("prepare", 1)).toBe(typeOf("prepare", 23))
    expect(typeOf("prepare", 1)).not.toBe(typeOf("accept", 1))
  })
})
