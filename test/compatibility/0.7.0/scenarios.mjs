// The scenarios of replay-tokens.jsonl. Each notes what happens, and fails its final check.
import { setTimeout as sleep } from "node:timers/promises"

const outcome = (note, name, promise) =>
  promise.then((value) => note(`${name}: ${value.status ?? value}`), (error) => note(`${name}: ${error.name}`))

export const slowMethod = (note) => (world) => {
  const db = world.remote("db", { work: async (name) => (note(`${name} at ${world.now}`), await sleep(5), Date.now() % 1e6) })
  for (const name of ["a", "b"]) {
    world.process(name, async () => {
      const timer = setTimeout(note, 80_000, "timeout")
      await Promise.all([outcome(note, name, db.work(name)), outcome(note, name, db.work(name))])
      clearTimeout(timer)
    }, { restart: true })
  }
  return () => false
}

export const handler = (note) => (world) => {
  let count = 0
  const db = world.remote("db", { get: async () => count, set: async (next) => (note(`set ${next}`), count = next) })
  world.fetch(async () => Response.json(await db.set(await sleep(2, await db.get()) + 1)))
  for (const name of ["a", "b"]) {
    world.process(name, async () => {
      await outcome(note, name, fetch("http://shop.test/", { method: "POST", signal: AbortSignal.timeout(100) }))
      await outcome(note, name, fetch("http://shop.test/"))
    })
  }
  return () => false
}
