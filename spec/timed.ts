/**
 * Time for a proof, in which timers otherwise fire in any order. This adapter is trusted.
 *
 * Each process counts the ticks of one reference clock in its own `time`, and defers a message that was sent at a later
 * time. So every real run is a run of the adapted processes in which their times advance together.
 *
 * @module
 */
import { Schema } from "effect"
import { invalid } from "../src/model/validation/definition.ts"
import { type Named, named, type Processes } from "../src/system/blueprint.ts"
import {
  type AnyProcess,
  type Command,
  defer,
  ignore,
  type MessageContext,
  type Process,
  type Reaction,
  type StateOf,
  type Tagged,
  type TimerOf,
} from "../src/system/process/process.ts"
import { machine } from "../src/system/process/shipped-machine.ts"

/** The fields that {@link timed} adds to a state. */
export interface Time<T extends string> {
  /** The ticks of the reference clock so far. */
  readonly time: number
  /** For each timer that is set, the time at which it was set plus its delay. */
  readonly ends: { readonly [timer in T]: number | null }
  /** The environment's choice of whether each timer is due, wherever the assumption leaves that open. */
  readonly isDue: { readonly [timer in T]: boolean }
}

/** A bound on how late timers are. They may then be arbitrarily early. */
export interface Lateness<S> {
  /** The number of ticks after its end within which a timer becomes due. */
  readonly margin: number
  /** The states in which a timer also fires within the margin. In all others the process may be paused. */
  readonly isAwake: (state: S) => boolean
}

/**
 * The same process with a time. Its timers become the input `timeout`.
 *
 * @param messages - its messages, each with the further field `sentAt`.
 * @param lateness - without it, timers are never early, and may be arbitrarily late.
 * @throws InvalidDefinition when the process starts with a command, has an unforced field, or reads its clock.
 */
export const timed = <S extends object, M extends Tagged, T extends string>(
  inner: Process<S, any, any, any, T, any>,
  messages: Schema.Schema<M>,
  lateness?: Lateness<S>,
): Process<S & Time<T>, M> => {
  if (inner.start.commands.length > 0 || Object.keys(inner.unforced).length > 0) {
    throw invalid("timed supports neither commands at the start nor unforced fields")
  }
  const mayBeEarly = lateness !== undefined
  const timers = Object.keys(inner.timers) as Array<T>
  const byName = <K extends string, A>(names: ReadonlyArray<K>, value: (name: K) => A) =>
    Object.fromEntries(names.map((name) => [name, value(name)]))
  const { input, next, process } = machine({
    durable: { ...inner.durable, time: Schema.Int },
    volatile: {
      ...inner.volatile,
      ends: Schema.Struct(byName(timers, () => Schema.NullOr(Schema.Int))),
      isDue: Schema.Struct(byName(timers, () => Schema.Boolean)),
    },
    messages,
  }) as any
  type State = S & Time<T>

  const mayBeDue = (end: number | null, time: number) => end !== null && (mayBeEarly || time >= end)
  const mustBeDue = (end: number | null, time: number) =>
    end !== null && lateness !== undefined && time > end + lateness.margin

  /** Runs a deployed handler, records the timers that it sets, and stamps its messages. */
  const run = (state: State, handle: (own: S, context: MessageContext) => Reaction<S>, from?: string) => {
    const { ends, isDue, time, ...own } = state
    const reaction = handle(own as S, {
      from: from!,
      isDue: (timer) =>
        mustBeDue(ends[timer as T], time) ||
        (isDue[timer as T] && mayBeDue(ends[timer as T], time)),
      get now(): number {
        throw invalid("timed supports no process that reads its clock")
      },
    })
    if (reaction._tag !== "Next") return reaction
    const endOf = (timer: T) =>
      reaction.commands.reduce((end: number | null, command: Command) => {
        if (command._tag === "SetTimer" && command.timer === timer) return time + command.after
        return command._tag === "CancelTimer" && command.timer === timer ? null : end
      }, ends[timer])
    return next(
      { ...reaction.state, time, isDue, ends: byName(timers, endOf) },
      reaction.commands.flatMap((command) =>
        command._tag === "Send" ? [{ ...command, message: { ...command.message, sentAt: time } }] : []
      ),
    )
  }

  const adapted: AnyProcess = process({
    initial: { ...inner.start.state, time: 0, ends: byName(timers, () => null), isDue: byName(timers, () => false) },
    restart: (state: State) => run(state, inner.restart),
    receive: byName(
      Object.keys(inner.receive),
      (tag) => (state: State, { sentAt, ...message }: { sentAt: number }, { from }: MessageContext) => {
        if (sentAt > state.time) return defer
        return run(state, (own, context) => inner.receive[tag](own, message, context), from)
      },
    ),
    inputs: {
      ...byName(Object.keys(inner.inputs), (name) => ({
        parameters: inner.inputs[name].parameters,
        on: (state: State, args: object) => run(state, (own, context) => inner.inputs[name].on(own, args, context)),
      })),
      timeout: input({ timer: timers }, (state: State, { timer }: { timer: T }) => {
        if (!mayBeDue(state.ends[timer], state.time)) return ignore
        const fired = { ...state, ends: { ...state.ends, [timer]: null } }
        const reaction = run(fired, inner.timers[timer])
        // A timer that stayed set would stop time, and so hide a handler that ignores it.
        return reaction._tag === "Next" ? reaction : next(fired)
      }),
      drift: input(
        { timer: timers },
        (state: State, { timer }: { timer: T }) =>
          next({ ...state, isDue: { ...state.isDue, [timer]: !state.isDue[timer] } }),
      ),
      tick: input((state: State) =>
        lateness?.isAwake(state) && timers.some((timer) => mustBeDue(state.ends[timer], state.time + 1))
          ? ignore
          : next({ ...state, time: state.time + 1 })
      ),
    },
  })
  return adapted
}

type Timed<E, M extends Tagged> = E extends Named<infer N, infer P>
  ? Named<N, Process<StateOf<P> & Time<TimerOf<P>>, M>>
  : never

/** Applies {@link timed} to each process of a system, so that a proof keeps the deployed wiring. */
export const allTimed = <L extends Processes, M extends Tagged>(
  processes: L,
  messages: Schema.Schema<M>,
  latenessOf: (name: L[number]["name"]) => Lateness<any> | undefined,
): ReadonlyArray<Timed<L[number], M>> =>
  processes.map(({ name, process }) => named(name, timed(process, messages, latenessOf(name))) as Timed<L[number], M>)
