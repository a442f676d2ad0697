import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  HistoryReader,
  judge,
  queue,
  type QueueOperation,
  type QueueResult,
  type ReadingOptions,
  type RecordableName,
  recordableObjects,
} from "../../../../model-check/oracle/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"
import { parseErrorOf } from "../histories/parse-error.ts"

const readerOf = (text: string, as: RecordableName, options: ReadingOptions) => {
  const reader = new HistoryReader(as, options)
  reader.readText(text)
  return reader
}

const read = (text: string, as: RecordableName = "register", options: ReadingOptions = {}) =>
  readerOf(text, as, { format: "jepsen", ...options }).end()

const verdict = (text: string, as: RecordableName = "register", options: ReadingOptions = {}) =>
  judge(recordableObjects[as].make({}), read(text, as, options)).verdict

const errorOf = (...given: Parameters<typeof read>): string => parseErrorOf(() => read(...given))

/** A history of one write, followed by a read from another process. */
const writeThenRead = (written: string, found: string) =>
  [
    `{:process 0, :type :invoke, :f :write, :value ${written}}`,
    `{:process 0, :type :ok, :f :write, :value ${written}}`,
    "{:process 1, :type :invoke, :f :read, :value nil}",
    `{:process 1, :type :ok, :f :read, :value ${found}}`,
  ].join("\n")

describe("Jepsen's operations", () => {
  const operation = {
    process: "0",
    operation: { _tag: "Write", value: 3 },
    invoked: 0,
    outcome: { _tag: "Ok", result: { _tag: "WriteOk" }, at: 1 },
  }

  it.each([
    [
      "in a vector",
      "[{:process 0, :type :invoke, :f :write, :value 3}\n {:process 0, :type :ok, :f :write, :value 3}]",
    ],
    [
      "in a list, with remarks",
      "; as it was\n({:process 0 :type :invoke :f :write :value 3} ; asked\n{:process 0 :type :ok :f :write :value 3})\n; }",
    ],
    ["on one line", "{:process 0, :type :invoke, :f :write, :value 3}{:process 0, :type :ok, :f :write, :value 3}"],
    [
      "over several lines",
      "{:process 0,\n :type :invoke,\n :f :write,\n :value 3}\n{:process 0,\n :type :ok,\n :f :write, :value 3}",
    ],
    [
      "as records",
      "#jepsen.history.Op{:index 0, :time 1, :type :invoke, :process 0, :f :write, :value 3}\n#jepsen.history.Op{:index 1, :time 2, :type :ok, :process 0, :f :write, :value 3}",
    ],
    [
      "with one that is left out",
      "{:process 0, :type :invoke, :f :write, :value 3}\n#_{:process 1, :type :invoke, :f :write, :value 4}\n{:process 0, :type :ok, :f :write, :value 3}",
    ],
    [
      "as lines of JSON",
      `{"process":0,"type":"invoke","f":"write","value":3}\n{"process":0,"type":"ok","f":"write","value":3}`,
    ],
    [
      "as an array of JSON",
      `[{"type": "invoke", "f": ":write", "value": 3, "process": 0},{"type": "ok", "f": "write", "value": 3, "process": 0}]`,
    ],
  ])("are read %s", (_, text) => {
    expect(read(text)).toEqual([operation])
  })

  it("are parsed wherever the chunks are split", () => {
    const text = `#jepsen.history.Op{:process 0, :type :invoke, :f :write, :value "a \\"b\\" {"} #inst "2024-01-01"`
      .slice(0, -19)
    const response = "\n{:process 0, :type :ok, :f :write, :value \\{}"
    for (let cut = 0; cut < text.length; cut++) {
      const reader = new HistoryReader("register", { format: "jepsen" })
      reader.readText(text.slice(0, cut))
      reader.readText(text.slice(cut) + response)
      expect(reader.end()).toMatchObject([{ operation: { value: `a "b" {` }, outcome: { _tag: "Ok" } }])
    }
  })

  it("report their line numbers", () => {
    const reader = readerOf(
      "[{:process 0, :type :invoke, :f :read}\n\n\n {:process 1,\n :type :invoke, :f :read}]",
      "register",
      {
        format: "jepsen",
      },
    )
    expect(reader.end()).toHaveLength(2)
    expect(reader.lines).toEqual([1, 4])
  })

  it("may have arbitrary Clojure output in :error", () => {
    const error =
      `{:via [{:type java.net.SocketTimeoutException, :at [java.net.SocketInputStream <init> "S.java" -2]}], :cause #object[x.Y 0x1f "x"] :old #<Exception {(>}`
    expect(
      read(`{:process 0, :type :invoke, :f :write, :value 3}\n{:process 0, :type :info, :f :write, :error ${error}}`),
    )
      .toMatchObject([{ outcome: { _tag: "Unknown" } }])
  })
})

describe("EDN values", () => {
  it.each([
    ["#{1 2}", "#{2 1}"],
    ["{:a 1, [2] nil}", "{[2] nil :a 1}"],
    ["[1 2]", "(1, 2)"],
    ["1", "1N"],
    ["12345678901234567890", "+12345678901234567890N"],
    ["\"\\u0041\\n\"", "\"A\n\""],
    ["#inst \"2024-01-01\"", "#inst  \"2024-01-01\""],
  ])("%s is equal to %s", (one, other) => {
    expect(verdict(writeThenRead(one, other))).toBe("consistent")
  })

  it.each([
    [":a", "\"a\""],
    [":a", "\":a\""],
    ["a", ":a"],
    ["\\a", "\"a\""],
    ["#{1 2}", "[1 2]"],
    ["{:a 1}", "{\"a\" 1}"],
    ["1", "\"1\""],
    ["12345678901234567890", "12345678901234567891"],
    ["1/2", "1/3"],
    ["#inst \"2024-01-01\"", "\"2024-01-01\""],
  ])("%s is not equal to %s", (one, other) => {
    expect(verdict(writeThenRead(one, other))).toBe("inconsistent")
  })

  it.each([
    ["{:a}", "this map has a key without a value"],
    ["[1 2", "unmatched }"],
    ["\"\\q\"", "unknown escape sequence \\q in an EDN string"],
  ])("%s is rejected", (value, reason) => {
    expect(errorOf(writeThenRead(value, "nil"))).toContain(reason)
  })
})

describe("Jepsen's objects", () => {
  const event = (process: number, type: string, f: string, value = "nil") =>
    `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}`

  it("let any process release a mutex", () => {
    const taken = [event(0, "invoke", "acquire"), event(0, "ok", "acquire")]
    const released = [event(1, "invoke", "release"), event(1, "ok", "release")]
    const again = [event(1, "invoke", "acquire"), event(1, "ok", "acquire")]
    expect(verdict([...taken, ...released, ...again].join("\n"), "mutex")).toBe("consistent")
    expect(verdict([...taken, ...again].join("\n"), "mutex")).toBe("inconsistent")
    expect(verdict([...taken, ...released, ...released].join("\n"), "mutex")).toBe("inconsistent")
  })

  it.each(
    [
      [
        "grow-only-set",
        "read",
        "nil",
        "3",
        "line 2, column 35: :read of a grow-only-set cannot return 3. Expected array",
      ],
      [
        "counter",
        "read",
        "nil",
        ":many",
        "line 2, column 35: :read of a counter cannot return :many. Expected number",
      ],
      ["register", "cas", "[1 2]", "[1 2]", ":read, :write, or check it as a compare-and-set-register"],
      ["counter", "read", "nil", "nil", "To ignore reads that return nil, pass --read-nil unknown"],
      ["bank", "read", "nil", "{0 :much}", ":read of a bank cannot return Map([[0,:much]]). Expected number"],
      ["counter", "add", "\"1\"", "nil", "line 1, column 38: invalid value for :add. Expected number"],
      ["bank", "transfer", "{:from 1, :to 2}", "nil", "invalid value for :transfer. "],
    ] as const,
  )("reject ill-typed values: %s, %s", (as, f, request, response, reason) => {
    expect(errorOf(`${event(0, "invoke", f, request)}\n${event(0, "ok", f, response)}`, as)).toContain(reason)
  })

  it("map distinct EDN keys to distinct names", () => {
    const get = (key: string) =>
      `{:process 0, :type :invoke, :f :get, :key ${key}}\n{:process 0, :type :fail, :f :get, :key ${key}}\n`
    const keys = [":x", "\"x\"", "1", ":x", "{:a 1, :b 2}", "{:b 2, :a 1}"]
    const operations = read(keys.map(get).join(""), "key-value-store")
    const [keyword, text, number, again, map, same] = operations.map(({ operation }) => operation.key)
    expect([keyword, text, number, again]).toEqual(["x", "x'", "1", "x"])
    expect(same).toBe(map)
  })
})

describe("a drained queue", () => {
  const event = (process: number, type: string, f: string, value: unknown = null) =>
    JSON.stringify({ process, type, f, value })
  const put = (...values: ReadonlyArray<number>) =>
    values.flatMap((value) => [event(0, "invoke", "enqueue", value), event(0, "ok", "enqueue", value)])
  /** Two concurrent drains. */
  const drained = (one: unknown, other: unknown) => [
    event(1, "invoke", "drain"),
    event(2, "invoke", "drain"),
    event(1, "ok", "drain", one),
    event(2, "ok", "drain", other),
  ]
  const judged = (...lines: ReadonlyArray<string>) => verdict(lines.join("\n"), "queue")

  it.each<[string, unknown, unknown]>([
    ["consistent", [1, 2, 3, 4], []],
    ["consistent", [1, 3], [2, 4]],
    ["consistent", [2, 4], [1, 3]],
    ["consistent", null, [1, 2, 3, 4]],
    ["inconsistent", null, [1, 2]],
    ["inconsistent", [], []],
    ["inconsistent", [1, 3, 2], [4]],
    ["inconsistent", [1, 2, 5], [3]],
    ["inconsistent", [1, 3], [2, 3]],
    ["inconsistent", [1, 2], [4]],
  ])("is %s with %j and %j", (expected, one, other) => {
    expect(judged(...put(1, 2, 3, 4), ...drained(one, other))).toBe(expected)
  })

  it.each<[string, ReadonlyArray<number>, ReadonlyArray<number>]>([
    ["consistent", [3, 1], [1, 2]],
    ["consistent", [], [3, 2, 1]],
    ["inconsistent", [3, 1], [1]],
    ["inconsistent", [1, 2, 3], [4]],
  ])("is %s with at-least-once delivery if two drains in turn return %j and %j", (expected, ...results) => {
    const timeout = [event(3, "invoke", "dequeue"), event(3, "info", "dequeue")]
    const drains = results.flatMap((values) => [event(1, "invoke", "drain"), event(1, "ok", "drain", values)])
    expect(verdict([...put(1, 2, 3), ...timeout, ...drains].join("\n"), "at-least-once-queue")).toBe(expected)
  })

  it("needs no search if concurrent drains return values whose enqueues have timed out", () => {
    const values = Array.from({ length: 60 }, (_, value) => value)
    const sent = values.flatMap((value) => [
      event(10 + value, "invoke", "enqueue", value),
      event(10 + value, value % 3 === 0 ? "info" : "ok", "enqueue", value),
    ])
    const lines = [...sent, ...drained(values.filter((value) => value % 2 === 0), values.filter((value) => value % 2))]
    expect(judge(queue(), read(lines.join("\n"), "queue"), { bytes: 1 }).verdict).toBe("consistent")
  })

  it("is rejected with independent keys, instead of being read as two values", () => {
    expect(errorOf(event(1, "invoke", "drain", ["k", null]), "queue", { independent: true }))
      .toContain(":drain is not supported with independent keys")
  })

  it("is checked against the order of values within each drain", () => {
    const both = (first: number, second: number) => [
      event(0, "invoke", "enqueue", first),
      event(3, "invoke", "enqueue", second),
      event(0, "ok", "enqueue", first),
      event(3, "ok", "enqueue", second),
    ]
    // Concurrent enqueues may take effect in either order, but all drains must agree on it.
    expect(judged(...both(1, 2), ...both(3, 4), ...drained([2, 1, 4], [3]))).toBe("consistent")
    expect(judged(...both(1, 2), ...both(3, 4), ...drained([2, 3], [1, 4]))).toBe("consistent")
    expect(judged(...both(1, 2), ...both(3, 4), ...drained([3, 2], [1, 4]))).toBe("inconsistent")
    // Duplicate values need the general search.
    expect(judged(...put(1, 2, 1), ...drained([1, 1], [2]))).toBe("consistent")
    expect(judged(...put(1, 2, 1, 3), ...drained([1, 3, 1], [2]))).toBe("inconsistent")
  })

  slow("gets the same verdict from the fast path and the general search", async () => {
    const { queued: _, ...searched } = queue()
    let [yes, no] = [0, 0]
    const values = [1, 2, 3, 4, 5]
    const times = fc.tuple(fc.nat(9), fc.nat(9)).map(([one, other]) => [Math.min(one, other), Math.max(one, other)])
    const plan = fc.record({
      puts: fc.tuple(...values.map(() => times)),
      drains: fc.tuple(times, times),
      out: fc.shuffledSubarray(values, { minLength: 3 }),
      cut: fc.nat(5),
      finished: fc.nat(2),
      look: fc.option(times),
    })
    await fc.assert(
      fc.property(plan, ({ cut, drains, finished, look, out, puts }) => {
        const done = (
          process: string,
          operation: QueueOperation,
          [invoked = 0, at = 0]: ReadonlyArray<number>,
          result: QueueResult,
        ) => ({ process, operation, invoked, outcome: { _tag: "Ok", result, at } }) as const
        const taken = [out.slice(0, cut), out.slice(cut)].flatMap((own, drain) =>
          [
            ...own.map((value): QueueResult => ({ _tag: "DequeueOk", value })),
            ...drain < finished ? [{ _tag: "Empty" } as const] : [],
          ].map((result, index) => ({
            isContinued: index > 0,
            ...done(`d${drain}`, { _tag: "Dequeue" }, drains[drain] as ReadonlyArray<number>, result),
          }))
        )
        const history = [
          ...values.map((value, index) =>
            done(`p${value}`, { _tag: "Enqueue", value }, puts[index] as ReadonlyArray<number>, { _tag: "EnqueueOk" })
          ),
          ...taken,
          ...(look === null ? [] : [done("e", { _tag: "Dequeue" }, look, { _tag: "Empty" })]),
        ]
        const { verdict } = judge(searched, history)
        if (verdict === "consistent") yes++
        else no++
        expect(judge(queue(), history).verdict).toBe(verdict)
      }),
      reaching(2_000, { yes: 500, no: 500 }, () => ({ yes, no })),
    )
  })

  it("is rejected if a drain's result is unknown or malformed", () => {
    const lines = [...put(1), event(1, "invoke", "drain"), event(1, "info", "drain")]
    expect(errorOf(lines.join("\n"), "queue")).toContain(
      "line 3, column 1: the outcome of this :drain is unknown",
    )
    expect(errorOf([event(1, "invoke", "drain"), event(1, "ok", "drain", 3)].join("\n"), "queue")).toContain(
      "the value of :drain must be a list, not 3",
    )
  })
})

it("takes a written value from the completion if the invocation has none", () => {
  const history = (found: string) => writeThenRead("3", found).replace(":value 3", ":value nil")
  expect([verdict(history("3")), verdict(history("nil"))]).toEqual(["consistent", "inconsistent"])
})

it("names the value of a write's completion as ignored if it differs from the invocation's", () => {
  const ignored = (text: string) => readerOf(text, "register", { format: "jepsen" }).ignored.fields
  const history = writeThenRead("3", "3")
  expect([ignored(history), ignored(history.replace(":value 3", ":value 4"))]).toEqual([[], ["value of :ok"]])
})

it("accepts a negative balance only in a bank with overdrafts", () => {
  const history = read(
    writeThenRead("{:from 0 :to 1 :amount 5}", "{0 -4, 1 5}").replaceAll(":write", ":transfer"),
    "bank",
  )
  const verdicts = [{}, { overdrafts: true }]
    .map((settings) => judge(recordableObjects.bank.make({ initial: { 0: 1, 1: 0 }, ...settings }), history).verdict)
  expect(verdicts).toEqual(["inconsistent", "consistent"])
})

describe("a set's workload", () => {
  const history = (f: string, found: string) => writeThenRead("1", found).replaceAll(":write", f)

  it.each([":add", ":broadcast"])("adds with %s, and must return each member once", (f) => {
    const verdicts = ["[1]", "#{1}", "[]", "[1 1]"].map((found) => verdict(history(f, found), "grow-only-set"))
    expect(verdicts).toEqual(["consistent", "consistent", "inconsistent", "inconsistent"])
  })
})

it.each([
  ["consistent", ["1", "\"1\"", "[1 2]", "9007199254740992", "9007199254740993"]],
  ["inconsistent", ["[1 2]", "2", "[1 2]"]],
])("a workload of unique IDs is %s for %j", (expected, ids) => {
  const lines = ids.map((id) =>
    `{:process 0 :type :invoke :f :generate} {:process 0 :type :ok :f :generate :value ${id}}`
  )
  expect(verdict(lines.join("\n"), "id-generator")).toBe(expected)
})

describe("Jepsen's log", () => {
  it.each([
    ["INFO  jepsen.util - ", ""],
    ["INFO [2026-05-04 12:30:00,000] jepsen worker 2 - jepsen.print ", ""],
    ["INFO [2017-03-30 15:28:17,423] jepsen worker 2 - jepsen.util ", ""],
    ["2024-05-02 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ", ""],
    ["", "\t[:key-does-not-exist \"it isn't"],
    ["INFO  jepsen.util - ", "\t:timed-out"],
  ])("is parsed with the prefix %j and the suffix %j", (before, behind) => {
    const lines = [
      "0\t:invoke\t:write\t3",
      `0\t:ok\t:write\t3${behind}`,
      "1\t:invoke\t:read\tnil",
      "1\t:info\t:read\tindeterminate: \"no",
      "2\t:invoke\t:write\t4",
      `2\t:fail\t:write${behind}`,
    ].map((line) => before + line)
    const text = ["WARN something else - 1 :x", ...lines, ":nemesis\t:info\t:start\tnil"].join("\r\n")
    const operations = read(text, "register", { format: "jepsen-log" })
    expect(operations.map(({ outcome }) => outcome._tag)).toEqual(["Ok", "Unknown", "Failed"])
    expect(operations[0]?.operation).toEqual({ _tag: "Write", value: 3 })
  })
})
