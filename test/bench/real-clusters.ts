/**
 * `npm run bench -- real-clusters [PATTERN [RUNS]]`: the time from the start of a real cluster to the verdict of
 * `checkRealStore`, and how often that verdict is right. It is wall time, since most of it passes in the servers'
 * election timeouts. It fails if a verdict is wrong.
 *
 * @module
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { STORES } from "../conformance/real-clusters/stores.ts"

const [pattern = "", runs = "10"] = process.argv.slice(2)
const folder = mkdtempSync(join(tmpdir(), "touchstone-real-stores-"))
process.on("exit", () => rmSync(folder, { recursive: true }))

console.log("| store | verdict | right | median, s | range, s |\n|---|---|--:|--:|--:|")
for (const { name, prepare, verdict: expected } of STORES.filter(({ name }) => new RegExp(pattern).test(name))) {
  const check = await prepare(folder)
  const seconds: Array<number> = []
  let right = 0
  for (let seed = 1; seed <= Number(runs); seed++) {
    const start = performance.now()
    const { logs, report, verdict } = await check({ seed })
    seconds.push(Math.round((performance.now() - start) / 1_000))
    console.error(`${name}, seed ${seed}: ${verdict} after ${seconds.at(-1)} s`)
    if (verdict === expected) {
      right++
      if (logs !== undefined) rmSync(logs, { recursive: true })
    } else {
      console.error(report)
      process.exitCode = 1
    }
  }
  const sorted = seconds.toSorted((one, other) => one - other)
  const median = sorted[Math.floor(sorted.length / 2)]
  console.log(`| ${name} | ${expected} | ${right} of ${runs} | ${median} | ${sorted[0]} to ${sorted.at(-1)} |`)
}
