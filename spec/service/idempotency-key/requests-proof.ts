/**
 * # Proof of idempotency keys with many requests
 *
 * Each client sends any number of keys, in any order and any number of times, and different clients may use the same
 * key. A client may also reuse a key for another request. The proof watches one arbitrary request. Keys do not expire.
 *
 * @module
 */
import { Schema } from "effect"
import { KeyedMessage } from "../../../src/service/idempotency-key.ts"
import { keyedService } from "../../../src/service/idempotency-key/constructors.ts"
import { named } from "../../../src/system/blueprint.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import { ignore } from "../../../src/system/process/process.ts"
import { machine } from "../../../src/system/process/shipped-machine.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { countingObject } from "../counting-object.ts"

const { input, next, process, send } = machine({ durable: { other: Schema.Int }, messages: KeyedMessage })

/** The watched request. It is sent by one client, with one key. */
const WATCHED = 1

/** Whether the service has answered a request with another's result. The object's result is the request itself. */
const isMixedUp = ghost({
  of: ["service"],
  schema: Schema.Boolean,
  initial: false,
  next: (isMixedUp, { event, reaction: { commands } }: GhostStep<unknown>) => {
    if (isMixedUp || event._tag !== "Message") return isMixedUp
    const { request } = event.message as typeof KeyedMessage.cases.KeyedRequest.Type
    return commands.some((command) => {
      const response = command._tag === "Send" ? command.message as KeyedMessage : undefined
      return response?._tag === "Completed" && response.result !== request
    })
  },
})

/**
 * The proof that each request with an idempotency key takes effect at most once, for any number of requests per client.
 *
 * @category Proofs
 */
export const idempotencyKeyRequestsProof: Proof = proof(
  { name: "service/idempotency-key/requests", module: import.meta.url },
  (any) => {
    const [clients, keys] = [any.names("c", "clients"), any.names("k", "keys")]
    const isWatched = (client: unknown, key: string) => client === clients[0] && key === keys[0]
    any.fixed("expiry", "never")
    any.fixed("object", "a counter of any one request")
    const options = { immediate: any.fixed("immediate", false), keyScope: any.fixed("keyScope", "client") }
    /** Any key, also the watched one, may carry any other request. */
    const anyClient = (self: string) =>
      process({
        initial: { other: 0 },
        inputs: {
          request: input({ key: keys, isOther: [false, true] }, (state, { isOther, key }) => {
            const request = isWatched(self, key) && !isOther ? WATCHED : state.other
            return next(state, send("service", { _tag: "KeyedRequest", key, request }))
          }),
          change: input(({ other }) => next({ other: other - 1 })),
        },
        receive: { Completed: () => ignore, InProgress: () => ignore, KeyReused: () => ignore },
      })
    const { always, lemma } = any.system({
      processes: [
        named("service", keyedService({ ...options, object: countingObject(WATCHED) })),
        ...clients.map((c) => named(c, anyClient(c))),
      ],
      ghosts: { isMixedUp },
    })
    const isGenuine = (client: unknown, { key, request }: { readonly key: string; readonly request: unknown }) =>
      request !== WATCHED || isWatched(client, key)

    return {
      once: always(
        "A request takes effect at most once, however many others its client sends.",
        (s) => s.state("service").object === 0 || s.state("service").object === 1,
      ),
      resultsAreGenuine: always(
        "A request's result is sent only after it has taken effect, only to its client and under its key, and never " +
          "as the response to a different request.",
        (s) =>
          !s.ghost("service", "isMixedUp") &&
          s.sent("Completed").every(({ key, result, to }) =>
            result !== WATCHED || (isWatched(to, key) && s.state("service").object === 1)
          ),
      ),
      requestsAreGenuine: lemma("Only the watched key has the watched request, and its result.", (s) => {
        const { done, working } = s.state("service")
        return clients.every((c) => s.state(c).other < WATCHED) &&
          s.sent("KeyedRequest").every((sent) => isGenuine(sent.from, sent)) &&
          [...done, ...working].every((stored) => isGenuine(stored.client, stored)) &&
          done.every(({ request, result }) => result === request)
      }),
      effectsAreRecorded: lemma(
        "The watched request is recorded exactly if it has taken effect, and is then not in progress.",
        (s) => {
          const { done, object, working } = s.state("service")
          const isDone = done.some(({ request }) => request === WATCHED)
          return object === (isDone ? 1 : 0) && (!isDone || working.every(({ request }) => request !== WATCHED))
        },
      ),
    }
  },
)
