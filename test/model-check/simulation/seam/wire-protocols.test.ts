import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { ProtocolError } from "../../../../model-check/simulation/base/protocol-error.ts"
import * as resp from "../../../../model-check/simulation/base/resp.ts"
import * as postgres from "../../../../model-check/simulation/seam/postgres-messages.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"

/** Bytes as Latin-1 text. Some look like the syntax around them. */
const data = fc.string({ unit: fc.constantFrom("a", "1", "\r\n", "\0", "\xFF", "$", "*"), maxLength: 8 })

const { reply } = fc.letrec<{ reply: string }>((tie) => ({
  reply: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom("+OK", "-ERR no", "_", "#t", ",-1.5", "(12345678901234567890").map((line) => `${line}\r\n`),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n }).map((integer) => `:${integer}\r\n`),
    fc.tuple(fc.constantFrom(..."$=!"), data).map(([type, text]) => `${type}${text.length}\r\n${text}\r\n`),
    fc.tuple(fc.constantFrom(..."*~>%"), fc.array(tie("reply"), { maxLength: 3 }))
      .map(([type, parts]) => `${type}${parts.length}\r\n${parts.join("").repeat(type === "%" ? 2 : 1)}`),
  ),
}))

const message = fc.tuple(fc.constantFrom("", "Q", "1", "s"), data).filter((parts) => parts.join("") !== "")
  .map(([type, body]) => `${type}\0\0\0${String.fromCodePoint(body.length + 4)}${body}`)

describe.each([
  { name: "RESP", frame: reply, Framer: resp.Framer, encode: (value: any) => resp.encode(value, "3") },
  { name: "PostgreSQL", frame: message, Framer: postgres.Framer, encode: (value: any) => postgres.encode([value]) },
])("the parser of $name", ({ encode, frame, Framer }) => {
  const frames = fc.array(frame, { minLength: 1, maxLength: 4 })
  const relayed = (bytes: Buffer, chunk: number): Array<string> => {
    const [framer, values] = [new Framer(), new Array<unknown>()]
    for (let at = 0; at < bytes.length; at += chunk) values.push(...framer.split(bytes.subarray(at, at + chunk)))
    return values.map((value) => encode(value).toString("latin1"))
  }

  it("relays each frame unchanged, however the stream is cut", async () => {
    const property = fc.property(frames, fc.integer({ min: 1, max: 40 }), (sent, chunk) => {
      expect(relayed(Buffer.from(sent.join(""), "latin1"), chunk)).toEqual(sent)
    })
    await fc.assert(property, { numRuns: models(1_000), ...replay })
  })

  it("throws only a ProtocolError on a damaged stream", async () => {
    const seen = { accepted: 0, rejected: 0 }
    const property = fc.property(frames, fc.nat(), fc.nat(255), (sent, position, byte) => {
      const bytes = Buffer.from(sent.join(""), "latin1")
      bytes[position % bytes.length] = byte
      try {
        relayed(bytes, 7)
        seen.accepted++
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error
        seen.rejected++
      }
    })
    await fc.assert(property, reaching(1_000, { accepted: 50, rejected: 50 }, () => seen))
  })
})

it("reads the fields of a message of PostgreSQL, and rejects a truncated one", async () => {
  const property = fc.property(fc.string({ unit: "grapheme" }), data, (text, bytes) => {
    const value = Buffer.from(bytes, "latin1")
    const { body } = postgres.message("B", text, Buffer.of(0, 2), -1, value.length, value)
    const read = (fields: postgres.Fields): unknown => [fields.string(), fields.list(fields.value)]
    expect(read(new postgres.Fields(body))).toEqual([text, [null, value]])
    expect(() => read(new postgres.Fields(body.subarray(0, -1)))).toThrow(ProtocolError)
  })
  await fc.assert(property, { numRuns: models(200), ...replay })
})
