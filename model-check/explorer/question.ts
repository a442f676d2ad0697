/**
 * The requests that the explorer's page sends to the model's host: a local server or a web worker.
 *
 * @module
 */
import { Effect, Schema } from "effect"
import type { Explorer, Found, Scene } from "./explorer.ts"

/** A request for the scene at the end of a path or, with `wanted`, for the shortest path to a goal. */
export const Question = Schema.Struct({
  way: Schema.Array(Schema.String),
  wanted: Schema.optionalKey(
    Schema.Union([Schema.Struct({ expression: Schema.String }), Schema.Struct({ property: Schema.String })]),
  ),
})

/** The type of {@link Question}. */
export type Question = typeof Question.Type

/** Sends a request. The response type depends on the kind of request. */
export interface Ask {
  (question: { readonly way: Question["way"] }): Promise<Scene>
  (question: Required<Question>): Promise<Found>
}

const decode = Schema.decodeUnknownEffect(Question)

/**
 * Handles a request.
 *
 * @param signal - cancels the request.
 * @returns the response. Fails if the request is malformed.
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
