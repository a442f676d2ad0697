import { Ajv2020 } from "ajv/dist/2020.js"
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Readable } from "node:stream"
import { describe, expect, it, vi } from "vitest"
import { judgeResultJsonSchema, judgeResultsJsonSchema } from "../../../../model-check/cli/judge/judge-result.ts"
import { transactionLineJsonSchema } from "../../../../model-check/oracle/index.ts"
import { Transitions } from "../../../../src/history/transitions.ts"
import { slow } from "../../../support/slow.ts"
import { root } from "../../touchstone.ts"
import { run as touchstone } from "../in-process.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-"))
const file = (name: string, ...lines: ReadonlyArray<string>): string => {
  const path = join(folder, name)
  writeFileSync(path, lines.map((line) => `${line}\n`).join(""))
  return path
}
const event = (process: string, tag: string, more: object = {}) => JSON.stringify({ process, _tag: tag, ...more })
const write = [
  event("a", "Invoked", { operation: { _tag: "Write", value: 1 } }),
  event("a", "Ok", { result: { _tag: "WriteOk" } }),
]
const read = (value: number) => [
  event("b", "Invoked", { operation: { _tag: "Read" } }),
  event("b", "Ok", { result: { _tag: "ReadOk", value } }),
]

describe("touchstone judge", () => {
  it("exits with 0 for a consistent history", async () => {
    const good = file("good.jsonl", ...write, ...read(1))
    const { status, stderr, stdout } = await touchstone("judge", good, "--as", "register")
    expect([status, stderr]).toEqual([0, ""])
    expect(stdout).toContain(`${good} is linearizable as a register\n2 operations by 2 processes`)
  })

  it("counts the reading of a history in the printed time, but not in the seconds of --json", async () => {
    let now = 0
    function* slowly() {
      now += 5_000
      yield Buffer.from([...write, ...read(2)].join("\n"))
    }
    using _clock = vi.spyOn(performance, "now").mockImplementation(() => now)
    using _stdin = vi.spyOn(process, "stdin", "get").mockImplementation(() => Readable.from(slowly()) as never)
    expect((await touchstone("judge", "-", "--as", "register")).stdout).toContain("checked in 5.00 s")
    expect(JSON.parse((await touchstone("judge", "-", "--as", "register", "--json")).stdout).seconds).toBe(0)
  })

  it("shrinks a violation only if it prints the explanation", async () => {
    const bad = file("unshrunk.jsonl", ...write, ...read(2))
    using firstTrial = vi.spyOn(Transitions.prototype, "impossible")
    expect((await touchstone("judge", bad, bad, "--as", "register")).status).toBe(1)
    expect(firstTrial).not.toHaveBeenCalled()
    await touchstone("judge", bad, "--as", "register")
    expect(firstTrial).toHaveBeenCalled()
  })

  it("reads - from standard input, once", async () => {
    const input = Readable.from([Buffer.from([...write, ...read(2)].join("\n"))])
    const stdin = vi.spyOn(process, "stdin", "get").mockReturnValue(input as never)
    const { status, stdout } = await touchstone("judge", "-", "--as", "register").finally(() => stdin.mockRestore())
    expect([status, stdout]).toEqual([1, expect.stringContaining("- is not linearizable as a register")])
    expect((await touchstone("judge", "-", "-", "--as", "register")).stderr).toContain("can be read only once")
  })

  it.each([
    [
      "register",
      { process: 7, _tag: "Invoked", operation: { _tag: "Write", value: 1 } },
      { process: "7", _tag: "Ok", result: { _tag: "WriteOk" } },
    ],
    ["register", {
      process: 7,
      operation: { _tag: "Write", value: 1 },
      invoked: 1,
      outcome: { _tag: "Ok", at: 2, result: { _tag: "WriteOk" } },
    }],
    ["transactions", {
      process: 7,
      steps: [{ _tag: "Append", key: "x", value: 1 }],
      invoked: 1,
      outcome: { _tag: "Ok", at: 2 },
    }],
  ])("accepts numeric process IDs with --as %s", async (as, ...lines) => {
    const numbered = file("numbered.jsonl", ...lines.map((line) => JSON.stringify(line)))
    const { status, stdout } = await touchstone("judge", numbered, "--as", as, "--allow-empty")
    expect([status, stdout]).toEqual([
      0,
      expect.stringContaining(`\n1 ${as === "transactions" ? "transaction" : "operation"} by 1 process,`),
    ])
  })

  it.each([
    ["register", "jepsen", "{:process 0, :type :invoke, :f :write, :value 1}"],
    ["register", "jepsen", `{"process":0,"type":"invoke","f":"write","value":1}`],
    ["register", "jepsen-log", "INFO  jepsen.util - 0\t:invoke\t:write\t1"],
    ["transactions", "jepsen", "{:process 0, :type :invoke, :f :txn, :value [[:append :x 1]]}"],
    ["register", undefined, `{"process":0}`],
  ])("suggests a format only where it would work: %s, %s", async (as, format, line) => {
    const { status, stderr } = await touchstone("judge", file("history.txt", line), "--as", as)
    expect([status, /try --format (\S+)/.exec(stderr)?.[1]]).toEqual([2, format])
  })

  it("does not call transactions strictly serializable if their invocations are not recorded", async () => {
    const completions = file("completions.edn", "{:type :ok :value [[:append :a 1]]} {:type :ok :value [[:r :a nil]]}")
    const judged = ["judge", completions, "--as", "transactions"]
    expect((await touchstone(...judged)).status).toBe(0)
    const { status, stderr } = await touchstone(...judged, "--consistency", "strict-serializable")
    expect(status).toBe(2)
    expect(stderr).toContain("has no invocations, so its real-time order is unknown")
  })

  it("checks each key of a Jepsen history separately with --independent", async () => {
    const edn = (type: string, f: string, value: string) => `{:process 0, :type :${type}, :f :${f}, :value ${value}}`
    const keyed = file(
      "keyed.edn",
      ...[edn("invoke", "write", "[3 1]"), edn("ok", "write", "[3 1]")],
      ...[edn("invoke", "read", "[4 nil]"), edn("ok", "read", "[4 nil]")],
    )
    const judged = ["judge", keyed, "--as", "register", "--independent"]
    expect((await touchstone(...judged, "--format", "jepsen")).stdout).toContain("is linearizable as a register")
    // The format is inferred from the extension.
    expect((await touchstone(...judged)).stdout).toContain("is linearizable as a register")
    expect((await touchstone(...judged, "--format", "json-lines")).stderr).toContain(
      "try --format jepsen",
    )
  })

  it("exits with 1 for an inconsistent history, explains it, and draws its timeline", async () => {
    const stale = file("stale.jsonl", "", ...write, ...read(0))
    const page = join(folder, "stale.html")
    const { status, stdout } = await touchstone(
      "judge",
      stale,
      "--as",
      "register",
      "--set",
      "initial=0",
      "--html",
      page,
    )
    expect(status).toBe(1)
    expect(stdout).toContain("a  Write 1 → ok   (line 2)\n  b  Read → 0   (line 4)\n")
    expect(readFileSync(page, "utf8")).toContain("<svg")
    const weaker = await touchstone(
      "judge",
      stale,
      "--as",
      "register",
      "--set",
      "initial=0",
      "--consistency",
      "sequential",
    )
    expect(weaker.status).toBe(0)
  })

  it("prints JSON of the published schema", async ({ expect }) => {
    const published = join(root, "docs/judge-result.schema.json")
    await expect(`${JSON.stringify(judgeResultJsonSchema(), null, 2)}\n`).toMatchFileSnapshot(published)
    const validate = new Ajv2020().compile(judgeResultJsonSchema())
    const results = await Promise.all([[...write, ...read(1)], [...write, ...read(2)]].map(async (lines, index) => {
      const { stdout } = await touchstone("judge", file(`json-${index}.jsonl`, ...lines), "--as", "register", "--json")
      return JSON.parse(stdout) as unknown
    }))
    for (const result of results) expect([validate(result), validate.errors]).toEqual([true, null])
    expect(results).toMatchObject([
      { verdict: "consistent" },
      { verdict: "inconsistent", core: [{ line: 3, process: "b" }] },
    ])
  })

  it("accepts EDN keywords in --set", async () => {
    const lines = ["{:process 0, :type :invoke, :f :read}", "{:process 0, :type :ok, :f :read, :value :a}"]
    const judged = ["judge", file("keyword.edn", ...lines), "--as", "register", "--format", "jepsen", "--set"]
    expect((await touchstone(...judged, "initial=:a")).status).toBe(0)
    expect((await touchstone(...judged, "initial=a")).status).toBe(1)
  })

  it("checks several histories, printing one line each and the totals", async ({ expect }) => {
    const files = [
      file("m1.jsonl", ...write, ...read(1)),
      file("m2.jsonl", ...write, ...read(2)),
      file("m3.jsonl", "{"),
    ]
    const [good = "", wrong = "", broken = ""] = files
    const { status, stdout } = await touchstone("judge", ...files, "--as", "register")
    expect(status).toBe(2)
    expect(stdout.replace(/checked in .* s/, "checked in 0 s").split("\n")).toEqual([
      `${good} is linearizable as a register`,
      `${wrong} is not linearizable as a register`,
      `${broken}:1:2: Expected property name or '}'`,
      "",
      "3 histories: 1 is linearizable as a register, 1 not, 1 unreadable",
      "checked in 0 s",
      expect.stringMatching(/separate history.*join them.*--order time/),
      "To see why a history is rejected, run the command on that file alone.",
      "",
    ])
    const published = join(root, "docs/judge-results.schema.json")
    await expect(`${JSON.stringify(judgeResultsJsonSchema(), null, 2)}\n`).toMatchFileSnapshot(published)
    const validate = new Ajv2020().compile(judgeResultsJsonSchema())
    const json = await touchstone("judge", ...files, "--as", "register", "--json")
    const results = json.stdout.trim().split("\n").map((line) => JSON.parse(line) as unknown)
    for (const result of results) expect([validate(result), validate.errors]).toEqual([true, null])
    expect(results).toMatchObject([
      { file: good, verdict: "consistent" },
      { file: wrong, verdict: "inconsistent" },
      { file: broken, unreadable: expect.stringContaining("m3.jsonl:1:2") as string },
      { files: 3, consistent: 1, inconsistent: 1, unknown: 0, unanswered: 0, unreadable: 1 },
    ])
    expect((await touchstone("judge", ...files, "--as", "register", "--html", "x.html")).stderr)
      .toContain("--html requires a single history, but 3 were given")
  })

  it("checks transactions in JSON and in Elle's format", async ({ expect }) => {
    const elle = file(
      "elle.edn",
      "{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}",
      "{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:append :x 2]]}",
      "{:process 0, :type :ok, :f :txn, :value [[:r :x nil] [:append :y 1]]}",
      "{:process 1, :type :ok, :f :txn, :value [[:r :y []] [:append :x 2]]}",
    )
    const page = join(folder, "elle.html")
    const judged = ["judge", elle, "--as", "transactions", "--format", "jepsen"]
    const { status, stdout } = await touchstone(...judged, "--html", page)
    expect(status).toBe(1)
    expect(stdout).toContain(`${elle} is not serializable\n2 transactions by 2 processes`)
    expect(stdout).toContain("write skew (G2): T0 read x without 2")
    expect(stdout).toContain("  T1  1  read [] from y, append 2 to x   (line 2)")
    expect(readFileSync(page, "utf8")).toContain("write skew (G2)")
    expect((await touchstone(...judged, "--consistency", "snapshot-isolation")).status).toBe(0)
    expect((await touchstone(...judged, "--consistency", "linearizable")).stderr)
      .toContain(
        "--consistency linearizable does not apply to --as transactions, which checks a history of transactions",
      )

    const step = (_tag: string, value: unknown) => ({ _tag, key: "x", value })
    const lines = (seen: number) =>
      [
        { process: "a", steps: [step("Write", 1)], invoked: 1, outcome: { _tag: "Ok", at: "2.5" } },
        { process: "b", steps: [step("Read", seen)], invoked: 3, outcome: { _tag: "Ok", at: 4 }, node: "n1" },
      ].map((line) => JSON.stringify(line))
    const published = join(root, "docs/transaction-line.schema.json")
    await expect(`${JSON.stringify(transactionLineJsonSchema(), null, 2)}\n`).toMatchFileSnapshot(published)
    const accepts = new Ajv2020().compile(transactionLineJsonSchema())
    expect(lines(1).map((line) => accepts(JSON.parse(line)))).toEqual([true, true])
    const json = await touchstone("judge", file("t.jsonl", ...lines(2)), "--as", "transactions", "--json")
    expect(JSON.parse(json.stdout)).toMatchObject({
      as: "transactions",
      verdict: "inconsistent",
      anomalies: [{ name: "garbage read", lines: [2] }],
    })
  })

  slow("exits with 2 when a limit is reached", async () => {
    const many = Array.from(
      { length: 40 },
      (_, value) => event(`p${value}`, "Invoked", { operation: { _tag: "Add", amount: 2 * 2 ** value } }),
    )
    const responses = many.map((_, value) => event(`p${value}`, "Unknown", {}))
    // Each subset of the additions has its own sum, and none of those is odd.
    const hard = file(
      "hard.jsonl",
      ...many,
      ...responses,
      event("q", "Invoked", { operation: { _tag: "Read" } }),
      event("q", "Ok", { result: { _tag: "ReadOk", value: 1 } }),
    )
    const { status, stdout } = await touchstone("judge", hard, "--as", "counter", "--max-seconds", "0.2")
    expect(status).toBe(2)
    expect(stdout).toContain("the time limit was reached")
  })

  it.each([
    [["{"], ["--as", "register"], "bad.jsonl:1:2: "],
    [
      [...write, "", write[1] ?? ""],
      ["--as", "register"],
      "bad.jsonl:4:1: a gets the outcome Ok, but has no pending operation",
    ],
    [[], ["--as", "register"], "bad.jsonl:1:1: no operations found"],
    [
      write,
      ["--as", "register", "--set", "inital=0"],
      "--set for --as register: unknown setting inital; expected one of: initial",
    ],
    [write, ["--as", "semaphore"], "--set for --as semaphore: Missing key at [\"permits\"]"],
    [
      [...write, ...read(1)],
      ["--as", "register", "--html", "/nowhere/at-all.html"],
      "its folder /nowhere does not exist",
    ],
  ])("exits with 2 and explains invalid input: %#", async (lines, args, message) => {
    const bad = join(mkdtempSync(join(tmpdir(), "touchstone-")), "bad.jsonl")
    writeFileSync(bad, lines.map((line) => `${line}\n`).join(""))
    const { status, stderr, stdout } = await touchstone("judge", bad, ...args)
    expect([status, stdout]).toEqual([2, ""])
    expect(stderr).toContain(message)
    expect(stderr).not.toContain("    at ")
  })

  it("passes a history without a completed read only with --allow-empty", async () => {
    const steps = [{ _tag: "Append", key: "x", value: 1 }]
    const appends = JSON.stringify({ process: "a", steps, invoked: 0, outcome: { _tag: "Ok", at: 1 } })
    for (const [as, ...lines] of [["register", ...write, read(1)[0]], ["transactions", appends]]) {
      const command = ["judge", file("unread.jsonl", ...lines), "--as", as]
      expect(await touchstone(...command)).toMatchObject({
        status: 2,
        stderr: expect.stringContaining("no read completed"),
      })
      expect((await touchstone(...command, "--allow-empty")).status).toBe(0)
    }
  })

  it.each([
    ["--stale-time 1 --as register --consistency causal", "--consistency causal"],
    ["--stale-time 1 --as queue", "--as queue"],
    ["--stale-versions 2 --as mutex", "--as mutex"],
    ["--read-nil unknown --as register", "--format json-lines"],
    ["--failed-cas different --as register --format jepsen", "--as register"],
  ])("rejects a flag that would have no effect: %s", async (line, subject) => {
    const flags = line.split(" ")
    const { status, stderr } = await touchstone("judge", file("any.jsonl", ...write), ...flags)
    expect([status, stderr]).toEqual([2, expect.stringContaining(`${flags[0]} does not apply to ${subject}`)])
  })

  it("measures --stale-time in the times of the events, rather than in lines", async () => {
    const times = [0, 10, 500, 510]
    const lines = [...write, ...read(0)].map((line, at) => JSON.stringify({ ...JSON.parse(line), time: times[at] }))
    const command = ["judge", file("stale.jsonl", ...lines), "--as", "register", "--set", "initial=0", "--stale-time"]
    expect((await touchstone(...command, "100")).status).toBe(1)
    expect((await touchstone(...command, "600")).status).toBe(0)
  })

  it.each([{}, { time: 0 }])("names the flag with which --stale-time needs no times: %j", async (first) => {
    const untimed = file("untimed.jsonl", JSON.stringify({ ...JSON.parse(write[0]), ...first }), write[1], ...read(0))
    const command = ["judge", untimed, "--as", "register", "--set", "initial=0", "--stale-time", "100"]
    expect(await touchstone(...command)).toMatchObject({ status: 2, stderr: expect.stringContaining("--order lines") })
    expect((await touchstone(...command, "--order", "lines")).status).toBe(0)
  })

  it("exits with 2 if no operation completed, unless --allow-empty is set", async () => {
    const open = file("open.jsonl", write[0])
    const { status, stderr } = await touchstone("judge", open, "--as", "register")
    expect([status, stderr]).toEqual([
      2,
      `touchstone: ${open}: the only recorded operation did not complete, so the check is vacuous; pass --allow-empty to accept it\n`,
    ])
    // It does not count as unreadable.
    const both = await touchstone("judge", open, open, "--as", "register")
    expect([both.status, both.stdout]).toEqual([
      2,
      expect.stringContaining("0 are linearizable as a register, 2 vacuous\n"),
    ])
    const json = await touchstone("judge", open, open, "--as", "register", "--json")
    expect(json.stdout.trim().split("\n").map((line) => JSON.parse(line) as unknown)).toMatchObject([
      { file: open, unanswered: expect.stringContaining("did not complete") as string },
      { file: open },
      { files: 2, unanswered: 2, unreadable: 0 },
    ])
    for (const vacuous of [open, file("empty.jsonl")]) {
      expect((await touchstone("judge", vacuous, "--as", "register", "--allow-empty")).status).toBe(0)
    }
  })

  it("exits with 2 if a result names an unknown backend", async () => {
    const chosen = file(
      "chosen.jsonl",
      event("a", "Invoked", { operation: { _tag: "Choose" } }),
      event("a", "Ok", { result: { _tag: "ChooseOk", backend: "b2" } }),
    )
    const { status, stderr } = await touchstone("judge", chosen, "--as", "backend-pool", "--set", "healthy=[\"b1\"]")
    expect([status, stderr]).toEqual([
      2,
      `touchstone: ${chosen}:1:1: b2 is not one of b1; either the recording or the result is wrong\n`,
    ])
  })

  it("exits with 2 for a missing file", async () => {
    const { status, stderr } = await touchstone("judge", "nowhere.jsonl", "--as", "register")
    expect([status, stderr]).toEqual([2, "touchstone: nowhere.jsonl: no such file\n"])
  })
})
