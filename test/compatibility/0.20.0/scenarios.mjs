// The scenarios of replay-tokens.jsonl. Each notes what happens.
import { Effect, Fiber, ManagedRuntime, Ref, Semaphore } from "effect"
import { simulationLayer } from "../../../model-check/simulation/index.ts"

export const afterLock = (note) => (world) => {
  let stock = 2
  const lock = Semaphore.makeUnsafe(1)
  const sell = Effect.fn("sell")(function*(name) {
    const seen = yield* lock.withPermit(Effect.sync(() => stock))
    note(`${name} leaves ${stock = seen - 1}`)
  })
  world.process("shop", Effect.forEach(["a", "b"], sell, { concurrency: 2 }))
  return () => stock === 0
}

export const leader = (note) => (world) => {
  const [isTaken, leaders] = [Ref.makeUnsafe(false), Ref.makeUnsafe(0)]
  const lead = Effect.gen(function*() {
    if (yield* Ref.get(isTaken)) return
    yield* Ref.set(isTaken, true)
    const count = yield* Ref.updateAndGet(leaders, (before) => before + 1)
    note(`${count} lead`)
    if (count > 1) throw new Error("two leaders")
    yield* Ref.set(leaders, 0)
  })
  for (const name of "ab") world.process(name, lead)
}

export const interrupted = (note) => (world) => {
  let isOpen = false
  const set = (value) => Effect.sync(() => note(`open: ${isOpen = value}`))
  const session = Effect.andThen(set(true), Effect.ensuring(Effect.never, set(false)))
  world.process("server", Effect.forkChild(session).pipe(Effect.tap(Effect.yieldNow), Effect.flatMap(Fiber.interrupt)))
  return () => !isOpen
}

export const replies = (note) => (world) => {
  const total = Ref.makeUnsafe(0)
  const prices = world.remote("prices", { get: async () => 5 }, { ordered: false })
  const add = Effect.gen(function*() {
    const price = yield* Effect.retry(Effect.tryPromise(() => prices.get()), { times: 1 })
    const before = yield* Ref.get(total)
    yield* Ref.set(total, before + price)
    note(`adds to ${before}`)
  })
  world.process("cart", Effect.all([add, add], { concurrency: 2 }))
  world.runFor(1_000)
  return () => Ref.getUnsafe(total) === 10
}

// The race needs a lost message, and a preemption between two callbacks. A search spends its budget on `render` first.
const failures = (launch) => (note) => (world) => {
  let count = 0
  const api = world.remote("api", { send: async () => {} }, { ordered: true })
  const step = Effect.sync(() => {})
  const twice = (effect) => Effect.all([effect, effect], { concurrency: 2 })
  const add = step.pipe(
    Effect.map(() => count),
    Effect.withSpan("read"),
    Effect.map((read) => note(`counts ${count = read + 1}`)),
  )
  const render = twice(Effect.replicateEffect(step, 40))
  const send = Effect.tryPromise(() => api.send()).pipe(
    Effect.matchEffect({ onFailure: () => twice(add), onSuccess: () => render }),
  )
  world.process("sender", launch(send))
  return () => count !== 1
}

export const failuresInProcess = failures((effect) => effect)

export const failuresInRuntime = failures((effect) => () => ManagedRuntime.make(simulationLayer).runPromise(effect))

export const failuresAfterOwnFiber = failures((effect) =>
  Effect.andThen(Effect.promise(() => Effect.runPromise(Effect.replicateEffect(Effect.sync(() => {}), 10))), effect)
)
