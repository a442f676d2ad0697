/**
 * How a system stores messages in flight. If the delay is bounded, each message has an age.
 *
 * @module
 */
import { Schema } from "effect"
import type { AnyState } from "../../model/actions/action.ts"
import type { Update } from "../../model/actions/update.ts"
import { range } from "../../model/variables/domain.ts"
import type { Tagged } from "../process/process.ts"
import type { Ticks } from "../process/ticks.ts"
import { type Aged, type AgedEnvelope, type AnyNetwork, type Channel, type Envelope, envelopeOf } from "./network.ts"

/** A message in flight, with its age if it has one. */
export type InFlight = Envelope | AgedEnvelope

const ages = ({ max }: Ticks) => Schema.Literals(range(0, max))

/** The Schema of a message in an unordered network, including its sender and receiver. */
export const inFlightSchema = ({ delay }: AnyNetwork, message: Schema.Top): Schema.Top =>
  delay === undefined
    ? envelopeOf(message)
    : Schema.TaggedStruct("Envelope", { from: Schema.String, to: Schema.String, message, age: ages(delay) })

/** The Schema of a message in a channel. */
export const queuedSchema = ({ delay }: AnyNetwork, message: Schema.Top): Schema.Top =>
  delay === undefined ? message : Schema.TaggedStruct("Aged", { message, age: ages(delay) })

/** A newly sent message, as an unordered network stores it. */
export const posted = ({ delay }: AnyNetwork, envelope: Envelope): InFlight =>
  delay === undefined ? envelope : { ...envelope, age: 0 }

/** A newly sent message, as a channel stores it. */
export const queued = ({ delay }: AnyNetwork, message: Tagged): Tagged | Aged =>
  delay === undefined ? message : { _tag: "Aged", message, age: 0 }

/** The envelope of a message in a channel. */
export const unqueued = ({ delay }: AnyNetwork, { from, to }: Channel, stored: Tagged | Aged): InFlight => {
  if (delay === undefined) return { _tag: "Envelope", from, to, message: stored }
  const { age, message } = stored as Aged
  return { _tag: "Envelope", from, to, message, age }
}

/** The ticks that a message has been in flight; 0 if the delay is unbounded. */
export const ageOf = (envelope: InFlight): number => "age" in envelope ? envelope.age : 0

/** Ages all messages in flight by one tick. */
export const ageMessages = ({ delay, order }: AnyNetwork, s: AnyState): Update => {
  if (delay === undefined) return {}
  const aged = <A extends { readonly age: number }>(one: A): A => ({ ...one, age: Math.min(one.age + 1, delay.max) })
  if (order === "unordered") return { network: Array.from<AgedEnvelope>(s.network).map(aged) }
  const channels = Object.entries<ReadonlyArray<Aged>>(s.channels).filter(([, queue]) => queue.length > 0)
  return { channels: Object.fromEntries(channels.map(([name, queue]) => [name, queue.map(aged)])) }
}
