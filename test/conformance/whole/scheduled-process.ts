/**
 * The program of a {@link Player}: it is a process of a system, whose log is on the disk. The network and its clock are in the hands of whoever has started it.
 *
 * @module
 */
import { Clock, Context, Duration, Effect, Exit, Layer, Scope } from "effect"
import { join } from "node:path"
import { environment, type Receive, sqliteStore, start, Transport } from "../../../src/runtime/index.ts"
import type { Heard, Said } from "./players.ts"
import { TICK } from "./schedule.ts"
import type { ProcessSettings } from "./scheduled-run.ts"
import { schedules } from "./schedules.ts"

/** A clock that goes on when it is told to. Who oversleeps sees the time, and its timers have yet to fire. */
class MovedClock implements Clock.Clock {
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

const say = (said: Said): void => void process.send?.(said)

/** Runs a process of a schedule, and gives what can be done with it. */
const play = async ({ acceptDataLoss, directory, isBroken, name, schedule }: ProcessSettings) => {
  const clock = new MovedClock()
  const scope = Scope.makeUnsafe()
  let receive: Receive = () => Effect.void
  const ports = Layer.mergeAll(
    Layer.succeed(Transport)({
      listen: (_, own) =>
        Effect.sync(() => {
          receive = own
        }),
      send: (_, to, text) => Effect.sync(() => say({ _tag: "Sent", to, text })),
    }),
    sqliteStore(join(directory, `${name}.sqlite`)),
    environment({}),
  )
  const started = Effect.gen(function*() {
    const { system } = schedules[schedule]!
    const own = start(system(isBroken), { name, milliseconds: TICK, trace: false, acceptDataLoss })
    return yield* Effect.provideContext(own, yield* Layer.build(ports))
  })
  const services = Context.make(Scope.Scope, scope).pipe(Context.add(Clock.Clock, clock))
  const node = await Effect.runPromise(Effect.provideContext(started, services))
  /** All that has happened until now is on the disk, and has left; and its timers are set. */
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

/** The process that it is now. One begins when the one before it has ended. */
let played: ReturnType<typeof play>
process.on("message", async (heard: Heard) => {
  if (heard._tag === "Arrived") return void (await played).receive(heard.from, heard.text)
  const { args, call, method } = heard
  try {
    if (method === "play") played = play(args[0])
    const { methods } = await played
    say({ _tag: "Returned", call, value: await methods[method]?.(...args) })
  } catch (cause) {
    say({ _tag: "Returned", call, error: String(cause) })
  }
})
// Without whoever started it, nobody would stop it.
process.on("disconnect", () => process.exit())
