import { expect, it, onTestFinished, vi } from "vitest"
import { assertLock, checkLock } from "../../../../model-check/testing/conformance/index.ts"
import { runKit } from "../../../../model-check/testing/conformance/kit.ts"
import { settingsOf } from "../../../../model-check/testing/conformance/options.ts"
import { attempt } from "../../../../model-check/testing/conformance/outcome.ts"
import { Documents } from "./subjects/documents.ts"

const QUICK = { effort: 0.02 }
const KIT = { name: "checkSize", properties: {}, faults: [], cases: {}, limits: ["Sizes are small."], reference: "" }

/** A correct lock that runs some code after a refusal. */
const lock = (onRefusal: () => void) => ({
  store: () => new Documents<string>(),
  client: (db: Documents<string>, id: string) => ({
    tryAcquire: async () => await db.put("lock", id, { at: 0 }) || onRefusal(),
    release: () => db.delete("lock"),
  }),
})

it("a ReferenceError violates noUncaughtError, although a method may refuse by throwing", async () => {
  // @ts-expect-error The name is not defined.
  expect(await checkLock(lock(() => logger.info("taken")), QUICK)).toMatchObject({
    property: "noUncaughtError",
    report: expect.stringMatching(/ReferenceError: logger is not defined at .*caveats.test.ts:\d+/),
  })
})

it("a ReferenceError is not hidden by an earlier TypeError", async () => {
  const { property } = await runKit(KIT, settingsOf("checkSize"), {
    scenario: (world) =>
      world.process("a", async () => {
        for (const error of [new TypeError("bad input"), new ReferenceError("logger is not defined")]) {
          await attempt(() => Promise.reject(error))
        }
      }),
    options: {},
    workloads: "one",
  })
  expect(property).toBe("noUncaughtError")
})

it("a TypeError is a warning, which a passing assertion prints", async () => {
  const emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => {})
  onTestFinished(() => emitWarning.mockRestore())
  const { report, warnings } = await assertLock(lock(() => Object(null).info("taken")), QUICK)
  expect(warnings).toMatchObject([{ kind: "programmingError", error: expect.any(TypeError) }])
  expect(report).toContain(`warning: ${warnings![0].message}`)
  expect(emitWarning.mock.calls).toEqual([[warnings![0].message, "SimulationWarning"]])
})

it("a pass has the kit's limits, and only those assumptions that its user can lift", async () => {
  const result = await runKit(KIT, settingsOf("checkSize"), {
    scenario: (world) => {
      const db = world.remote("db", new Documents())
      world.remote("unused", new Documents())
      world.process("a", () => Promise.all([db.get("x"), db.get("y")]))
    },
    options: { faults: { pause: 1 } },
    workloads: "one",
  })
  expect(result).toMatchObject({
    limits: [...KIT.limits, expect.stringContaining("Virtual time does not reach")],
    assumptions: [expect.stringContaining("stay in order")],
  })
  expect(result.warnings).toBeUndefined()
  expect(result.report).toMatch(/limits:\n {4}Sizes are small.\n.*\n {2}assumptions:\n {4}Concurrent calls of db/)
})
