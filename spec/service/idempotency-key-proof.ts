/**
 * # Proof of idempotency keys
 *
 * Each of any number of clients has one request, which is its number, and any key. Keys do not expire.
 *
 * @module
 */
import { idempotencyKeyProcesses } from "../../src/service/idempotency-key/constructors.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { countingObject } from "./counting-object.ts"

/**
 * The proof that a request with an idempotency key takes effect at most once.
 *
 * @category Proofs
 */
export const idempotencyKeyProof: Proof = proof({ name: "service/idempotency-key", module: import.meta.url }, (any) => {
  const clients = any.names("c", "clients")
  const keyOf = any.choice("key", clients, any.names("k", "keys"))
  const [attempts, watched] = [any.budget("attempts"), any.integer("watched", 1)]
  any.fixed("expiry", "never")
  any.fixed("requestsPerClient", 1)
  any.fixed("object", "a counter of any one request")
  const options = { immediate: any.fixed("immediate", false), keyScope: any.fixed("keyScope", "client") }
  const { always, lemma } = any.system({
    processes: idempotencyKeyProcesses(
      clients,
      (c, index) => ({ key: keyOf(c), request: index + 1 }),
      { attempts },
      { ...options, object: countingObject(watched) },
    ),
    unreachable: { "c receives KeyReused": "a client has one request, and its own scope of keys" },
  })
  const isGenuine = (client: unknown, { key, request }: { readonly key: string; readonly request: unknown }) =>
    clients.some((c, index) => c === client && key === keyOf(c) && request === index + 1)

  return {
    once: always(
      "A request takes effect at most once.",
      (s) => s.state("service").object === 0 || s.state("service").object === 1,
    ),
    toldIsDone: always(
      "A client is told that its request is completed only if it has taken effect.",
      (s) =>
        clients.every((c, index) =>
          index + 1 !== watched || s.state(c).answer?._tag !== "Completed" || s.state("service").object === 1
        ),
    ),
    requestsAreGenuine: lemma("Each request, sent or stored, is that of its client, so no key is reused.", (s) => {
      const { done, working } = s.state("service")
      return s.sent("KeyedRequest").every((sent) => isGenuine(sent.from, sent)) &&
        [...done, ...working].every((stored) => isGenuine(stored.client, stored)) && s.sent("KeyReused").length === 0
    }),
    effectsAreRecorded: lemma(
      "A request is recorded exactly if it has taken effect, and is then not in progress.",
      (s) => {
        const { done, object, working } = s.state("service")
        return object === (done.some(({ request }) => request === watched) ? 1 : 0) &&
          working.every((claim) => done.every(({ client }) => client !== claim.client))
      },
    ),
    completedIsRecorded: lemma(
      "The service reports only recorded requests as completed.",
      (s) => s.sent("Completed").every(({ to }) => s.state("service").done.some(({ client }) => client === to)),
    ),
  }
})
