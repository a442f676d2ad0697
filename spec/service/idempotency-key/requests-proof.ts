/**
 * # Proof of idempotency keys with many requests
 *
 * Each client sends any number of keys, in any order and any number of times, and different clients may use the same
 * key. The proof watches one arbitrary key of one client. Keys do not expire.
 *
 * @module
 */
import { Schema } from "effect"
import { KeyedMessage, keyedService } from "../../../src/service/idempotency-key.ts"
import { named } from "../../../src/system/blueprint.ts"
import { ignore } from "../../../src/system/process/process.ts"
import { machine } from "../../../src/system/process/shipped-machine.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { countingObject } from "../counting-object.ts"

const { input, next, process, send } = machine({ durable: { other: Schema.Int }, messages: KeyedMessage })

/** The request of the watched key. */
const WATCHED = 1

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
    any.fixed("object", "a counter of the watched request")
    const options = { immediate: any.fixed("immediate", false), keyScope: any.fixed("keyScope", "client") }
    /** Any other key has any other request, which may also change, as it does when a key is reused by mistake. */
    const anyClient = (self: string) =>
      process({
        initial: { other: 0 },
        inputs: {
          request: input({ key: keys }, (state, { key }) => {
            const request = isWatched(self, key) ? WATCHED : state.other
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
    })
    const isGenuine = (client: unknown, { key, request }: { readonly key: string; readonly request: unknown }) =>
      isWatched(client, key) === (request === WATCHED)

    return {
      once: always(
        "A request takes effect at most once, however many others its client sends.",
        (s) => s.state("service").object === 0 || s.state("service").object === 1,
      ),
      toldIsDone: always(
        "A client is told that a request is completed only if it has taken effect, and gets that request's result.",
        (s) =>
          s.sent("Completed").every(({ key, result, to }) =>
            isGenuine(to, { key, request: result }) && (!isWatched(to, key) || s.state("service").object === 1)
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
