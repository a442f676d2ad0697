/**
 * Falsy values: the key is empty, requests and results are 0 or null, and the object ends as 0.
 *
 * @module
 */
import type { Schema } from "effect"
import { asLemma } from "../../../../spec/lemma.ts"
import { clientsEventuallyGetResults } from "../../../../spec/service/index.ts"
import { names, unordered } from "../../../../src/index.ts"
import { idempotencyKey } from "../../../../src/service/index.ts"
import { configurationRows } from "../../configuration-rows.ts"
import { falsySamples } from "../../falsy-samples.ts"

type Constants = { readonly clients: number; readonly attempts: number; readonly crashes: number }

/** The object counts down to 0, and returns each request. */
const keyed = ({ attempts, clients, crashes }: Constants) =>
  idempotencyKey({
    object: { initial: clients, apply: (left: number, request: Schema.Json) => [left - 1, request] },
    requests: falsySamples(clients).map((request) => ({ key: "", request })),
    attempts,
    network: unordered(),
    faults: { crashRecovery: crashes },
  })

/** The properties of that system. */
export const falsyProperties = (system: ReturnType<typeof keyed>, { clients }: Constants) => ({
  asRequested: system.always(({ answer, object, state: { service: { done } } }) =>
    object.service === clients - done.length && done.length <= clients &&
    names("c", clients).every((client, index) => {
      const response = answer[client]
      return response === null || response._tag === "InProgress" ||
        (response._tag === "Completed" && response.result === falsySamples(clients)[index])
    })
  ),
  replaysResults: asLemma(system.step((before, after) => {
    const [earlier, later] = [before, after].map(({ network }) =>
      Array.from(network).filter(({ message }) => message._tag === "InProgress").length
    )
    return later <= earlier || before.state.service.working.length > 0
  })),
  inTheEnd: clientsEventuallyGetResults(system, names("c", clients)),
})

/** The row constructors of that system. */
export const falsy = configurationRows(keyed, [falsyProperties], {})
