import { Effect } from "effect"
import { expect, it } from "vitest"
import type { WorkerResponse } from "../../../model-check/explorer/model-host.ts"
import { responder } from "../../../model-check/explorer/request.ts"

it("reports a search that a later request has cancelled, instead of its partial result", async () => {
  const responses: Array<WorkerResponse> = []
  const respond = responder((response) => responses.push(response), String)
  const untilCancelled = (signal: AbortSignal) =>
    Effect.promise(() => new Promise((resolve) => signal.addEventListener("abort", () => resolve("incomplete"))))
  respond(1, untilCancelled)
  respond(2, () => Effect.succeed("a scene"))
  await expect.poll(() => responses.toSorted((one, other) => one.number - other.number)).toEqual([
    { number: 1, error: "The search was cancelled by a later action." },
    { number: 2, answer: "a scene" },
  ])
})
