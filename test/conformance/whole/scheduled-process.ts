/**
 * The program of a {@link NodeHost}. It runs one node with its log on disk; the parent controls its network and clock.
 *
 * @module
 */
import { Clock, Context, Duration, Effect, Exit, Layer, Scope } from "effect"
import { join } from "node:path"
import { environment, type Receive, sqliteStore, start, Transport } from "../../../src/runtime/index.ts"
import type { FromHost, ToHost } from "./host-pool.ts"
import { TICK } from "./schedule.ts"
import type { ProcessSettings } from "./scheduled-run.ts"
import { schedules } from "./schedules.ts"

/** A manually advanced clock. With `oversleeps`, time advances but due timers do not fire yet. */
class ManualClock implements Clock.Clock {
  #now = 0
  #sleepers: ReadonlyArray<{ readonly until: number; readonly wake: () => void }> = []

  currentTimeMillisUnsafe = () => this.#now
  currentTimeNanosUnsafe = () => BigInt(this.#now) * 1_000_000n
  monotonicTimeNanosUnsafe = this.currentTimeNanosUnsafe
  readonly currentTimeMillis = Effect.sync(this.currentTimeMillisUnsafe)
  readonly currentTimeNanos = Effect.sync(this.currentTimeNanosUnsafe)
  readonly monotonicTimeNanos = this.currentTimeNanos

  sleep(duration: Duration.Duration): Effect.Effect<void> {
    return Effect.callback((resume) => {
      const sleeper = { until: this.#now + Duration.toMillis(duration), wake: () => resume(Effect.void) }
      this.#sleepers = [...this.#sleepers, sleeper]
      return Effect.sync(() => {
        this.#sleepers = this.#sleepers.filter((other) => other !== sleeper)
      })
    })
  }

  move(milliseconds: number, oversleeps: boolean): void {
    this.#now += milliseconds
    if (oversleeps) return
    const due = this.#sleepers.filter(({ until }) => until <= this.#now)
    this.#sleepers = this.#sleepers.filter(({ until }) => until > this.#now)
    for (const { wake } of due.toSorted((one, other) => one.until - other.until)) wake()
  }
}

const sendToParent = (message: FromHost): void => void process.send?.(message)

/** Starts a node of a schedule, and returns the functions that control it. */
const startNode = async ({ acceptDataLoss, directory, isBroken, name, schedule }: ProcessSettings) => {
  const clock = new ManualClock()
  const scope = Scope.makeUnsafe()
  let receive: Receive = () => Effect.void
  const ports = Layer.mergeAll(
    Layer.succeed(Transport)({
      listen: (_, own) =>
        Effect.sync(() => {
          receive = own
        }),
      send: (_, to, text) => Effect.sync(() => sendToParent({ _tag: "Sent", to, text })),
    }),
    sqliteStore(join(directory, `${name}.sqlite`)),
    environment({}),
  )
  const started = Effect.gen(function*() {
    const { system } = schedules[schedule]
    const own = start(system(isBroken), { name, milliseconds: TICK, trace: false, acceptDataLoss })
    return yield* Effect.provideContext(own, yield* Layer.build(ports))
  })
  const services = Context.make(Scope.Scope, scope).pipe(Context.add(Clock.Clock, clock))
  const node = await Effect.runPromise(Effect.provideContext(started, services))
  /** Waits until all steps so far are persisted, their messages sent and their timers set. */
  const settled = () =>
    Effect.runPromise(Effect.yieldNow.pipe(Effect.andThen(node.begin()), Effect.andThen(Effect.yieldNow)))
  await settled()
  return {
    receive: (from: string, text: string) => Effect.runFork(receive(from, text)),
    methods: {
      state: async () => {
        const state = await Effect.runPromise(node.state())
        await settled()
        return state
      },
      choose: (input, args) => Effect.runPromise(node.choose(input, args)),
      request: (input, args) => Effect.runPromise(node.request(input, args)),
      move: async (milliseconds, oversleeps) => {
        await settled()
        clock.move(milliseconds, oversleeps)
        await settled()
      },
      end: () => Effect.runPromise(Scope.close(scope, Exit.void)),
    } as { readonly [method: string]: (...args: ReadonlyArray<any>) => unknown },
  }
}

/** The current node. The next starts only after it has stopped. */
let current: ReturnType<typeof startNode>
process.on("message", async (message: ToHost) => {
  if (message._tag === "Arrived") return void (await current).receive(message.from, message.text)
  const { args, call, method } = message
  try {
    if (method === "play") current = startNode(args[0])
    const { methods } = await current
    sendToParent({ _tag: "Returned", call, value: await methods[method]?.(...args) })
  } catch (cause) {
    sendToParent({ _tag: "Returned", call, error: String(cause) })
  }
})
// Exit with the parent, to avoid leaving an orphan.
process.on("disconnect", () => process.exit())
