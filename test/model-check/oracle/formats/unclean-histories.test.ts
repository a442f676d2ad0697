/**
 * Histories mangled by hand-editing, spreadsheets or disk corruption. Each is either parsed as intended, or rejected
 * with the line, the column and the cause.
 *
 * @module
 */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type HistoryFormat,
  HistoryReader,
  InvalidHistory,
  judge,
  judgeTransactions,
  type RecordableName,
  recordableObjects,
  TransactionReader,
  UnreadableHistory,
} from "../../../../model-check/oracle/index.ts"
import { models, replay } from "../../../support/replay.ts"
import { slowRows } from "../../../support/slow.ts"

const lines = [
  `{"process":"a","_tag":"Invoked","operation":{"_tag":"Write","value":"x {[, // y"}}`,
  `{"process":"b","_tag":"Invoked","operation":{"_tag":"Read"}}`,
  `{"process":"a","_tag":"Ok","result":{"_tag":"WriteOk"}}`,
  `{"process":"b","_tag":"Ok","result":{"_tag":"ReadOk","value":[1,{"a":null}]}}`,
]
const timed = [
  `{"process":"a","operation":{"_tag":"Write","value":1},"invoked":1797813596485950789,"outcome":{"_tag":"Failed","at":1797813596485950790}}`,
  `{"process":"b","operation":{"_tag":"Read"},"invoked":"1797813596485950791","outcome":{"_tag":"Ok","result":{"_tag":"ReadOk","value":null},"at":1797813596485950799}}`,
]

const read = (text: string, as: RecordableName = "register", format: HistoryFormat = "json-lines") => {
  const reader = new HistoryReader(as, { format })
  reader.readText(text)
  return reader.end()
}

describe("JSON Lines histories", () => {
  const expected = read(lines.join("\n"))

  it.each<[string, string]>([
    ["with the line ends of Windows, and a byte order mark", `\uFEFF${lines.join("\r\n")}\r\n`],
    ["with empty lines and spaces", `\n\n  ${lines.join("  \n\t\n  ")}`],
    ["as an array", `[${lines.join(",")}]`],
    ["as an array over many lines", JSON.stringify(lines.map((line) => JSON.parse(line) as unknown), null, 2)],
    ["each over many lines", lines.map((line) => JSON.stringify(JSON.parse(line), null, "\t")).join("\n")],
    ["with commas behind", lines.map((line) => `${line},`).join("\n")],
    ["in an array that ends with a comma", `[\n${lines.join(",\n")},\n]`],
    ["with commas that nothing comes after", lines.map((line) => line.replaceAll("}", " , }")).join("\n")],
    ["with comments", `# it's a test\n// "b\n${lines.join(" // }\n")}`],
    ["with a comment within", lines.join("\n").replace(`"_tag":"Ok"`, `// "what\n"_tag":"Ok"`)],
    ["as a JSON text sequence", lines.map((line) => `\x1E${line}\n`).join("")],
    [
      "with fields that a logger adds",
      lines.map((line) => `{"time":1797813596485950789,"level":"info",${line.slice(1)}`).join("\n"),
    ],
  ])("are read %s", (_, text) => {
    expect(read(text)).toEqual(expected)
  })

  it("may have times in nanoseconds, as numbers or strings", () => {
    expect(read(timed.join("\n"))).toMatchObject([
      { invoked: 0, outcome: { at: 1 } },
      { invoked: 2, outcome: { at: 10 } },
    ])
    const near = timed.join("\n").replace("1797813596485950791", "0.25").replace("1797813596485950799", "1.5")
    expect(() => read(near)).not.toThrow()
  })

  it("may have values beyond the safe integers", () => {
    const value = (number: string) =>
      lines.join("\n").replace(`"x {[, // y"`, number).replace(`[1,{"a":null}]`, "12345678901234567890")
    const verdict = (text: string) => judge(recordableObjects.register.make({}), read(text)).verdict
    expect(verdict(value("12345678901234567890"))).toBe("consistent")
    expect(verdict(value("12345678901234567891"))).toBe("inconsistent")
  })

  it.each<[string, string, string]>([
    [
      "a line that is cut off",
      `${lines[0]}\n${lines[1]?.slice(0, 20)}\n${lines[2]}`,
      "line 2, column 16: Unterminated string",
    ],
    [
      "a file that is cut off",
      `[${lines[0]},\n${lines[2]},`,
      "line 1, column 1: the list that starts here is not closed",
    ],
    ["another list", `[${lines[0]})`, "line 1, column 84: unmatched )"],
    ["a table", "process,operation\na,read", "line 1, column 1: Unexpected token 'p'"],
    [
      "quotation marks of a spreadsheet",
      `"${lines[1]?.replaceAll("\"", "\"\"")}"`,
      "line 1, column 1: an event must be an object with a _tag",
    ],
    [
      "quotation marks of a word processor",
      lines[1]?.replaceAll("\"", "”") ?? "",
      "line 1, column 2: Expected property name",
    ],
    ["a misspelt field", timed[0]?.replace("invoked", "invokd") ?? "", "unknown field invokd; did you mean invoked?"],
    [
      "a time in an unknown notation",
      timed[0]?.replace("1797813596485950789", `"Dec 21 03:46:00"`) ?? "",
      "line 1, column 65: a time must be a number",
    ],
    ...slowRows<[string, string, string]>([
      [
        "a number without end",
        `{"a":${"1".repeat(2 ** 24)}`,
        "line 1, column 1: the value that starts here has more than 16,777,216 characters",
      ],
    ]),
  ])("are rejected given %s", (_, text, message) => {
    expect(() => read(text)).toThrow(message)
  })
})

/** A valid sample of each format, with a function that parses and checks it. */
const samples: ReadonlyArray<readonly [text: string, judged: (text: string) => unknown]> = [
  ...[lines, timed].map((lines) =>
    [lines.join("\n"), (text: string) => judged(text, "register", "json-lines")] as const
  ),
  [
    `[{:process 0, :type :invoke, :f :add, :value #{1 :a "b\\n"}} ; a\n#jepsen.history.Op{:process 0, :type :ok, :f :add, :value #{1 :a "b\\n"}}\n{:process 1 :type :invoke :f :read}\n{:process 1 :type :ok :f :read :value [#{"b\\n" 1 :a}] :error {:at [a 1.5 \\c]}}]`,
    (text) => judged(text, "grow-only-set", "jepsen"),
  ],
  [
    `[{"process":0,"type":"invoke","f":"transfer","value":{"from":1,"to":2,"amount":3}},{"process":0,"type":"ok","f":"transfer","value":null}]`,
    (text) => judged(text, "bank", "jepsen"),
  ],
  [
    "INFO  jepsen.util - 0\t:invoke\t:acquire\tnil\n1\t:invoke\t:acquire\tnil\nINFO  jepsen.util - 0\t:ok\t:acquire\tnil\t\"?\n1\t:info\t:acquire\n",
    (text) => judged(text, "mutex", "jepsen-log"),
  ],
  [
    `{:process 0, :type :invoke, :f :txn, :value [[:append :x 1] [:r :y nil]]}\n{:process 0, :type :ok, :f :txn, :value [[:append :x 1] [:r :y [2 3]]]}\n{:process 1, :type :invoke, :f :txn, :value [[:w :z 1]]}`,
    (text) => transactions(text, "jepsen"),
  ],
  [
    `{"process":"a","steps":[{"_tag":"Append","key":"x","value":1},{"_tag":"Read","key":"y","value":null}],"invoked":1,"outcome":{"_tag":"Ok","at":2}}\n{"process":"b","steps":[{"_tag":"Write","key":"y","value":"v","revision":3}],"invoked":1,"outcome":{"_tag":"Unknown"}}`,
    (text) => transactions(text, "json-lines"),
  ],
]

const judged = (text: string, as: RecordableName, format: HistoryFormat): string =>
  judge(recordableObjects[as].make(as === "bank" ? { initial: { 1: 5 } } : {}), read(text, as, format), {
    milliseconds: 100,
  }).verdict

const transactions = (text: string, format: HistoryFormat): string => {
  const reader = new TransactionReader(format)
  reader.readText(text)
  try {
    return judgeTransactions("serializable", reader.end(), { milliseconds: 100 }).verdict
  } catch (error) {
    // Semantic errors, such as a value written twice, must map to a line too.
    if (error instanceof InvalidHistory) return String(reader.lines[error.index]?.toFixed())
    throw error
  }
}

/** A random corruption: part of the text is deleted, duplicated or replaced. */
const corruption = fc.record({
  at: fc.double({ min: 0, max: 1, noNaN: true }),
  length: fc.constantFrom(0, 1, 1, 2, 5, 30),
  becomes: fc.oneof(
    fc.constantFrom(
      "",
      "",
      "{",
      "}",
      "[",
      "]",
      "(",
      ")",
      "\"",
      "\\",
      "#",
      "#_",
      ";",
      ",",
      ":",
      "\n",
      "\r\n",
      "//",
      "nil",
      "null",
      "-",
      "9".repeat(30),
      "1e999",
      "__proto__",
      "\0",
      "\uD800",
      "\uFEFF",
    ),
    fc.string({ maxLength: 4 }),
    // Another part of the text.
    fc.double({ min: 0, max: 1, noNaN: true }),
  ),
})

/** The verdict on a text, or `refused` for a parse error with a valid position and a reason. Other errors propagate. */
const outcome = (text: string, judged: (text: string) => unknown): unknown => {
  try {
    return judged(text)
  } catch (error) {
    if (!(error instanceof UnreadableHistory)) throw error
    const { column, line, reason } = error
    const isPlace = line >= 1 && line <= text.split("\n").length && column >= 1
    return isPlace && /^\S.*\S$/s.test(reason) ? "refused" : error
  }
}

describe("a corrupted history", () => {
  it.each(samples)("gets a verdict or a parse error with a position: %#", async (sample, judged) => {
    expect(judged(sample)).toMatch(/^(in)?consistent$/)
    await fc.assert(
      fc.property(fc.array(corruption, { minLength: 1, maxLength: 4 }), (corruptions) => {
        const text = corruptions.reduce((text, { at, becomes, length }) => {
          const from = Math.floor(at * text.length)
          const other = typeof becomes === "string"
            ? becomes
            : text.slice(Math.floor(becomes * text.length)).slice(0, 40)
          return text.slice(0, from) + other + text.slice(from + length)
        }, sample)
        expect(outcome(text, judged)).toMatch(/^((in)?consistent|unknown|refused|\d+)$/)
      }),
      { ...replay, numRuns: models(200) },
    )
  })
})
