/**
 * The configurations that are checked both with and without symmetry reduction.
 *
 * @module
 */
import type { Configuration, Suite } from "../../../model-check/suite-definition/suite.ts"
import type { AnyModel } from "../../../src/index.ts"

/** The state count, estimated from the counterexample's length for a violated configuration. */
const sizeOf = ({ expected }: Configuration): number =>
  expected.reduceAll
    ? Infinity
    : expected.verdict === "holds"
    ? expected.distinct ?? Infinity
    : 2 ** (expected.steps ?? Infinity)

/**
 * Whether a model declares symmetric processes. Per-participant refinements are asymmetric, so those models are
 * skipped.
 */
const declaresSymmetry = ({ alike, properties }: AnyModel): boolean =>
  alike !== undefined && !("votes of p1" in properties)

/** The smallest symmetric row with each verdict, if it is small enough. */
export const smallSymmetricRows = ({ configurations }: Suite): ReadonlyArray<Configuration> => {
  const declares = (one: Configuration) => sizeOf(one) < 2 ** 15 && declaresSymmetry(one.model(one.constants))
  const bySize = configurations.toSorted((one, other) => sizeOf(one) - sizeOf(other))
  return ["holds", "violated"].flatMap((verdict) =>
    bySize.find((one) => one.expected.verdict === verdict && declares(one)) ?? []
  )
}

/** The suites that have such a row. They are listed so that a test notices if a protocol loses its symmetry. */
export const SYMMETRIC_SUITES: ReadonlySet<string> = new Set([
  "commit/two-phase-commit",
  "commit/presumed-abort",
  "commit/paxos-commit",
  "consensus/single-decree-paxos",
  "tutorials/redis-lock",
  "tutorials/two-phase-commit",
  "tutorials/paxos",
  "lock/pessimistic-lock",
  "lock/queue-lock",
  "lock/database-lock",
  "lock/pooled-lock",
  "lock/fenced-lease",
  "lock/token-lock",
  "lock/redlock",
  "lock/replicated-lock",
  "lock/leader-election",
  "lock/semaphore",
  "lock/reader-writer-lock",
  "replication/abd-register",
  "replication/redundant-workers",
  "replication/heartbeat",
  "service/idempotency-key",
  "service/circuit-breaker",
  "service/retry-budget",
])
