import { Schema, SchemaRepresentation } from "effect"
import * as fc from "fast-check"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import {
  historyLineJsonSchema,
  HistoryReader,
  independentObjects,
  judge,
  type ReadingOptions,
  type RecordableName,
  recordableObjects,
} from "../../../../model-check/oracle/index.ts"
import { replay } from "../../../support/replay.ts"
import { parseErrorOf } from "../histories/parse-error.ts"
import { randomHistory, subjects } from "../histories/random-history.ts"

const read = (lines: ReadonlyArray<string>, object: RecordableName = "register", options?: ReadingOptions) => {
  const reader = new HistoryReader(object, options)
  for (const line of lines) reader.read(line)
  return reader.end()
}

const errorOf = (...given: Parameters<typeof read>): string => parseErrorOf(() => read(...given))

const invocation = `{"process":"a","_tag":"Invoked","operation":{"_tag":"Read"}}`
const response = `{"process":"a","_tag":"Ok","result":{"_tag":"ReadOk","value":1}}`

describe("JSON Lines histories", () => {
  const names: { readonly [subject: string]: RecordableName } = {
    register: "register",
    compareAndSetRegister: "compare-and-set-register",
    keyValueStore: "key-value-store",
    growOnlySet: "grow-only-set",
    sharedCounter: "counter",
    queue: "queue",
    setOfValues: "set",
    appendLog: "log",
    bank: "bank",
    mutex: "mutex",
    "mutex that is reentrant": "mutex",
    countingSemaphore: "semaphore",
    fencedLock: "fenced-lock",
  }

  it.each(subjects.filter(({ name }) => Object.hasOwn(names, name)))("round-trip for $name", async (subject) => {
    const accepts = Schema.is(SchemaRepresentation.fromJsonSchemaDocument({
      dialect: "draft-2020-12",
      schema: historyLineJsonSchema() as { readonly [keyword: string]: unknown },
      definitions: {},
    }))
    await fc.assert(
      fc.property(randomHistory(subject).filter(({ length }) => length > 0), (history) => {
        const lines = history.map((operation) => JSON.stringify(operation))
        expect(read(lines, names[subject.name])).toEqual(history)
        expect(lines.every((line) => accepts(JSON.parse(line)))).toBe(true)
      }),
      replay,
    )
  })

  it("have a published schema", async () => {
    const published = fileURLToPath(new URL("../../../../docs/history-line.schema.json", import.meta.url))
    await expect(`${JSON.stringify(historyLineJsonSchema(), null, 2)}\n`).toMatchFileSnapshot(published)
    expect(readFileSync(published, "utf8")).toContain("Invoked")
  })

  it("may have blank lines, a byte order mark and CRLF line endings", () => {
    expect(read([`\uFEFF${invocation}\r`, "", `${response}\r`])).toHaveLength(1)
  })

  it("report the line of each invocation", () => {
    const reader = new HistoryReader("register")
    for (const line of ["", invocation, response, "", invocation]) reader.read(line)
    expect(reader.end()).toHaveLength(2)
    expect(reader.lines).toEqual([2, 5])
  })

  it.each([
    [[invocation, response.slice(0, 30)], "line 2, column 28: Unterminated string"],
    [["{'process': 1}"], "line 1, column 2: Expected property name or '}'"],
    [["3"], "line 1, column 1: an event must be an object with a _tag: Invoked, Ok, Failed, Unknown"],
    [
      [invocation.replace("Invoked", "Invoke")],
      "line 1, column 23: an event must be one of Invoked, Ok, Failed, Unknown, not Invoke, at _tag",
    ],
    [
      [invocation.replace("Read", "Reed")],
      "line 1, column 53: an operation must be one of Read, Write, not Reed, at operation._tag",
    ],
    [[invocation.replace(`"Read"`, `"Write"`)], "line 1, column 45: Missing key, at operation.value"],
    [[invocation.replace(`"a"`, "true")], "line 1, column 12: Expected string | number, at process"],
    [
      [invocation.replace(`"Read"`, `"Read","value":1`)],
      "line 1, column 68: Expected no excess property, at operation.value",
    ],
    [
      [invocation, response.replace(":1", `:${"[".repeat(50_000)}${"]".repeat(50_000)}`)],
      "line 2, column 560: this value is nested more than 500 levels deep",
    ],
    [
      [invocation.replace("operation", "opertion")],
      "line 1, column 44: unknown field opertion; did you mean operation?",
    ],
    [[response], "line 1, column 1: a gets the outcome Ok, but has no pending operation"],
    [
      [invocation, invocation],
      "line 2, column 1: a invokes an operation while another is pending; use a separate process for each",
    ],
    [[], "line 1, column 1: no operations found; is the file in another format?"],
  ])("are rejected with the position of the error: %#", (lines, message) => {
    expect(errorOf(lines)).toBe(message)
  })

  it("are rejected if times go backwards, or timed operations are mixed with events", () => {
    const whole = (invoked: number, at: number) =>
      `{"process":"a","operation":{"_tag":"Read"},"invoked":${invoked},"outcome":{"_tag":"Failed","at":${at}}}`
    expect(errorOf([whole(0, 1), whole(3, 2)])).toBe(
      "line 2, column 1: a invoked it at 3, but it completed earlier, at 2",
    )
    expect(errorOf([whole(0, 1), invocation])).toContain(
      "line 2, column 1: events and operations cannot be mixed",
    )
    expect(errorOf([invocation, whole(0, 1)])).toContain(
      "line 2, column 1: events and operations cannot be mixed",
    )
  })
})

const ednOf = (type: string, f: string, value: string, process = "0") =>
  `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}`

describe("Jepsen's histories", () => {
  const jepsen = (lines: ReadonlyArray<string>, object: RecordableName = "register", settings: ReadingOptions = {}) =>
    read(lines, object, { format: "jepsen", ...settings })

  it("are read as maps, and as lines of a log with spaces or tabs", () => {
    const operations = [{
      process: "0",
      operation: { _tag: "Write", value: 3 },
      invoked: 0,
      outcome: { _tag: "Ok", result: { _tag: "WriteOk" }, at: 1 },
    }]
    expect(
      jepsen([ednOf("invoke", "write", "3"), ednOf("info", "start", "nil", ":nemesis"), ednOf("ok", "write", "3")]),
    )
      .toEqual(operations)
    const log = [
      "INFO  jepsen.util - 0\t:invoke\t:write\t3",
      "WARN other - 1 thing",
      "INFO jepsen.util - 0 :ok  :write 3",
    ]
    expect(read(log, "register", { format: "jepsen-log" })).toEqual(operations)
  })

  it("treat a nil read as absent or unknown, according to readNil", () => {
    const lines = [ednOf("invoke", "read", "nil"), ednOf("ok", "read", "nil")]
    expect(jepsen(lines)[0]?.outcome).toEqual({ _tag: "Ok", result: { _tag: "ReadOk", value: null }, at: 1 })
    expect(jepsen(lines, "register", { readNil: "unknown" })[0]?.outcome).toEqual({ _tag: "Unknown" })
  })

  it("treat a failed compare-and-set as a no-op or a mismatch, according to failedCas", () => {
    const lines = [ednOf("invoke", "cas", "[1 2]"), ednOf("fail", "cas", "[1 2]")]
    const object = "compare-and-set-register"
    expect(jepsen(lines, object)[0]).toMatchObject({
      operation: { _tag: "CompareAndSet", expected: 1, value: 2 },
      outcome: { _tag: "Failed" },
    })
    expect(jepsen(lines, object, { failedCas: "different" })[0]?.outcome).toMatchObject({
      result: { _tag: "CompareAndSetOk", written: false },
    })
  })

  it("take a store's key from :key or from a [key value] pair", () => {
    const get = { _tag: "Get", key: "x" }
    expect(jepsen([`{:process 0, :type :invoke, :f :get, :key "x", :value nil}`], "key-value-store")[0]?.operation)
      .toEqual(get)
    expect(jepsen([ednOf("invoke", "read", `["x" nil]`)], "key-value-store")[0]?.operation).toEqual(get)
  })

  it("may cover several independent objects", () => {
    const lines = [
      ednOf("invoke", "write", "[3 1]"),
      ednOf("ok", "write", "[3 1]"),
      ednOf("invoke", "read", "[4 nil]"),
      ednOf("ok", "read", "[4 nil]"),
      ednOf("invoke", "cas", "[3 [1 2]]"),
      ednOf("info", "cas", ":timed-out"),
    ]
    const operations = jepsen(lines, "compare-and-set-register", { independent: true })
    expect(operations.map(({ operation }) => operation)).toEqual([
      { _tag: "Write", value: 1, object: "3" },
      { _tag: "Read", object: "4" },
      { _tag: "CompareAndSet", expected: 1, value: 2, object: "3" },
    ])
    const one = recordableObjects["compare-and-set-register"].make({})
    expect(judge(independentObjects(one), operations).verdict).toBe("consistent")
    expect(judge(one, operations).verdict).toBe("inconsistent")
  })

  /** Every supported Jepsen function must translate to an operation that the object accepts. */
  it.each(
    [
      ["register", [["read", "nil", "1"], ["write", "1", "1"]]],
      ["compare-and-set-register", [["read", "nil", "1"], ["write", "1", "1"], ["cas", "[1 2]", "[1 2]"]]],
      ["key-value-store", [
        ["get", "[1 nil]", "[1 2]"],
        ["put", "[1 2]", "[1 2]"],
        ["append", `[1 "a"]`, `[1 "a"]`],
        ["delete", "[1 nil]", "[1 nil]"],
      ]],
      ["counter", [["read", "nil", "1"], ["add", "1", "1"]]],
      ["queue", [["enqueue", "1", "1"], ["dequeue", "nil", "1"]]],
      ["grow-only-set", [["add", "1", "1"], ["read", "nil", "#{1}"]]],
      ["bank", [
        ["transfer", "{:from 0, :to 1, :amount 5}", "{:from 0, :to 1, :amount 5}"],
        ["read", "nil", "{0 5, 1 15}"],
      ]],
      ["mutex", [["acquire", "nil", "nil"], ["release", "nil", "nil"]]],
    ] as const,
  )("translate to valid operations of a %s", (object, functions) => {
    const lines = functions.flatMap((
      [f, invocation, response],
    ) => [ednOf("invoke", f, invocation), ednOf("ok", f, response)])
    const operations = jepsen(lines, object)
    expect(operations).toHaveLength(functions.length)
    // As JSON they pass the object's schemas.
    expect(read(operations.map((operation) => JSON.stringify(operation)), object)).toEqual(operations)
  })

  it.each([
    [[`{:process 0, :type :invoke, :f :read, :value nil`], "line 1, column 1: this { is not closed"],
    [[`{:process 0, :type :invoke, :f :write, :value "a}`], "line 1, column 47: this quotation mark is not closed"],
    [
      [ednOf("invoke", "read", "nil"), ednOf("ok", "reed", "1")],
      "line 2, column 25: a register has no :reed; expected one of: :read, :write",
    ],
    [[ednOf("invoke", "cas", "[1 2]")], "line 1, column 29: a register has no :cas"],
    [[ednOf("done", "read", "nil")], "line 1, column 14: :type must be one of :invoke, :ok, :fail, :info"],
    [["{:type :invoke}"], "line 1, column 1: an operation needs a numeric :process"],
    [["[1 2]"], "line 1, column 2: an operation must be a map"],
    [["{:process 0, :type}"], "line 1, column 1: this map has a key without a value"],
    [["{:process 0]}"], "line 1, column 12: unmatched ]"],
    [[ednOf("ok", "read", "nil")], "line 1, column 1: 0 gets the outcome Ok, but has no pending operation"],
  ])("are rejected with the position of the error: %#", (lines, message) => {
    expect(errorOf(lines, "register", { format: "jepsen" })).toContain(message)
  })

  it("are rejected if a value is invalid for the object", () => {
    const cas = ednOf("invoke", "cas", "3")
    expect(errorOf([cas], "compare-and-set-register", { format: "jepsen" })).toContain("invalid value for :cas")
    expect(errorOf([ednOf("invoke", "read", "nil")], "key-value-store", { format: "jepsen" })).toContain(
      "expected a :key, or",
    )
    expect(errorOf([ednOf("invoke", "read", "nil")], "semaphore", { format: "jepsen" })).toContain(
      "Jepsen histories of a semaphore are not supported",
    )
    expect(errorOf([ednOf("invoke", "transfer", "5")], "bank", { format: "jepsen" })).toContain(
      "invalid value for :transfer",
    )
    expect(errorOf([ednOf("invoke", "read", "nil")], "register", { format: "jepsen", independent: true })).toContain(
      "each :value must be a [key value] pair, like [3 nil]",
    )
    expect(errorOf(["INFO jepsen.util - 0 :invoke :read"], "register", { format: "jepsen-log" })).toContain(
      "line 1, column 20: four fields",
    )
  })
})

describe("every built-in specification", () => {
  it.each(Object.entries(recordableObjects))("%s rejects an unknown setting", (_, object) => {
    expect(() => object.make({ nonsense: 1 })).toThrow("unknown setting nonsense; expected one of: ")
  })

  it("rejects an invalid setting", () => {
    expect(() => recordableObjects.semaphore.make({})).toThrow(`Missing key at ["permits"]`)
    expect(() => recordableObjects.counter.make({ initial: "none" })).toThrow(`Expected number at ["initial"]`)
  })
})
