/**
 * How `touchstone check --size` checks the core protocols.
 *
 * Each `largest` is chosen so that its search takes at most about a minute on one core. It is fixed, so that
 * the answer does not depend on the machine. Each check lists the main guarantees, and a witness if its
 * configuration has one that is reachable at every size. `size-plan.ts` adds the checks that look for bugs.
 *
 * @module
 */
import type { Sizing } from "../suite-definition/sizing.ts"

const listOf = (item: (index: number, size: number) => number) => (size: number): ReadonlyArray<number> =>
  Array.from({ length: size }, (_, index) => item(index, size))

const COMMIT = ["agreement", "validity"]
const PAXOS = ["agreement", "validity", "mayDecide v1"]
const MULTI_PAXOS = ["prefixAgreement", "linearizable"]
const RAFT = ["electionSafety", "leaderCompleteness", "linearizable"]
const OPTIMISTIC = ["noLostUpdate", "oneSucceeds", "mayUpdate"]
const ROUND_ROBIN = ["onlyHealthy", "evenly", "mayServe b1"]
const RANDOM = ["onlyHealthy", "probabilityMatchesWeight", "mayServe b1"]
const FAILOVER = ["linearizable", "keepsAcknowledged"]
const OWN_KEY = ["ownResult", "oncePerClient"]
const OUTBOX = ["onlyCommitted", "once"]
const SAGA = ["whole", "once"]
const BREAKER = ["refusesWhileOpen", "oneProbe"]

const ONE_REQUEST = "each client requests the lock once"
const ONE_REJECTION = "the first order's last step is rejected"
const CHANGING_BACKENDS = "backends leave, rejoin, become unhealthy and crash"

/** The sizings by suite name. */
// dprint-ignore
export const sizings: { readonly [suite: string]: Sizing | undefined } = {
  "commit/two-phase-commit": {
    constant: "participants",
    smallest: 2,
    checks: {
      safety: {
        configuration: "loses-and-crashes-5", largest: 7, properties: [...COMMIT, "mayCommit"],
        bounds: "one transaction; each participant asks for the decision at most once",
      },
      progress: {
        configuration: "ends-asking-once-2", largest: 4, properties: ["terminates"],
        bounds: "each participant asks for the decision at most once, and an early request stays pending",
      },
      walks: { configuration: "all-faults-4", properties: [...COMMIT, "mayAbort"], bounds: "one transaction" },
    },
  },
  "consensus/single-decree-paxos": {
    constant: "acceptors",
    smallest: 3,
    checks: {
      safety: {
        configuration: "lossy", largest: 7, properties: [...PAXOS, "votes"],
        constants: () => ({ crashes: 1, negativeAnswers: true }),
        bounds: "two proposers, which do not retry; votes is the refinement of the specification",
      },
      progress: {
        configuration: "decides-3", largest: 3, properties: ["lastDecides"],
        bounds: "the second of two proposers retries once, and must decide",
      },
      walks: { configuration: "all-faults-5", properties: PAXOS, bounds: "two proposers, which retry twice" },
    },
  },
  "consensus/multi-paxos": {
    constant: "servers",
    smallest: 3,
    checks: {
      safety: {
        configuration: "five-servers-two-leaders", largest: 6, properties: [...MULTI_PAXOS, "mayAnswerAll"],
        bounds: "two leaders, each with one ballot and one client's request",
      },
      crash: {
        configuration: "crash", largest: 5, properties: ["linearizable", "mayAnswerAll"],
        bounds: "two leaders, each with one ballot; one request",
      },
      progress: {
        configuration: "answered-in-the-end", largest: 2, walks: 20, properties: ["everybodyIsAnswered"],
        bounds: "one leader and one request",
      },
      deadlock: {
        configuration: "five-servers", largest: 8, properties: ["answers"],
        constants: (size) => ({ stops: Math.floor((size - 1) / 2) }),
        bounds: "one leader and one request; only followers crash",
      },
      walks: {
        configuration: "all-faults-5", properties: [...MULTI_PAXOS, "mayBeFirst c1"],
        bounds: "up to five leaders, and three clients with eight requests each",
      },
    },
  },
  "replication/raft-cluster": {
    constant: "terms",
    unit: "servers",
    smallest: 2,
    valueAt: listOf(() => 1000),
    checks: {
      safety: {
        configuration: "defaults-crash", largest: 5, properties: [...RAFT, "mayAnswerAll"],
        constants: (size) => ({ terms: listOf((index) => index < 2 ? index + 1 : 0)(size) }),
        bounds: "two candidates, two terms and one request",
      },
      progress: {
        configuration: "answered-in-the-end", largest: 4, properties: ["answers"],
        constants: (size) => ({ terms: listOf((index) => index === 0 ? 1 : 0)(size) }),
        bounds: "one candidate, one term and one request",
      },
      walks: {
        configuration: "basic-all-faults-3", properties: [...RAFT, "mayApplyWrite"],
        bounds: "three clients with twenty requests each",
      },
    },
  },
  "lock/optimistic-lock": {
    constant: "updates",
    unit: "clients",
    // Distinct powers of two show which update was lost.
    valueAt: listOf((index) => 2 ** index),
    checks: {
      safety: { configuration: "two-crashes-5", largest: 5, properties: OPTIMISTIC, bounds: "two attempts per client" },
      progress: {
        configuration: "all-succeed-6", largest: 6, properties: ["allSucceed"],
        constants: (size) => ({ updates: listOf(() => 1)(size), maxAttempts: size }),
        bounds: "as many attempts as there are clients",
      },
      walks: { configuration: "loses-and-crashes-5", properties: OPTIMISTIC, bounds: "three attempts per client" },
    },
  },
  "lock/pessimistic-lock": {
    constant: "clients",
    checks: {
      safety: {
        configuration: "loses-and-crashes-9", largest: 9, properties: ["exclusive", "c1MayHold"], bounds: ONE_REQUEST,
      },
      progress: { configuration: "requests-end-7", largest: 7, properties: ["requestsEnd"], bounds: ONE_REQUEST },
      walks: {
        configuration: "all-faults-5", properties: ["exclusive", "c1MayHold"],
        bounds: "each client requests the lock twice, and may extend each lease once",
      },
    },
  },
  "lock/token-lock": {
    constant: "clients",
    checks: {
      safety: {
        configuration: "loses-and-crashes-2", largest: 9, constants: () => ({ requests: 1 }),
        properties: ["exclusive", "tokensIncrease", "c1MayHold"], bounds: ONE_REQUEST,
      },
      progress: { configuration: "requests-end-7", largest: 7, properties: ["requestsEnd"], bounds: ONE_REQUEST },
      walks: {
        configuration: "all-faults-5", properties: ["tokensIncrease", "c1MayHold"],
        bounds: "each client requests the lock twice",
      },
    },
  },
  "balance/round-robin": {
    constant: "backends",
    checks: {
      safety: {
        configuration: "anything", largest: 5, properties: ROUND_ROBIN, constants: () => ({ inFlight: 1 }),
        bounds: `one request at a time; ${CHANGING_BACKENDS}`,
      },
      progress: {
        configuration: "sick", largest: 8, properties: ["noBackendStarves"],
        bounds: "one request at a time; backends become unhealthy",
      },
      walks: {
        configuration: "anything-10", properties: ROUND_ROBIN, bounds: `two requests at a time; ${CHANGING_BACKENDS}`,
      },
    },
  },
  "balance/uniform-random": {
    constant: "backends",
    checks: {
      safety: { configuration: "anything", largest: 5, properties: RANDOM, bounds: CHANGING_BACKENDS },
      progress: { configuration: "fair-dice", properties: ["noBackendStarves"], bounds: "all backends stay healthy" },
      walks: { configuration: "anything-10", properties: RANDOM, bounds: CHANGING_BACKENDS },
    },
  },
  "replication/redundant-workers": {
    constant: "workers",
    checks: {
      safety: {
        configuration: "one-crash", largest: 15, properties: ["once", "doneIsDone"], bounds: "two attempts per worker",
      },
      progress: { configuration: "lossy", largest: 8, properties: ["inTheEnd"], bounds: "one task" },
      walks: { configuration: "all-faults-5", properties: ["once", "doneIsDone"], bounds: "three attempts per worker" },
    },
  },
  "replication/failover": {
    constant: "servers",
    smallest: 2,
    checks: {
      safety: {
        configuration: "two-replicas-stop", largest: 5, properties: [...FAILOVER, "leadMoves"], bounds: "one write",
      },
      progress: { configuration: "two-replicas-stop", largest: 4, properties: ["answers"], bounds: "one write" },
      walks: {
        configuration: "all-faults-5", properties: FAILOVER,
        bounds: "two writes, a read, a switchover, and a further server that joins",
      },
    },
  },
  "service/idempotency-key": {
    constant: "clients",
    checks: {
      safety: {
        configuration: "crashes", largest: 5, properties: ["once", "toldIsDone", "mayAnswerAll"],
        bounds: "one key, and two attempts per client",
      },
      progress: { configuration: "lossy", largest: 3, properties: ["inTheEnd"], bounds: "one key" },
      scopes: {
        configuration: "keys-per-client", largest: 6, properties: OWN_KEY,
        bounds: "unrelated clients choose the same key; two attempts per client",
      },
      walks: { configuration: "all-faults-5", properties: OWN_KEY, bounds: "keys expire; three attempts per client" },
    },
  },
  "service/transactional-outbox": {
    constant: "orders",
    checks: {
      safety: {
        configuration: "two-orders", largest: 3, properties: [...OUTBOX, "mayAllHappen"], bounds: "one consumer",
      },
      progress: { configuration: "crashes", largest: 2, properties: [...OUTBOX, "inTheEnd"], bounds: "one consumer" },
      walks: { configuration: "all-faults", properties: OUTBOX, bounds: "one consumer" },
    },
  },
  "service/saga": {
    constant: "orders",
    checks: {
      safety: {
        configuration: "two-orders", largest: 4, properties: SAGA,
        bounds: `two steps per order; ${ONE_REJECTION}, and deadlines expire at any time`,
      },
      progress: {
        configuration: "crashes", largest: 3, properties: ["ends"],
        bounds: `two steps per order; ${ONE_REJECTION}`,
      },
      walks: {
        configuration: "all-faults-5", properties: SAGA, bounds: `three steps per order; ${ONE_REJECTION}`,
      },
    },
  },
  "service/circuit-breaker": {
    constant: "callers",
    checks: {
      safety: {
        configuration: "two-callers", largest: 7, properties: [...BREAKER, "passesAll"], constants: () => ({ calls: 1 }),
        bounds: "one call per caller, which may time out; one failure opens the breaker",
      },
      progress: {
        configuration: "two-callers", largest: 7, properties: ["callsEnd"], constants: () => ({ calls: 1 }),
        bounds: "one call per caller, which may time out",
      },
      walks: {
        configuration: "all-faults-5", properties: BREAKER,
        bounds: "four calls per caller, and two outages; two failures open the breaker",
      },
    },
  },
  "service/retry-budget": {
    constant: "callers",
    checks: {
      safety: {
        configuration: "two-callers", largest: 5, properties: ["bounded", "reached"],
        bounds: "one call per caller, through two services with three attempts each",
      },
      progress: {
        configuration: "two-callers", largest: 5, properties: ["callsEnd"],
        bounds: "one call per caller, through two services with three attempts each",
      },
      walks: {
        configuration: "all-features-5", properties: ["bounded"],
        bounds: "two calls per caller, through two services and a circuit breaker",
      },
    },
  },
  "service/deadline": {
    constant: "timeouts",
    unit: "services",
    // Each hop, including the caller's, needs two ticks for its messages.
    valueAt: listOf((index, size) => 2 * (size - index) + (index === 0 ? 2 : 0)),
    checks: {
      safety: {
        configuration: "three-services", largest: 6, properties: ["notInVain", "answered"],
        constants: (size) => ({ horizon: 2 * size + 3 }), bounds: "one call; a message takes up to one tick",
      },
      walks: {
        configuration: "chain-5", properties: ["notInVain"],
        constants: (size) => ({ horizon: 2 * size + 3 }), bounds: "one call; a message takes up to one tick",
      },
    },
  },
}
