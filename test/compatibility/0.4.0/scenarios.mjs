import { Effect, Ref } from "effect"
import { setTimeout as sleep } from "node:timers/promises"

// Each scenario calls `note` with what it observes. The sequence of notes identifies the schedule.

const counter = (note) => {
  let value = 0
  return {
    read: async (who) => (note(`${who} reads ${value}`), value),
    write: async (who, next) => void (note(`${who} writes ${next}`), value = next),
    add: async (who) => void note(`${who} adds to ${value++}`),
    value: () => value,
  }
}

const increments = (names, pauses) => (note) => (world) => {
  const target = counter(note)
  const db = world.remote("db", target)
  names.forEach((name, index) =>
    world.process(name, async () => {
      if (pauses) await sleep(100 * index + 1)
      await db.write(name, await db.read(name) + 1)
    })
  )
  return () => target.value() === names.length
}

export const race = increments(["a", "b"], false)
export const staggered = increments(["a", "b", "c"], true)

export const timers = (note) => (world) => {
  let order = ""
  const fire = (name) => note(order += name)
  world.process("a", async () => void setTimeout(() => (fire("t"), setImmediate(() => fire("m"))), 20))
  world.process("b", async () => {
    const interval = setInterval(() => fire("i"), 10)
    await sleep(25)
    clearInterval(interval)
  })
  world.process("c", async () => (await sleep(20), fire("s")))
  return () => order !== "istim"
}

export const retry = (note) => (world) => {
  const target = counter(note)
  const db = world.remote("db", target)
  world.process("a", () => db.add("a").catch((error) => (note(error.code), db.add("a"))))
  return () => target.value() === 1
}

export const timeout = (note) => (world) => {
  const db = world.remote("db", counter(note))
  let result
  world.process("a", async () => note(result = await Promise.race([db.read("a"), sleep(50, "timeout")])))
  return () => result === 0
}

const twoSteps = (restart, isRight) => (note) => (world) => {
  const target = counter(note)
  const db = world.remote("db", target)
  world.process("a", async () => (note("a starts"), await db.add("a"), await db.add("a")), { restart })
  return () => isRight(target.value())
}

export const halfDone = twoSteps(false, (value) => value !== 1)
export const repeated = twoSteps(true, (value) => value !== 4)

export const callbacks = (note) => (world) => {
  let value = 0
  const db = world.remote("db", {
    get: (done) => done(null, value),
    set: (next, done) => done(null, value = next),
  }, { callbacks: true })
  for (const name of ["a", "b"]) {
    world.process(name, () =>
      new Promise((resolve) =>
        db.get((_, read) => (note(`${name} got ${read}`), db.set(read + 1, () => resolve(note(`${name} set`)))))
      ))
  }
  return () => value === 2
}

export const unordered = (note) => (world) => {
  const target = counter(note)
  const db = world.remote("db", target, { ordered: false })
  world.process("a", () => Promise.all([1, 2, 3].map((value) => db.write("a", value))))
  return () => target.value() !== 1
}

export const fibers = (note) => (world) => {
  const visits = Ref.makeUnsafe(0)
  const visit = (name) =>
    Effect.gen(function*() {
      const before = yield* Ref.get(visits)
      note(`${name} reads ${before}`)
      yield* Ref.set(visits, before + 1)
      yield* Effect.sleep(5)
      note(`${name} wakes`)
    })
  world.process("server", Effect.all(["x", "y", "z"].map(visit), { concurrency: 3 }))
  return () => Ref.getUnsafe(visits) !== 3
}

export const jitter = (note) => (world) => {
  const target = counter(note)
  const db = world.remote("db", target)
  for (const name of ["a", "b", "c"]) {
    world.process(name, async () => {
      await sleep(Math.ceil(Math.random() * 100))
      note(`${name} wakes at ${Date.now() % 1e5}`)
      await db.read(name).then((value) => db.write(name, value + 1)).catch((error) => note(error.code))
    }, { restart: true })
  }
  return () => target.value() !== 1
}
