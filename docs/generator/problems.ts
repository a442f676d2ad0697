/**
 * Summaries of the files that belong to no suite: problems that several protocols solve, and components that they share.
 *
 * @module
 */

/** By subject name: its line in the index, and the lead of its page. */
export const PROBLEMS: { readonly [name: string]: string } = {
  "balance/counting": "A balancer that counts active requests must also release those that end in a crash.",
  "balance/distribution": "Under random choice, each backend receives its share of the requests in expectation.",
  "balance/fairness": "Only healthy backends receive requests, and none is starved.",
  "balance/hashing": "Minimal disruption: when a backend leaves, the keys of the other backends do not move.",
  "commit/atomic-commitment": "All participants commit or none does, and the client learns the true outcome.",
  "commit/fail-stop":
    "A failed process halts, and the others detect it reliably. Some protocols need this model, but no real network provides it.",
  "commit/timer-discipline": "A process has a timer set exactly while it waits for a response.",
  "consensus/nack": "An acceptor that rejects a ballot says why, so that the proposer need not guess.",
  "consensus/replicated-log": "Logs never conflict, and clients observe a single server.",
  "consensus/timer-discipline": "A server has a timer set exactly while it waits for votes.",
  "lock/mutual-exclusion":
    "At most one client believes that it holds the lock. Exclusive access to the resource is a separate property.",
  "lock/shared-lock": "Several clients hold the lock concurrently, up to a limit, and a writer excludes all readers.",
  "lock/timer-discipline": "A lease expires automatically, and a client that relies on it knows when.",
  "replication/replicated-service":
    "Clients observe one linearizable object, however many replicas serve it, and get responses.",
  "stateright/register": "Each client writes once and then reads, contacting a different server each time.",
  "balance/balancer":
    "A balancer is a pure function: its caller supplies the random choices, so it can be model checked.",
  "balance/hash": "A deterministic hash function, so that all balancers send a key to the same backend.",
  "balance/outlier-ejection":
    "A backend with consecutive failures is ejected for a while, but never all backends together.",
  "balance/panic": "If too few backends look healthy, the balancer ignores their health and uses all of them.",
  "balance/slow-start": "A new backend has cold caches, so its share of the traffic ramps up gradually.",
  "consensus/quorum-system": "Which sets of servers form a quorum, and how many failures they tolerate.",
  "replication/view-service":
    "A single authority appoints the primary. View numbers identify a primary that has been replaced.",
}
