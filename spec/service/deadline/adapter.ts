/**
 * Exact time for the proofs of deadlines, in which timers would otherwise fire in any order. This adapter is trusted.
 *
 * Each process counts the ticks of one reference clock in its own `time`, and defers a message that was sent at a later
 * time. So every real run is a run of the adapted processes in which their times advance together.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type AnyProcess,
  type Command,
  defer,
  ignore,
  type MessageContext,
  type Process,
  type Reaction,
} from "../../../src/system/process/process.ts"
import { machine } from "../../../src/system/process/shipped-machine.ts"

const stamped = { caller: Schema.String, id: Schema.Int, sentAt: Schema.Int }
const messages = Schema.TaggedUnion({
  TimedCall: { ...stamped, request: Schema.Json, left: Schema.Int },
  Answer: { ...stamped, result: Schema.Json },
  Failed: stamped,
})

const Timers = Schema.Array(Schema.Struct({ timer: Schema.String, end: Schema.Int }))

/** The fields that {@link synchronous} adds to a state. */
export interface Time {
  /** The ticks of the reference clock so far. */
  readonly time: number
  /** The timers that are set, each with the time at which it fires. */
  readonly timers: typeof Timers.Type
}

/** The assumptions of {@link synchronous} and of the proofs' constants, for their reports. */
export const TIMING =
  "all clocks run at the same rate, timers are neither early nor late, a message arrives within a maximum delay " +
  "or never, the allowance is at least minAllowance, and each caller's timeout exceeds it"

const isDue = ({ time, timers }: Time, name: string) => timers.some(({ end, timer }) => timer === name && end <= time)

const without = (timers: Time["timers"], name: string) => timers.filter(({ timer }) => timer !== name)

const mapHandlers = <A, B>(table: { readonly [name: string]: A }, change: (handler: A) => B) =>
  Object.fromEntries(Object.keys(table).map((name) => [name, change(table[name])]))

/**
 * A caller or a service with exact timers, which fire through the input `timeout`. The input `tick` advances its time.
 *
 * @param maxDelay - a message that is older than this is lost.
 * @param offset - the ticks by which the process's clock is ahead of the reference clock.
 */
export const synchronous = <S extends object>(
  inner: Process<S, any, any, any, any, any>,
  maxDelay: number,
  offset: number,
): Process<S & Time, typeof messages.Type> => {
  const { input, next, process } = machine({
    durable: { ...inner.durable, time: Schema.Int },
    volatile: { ...inner.volatile, timers: Timers },
    messages,
  }) as any
  type State = S & Time

  /** Runs a deployed handler, records the timers that it sets, and stamps its messages. */
  const run = (state: State, handle: (own: S, context: MessageContext) => Reaction<S>, from?: string) => {
    const { time, timers: before, ...own } = state
    const reaction = handle(own as S, { from: from!, now: time + offset, isDue: (timer) => isDue(state, timer) })
    if (reaction._tag !== "Next") return reaction
    const timers = reaction.commands.reduce((timers: Time["timers"], command: Command) => {
      if (command._tag === "CancelTimer") return without(timers, command.timer)
      if (command._tag !== "SetTimer") return timers
      return [...without(timers, command.timer), { timer: command.timer, end: time + command.after }]
    }, before)
    const sends = reaction.commands.filter((command) => command._tag === "Send")
    return next(
      { ...reaction.state, time, timers },
      sends.map((send) => ({ ...send, message: { ...send.message, sentAt: time } })),
    )
  }

  const adapted: AnyProcess = process({
    initial: { ...inner.start.state, time: 0, timers: [] },
    restart: (state: State) => run(state, inner.restart),
    receive: mapHandlers(
      inner.receive,
      (receive) => (state: State, { sentAt, ...message }: { sentAt: number }, { from }: MessageContext) => {
        if (sentAt > state.time) return defer
        if (state.time > sentAt + maxDelay) return ignore
        return run(state, (own, context) => receive(own, message, context), from)
      },
    ),
    inputs: {
      ...mapHandlers<AnyProcess["inputs"][string], unknown>(inner.inputs, ({ on, parameters }) => ({
        parameters,
        on: (state: State, args: object) => run(state, (own, context) => on(own, args, context)),
      })),
      timeout: input({ timer: Object.keys(inner.timers) }, (state: State, { timer }: { timer: string }) => {
        if (!isDue(state, timer)) return ignore
        const fired = { ...state, timers: without(state.timers, timer) }
        const reaction = run(fired, inner.timers[timer])
        // A timer that stayed set would stop time, and so hide a handler that ignores it.
        return reaction._tag === "Next" ? reaction : next(fired)
      }),
      tick: input((state: State) =>
        state.timers.some(({ end }) => end <= state.time) ? ignore : next({ ...state, time: state.time + 1 })
      ),
    },
  })
  return adapted
}

/** Whether a timer is set, and fires exactly at this time. */
export const firesAt = ({ timers }: Time, name: string, time: number): boolean =>
  timers.some(({ end, timer }) => timer === name && end === time) &&
  timers.every(({ end, timer }) => timer !== name || end === time)
