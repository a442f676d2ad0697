// The scenarios of replay-tokens.jsonl. Each notes what happens.
import { randomInt, randomUUID } from "node:crypto"
import { setTimeout as sleep } from "node:timers/promises"

export { fibers, handler, jobs, lease } from "../0.18.0/scenarios.mjs"

export const jitter = (note) => (world) => {
  let count = 0
  const db = world.remote("db", { get: async () => count, set: async (next) => (count = next) })
  for (const name of ["a", "b"]) {
    world.process(name, async () => {
      await sleep(Math.random() * 100)
      note(`${name} ${randomUUID()} ${randomInt(1_000)} at ${performance.now()}`)
      await db.set(await db.get() + 1)
    })
  }
  return () => count === 2
}

export const deposits = (note) => (world) => {
  let total = 0
  const [first] = world.cluster("n", 2, ({ id, peers }) => ({
    add: () => void note(`${id} has ${++total}`),
    deposit: () => peers[1].add(),
  }))
  world.process("a", () => first.local.deposit())
  return () => total === 1
}
