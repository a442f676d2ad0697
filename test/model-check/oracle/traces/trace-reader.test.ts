import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { type TraceFormat, TraceReader } from "../../../../model-check/oracle/traces/trace-reader.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import { add, set, variables } from "../../../../src/index.ts"

const model = TwoPhase({ rms: 2 })

const read = (lines: ReadonlyArray<unknown>, format?: TraceFormat) => {
  const reader = new TraceReader(model, format)
  const events: ReadonlyArray<TraceEvent> = [
    ...lines.flatMap((line) => reader.read(typeof line === "string" ? line : JSON.stringify(line))),
    ...reader.end(),
  ]
  return { events, lines: reader.lines }
}

const deep = "[".repeat(50_000) + "]".repeat(50_000)

describe("TraceReader", () => {
  const prepare = { action: "rmPrepare", parameters: { rm: "rm1" } }

  it("returns one event per line, with its line number", () => {
    expect(read(["\uFEFF", prepare, "", { action: null, state: { tmState: "init" }, time: 12 }])).toEqual({
      events: [prepare, { action: null, state: { tmState: "init" }, time: 12 }],
      lines: [2, 4],
    })
  })

  const rms = (first: string) => ({ "#map": [["rm1", first], ["rm2", "working"]] })
  const itf = (...states: ReadonlyArray<object>) =>
    JSON.stringify({ "#meta": { format: "ITF" }, vars: ["rmState"], states }, null, 1).split("\n")

  it("reads Apalache's states", () => {
    const first = {
      "#meta": { index: 0 },
      rmState: rms("working"),
      tmPrepared: { "#set": [] },
      messages: { "#set": [] },
    }
    const prepared = { "#set": [{ rm: "rm1", _tag: "Prepared" }] }
    const { events, lines } = read(itf(first, { rmState: rms("prepared"), messages: prepared }), "itf")
    expect(lines).toEqual([9, 32])
    expect(events[1]?.state).toEqual({
      rmState: { rm1: "prepared", rm2: "working" },
      messages: new Set([{ _tag: "Prepared", rm: "rm1" }]),
    })
    expect(new Oracle(model, { unlogged: 1 }).judge(events).verdict).toBe("consistent")
    expect(new Oracle(model).judge(events)).toMatchObject({ verdict: "inconsistent", explained: 1 })
  })

  it("reads Quint's actions and nondeterministic picks", () => {
    const quint = (taken: string, first: string, chosen: string) => ({
      "commit::rmState": rms(first),
      "mbt::actionTaken": taken,
      "mbt::nondetPicks": { rm: { tag: "Some", value: chosen }, other: { tag: "None", value: { "#tup": [] } } },
    })
    const { events } = read(itf(quint("init", "working", "rm2"), quint("rmPrepare", "prepared", "rm1")), "itf")
    expect(events[0]).toEqual({ action: null, parameters: {}, state: { rmState: { rm1: "working", rm2: "working" } } })
    expect(events[1]).toMatchObject({ action: "rmPrepare", parameters: { rm: "rm1" } })
    expect(new Oracle(model).judge(events).verdict).toBe("consistent")
  })

  it("reads sum types, as Quint and Apalache write them", () => {
    const Message = Schema.Union([
      Schema.TaggedStruct("Prepared", { rm: Schema.Literals(["rm1"]) }),
      Schema.TaggedStruct("Stop", {}),
      Schema.TaggedStruct("Count", { value: Schema.Int }),
    ])
    const { action, model } = variables({ phase: ["Working", "Done"], last: Message, sent: set(Message) })
    const work = model({
      name: "work",
      initial: { phase: "Working", last: { _tag: "Stop" }, sent: [{ _tag: "Stop" }] },
      actions: {
        finish: action(() => ({
          phase: "Done",
          last: { _tag: "Prepared", rm: "rm1" },
          sent: add({ _tag: "Count", value: 2 }),
        })),
      },
    })
    const nothing = { "#tup": [] }
    const stop = { tag: "Stop", value: { tag: "UNIT", value: "U_OF_UNIT" } }
    const states = (count: number) =>
      itf(
        { N: { "#bigint": "1" }, phase: { tag: "Working", value: nothing }, last: stop, sent: { "#set": [stop] } },
        {
          phase: { tag: "Done", value: nothing },
          last: { tag: "Prepared", value: { rm: "rm1" } },
          sent: { "#set": [{ tag: "Count", value: { "#bigint": String(count) } }, stop] },
        },
      ).map((line) => line.replace("\"vars\"", "\"params\": [\"N\"], \"vars\""))
    const verdict = (count: number) => {
      const reader = new TraceReader(work, "itf")
      return new Oracle(work, { unlogged: 1 }).judge([
        ...states(count).flatMap((line) => reader.read(line)),
        ...reader.end(),
      ])
        .verdict
    }
    expect([verdict(2), verdict(3)]).toEqual(["consistent", "inconsistent"])
  })

  it("ignores extra logger fields, and reads times and clocks in nanoseconds", () => {
    const line = `{"level":"info","pid":7,"action":"rmPrepare","time":1797813596485842374,"clock":1797813596485842375}`
    const text = line.replaceAll(/\d{19}/g, "\"$&\"")
    expect(read([line]).events).toEqual([
      { action: "rmPrepare", time: 1797813596485842374n, clock: 1797813596485842375n },
    ])
    expect(read([text]).events).toEqual([
      { action: "rmPrepare", time: "1797813596485842374", clock: 1797813596485842375n },
    ])
  })

  it.each<[ReadonlyArray<unknown>, TraceFormat, number, number, string]>([
    [["{"], "json-lines", 1, 2, "Expected property name"],
    [["3"], "json-lines", 1, 1, "Expected object"],
    [[prepare, "", { acton: "tmCommit" }], "json-lines", 3, 10, "unknown field acton; did you mean action?"],
    [[{ action: "rmPrepare", rm: "rm1" }], "json-lines", 1, 28, "rm is an argument: put it into \"parameters\""],
    [[{ action: "rmPrepare", tmState: "init" }], "json-lines", 1, 33, "tmState is a variable: put it into \"state\""],
    [
      [{ action: "rmPrepare", args: { rm: "rm1" } }],
      "json-lines",
      1,
      30,
      "unknown field args of an event; expected one of: action",
    ],
    [
      [{ ...prepare, state: { rmState: { rm1: "Prepared" } } }],
      "json-lines",
      1,
      75,
      "Prepared is not a possible value of rmState; did you mean prepared?",
    ],
    [
      ["{ \"states\": [{ \"rmState\": { \"#map\": [[\"rm1\", { \"#unserializable\": \"Int\" }]] } }] }"],
      "itf",
      1,
      46,
      "this value is not in the file: it stands for Int, which is infinite",
    ],
    [[{ action: 1 }], "json-lines", 1, 11, "Expected string | null, at action"],
    [[{ action: "tmComit" }], "json-lines", 1, 11, "unknown action tmComit; did you mean tmCommit?"],
    [
      [{ ...prepare, parameters: { of: 2 } }],
      "json-lines",
      1,
      42,
      "unknown parameter of of rmPrepare; expected one of: rm",
    ],
    [
      [{ state: { rmState: { rm9: 1 } } }],
      "json-lines",
      1,
      28,
      "unknown key rm9 of rmState; did you mean rm1 or rm2?",
    ],
    [
      ["{\"state\":{\"tmState\":12345678901234567890}}"],
      "json-lines",
      1,
      21,
      "the number 12345678901234567890 is too large here; write it as a string",
    ],
    [[], "json-lines", 1, 1, "no events found; is the file in another format?"],
    [["", " "], "json-lines", 2, 1, "no events found; is the file in another format?"],
    [["{", "\"states\": [", "}"], "itf", 3, 1, "Unexpected token '}'"],
    [["{ \"vars\": [] }"], "itf", 1, 1, "Missing key, at states"],
    [["{ \"states\": [] }"], "itf", 1, 1, "no events found; is the file in another format?"],
    [["{ \"states\": [", "{ \"rmStat\": {} }] }"], "itf", 2, 13, "unknown variable rmStat; did you mean rmState?"],
    [
      ["{ \"states\": [{ \"a::tmState\": \"init\",", "\"b::tmState\": \"committed\" }] }"],
      "itf",
      2,
      15,
      "two modules have a variable tmState; rename one",
    ],
    [
      ["{ \"states\": [{ \"tmState\": { \"#bigint\": \"one\" } }] }"],
      "itf",
      1,
      40,
      "#bigint must be the digits of an integer",
    ],
    [["{ \"states\": [{ \"rmState\": { \"#map\": [1, 2] } }] }"], "itf", 1, 38, "#map must be an array of pairs"],
    [["{ \"states\": [{ \"messages\": { \"#set\": 1 } }] }"], "itf", 1, 38, "#set must be an array"],
    [[`{"state":{"tmState":${deep}}}`], "json-lines", 1, 519, "this value is nested more than 500 levels deep"],
    [[{ time: 5 }], "json-lines", 1, 1, "the event is empty"],
  ])("reports the position and cause of the error in %j as %s", (lines, format, line, column, reason) => {
    expect(() => read(lines, format)).toThrow(
      expect.objectContaining({ _tag: "UnreadableHistory", line, column, reason: expect.stringContaining(reason) }),
    )
  })
})
