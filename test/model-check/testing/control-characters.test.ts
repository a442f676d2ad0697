import { expect, it } from "vitest"
import { checkLock } from "../../../model-check/conformance/index.ts"
import { NotAsExpected } from "../../../model-check/report/outcome/not-as-expected.ts"
import { invalid } from "../../../model-check/simulation/base/simulation-error.ts"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"

const CLEAR = "\u001b[2J\r"

const fail = (): never => {
  throw new Error(CLEAR)
}
const failing: Scenario = (world) => {
  const db = world.remote("db", { get: async () => fail() })
  world.process("a", () => db.get())
}

it.each<[string, () => Promise<string>]>([
  ["the report of a simulation", async () => (await simulate(failing)).report],
  ["its schedule", async () => (await simulate(failing)).schedule!.join("\n")],
  ["the report of a kit", async () => {
    const client = () => ({ tryAcquire: fail, release: fail })
    return (await checkLock({ store: () => ({ get: async () => 0 }), client }, { effort: 0.02 })).report
  }],
  ["a simulation error", async () => invalid(CLEAR).message],
  ["a failed assertion", async () => new NotAsExpected({ message: CLEAR }).message],
])("%s shows control characters as text", async (_, textOf) => {
  const text = await textOf()
  expect(text).toContain("\\u001b[2J")
  expect(text.replaceAll("\n", "")).not.toMatch(/\p{Cc}/u)
})
