import { Ajv2020 } from "ajv/dist/2020.js"
import { mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { traceLineJsonSchema } from "../../../../model-check/oracle/traces/trace-reader.ts"
import { traceResultJsonSchema } from "../../../../model-check/oracle/traces/trace-result.ts"
import { slow } from "../../../support/slow.ts"
import { root } from "../../touchstone.ts"
import { run as touchstone } from "../in-process.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-"))
const file = (name: string, ...lines: ReadonlyArray<unknown>): string => {
  const path = join(folder, name)
  writeFileSync(path, lines.map((line) => `${typeof line === "string" ? line : JSON.stringify(line)}\n`).join(""))
  return path
}
const prepare = { action: "rmPrepare", parameters: { rm: "rm1" }, time: "12:00" }
const early = [prepare, { action: "tmRcvPrepared" }, "", { action: "tmCommit" }]
const judge = (...args: ReadonlyArray<string>) => touchstone("judge", ...args, "--as", "tla/two-phase/3-rms")

describe("touchstone judge on traces", () => {
  it("exits with 0 for valid traces, and lists the actions that they never took", async () => {
    const [one, other] = [
      file("one.jsonl", prepare),
      file("other.jsonl", { action: "tmAbort" }, { action: "rmRcvAbort" }),
    ]
    const { status, stderr, stdout } = await judge(one, other)
    expect([status, stderr]).toEqual([0, ""])
    expect(stdout).toContain(`${one} is a behaviour of tla/two-phase/3-rms\n1 event,`)
    expect(stdout).toContain("\n\nNever seen: tmRcvPrepared, tmCommit, rmChooseToAbort, rmRcvCommit\n")
  })

  it("exits with 1 for an invalid trace, and lists the allowed steps", async () => {
    const { status, stdout } = await judge(file("early.jsonl", ...early), "--set", "rms=2")
    expect(status).toBe(1)
    expect(stdout).toContain([
      "No behaviour explains this event, if every step was logged:",
      "  tmCommit   (line 4)",
      "The earlier events are explained by:",
      "  1 rmPrepare(rm: rm1)",
    ].join("\n"))
    expect(stdout).toContain("The model allows instead:\n  tmAbort\n  rmPrepare(rm: rm2)\n")
    const unlogged = await judge(file("gaps.jsonl", ...early), "--set", "rms=2", "--unlogged", "2")
    expect([unlogged.status, unlogged.stdout]).toEqual([
      0,
      expect.stringContaining("if at most 2 steps were not logged"),
    ])
    const others = ["--unlogged", "2", "--unlogged-actions", "rmPrepare"]
    expect((await judge(file("others.jsonl", ...early), "--set", "rms=2", ...others)).status).toBe(1)
  })

  it("merges per-machine logs in the causal order of their messages", async () => {
    const manager = [{ action: "tmRcvPrepared", receives: ["yes"] }, { state: { tmPrepared: ["rm1"] } }]
    const logs = [file("manager.jsonl", ...manager), file("resource.jsonl", { ...prepare, sends: ["yes"] })]
    expect((await judge(...logs, "--merge")).status).toBe(0)
    const lost = file("lost.jsonl", { ...prepare, receives: ["no"], sends: ["yes"] })
    const never = file("never.jsonl", { action: "tmRcvPrepared", receives: ["yes"], sends: ["no"] })
    const { status, stderr } = await judge(never, lost, "--merge")
    expect([status, stderr]).toEqual([2, `touchstone: ${never}:1:1: yes is received before it can have been sent\n`])
  })

  slow("reads and prints JSON that matches the published schemas", async () => {
    for (
      const [name, schema] of Object.entries({
        "trace-result": traceResultJsonSchema(),
        "trace-line": traceLineJsonSchema(),
      })
    ) {
      await expect(`${JSON.stringify(schema, null, 2)}\n`).toMatchFileSnapshot(join(root, `docs/${name}.schema.json`))
    }
    const validate = new Ajv2020().compile(traceResultJsonSchema())
    const { stdout } = await judge(file("a.jsonl", prepare), file("b.jsonl", ...early), "--json")
    const results = stdout.trim().split("\n").map((line) => JSON.parse(line) as unknown)
    for (const result of results) expect([validate(result), validate.errors]).toEqual([true, null])
    expect(results).toMatchObject([
      { verdict: "consistent", events: 1 },
      { verdict: "inconsistent", explained: 2, nearest: [{ next: [{ line: 4, event: { action: "tmCommit" } }] }] },
    ])
    const line = new Ajv2020().compile(traceLineJsonSchema())
    expect(line(prepare)).toBe(true)
  })

  it("validates against a model exported by a file", async () => {
    const model = join(root, "test/model-check/fixtures/hello.ts/plainHello")
    const { status, stdout } = await touchstone("judge", file("hello.jsonl", { action: "a.call" }), "--as", model)
    expect([status, stdout]).toEqual([0, expect.stringContaining("is a behaviour of")])
    const faulty = join(root, "test/model-check/fixtures/throws.ts")
    const increment = { action: "increment" }
    const thrown = await touchstone("judge", file("thrown.jsonl", increment, increment, increment), "--as", faulty)
    expect([thrown.status, thrown.stderr]).toEqual([2, expect.stringContaining("increment threw: two is too many")])
  })

  slow("exits with 2 and gives the reason at a limit or on unreadable input", async () => {
    const far = file("far.jsonl", { state: { tmState: "committed", tmPrepared: [] } })
    const limited = await judge(far, "--unlogged", "50", "--set", "rms=9", "--max-seconds", "0.1")
    expect([limited.status, limited.stdout]).toEqual([2, expect.stringContaining("the time limit was reached")])
    const { stdout: json } = await judge(far, "--unlogged", "50", "--set", "rms=9", "--max-seconds", "0.1", "--json")
    expect(new Ajv2020().compile(traceResultJsonSchema())(JSON.parse(json))).toBe(true)
    expect(JSON.parse(json).unexplained).toMatchObject([{ file: far, line: 1 }])
    const bad = file("bad.jsonl", prepare, "", { action: "tmComit" })
    const { status, stderr, stdout } = await judge(bad)
    expect([status, stdout]).toEqual([2, ""])
    expect(stderr).toBe(`touchstone: ${bad}:3:11: unknown action tmComit; did you mean tmCommit?\n`)
  })

  it.each([
    [["two-phase"], "--as two-phase matches 10 models; name one: tla/two-phase/3-rms"],
    [["regster"], "unknown object or suite regster; did you mean register?"],
    [
      ["tla/two-phase/3-rms", "--unlogged-actions", "tmComit"],
      "--unlogged-actions: unknown action tmComit; did you",
    ],
    [
      ["tla/two-phase/3-rms", "--consistency", "causal"],
      "--consistency does not apply to --as tla/two-phase/3-rms, which checks a",
    ],
    [["register", "--merge"], "--merge does not apply to --as register, which checks a history. Each file is"],
  ])("reports a usage error for --as %j", async (args, message) => {
    const { status, stderr } = await touchstone("judge", "a.jsonl", "--as", ...args)
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)])
  })
})
