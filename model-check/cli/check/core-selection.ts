/**
 * `--core`: a short run over the protocols of the README's table, which searches and fuzzes each of them.
 *
 * @module
 */
import { isFuzzed } from "../../suite-definition/expected.ts"
import { measuredCounts } from "../../suites/measured-counts.ts"
import type { Planned } from "../load/selection.ts"

/** The configurations of a suite that are checked: the small ones, with exceptions. */
interface Share {
  /** The most states that a search may generate. It is lower where a state costs more. */
  readonly maxGenerated?: number
  /** A fuzzed configuration, and any larger ones that the suite's main properties need. */
  readonly plus: ReadonlyArray<string>
  /** Small configurations that are slow. */
  readonly minus?: ReadonlyArray<string>
}

const MAX_GENERATED = 100_000

const SHARES: { readonly [suite: string]: Share } = {
  "commit/two-phase-commit": { plus: ["all-faults-4"], minus: ["all-faults-1"] },
  "consensus/single-decree-paxos": { plus: ["all-faults-5", "majority"] },
  "consensus/multi-paxos": {
    maxGenerated: 9_000,
    plus: ["all-faults-client-disks", "fifo-crash", "one-leader"],
    minus: ["outbid-forever", "outbid-forever-deployed"],
  },
  "replication/raft-cluster": {
    maxGenerated: 1_000,
    plus: ["basic-all-faults-3", "defaults-three-candidates-one-term", "defaults-lost"],
  },
  "lock/optimistic-lock": { plus: ["loses-and-crashes-5"] },
  "lock/pessimistic-lock": { plus: ["all-faults-5"] },
  "balance/round-robin": { plus: ["anything-10"] },
  "balance/uniform-random": { plus: ["anything-10"] },
  "replication/redundant-workers": { plus: ["all-faults-5"] },
  "replication/failover": { maxGenerated: 12_000, plus: ["all-faults-5"] },
  "service/idempotency-key": { plus: ["all-faults-5"] },
  "service/transactional-outbox": { plus: ["all-faults"] },
  "service/saga": { plus: ["all-faults-5"] },
  "service/circuit-breaker": { plus: ["all-faults-5"] },
  "service/retry-budget": { plus: ["all-features-5"] },
  "service/deadline": { plus: ["chain-5"] },
}

/** The suites that `--core` checks. */
export const CORE_SUITES: ReadonlyArray<string> = Object.keys(SHARES)

/** Whether `--core` checks a configuration of one of these suites. */
export const isCore = ({ configuration, expected, suite }: Planned): boolean => {
  const { maxGenerated = MAX_GENERATED, minus = [], plus } = SHARES[suite]
  const [, generated = Infinity] = measuredCounts[suite][configuration] ?? []
  const isSmall = !isFuzzed(expected) && generated <= maxGenerated
  return plus.includes(configuration) || (isSmall && !minus.includes(configuration))
}
