/**
 * What each proof leaves out of its protocol. Wherever a page says that a claim is proved, it gives the limit of that
 * claim's own proof. Conditions that all proofs share, such as a correct solver, stand in the section on the proofs.
 *
 * @module
 */

const KEYS_STAY = "The proof assumes that keys never expire."
const FIXED_POOL = "The proof keeps the list of servers fixed, and has only the weights 0 and 1."
const ONE_RETRIER = "The proof is for one retrying service with `callsPerRetry: 10`."

/** A sentence of Markdown by the name of a proof, or `null` if it leaves out no size, feature or fault of the protocol. */
export const PROOF_LIMITS: { readonly [proof: string]: string | null } = {
  "balance/round-robin": FIXED_POOL,
  "balance/round-robin/turn": null,
  "balance/round-robin/windows":
    "The proofs cover requests between two changes of membership; `keepsTurn` covers each change alone.",
  "balance/uniform-random": FIXED_POOL,
  "balance/uniform-random/chances": "The proof gives every server the weight 1.",
  "commit/presumed-abort": null,
  "commit/three-phase-commit": null,
  "commit/two-phase-commit": null,
  "commit/two-phase-commit/acknowledgements": null,
  "commit/two-phase-commit/payload": null,
  "consensus/multi-paxos": "The proof assumes that every promise fits into one message, so it leaves out batches.",
  "consensus/multi-paxos/requests": null,
  "consensus/single-decree-paxos": null,
  "consensus/single-decree-paxos/inputs": null,
  "consensus/single-decree-paxos/values": null,
  "lock/fenced-lease": null,
  "lock/optimistic-lock": null,
  "lock/optimistic-lock/once": "The proof assumes that no message is duplicated.",
  "lock/optimistic-lock/outcome": null,
  "lock/pessimistic-lock": null,
  "lock/pessimistic-lock/exclusion":
    "The proof assumes that no holder is paused, and a sufficient margin. It does not show that `minLease` gives one.",
  "lock/ricart-agrawala": "The proof assumes that no message is duplicated, and that no node restarts.",
  "replication/failover": "The proof leaves out chunked transfers, session expiry, and servers outside the first view.",
  "replication/failover/requests": "The proof's client sends every request to the member whose name is first.",
  "replication/raft-cluster": "The proof assumes that the membership never changes.",
  "replication/raft-cluster/logs":
    "The proof leaves out snapshots, membership changes, reads, and the applying of committed entries.",
  "replication/raft-cluster/requests": null,
  "replication/redundant-workers": null,
  "service/circuit-breaker": null,
  "service/circuit-breaker/cool-down": null,
  "service/circuit-breaker/payload": null,
  "service/circuit-breaker/probe": null,
  "service/circuit-breaker/threshold": null,
  "service/deadline": "The proof is for a chain of any length, in which one caller makes a single call.",
  "service/idempotency-key": KEYS_STAY,
  "service/idempotency-key/requests": KEYS_STAY,
  "service/retry-budget": ONE_RETRIER,
  "service/retry-budget/attempts": ONE_RETRIER,
  "service/retry-budget/payload": ONE_RETRIER,
  "service/saga": "The proof is for any number of sagas, each with three steps that all have compensations.",
  "service/transactional-outbox": KEYS_STAY,
  "service/transactional-outbox/orders": null,
}
