/**
 * # Proof of Ricart and Agrawala's algorithm
 *
 * Mutual exclusion for any number of nodes. Between two nodes, a request is in exactly one place: in flight, deferred,
 * or answered. A node that has another's permission is ahead of it in the order of requests.
 *
 * The algorithm tolerates neither a repeated reply (`reply-repeated`) nor a restart, which loses its state, so the proof
 * assumes that there are none.
 *
 * @module
 */
import { ricartAgrawalaProcesses } from "../../src/lock/ricart-agrawala.ts"
import type { ViewOf } from "../../src/system/proof/language.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"

/**
 * The proof that Ricart and Agrawala's algorithm is a lock for any number of nodes.
 *
 * @category Proofs
 */
export const ricartAgrawalaProof: Proof = proof({ name: "lock/ricart-agrawala", module: import.meta.url }, (any) => {
  const nodes = any.names("p", "nodes")
  const { always, lemma, step } = any.system({
    processes: ricartAgrawalaProcesses(nodes, any.integer("entries", 1)),
    duplication: false,
    recovery: false,
  })
  type View = ViewOf<typeof always>
  type Node = (typeof nodes)[number]

  const allPairs = (test: (p: Node, q: Node) => boolean) => nodes.every((p) => nodes.every((q) => test(p, q)))
  const isAhead = (s: View, p: Node, q: Node) =>
    s.state(p).number < s.state(q).number || (s.state(p).number === s.state(q).number && p < q)
  // The three places in which the request of `p` to `q` can be.
  const isAsking = (s: View, p: Node, q: Node) => s.sent("Request", { from: p, to: q }).length > 0
  const isDeferred = (s: View, p: Node, q: Node) => s.state(q).deferred.includes(p)
  const isAnswered = (s: View, p: Node, q: Node) => s.sent("Reply", { from: q, to: p }).length > 0

  return {
    exclusive: always(
      "No two nodes hold the lock.",
      (s) => allPairs((p, q) => p === q || s.state(p).phase !== "holding" || s.state(q).phase !== "holding"),
    ),
    inOrder: always(
      "The holder is ahead of every waiting node in the order of requests.",
      (s) => allPairs((p, q) => s.state(p).phase !== "holding" || s.state(q).phase !== "waiting" || isAhead(s, p, q)),
    ),
    increasing: step(
      "Each request of a node has a higher number than its last.",
      (s, t) =>
        nodes.every((p) =>
          s.state(p).phase !== "idle" || t.state(p).phase !== "waiting" || t.state(p).number > s.state(p).number
        ),
    ),
    awaitedWhileOpen: lemma(
      "While a request is in flight, deferred or answered, its node awaits the reply; and only a waiting node awaits one.",
      (s) =>
        allPairs((p, q) =>
          s.state(p).awaited.includes(q)
            ? p !== q && s.state(p).phase === "waiting"
            : !isAsking(s, p, q) && !isDeferred(s, p, q) && !isAnswered(s, p, q)
        ),
    ),
    inOnePlace: lemma(
      "A request is in at most one of these three places.",
      (s) =>
        allPairs((p, q) =>
          isAsking(s, p, q)
            ? !isDeferred(s, p, q) && !isAnswered(s, p, q)
            : !isDeferred(s, p, q) || !isAnswered(s, p, q)
        ),
    ),
    requestsAreCurrent: lemma(
      "A request in flight has its node's current number, which is at most the highest that the node knows.",
      (s) =>
        nodes.every((p) =>
          s.state(p).number <= s.state(p).highest &&
          s.sent("Request", { from: p }).every(({ number }) => number === s.state(p).number)
        ),
    ),
    deliveredIsKnown: lemma(
      "A node that has received a current request knows a number at least as high.",
      (s) =>
        allPairs((p, q) => s.state(p).phase === "idle" || isAsking(s, p, q) || s.state(q).highest >= s.state(p).number),
    ),
    permittedIsAhead: lemma(
      "A node that has another's permission is ahead of it, unless the other is idle.",
      (s) =>
        allPairs((p, q) =>
          p === q || s.state(p).phase === "idle" || s.state(q).phase === "idle" ||
          (s.state(p).awaited.includes(q) && !isAnswered(s, p, q)) || isAhead(s, p, q)
        ),
    ),
  }
})
