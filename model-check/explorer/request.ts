/**
 * The requests that the explorer's page sends to the model's host: a local server or a web worker.
 *
 * @module
 */
import { Effect, Schema } from "effect"
import type { Explorer, PathSearchResult, Scene } from "./explorer.ts"

/** A request for the scene at the end of a path or, with `wanted`, for the shortest path to a goal. */
const ExplorerRequest = Schema.Struct({
  way: Schema.Array(Schema.String),
  wanted: Schema.optionalKey(
    Schema.Union([Schema.Struct({ expression: Schema.String }), Schema.Struct({ property: Schema.String })]),
  ),
})

/** The type of {@link ExplorerRequest}. */
type ExplorerRequest = typeof ExplorerRequest.Type

/** Sends a request. The response type depends on the kind of request. */
export interface SendRequest {
  (request: { readonly way: ExplorerRequest["way"] }): Promise<Scene>
  (request: Required<ExplorerRequest>): Promise<PathSearchResult>
}

const decode = Schema.decodeUnknownEffect(ExplorerRequest)

/**
 * Handles a request.
 *
 * @param signal - cancels the request.
 * @returns the response. Fails if the request is malformed.
 */
export const handleRequest = (
  explorer: Explorer,
  request: unknown,
  signal: AbortSignal,
): Effect.Effect<Scene | PathSearchResult, Schema.SchemaError> =>
  Effect.flatMap(
    decode(request),
    ({ wanted, way }): Effect.Effect<Scene | PathSearchResult> =>
      wanted === undefined ? Effect.sync(() => explorer.sceneAt(way)) : explorer.find(way, wanted, signal),
  )
