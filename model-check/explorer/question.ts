/**
 * The requests that the explorer's page sends to the model's host: a local server or a web worker.
 *
 * @module
 */
import { Effect, Schema } from "effect"
import type { Explorer, Found, Scene } from "./explorer.ts"

/** What there is to see at the end of a way; or with `wanted`, the shortest way to a state of which that is true. */
export const Question = Schema.Struct({
  way: Schema.Array(Schema.String),
  wanted: Schema.optionalKey(
    Schema.Union([Schema.Struct({ expression: Schema.String }), Schema.Struct({ property: Schema.String })]),
  ),
})

/** The type of {@link Question}. */
export type Question = typeof Question.Type

/** What asks: each question has its kind of answer. */
export interface Ask {
  (question: { readonly way: Question["way"] }): Promise<Scene>
  (question: Required<Question>): Promise<Found>
}

const decode = Schema.decodeUnknownEffect(Question)

/**
 * Answers a question.
 *
 * @param signal - aborted when nobody waits for the answer any more.
 * @returns the answer; fails where this is no question.
 */
export const answer = (
  explorer: Explorer,
  question: unknown,
  signal: AbortSignal,
): Effect.Effect<Scene | Found, Schema.SchemaError> =>
  Effect.flatMap(
    decode(question),
    ({ wanted, way }): Effect.Effect<Scene | Found> =>
      wanted === undefined ? Effect.sync(() => explorer.look(way)) : explorer.find(way, wanted, signal),
  )
