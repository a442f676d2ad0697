/**
 * `npm run bench -- hit-rate [PATTERN]`: how many ordinary bugs the conformance kits find with default effort, on
 * seeds 1 to 5. The pattern selects by kit and implementation. It fails on a false alarm, but not on a miss.
 *
 * The implementations and their bugs are model-written, from the guides and type declarations alone, and the list of
 * bugs was fixed before any kit ran on it. Do not drop or alter a bug because a kit misses it. The bugs that need
 * several transactions, unsynced writes or a revived lease are an exception: the kits were extended to find them.
 *
 * So are those that need a failover or wrong clocks, which the kits try on request. A failover also needs the servers
 * and packages of the conformance tests.
 *
 * @module
 */
import type { Family } from "../model-check/conformance/subjects/family.ts"
import { severalTransactions } from "../model-check/conformance/subjects/locking-commit.ts"
import { forgetfulCommit, hedgedPaxos, hedgedStore } from "../model-check/conformance/subjects/repeated-requests.ts"
import { revivedLeases } from "../model-check/conformance/subjects/revived-leases.ts"
import { syncedCommit, syncedPaxos, syncedRaft } from "../model-check/conformance/subjects/unsynced-writes.ts"
import { twoPhaseCommit } from "./hit-rate/atomic-commit.ts"
import { balancers } from "./hit-rate/balancer.ts"
import { paxos } from "./hit-rate/consensus.ts"
import { replicatedClaims, replicatedLocks, servers } from "./hit-rate/failover.ts"
import { idempotencyKeys } from "./hit-rate/idempotency.ts"
import { locks } from "./hit-rate/lock.ts"
import { versionColumn } from "./hit-rate/optimistic-lock.ts"
import { leasedOutbox } from "./hit-rate/outbox.ts"
import { stores } from "./hit-rate/replicated-store.ts"
import { orchestratedSaga } from "./hit-rate/saga.ts"
import { skewedLeases } from "./hit-rate/wrong-clocks.ts"

const KITS: ReadonlyArray<readonly [kit: string, families: ReadonlyArray<Family>]> = [
  ["lock", [...locks, ...revivedLeases, ...replicatedLocks, ...skewedLeases]],
  ["optimistic lock", [versionColumn]],
  ["idempotency", [idempotencyKeys, replicatedClaims]],
  ["balancer", balancers],
  ["saga", [orchestratedSaga]],
  ["outbox", [leasedOutbox]],
  ["atomic commit", [twoPhaseCommit, severalTransactions, syncedCommit, forgetfulCommit]],
  ["consensus", [paxos, syncedPaxos, hedgedPaxos]],
  ["replicated store", [...stores, syncedRaft, hedgedStore]],
]
const SEEDS = [1, 2, 3, 4, 5]

const pattern = new RegExp(process.argv[2] ?? "")

/** Checks the correct implementation on each seed. Any verdict that makes `assert…` throw is a false alarm. */
const measureCorrect = async ({ check, name }: Family) => {
  const start = process.cpuUsage()
  let falseAlarms = 0
  for (const seed of SEEDS) {
    const { report, verdict } = await check(undefined, { seed })
    if (verdict === "passed" || verdict === "holds") continue
    falseAlarms++
    console.error(`False alarm on ${name}, seed ${seed}: ${report}`)
    process.exitCode = 1
  }
  const { system, user } = process.cpuUsage(start)
  return { falseAlarms, seconds: (system + user) / 1e6 / SEEDS.length }
}

/** The number of seeds that find a bug. A crash of the implementation does not count: no bug is meant to cause one. */
const countFinds = async ({ bugs, check, name }: Family, bug: string): Promise<number> => {
  let finds = 0
  for (const seed of SEEDS) {
    const { property, verdict, warnings } = await check(bug, { seed })
    if (verdict === "violated" && property !== "noUncaughtError") finds++
    if (verdict === "incomplete" || warnings || (property && property !== bugs[bug])) {
      console.error(`${name}, ${bug}, seed ${seed}: ${property ?? verdict}, expected ${bugs[bug]}`, ...warnings ?? [])
    }
  }
  return finds
}

await using _ = servers
for (const [kit, families] of KITS) {
  const rows: Array<string> = []
  const misses: Array<string> = []
  for (const family of families.filter(({ name }) => pattern.test(`${kit} ${name}`))) {
    const { falseAlarms, seconds } = await measureCorrect(family)
    const bugs = Object.keys(family.bugs)
    let total = 0
    for (const bug of bugs) {
      const finds = await countFinds(family, bug)
      total += finds
      if (finds < SEEDS.length) misses.push(`- ${family.name}, \`${bug}\`: found in ${finds} of ${SEEDS.length} runs`)
    }
    const found = `${total} of ${bugs.length * SEEDS.length}`
    rows.push(`| ${family.name} | ${bugs.length} | ${found} | ${falseAlarms} | ${seconds.toFixed(1)} |`)
  }
  if (rows.length === 0) continue
  console.log(`## ${kit}\n`)
  console.log("| implementation | model-written bugs | runs that found them | false alarms | correct, mean CPU s |")
  console.log(`|---|---|---|---|---|\n${rows.join("\n")}\n`)
  if (misses.length > 0) console.log(`Misses:\n\n${misses.join("\n")}\n`)
}
