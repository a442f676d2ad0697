import fs from "node:fs"
import { afterEach, expect, it, vi } from "vitest"
import { Journal } from "../../../../model-check/oracle/traces/journal.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { longTraces } from "../../../bench/long-traces.ts"
import { lower } from "../../../support/thresholds.ts"

lower({ JOURNAL_PAGE_EVENTS: 2 })

afterEach(() => void vi.restoreAllMocks())

const values = ["a", "ü", "😀", "\ud800", "\n", "f", "g"]

const fail = (): never => {
  throw new Error("ENOSPC")
}

it.each<readonly [string, number, () => unknown]>([
  ["every write succeeds", 3, () => {}],
  ["no file can be opened", 0, () => vi.spyOn(fs, "openSync").mockImplementation(fail)],
  ["a write fails", 2, () => vi.spyOn(fs, "writeSync").mockImplementationOnce(fail)],
  ["a write is partial", 2, () => vi.spyOn(fs, "writeSync").mockReturnValueOnce(1)],
])("returns its values in order if %s", (_, pagesInFile, arrange) => {
  arrange()
  const journal = new Journal<string>()
  for (const value of values) journal.append(value)
  const read = vi.spyOn(fs, "readSync")
  expect([...journal]).toEqual(values)
  expect(read).toHaveBeenCalledTimes(pagesInFile)
  journal.close()
})

it("keeps the times of a trace in a file without a name, and closes it at the next trace", () => {
  const { eventsOf, model } = longTraces["drifting clocks"]
  const oracle = new Oracle(model())
  const [open, close] = [vi.spyOn(fs, "openSync"), vi.spyOn(fs, "closeSync")]
  expect(oracle.recordAll([1, 2].flatMap(eventsOf)).verdict).toBe("consistent")
  expect(open).toHaveBeenCalledOnce()
  const [[path], { value: file }] = [open.mock.calls[0], open.mock.results[0]]
  expect(fs.existsSync(path)).toBe(false)
  expect(fs.fstatSync(file).size).toBeGreaterThan(0)
  oracle.begin()
  expect(close).toHaveBeenCalledExactlyOnceWith(file)
})
