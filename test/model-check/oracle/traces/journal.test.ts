import fs from "node:fs"
import { afterEach, expect, it, vi } from "vitest"
import { Journal } from "../../../../model-check/oracle/traces/journal.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { longTraces } from "../../../bench/long-traces.ts"
import { lower } from "../../../support/thresholds.ts"

lower({ BYTES_PER_EVENT: 2 ** 26, JOURNAL_PAGE_EVENTS: 2 })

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
  for (const value of values) {
    journal.append(value)
    journal.spill()
  }
  const read = vi.spyOn(fs, "readSync")
  expect([...journal]).toEqual(values)
  expect(read).toHaveBeenCalledTimes(pagesInFile)
  journal.close()
})

it("keeps its values in memory without Node's modules, as in a browser", () => {
  const journal = new Journal<string>()
  for (const value of values) journal.append(value)
  vi.spyOn(process, "getBuiltinModule").mockImplementation(fail)
  journal.spill()
  expect([...journal]).toEqual(values)
  journal.close()
})

it("closes and removes a file that cannot be removed while it is open", () => {
  const [open, close] = [vi.spyOn(fs, "openSync"), vi.spyOn(fs, "closeSync")]
  vi.spyOn(fs, "unlinkSync").mockImplementationOnce(fail)
  const journal = new Journal<string>()
  for (const value of values) journal.append(value)
  journal.spill()
  expect([...journal]).toEqual(values)
  journal.close()
  expect(close).toHaveBeenCalledTimes(open.mock.calls.length)
  expect(open.mock.calls.map(([path]) => fs.existsSync(path))).toEqual([false, false])
})

const { eventsOf, model } = longTraces["drifting clocks"]
const events = [1, 2].flatMap(eventsOf)

it("opens no file for a trace that fits in the window, or that is validated whole", () => {
  const open = vi.spyOn(fs, "openSync")
  const oracle = new Oracle(model())
  for (const event of events) expect(oracle.record(event).verdict).toBe("consistent")
  expect(new Oracle(model(), { bytes: 2 ** 27 }).judge(events).verdict).toBe("consistent")
  expect(open).not.toHaveBeenCalled()
})

it("keeps the times of a longer trace in a file without a name, and closes it at the next trace", () => {
  const oracle = new Oracle(model(), { bytes: 2 ** 27 })
  const [open, close] = [vi.spyOn(fs, "openSync"), vi.spyOn(fs, "closeSync")]
  for (const event of events) expect(oracle.record(event).verdict).toBe("consistent")
  expect(open).toHaveBeenCalledOnce()
  const [[path], { value: file }] = [open.mock.calls[0], open.mock.results[0]]
  expect(fs.existsSync(path)).toBe(false)
  expect(fs.fstatSync(file).size).toBeGreaterThan(0)
  oracle.begin()
  expect(close).toHaveBeenCalledExactlyOnceWith(file)
})
