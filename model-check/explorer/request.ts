/**
 * The requests that the explorer's page sends to the model's host: a local server or a web worker.
 *
 * @module
 */
import { Cause, Effect, Schema } from "effect"
import type { Explorer, PathSearchResult, Scene } from "./explorer.ts"
import { CANCELLED, HEARTBEAT_MILLISECONDS, type WorkerResponse } from "./model-host.ts"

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

/**
 * Makes the function with which a worker responds to its requests. A new request cancels the previous one.
 *
 * @param describe - formats an error for the page.
 */
export const responder = (post: (response: WorkerResponse) => void, describe: (error: unknown) => string) => {
  let latest = new AbortController()
  return (number: number, handle: (signal: AbortSignal) => Effect.Effect<unknown, unknown>): void => {
    latest.abort()
    latest = new AbortController()
    const { signal } = latest
    const response = Effect.matchCause(Effect.suspend(() => handle(signal)), {
      // The partial result of a cancelled search would read as a verdict.
      onSuccess: (answer): WorkerResponse => signal.aborted ? { number, error: CANCELLED } : { number, answer },
      onFailure: (cause): WorkerResponse => ({ number, error: describe(Cause.squash(cause)) }),
    })
    const heartbeat = setInterval(() => post({ number, isHeartbeat: true }), HEARTBEAT_MILLISECONDS)
    void Effect.runPromise(response).finally(() => clearInterval(heartbeat)).then(post)
  }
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
      wanted === undefined ? Effect.sync(() => explorer.sceneAt(way)) : explorer.find(way, wanted, { signal }),
  )
