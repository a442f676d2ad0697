/**
 * Recognises envelopes, timers and the other parts of a system in states and traces.
 *
 * @module
 */
import type { PlainState, TraceStep } from "../model/trace.ts"
import type { Timer } from "./environment/clock.ts"
import { type Aged, type AgedEnvelope, type Channel, channelName, type Envelope } from "./environment/network.ts"
import type { Reply, Tagged } from "./process/process.ts"
import type { Unforced } from "./process/unforced.ts"

/** A part of a system's state other than the states of its processes. */
export type Part = Envelope | AgedEnvelope | Aged | Channel | Timer | Reply | Unforced

/** The fields of each kind of part, besides its tag. */
const FIELDS: ReadonlyMap<unknown, ReadonlyArray<ReadonlyArray<string>>> = new Map([
  ["Envelope", [["from", "to", "message"], ["from", "to", "message", "age"]]],
  ["Aged", [["age", "message"]]],
  ["Channel", [["from", "to"]]],
  ["Timer", [["at", "process", "timer"]]],
  ["Reply", [["from", "value"]]],
  ["Unforced", [["before", "process"]]],
])

/** The value as a {@link Part}, if it is one. */
export const partOf = (value: unknown): Part | undefined => {
  const shapes = typeof value === "object" && value !== null && "_tag" in value ? FIELDS.get(value._tag) : undefined
  if (shapes === undefined) return undefined
  const keys = Object.keys(value as object)
  const isPart = keys.includes("_tag") &&
    shapes.some((fields) => keys.length === fields.length + 1 && fields.every((field) => keys.includes(field)))
  return isPart ? value as Part : undefined
}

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
export const withAffectedMessage = (
  { channels }: PlainState,
  { action, parameters }: Pick<TraceStep, "action" | "parameters">,
): TraceStep["parameters"] => {
  const channel = partOf(parameters["channel"])
  if (channel?._tag !== "Channel") return parameters
  const queues = channels as { readonly [channel: string]: ReadonlyArray<Tagged | Aged> } | undefined
  const held = queues?.[channelName(channel)]?.at(action === "loseUnsent" ? -1 : 0)
  return held === undefined ? parameters : { ...parameters, channel: inEnvelope(channel, held) }
}
