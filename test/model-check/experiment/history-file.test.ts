import { spawn } from "node:child_process"
import { once } from "node:events"
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, describe, expect, it } from "vitest"
import { HistoryFile, readHistory } from "../../../model-check/experiment/index.ts"
import { HistoryReader, judge } from "../../../model-check/oracle/index.ts"
import { register } from "../../../src/index.ts"
import { slow } from "../../support/slow.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-history-"))
afterAll(() => rmSync(folder, { recursive: true }))

let files = 0
/** A fresh path, at which no file exists yet. */
const newFile = (): string => join(folder, `${files++}.jsonl`)

slow("several processes record into one file, and a killed one leaves its operation pending", async () => {
  const path = newFile()
  const script = `
    import { HistoryFile } from ${
      JSON.stringify(new URL("../../../model-check/experiment/history-file.ts", import.meta.url))
    }
    const [path, name] = process.argv.slice(1)
    const history = new HistoryFile(path)
    for (let value = 0; value < 100; value++) await history.run(name, { _tag: "Write", value }, async () => ({ _tag: "WriteOk" }))
    if (name === "a") await history.run(name, { _tag: "Read" }, () => process.kill(process.pid, "SIGKILL"))
  `
  await Promise.all(["a", "b"].map((name) => {
    const child = spawn(process.execPath, ["--input-type=module-typescript", "-e", script, path, name], {
      stdio: "inherit",
    })
    return once(child, "exit")
  }))
  const { operations, torn } = readHistory(path)
  expect(torn).toBe(0)
  expect(operations).toHaveLength(201)
  expect(operations.filter(({ outcome }) => outcome._tag === "Unknown").map(({ operation }) => operation)).toEqual([{
    _tag: "Read",
  }])

  const reader = new HistoryReader("register")
  reader.readText(readFileSync(path, "utf8"))
  expect(reader.end()).toHaveLength(201)
})

describe("a torn write", () => {
  const whole = (): string => {
    const path = newFile()
    const history = new HistoryFile(path)
    history.record({ process: "a", _tag: "Invoked", operation: { _tag: "Write", value: { process: "a" } } })
    history.record({ process: "b", _tag: "Invoked", operation: { _tag: "Read" } })
    history.record({ process: "a", _tag: "Ok", result: { _tag: "WriteOk" } })
    history.close()
    return readFileSync(path, "utf8")
  }
  const [first = "", second = "", third = ""] = whole().split("\n")

  it("at any offset of the last line loses only that event", () => {
    for (let length = 0; length < third.length; length++) {
      const path = newFile()
      writeFileSync(path, `${first}\n${second}\n${third.slice(0, length)}`)
      const { operations, torn } = readHistory(path)
      expect(operations.map(({ outcome, process }) => [process, outcome._tag])).toEqual([
        ["a", "Unknown"],
        ["b", "Unknown"],
      ])
      expect(torn).toBe(length === 0 ? 0 : 1)
    }
  })

  it("in the last line is tolerated by the command's reader too", () => {
    for (let length = 1; length < third.length; length++) {
      const reader = new HistoryReader("register")
      reader.readText(`${first}\n${second}\n${third.slice(0, length)}`)
      expect(reader.end()).toHaveLength(2)
      expect(reader.torn).toBe(3)
    }
  })

  it("followed by another process's line loses only the torn event", () => {
    for (let length = 1; length < first.length; length++) {
      const path = newFile()
      writeFileSync(path, first.slice(0, length))
      appendFileSync(path, `${second}\n`)
      const { operations, torn } = readHistory(path)
      expect(operations).toMatchObject([{ process: "b", operation: { _tag: "Read" }, outcome: { _tag: "Unknown" } }])
      expect(torn).toBe(1)
    }
  })
})

it("rejects a malformed file, with the line number", () => {
  const path = newFile()
  writeFileSync(path, "hello\n")
  expect(() => readHistory(path)).toThrow("line 1, column 1")
  writeFileSync(path, "{\"process\":\"a\"}\n")
  expect(() => readHistory(path)).toThrow("line 1, column 1: an event must be an object with a _tag")
})

it("records a missing result as a valid line, which the checker reports as malformed", async () => {
  const path = newFile()
  const history = new HistoryFile(path)
  await history.run("a", { _tag: "Read" }, () => undefined)
  history.close()
  const verdict = judge(register(0), readHistory(path).operations)
  expect(verdict).toMatchObject({
    slip: { reason: "a result must be an object with a _tag (ReadOk, WriteOk), not null" },
  })
})

it("preserves big integers, and timestamps each event", () => {
  const path = newFile()
  const history = new HistoryFile(path)
  history.record({ process: "a", _tag: "Invoked", operation: { _tag: "Write", value: 2n ** 64n } })
  history.close()
  expect(readHistory(path).operations).toMatchObject([
    { operation: { value: 2n ** 64n }, milliseconds: { invoked: expect.any(Number) } },
  ])
})
