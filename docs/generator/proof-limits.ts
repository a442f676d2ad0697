/**
 * What each proof leaves out or assumes. Wherever a page says that a claim is proved, it gives the limits of that
 * claim's own proof. Conditions that all proofs share, such as a correct solver, stand in the section on the proofs.
 *
 * @module
 */

/** The limits of a proof, each as sentences of Markdown. */
interface ProofLimits {
  /** The sizes or features that it leaves out, although the protocol guarantees the claim for them. */
  readonly gap?: string
  /** A condition that the guarantee itself needs, or a default setting. It does not make the proof partial. */
  readonly assumption?: string
}

const KEYS_STAY = { assumption: "The proof assumes that keys never expire." }

/** The limits by the name of a proof. */
export const PROOF_LIMITS: { readonly [proof: string]: ProofLimits } = {
  "balance/round-robin": {},
  "balance/uniform-random": {},
  "balance/uniform-random/chances": {
    assumption: "The proof assumes that the caller draws by the chances that it gets.",
  },
  "commit/presumed-abort": {},
  "commit/three-phase-commit": {},
  "commit/two-phase-commit": {},
  "commit/two-phase-commit/acknowledgements": {},
  "commit/two-phase-commit/payload": {},
  "consensus/multi-paxos": {
    gap: "The proof assumes that every promise fits into one message, so it leaves out batches.",
  },
  "consensus/multi-paxos/requests": {},
  "consensus/single-decree-paxos": {},
  "consensus/single-decree-paxos/inputs": {},
  "consensus/single-decree-paxos/values": {},
  "lock/fenced-lease": {},
  "lock/optimistic-lock": {},
  "lock/optimistic-lock/once": { assumption: "The proof assumes that no message is duplicated." },
  "lock/optimistic-lock/outcome": {},
  "lock/pessimistic-lock": {},
  "lock/pessimistic-lock/exclusion": {
    assumption:
      "The proof assumes that no holder is paused, and that the lease has a margin; `minLease` is not proved.",
  },
  "lock/ricart-agrawala": { assumption: "The proof assumes that no message is duplicated, and that no node restarts." },
  "replication/failover": {
    gap: "The proof leaves out chunked transfers, session expiry, and servers outside the first view.",
    assumption: "The proof assumes FIFO channels that neither lose nor repeat the state of a view.",
  },
  "replication/failover/requests": { gap: "The proof's client sends every request to the member whose name is first." },
  "replication/raft-cluster": { gap: "The proof leaves out membership changes." },
  "replication/raft-cluster/logs": {
    gap: "The proof leaves out snapshots, membership changes, reads, and the applying of committed entries.",
  },
  "replication/raft-cluster/requests": {},
  "replication/redundant-workers": {},
  "service/circuit-breaker": {},
  "service/circuit-breaker/cool-down": {},
  "service/circuit-breaker/payload": {},
  "service/circuit-breaker/probe": {},
  "service/circuit-breaker/threshold": {},
  "service/deadline": {
    assumption: "The proof assumes bounded delay, exact timers, and no duplication, pause, restart or replaced call.",
  },
  "service/deadline/timeout": { assumption: "The proof assumes bounded delay, exact timers, and no pause." },
  "service/idempotency-key": KEYS_STAY,
  "service/idempotency-key/requests": KEYS_STAY,
  "service/retry-budget": { assumption: "The proof gives all services of the chain the same policy." },
  "service/retry-budget/payload": { gap: "The proof is for one retrying service." },
  "service/saga": { gap: "The proof is for sagas that all have the same steps, with one step per service." },
  "service/transactional-outbox": KEYS_STAY,
  "service/transactional-outbox/orders": {},
}
