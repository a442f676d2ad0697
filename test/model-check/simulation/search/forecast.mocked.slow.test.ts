import { expect, it, vi } from "vitest"
import { simulate } from "../../../../model-check/simulation/index.ts"

const clocks = vi.hoisted(() => ({ cpu: 0, real: 0 }))

vi.mock(import("../../../../model-check/simulation/base/event-loop.ts"), async (importOriginal) => ({
  ...await importOriginal(),
  cpuTime: () => clocks.cpu,
  realTime: () => clocks.real,
}))

/** Its 252 executions take 50 s of CPU time. The machine gives half of a processor to those that are loaded. */
const searching = (isLoaded: (execution: number) => boolean) => {
  let executions = 0
  return simulate((world) => {
    const db = world.remote("db", { write: async () => {} })
    for (const name of "ab") world.process(name, () => db.write().then(() => db.write()))
    return () => {
      clocks.cpu += 200
      clocks.real += isLoaded(executions++) ? 400 : 200
    }
  })
}

it("finishes a search that a passing load has slowed down", async () => {
  const result = await searching((execution) => execution > 150 && execution < 165)
  expect(result).toMatchObject({ verdict: "holds", executions: 252 })
})

it("gives up under a lasting load", async () => {
  expect((await searching(() => true)).reason).toContain("add { isolated: true }")
})

it("finishes a search whose simplest schedules are its longest", async () => {
  const result = await simulate((world) => {
    let isHeld = false
    const db = world.remote("db", {
      tryLock: async () => !isHeld && (isHeld = true),
      write: async () => {},
      unlock: async () => void (isHeld = false),
    })
    for (const name of "ab") {
      world.process(name, async () => {
        if (await db.tryLock()) await db.write().then(() => db.write()).then(() => db.unlock())
      })
    }
    return () => {
      clocks.cpu += 110
      clocks.real += 110
    }
  })
  expect(result).toMatchObject({ verdict: "holds", executions: 492 })
})
