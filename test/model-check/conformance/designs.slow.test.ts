import { describe, expect, it } from "vitest"
import { checkLock } from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"
import { handlerDesigns, lockDesigns, optimisticLockDesigns } from "./subjects/designs.ts"
import { Documents } from "./subjects/documents.ts"

describe.each([...lockDesigns, ...optimisticLockDesigns, ...handlerDesigns])("$name", ({ bugs, check, name }) => {
  it("passes", async () => {
    // With less, no execution of a semaphore has a pause.
    const effort = name.startsWith("a semaphore") ? 0.1 : 0.03
    expect((await check(undefined, { effort: all ? 1 : effort })).report).toMatch(/^\w+ (passed|holds)/)
  })

  it.each(Object.entries(bugs))("if it %s, violates %s", async (bug, expected) => {
    const { property, replay } = await check(bug)
    expect(property).toBe(expected)
    expect((await check(bug, { replay: replay! })).property).toBe(expected)
  })
})

// A rival arrives between the step down and the next call of `isHeld` only with a large budget for lost messages.
it.each(["a synchronous", "an asynchronous"])(
  "does not blame a holder with %s isHeld for stepping down",
  async (kind) => {
    const { check } = lockDesigns.find(({ name }) => name.startsWith(`a lock with ${kind} isHeld`))!
    const options = all ? {} : { effort: 0.15, without: ["late", "pause", "crash"] } as const
    expect((await check(undefined, options)).verdict).toBe("passed")
  },
)

describe("a store that keeps its data between executions", () => {
  it.each(["tryAcquire", "acquire"])("is named as the cause, with %s", async (method) => {
    const kept = new Documents<string>()
    const check = checkLock({
      remote: { ordered: true },
      sharedClient: false,
      lease: 1_000,
      store: () => kept,
      client: (db, id) => ({
        async [method]() {
          while (!await db.put("lock", id, { at: 0, ttl: 1_000 })) {
            if (method === "tryAcquire") return false
            await new Promise((resolve) => setTimeout(resolve, 300))
          }
          return true
        },
        release: () => db.delete("lock", id),
      }),
    })
    await expect(check).rejects.toMatchObject({
      reason: "unrepeatable",
      message: expect.stringContaining("must return a store without data"),
    })
  })
})
