import { Mutex } from "async-mutex"
import { expect, it, onTestFinished, vi } from "vitest"
import { assertLock, checkLock, checkOutbox } from "../../../model-check/conformance/index.ts"
import { runKit } from "../../../model-check/conformance/kit/kit.ts"
import { settingsOf } from "../../../model-check/conformance/kit/options.ts"
import { attempt } from "../../../model-check/conformance/kit/outcome.ts"
import { Documents } from "./subjects/documents.ts"

const QUICK = { effort: 0.02 }
const KIT = { name: "checkSize", properties: {}, faults: [], cases: {}, limits: ["Sizes are small."], reference: "" }

/** A correct lock that runs some code after a refusal. */
const lock = (onRefusal: () => void) => ({
  sharedClient: false,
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
    report: expect.stringMatching(/ReferenceError: logger is not defined at .*caveats.slow.test.ts:\d+/),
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

it.each([
  ["a TypeError of the engine", () => Object(null).info("taken"), /but a method fails with a TypeError of the engine/],
  ["an expectation", () => expect("taken").toBe("free"), /but an expectation of the test fails[^]*AssertionError/],
])("%s is no way to refuse", async (_, onRefusal, report) => {
  expect(await checkLock(lock(onRefusal), QUICK))
    .toMatchObject({ verdict: "incomplete", isSuspect: true, report: expect.stringMatching(report) })
})

it("a program's own TypeError is a warning, which a passing assertion prints", async () => {
  const emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => {})
  onTestFinished(() => emitWarning.mockRestore())
  const { report, warnings } = await assertLock(lock(() => Promise.reject(new TypeError("taken"))), QUICK)
  expect(warnings).toMatchObject([{ kind: "programmingError", error: expect.any(TypeError) }])
  expect(report).toContain(`warning: ${warnings![0].message}`)
  expect(emitWarning.mock.calls).toEqual([[warnings![0].message, "SimulationWarning"]])
})

it("a pass reports the errors that need no fault", async () => {
  const refuse = () => Promise.reject(new Error(`taken at ${Date.now()}`))
  const { errors, report, warnings } = await checkLock(lock(refuse), QUICK)
  expect([errors?.length, warnings]).toEqual([1, undefined])
  expect(report).toMatch(/errors without any fault:\n {4}Error: taken at \d+ \(\d+ executions\)/)
})

it.each([[1, undefined], [2, ["duplicateEvent"]]] as const)(
  "%i relays without a lock get the warnings %s",
  async (relays, kinds) => {
    const { errors, property, warnings } = await checkOutbox({
      relays,
      store: () => {
        const isSent: Record<string, boolean> = {}
        return { set: async (order: string, sent: boolean) => isSent[order] = sent, all: async () => isSent }
      },
      service: (db) => (order) => db.set(order, false),
      relay: (db, publish) => async () => {
        for (const [order, isSent] of Object.entries(await db.all())) {
          if (!isSent) await publish(order).then(() => db.set(order, true))
        }
      },
      committed: async (db) => Object.keys(await db.all()),
    }, QUICK)
    expect([property, errors, warnings?.map(({ kind }) => kind)]).toEqual([undefined, undefined, kinds])
    expect(JSON.stringify(warnings ?? [])).not.toContain("SKIP LOCKED")
  },
)

it("an in-process lock does not exclude other programs, but passes as the store", async () => {
  const client = (mutex: Mutex) => ({ withLock: (section: any) => mutex.runExclusive(section) })
  await expect(checkLock({ sharedClient: true, store: () => ({}), client: () => client(new Mutex()) }, QUICK))
    .resolves.toMatchObject({ property: "mutualExclusion", report: expect.stringContaining("belongs in store") })
  await assertLock({ sharedClient: false, store: () => new Mutex(), inProcess: true, client }, QUICK)
})

it("a client may use a setImmediate that was saved earlier", async () => {
  const saved = setImmediate
  let calls = 0
  await assertLock(lock(() => new Promise((resolve) => saved(resolve)).then(() => void calls++)), QUICK)
  expect(calls).toBeGreaterThan(0)
})

it("the address of another server is rejected without its password", () =>
  expect(
    checkLock({ sharedClient: false, store: () => "mysql://me:secret@127.0.0.1", client: () => ({ withLock() {} }) }),
  ).rejects
    .toThrow(
      /^store returns a text or URL that does not start with postgres:\/\/ or redis:\/\/; return a client or a fake$/,
    ))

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
  expect(result.report).toMatch(/limits:\n {4}Sizes are small.\n {2}assumptions:\n {4}Concurrent calls of db/)
})
