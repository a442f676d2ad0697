/**
 * `npm run bench -- conformance [PATTERN [SEEDS]]`: the CPU time of the kits with default options, on each correct
 * implementation of the tests and on its seeded bugs. It fails if a verdict is wrong or a correct one is newly over
 * budget.
 *
 * @module
 */
import { balancers } from "../model-check/conformance/subjects/balancers.ts"
import { breakers } from "../model-check/conformance/subjects/breakers.ts"
import { commits } from "../model-check/conformance/subjects/commits.ts"
import { consensus } from "../model-check/conformance/subjects/consensus.ts"
import { handlerDesigns, lockDesigns, optimisticLockDesigns } from "../model-check/conformance/subjects/designs.ts"
import type { Family } from "../model-check/conformance/subjects/family.ts"
import { handlers } from "../model-check/conformance/subjects/handlers.ts"
import { locks } from "../model-check/conformance/subjects/locks.ts"
import { optimisticLocks } from "../model-check/conformance/subjects/optimistic-locks.ts"
import { outboxes } from "../model-check/conformance/subjects/outboxes.ts"
import { rafts } from "../model-check/conformance/subjects/raft.ts"
import { sagas } from "../model-check/conformance/subjects/sagas.ts"
import { stores } from "../model-check/conformance/subjects/stores.ts"

const KITS: ReadonlyArray<readonly [kit: string, budgetSeconds: number, families: ReadonlyArray<Family>]> = [
  ["lock", 5, [...locks, ...lockDesigns]],
  ["optimistic lock", 5, [...optimisticLocks, ...optimisticLockDesigns]],
  ["idempotency", 5, [...handlers, ...handlerDesigns]],
  ["balancer", 5, balancers],
  ["breaker", 5, breakers],
  ["saga", 5, sagas],
  ["outbox", 5, outboxes],
  ["atomic commit", 5, commits],
  ["consensus", 15, consensus],
  ["replicated store", 15, [...stores, ...rafts]],
]

/** Finding a bias of 1 in 256 takes 2.5 million picks, and each of this balancer's takes about 3 microseconds. */
const KNOWN_OVERRUNS: ReadonlySet<string> = new Set(["the highest random key, in Effect"])

const [pattern = "", seeds = "1"] = process.argv.slice(2)

const fail = (message: string): void => {
  console.error(message)
  process.exitCode = 1
}

/** The most CPU seconds that any seed takes. */
const measure = async ({ bugs, check, name }: Family, bug?: string): Promise<number> => {
  let slowest = 0
  for (let seed = 1; seed <= Number(seeds); seed++) {
    const start = process.cpuUsage()
    const { property, report, verdict } = await check(bug, { seed })
    const { system, user } = process.cpuUsage(start)
    slowest = Math.max(slowest, (system + user) / 1e6)
    if (verdict === "incomplete" || property !== (bug && bugs[bug])) fail(`${name}, ${bug ?? "correct"}: ${report}`)
  }
  return slowest
}

console.log("| kit | implementation | correct, CPU s | each seeded bug, CPU s |\n|---|---|---|---|")
for (const [kit, budget, families] of KITS) {
  for (const family of families.filter(({ name }) => new RegExp(pattern).test(`${kit} ${name}`))) {
    const correct = await measure(family)
    const faulty = await Array.fromAsync(Object.keys(family.bugs), (bug) => measure(family, bug))
    console.log(`| ${kit} | ${family.name} | ${correct.toFixed(1)} | ${faulty.map((s) => s.toFixed(1)).join(", ")} |`)
    if (correct > budget && !KNOWN_OVERRUNS.has(family.name)) {
      fail(`${family.name} is over the budget of ${budget} CPU s`)
    }
  }
}
