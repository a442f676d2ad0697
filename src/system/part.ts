/**
 * Recognises envelopes, timers and the other parts of a system in states and traces.
 *
 * @module
 */
import type { PlainState, TraceStep } from "../model/trace.ts"
import type { Timer } from "./clock.ts"
import { type Aged, type AgedEnvelope, type Channel, channelName, type Envelope } from "./network.ts"
import type { Reply, Tagged } from "./process.ts"
import type { Unforced } from "./unforced.ts"

/** A part of a system's state other than the states of its processes. */
export type Part = Envelope | AgedEnvelope | Aged | Channel | Timer | Reply | Unforced

/** The tags and fields of all parts. */
const PARTS: ReadonlySet<string> = new Set([
  "Envelope: _tag, from, message, to",
  "Envelope: _tag, age, from, message, to",
  "Aged: _tag, age, message",
  "Channel: _tag, from, to",
  "Timer: _tag, at, process, timer",
  "Reply: _tag, from, value",
  "Unforced: _tag, before, process",
])

/** The value as a {@link Part}, if it is one. */
export const partOf = (value: unknown): Part | undefined =>
  typeof value === "object" && value !== null && "_tag" in value &&
    PARTS.has(`${String(value._tag)}: ${Object.keys(value).toSorted().join(", ")}`)
    ? value as Part
    : undefined

/** Wraps a message from a channel in an envelope. */
export const inEnvelope = ({ from, to }: Pick<Channel, "from" | "to">, held: Tagged | Aged): Envelope => {
  const part = partOf(held)
  return {
    _tag: "Envelope",
    from,
    to,
    ...(part?._tag === "Aged" ? { message: part.message, age: part.age } : { message: held }),
  }
}

/**
 * The arguments of a step, with `channel` replaced by the affected message: the head of the channel before the step, or
 * its last message for `loseUnsent`.
 */
export const aboutMessages = (
  { channels }: PlainState,
  { action, parameters }: Pick<TraceStep, "action" | "parameters">,
): TraceStep["parameters"] => {
  const channel = partOf(parameters["channel"])
  if (channel?._tag !== "Channel") return parameters
  const queues = channels as { readonly [channel: string]: ReadonlyArray<Tagged | Aged> } | undefined
  const held = queues?.[channelName(channel)]?.at(action === "loseUnsent" ? -1 : 0)
  return held === undefined ? parameters : { ...parameters, channel: inEnvelope(channel, held) }
}
