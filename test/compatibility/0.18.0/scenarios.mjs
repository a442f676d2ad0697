// The scenarios of replay-tokens.jsonl. Each notes what happens.
import { Effect, Ref } from "effect"
import { setTimeout as sleep } from "node:timers/promises"

// The clock of 0.18.0 started at midnight, in 2035. Only then do the two orders fall on different days.
export const midnight = (note) => (world) => {
  const days = []
  const db = world.remote("db", { book: async (day) => (note(day), days.push(day)) })
  world.process("a", () => db.book(new Date(Date.now() - 1).toISOString().slice(0, 10)))
  world.process("b", () => db.book(new Date().toISOString().slice(0, 10)))
  return () => days[0] !== "2035-01-01" || days[1] !== "2034-12-31"
}

export const lease = (note) => (world) => {
  const acquire = world.remote("db", async () => Date.now() + 300_000)
  world.process("a", async () => {
    const expires = await acquire()
    note(`${Date.now() - expires} ms after the lease`)
    if (Date.now() > expires) world.fail("lease", "it has expired")
  })
}

// It fails only if the delay ends at one certain round, long after its first minute.
const polling = (timeout) => (note) => (world) => {
  let rounds = 0
  const ping = world.remote("db", async () => {})
  world.process("poller", () => void setInterval(() => rounds++, 10_000).unref(), { reliable: true })
  world.process("a", async () => {
    const timer = timeout && setTimeout(() => {}, timeout)
    await ping()
    clearTimeout(timer)
    note(`round ${rounds}`)
    if (rounds === 14) world.fail("round", "it is the fourteenth")
  })
}

export const statedDelay = polling(0)
export const prolongedDelay = polling(200_000)

export const fibers = (note) => (world) => {
  const visits = Ref.makeUnsafe(0)
  const visit = (name) =>
    Ref.get(visits).pipe(Effect.flatMap((before) => (note(`${name} reads ${before}`), Ref.set(visits, before + 1))))
  world.process("server", Effect.all(["x", "y"].map(visit), { concurrency: 2 }))
  return () => Ref.getUnsafe(visits) === 2
}

export const jobs = (note) => (world) => {
  let count = 0
  const db = world.remote("db", { get: async () => count, set: async (next) => (note(`set ${next}`), count = next) })
  const job = async () => db.set(await db.get() + 1)
  for (const name of ["a", "b"]) world.process(name, () => void setInterval(job, 60_000))
  world.runFor(150_000)
  return () => count === 4
}

export const handler = (note) => (world) => {
  let charges = 0
  world.fetch(async () => (note(`charge ${++charges}`), await sleep(5), new Response()), { stateless: true })
  const pay = () => fetch("http://shop.test/", { method: "POST" })
  world.process("a", () => pay().catch(pay))
  return () => charges === 1
}
