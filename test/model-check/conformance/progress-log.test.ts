import { expect, it, onTestFinished, vi } from "vitest"
import { KitRun } from "../../../model-check/conformance/kit/kit.ts"
import { settingsOf } from "../../../model-check/conformance/kit/options.ts"
import { ProgressLog } from "../../../model-check/conformance/kit/progress-log.ts"

const KIT = { name: "checkSize", properties: {}, faults: [], cases: {}, reference: "" }

/** The lines of a kit whose second search fails. */
const logged = async (progress?: ProgressLog) => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  const run = new KitRun(KIT, settingsOf(KIT.name), progress)
  for (const fails of [false, true]) {
    await run.search(
      (world) => void world.process("a", () => fails && world.fail("size", "too large")),
      { search: "swarm", maxTotalSteps: 2 },
    )
  }
  return write.mock.calls.map(([line]) => String(line).replace(/\d+ s:/, "N s:"))
}

it("says how much of its budget a search has used, and when it is shrinking a violation", async () => {
  expect(await logged(new ProgressLog(KIT.name, 0))).toEqual([
    "checkSize after N s: search 1 has taken 0 steps of 2\n",
    "checkSize after N s: search 1 has taken 1 step of 2\n",
    "checkSize after N s: search 2 has taken 0 steps of 2\n",
    "checkSize after N s: search 2 has found a violation, and is shrinking it\n",
  ])
})

it("writes nothing before its interval has passed", async () => {
  expect(await logged(new ProgressLog(KIT.name, Infinity))).toEqual([])
})
