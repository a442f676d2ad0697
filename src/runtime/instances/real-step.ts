/**
 * The effects of one step of a process, as data. This module performs none of them.
 *
 * @module
 */
import { isSameValue } from "../../model/values/encoding.ts"
import { marksOf } from "../../model/values/exact-json.ts"
import { isPlain } from "../../model/values/plain.ts"
import { effectsOf } from "../../system/compile/effects.ts"
import type { Envelope } from "../../system/environment/network.ts"
import type { AnyProcess, Fields, LocalState, Next, SendReply } from "../../system/process/process.ts"

/** The outcome of a step. */
export interface RealStep {
  readonly state: LocalState
  readonly sent: ReadonlyArray<Envelope>
  /** Per timer: the ticks until it is due, or `null` when it is cancelled. */
  readonly timers: ReadonlyMap<string, number | null>
  readonly replies: ReadonlyArray<SendReply>
  /** Whether it writes to the log of the process. */
  readonly isWritten: boolean
  /** Whether the write is fsynced, because a durable field has changed. */
  readonly isForced: boolean
}

/**
 * Whether the log would restore two values identically. Unlike `isSameValue`, it tells `0` from `-0`, and objects by their
 * prototypes.
 */
const isSame = (one: unknown, other: unknown): boolean => {
  if (Object.is(one, other)) return true
  if (Array.isArray(one) && Array.isArray(other)) {
    return one.length === other.length && one.every((element, index) => isSame(element, other[index]))
  }
  if (!isPlain(one) || !isPlain(other)) return isSameValue(one, other) && isSameValue(marksOf(one), marksOf(other))
  if (Object.getPrototypeOf(one) !== Object.getPrototypeOf(other)) return false
  const keys = Object.keys(one)
  return keys.length === Object.keys(other).length &&
    keys.every((key) => Object.hasOwn(other, key) && isSame(one[key], other[key]))
}

/** Whether one of these fields has another value. */
export const hasChanged = (fields: Fields, before: LocalState, after: LocalState): boolean =>
  Object.keys(fields).some((field) =>
    !isSame(before[field], after[field]) || Object.hasOwn(before, field) !== Object.hasOwn(after, field)
  )

/**
 * The outcome of a reaction.
 *
 * @param processes - all processes of the system, by name.
 * @throws UnknownProcess or InvalidReaction, if a command is undeclared, or its receiver would not understand it.
 */
export const realStep = (
  processes: ReadonlyMap<string, AnyProcess>,
  name: string,
  before: LocalState,
  { commands, state }: Next<LocalState>,
): RealStep => {
  const { durable, unforced } = processes.get(name)!
  const { sent, timers } = effectsOf(processes, name, commands)
  const isForced = hasChanged(durable, before, state)
  return {
    state,
    sent,
    timers,
    replies: commands.filter((command) => command._tag === "SendReply"),
    isWritten: isForced || hasChanged(unforced, before, state),
    isForced,
  }
}
