import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import type { Configuration } from "../../../model-check/suite-definition/suite.ts"
import { suites } from "../../../model-check/suites/index.ts"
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

const declaring = suites.flatMap(({ configurations, name }) => {
  const declares = (one: Configuration) => sizeOf(one) < 2 ** 15 && declaresSymmetry(one.model(one.constants))
  const bySize = configurations.toSorted((one, other) => sizeOf(one) - sizeOf(other))
  const small = ["holds", "violated"].flatMap((verdict) =>
    bySize.find((one) => one.expected.verdict === verdict && declares(one)) ?? []
  )
  return small.length === 0 ? [] : [{ name, small }]
})

it("the expected suites declare symmetric processes", () => {
  expect(declaring.map(({ name }) => name)).toEqual([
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
})

it.each(declaring)("$name gives the same verdicts with symmetry reduction", ({ small }) => {
  for (const { constants, model, name } of small) {
    const explored = (symmetry: boolean) => {
      const { depth, distinct, properties, stopped, symmetric } = Effect.runSync(check(model(constants), { symmetry }))
      const said = properties.map(({ name, trace, verdict }) => [name, verdict, trace?.steps.length])
      // The counts at a violation depend on the order within a level.
      return stopped === undefined
        ? { distinct, isReduced: symmetric !== undefined, said: { depth, said } }
        : { distinct, isReduced: false, said: { said: said.filter(([, verdict]) => verdict === "violated") } }
    }
    const [all, reduced] = [explored(false), explored(true)]
    expect({ name, ...reduced.said }).toEqual({ name, ...all.said })
    expect([name, !reduced.isReduced || reduced.distinct < all.distinct]).toEqual([name, true])
  }
})
