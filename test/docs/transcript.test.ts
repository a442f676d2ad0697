import { mkdtempSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { progressLine } from "../../model-check/report/reporters/progress.ts"
import { slow } from "../support/slow.ts"
import { agrees, patched, transcribe } from "./transcript.ts"

const stage = () => ({ folder: mkdtempSync(join(tmpdir(), "touchstone-")) })
const block = (info: string, ...lines: ReadonlyArray<string>): string => ["```" + info, ...lines, "```", ""].join("\n")

describe("the output shown in a transcript", () => {
  it("may differ only in measurements", () => {
    expect(agrees(["8 states, 1.50 s, 3 MiB"], "8 states, 0.02 s, 4.5 MiB\n")).toBe(true)
    expect(agrees(["8 states, 1.50 s, 3 MiB"], "9 states, 1.50 s, 3 MiB\n")).toBe(false)
    expect(agrees(["1,023 calls to model functions"], "7 calls to model functions")).toBe(true)
  })

  it("may omit lines at an ellipsis", () => {
    expect(agrees(["one", "…", "four"], "one\ntwo\nthree\nfour\n")).toBe(true)
    expect(agrees(["…", "two"], "one\ntwo\n")).toBe(true)
    expect(agrees(["one", "four"], "one\ntwo\nfour\n")).toBe(false)
    expect(agrees(["one"], "one\ntwo\n")).toBe(false)
  })
})

describe("a diff", () => {
  it("replaces lines that occur exactly once", () => {
    expect(patched("a\nb\nc\n", " a\n-b\n+B\n c")).toBe("a\nB\nc\n")
    expect(() => patched("a\na\n", "-a\n+b")).toThrow("exactly once")
    expect(() => patched("a\n", "-b\n+c")).toThrow("exactly once")
  })
})

// These start a POSIX shell.
slow("a document is unchanged if its outputs are accurate", async () => {
  const document = [
    "Some *prose*.\n\n",
    block("console", "$ mkdir in && cd in"),
    block("txt note.txt", "one", "two"),
    block("diff note.txt", " one", "-two", "+three"),
    block("console", "$ cat note.txt", "one", "three", "$ echo 1.25 s; false", "0.75 s"),
  ].join("\n")
  expect(await transcribe(document, stage())).toBe(document)
})

slow("a document is corrected if an output differs", async () => {
  const document = block("console", "$ echo yes", "no", "$ echo more", "…")
  expect(await transcribe(document, stage())).toBe(block("console", "$ echo yes", "yes", "$ echo more", "…"))
})

slow("a document does not depend on whether a check was slow enough to print its progress", async () => {
  const progress = {
    distinct: 1_234,
    generated: 5_678,
    depth: 3,
    queue: 9,
    userCalls: 1,
    memoryBytes: 1,
    seconds: 10,
  }
  const lines = [1, 7].map((chosen) =>
    progressLine("a/b", progress, { chosen, position: 1, notAsExpected: chosen - 1, seconds: 10 })
  )
  const document = block("console", `$ echo a; printf '%s\\n' '${lines.join("' '")}' >&2; echo b`, "a", "b")
  expect(await transcribe(document, stage())).toBe(document)
})

slow("a document may have its commands replaced, or trusted", async () => {
  const document = block("console", "$ install", "done", "$ wait", "waited")
  const instead = new Map([["install", "echo done"], ["wait", undefined]])
  expect(await transcribe(document, { ...stage(), instead })).toBe(document)
})

slow("a document fails if a command without shown output fails", async () => {
  await expect(transcribe(block("console", "$ exit 3"), stage())).rejects.toThrow("exit 3 ended with 3")
})
