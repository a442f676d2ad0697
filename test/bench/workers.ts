/**
 * `npm run bench -- workers RELEASE [SUITE…]`: the time of `touchstone check` in a built checkout of a release, here
 * with one worker, and here with the pool.
 *
 * All three check the configurations that the release selects. The benchmark fails if the pool's results differ from
 * those of one worker. Run it on an idle machine.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { existsSync } from "node:fs"
import { resolve } from "node:path"
import { fileURLToPath } from "node:url"
import type { CheckResult } from "../../model-check/report/reporters/result-schema.ts"
import { count } from "../../model-check/report/text/count.ts"
import { columns } from "../../model-check/report/text/table.ts"

interface Measured {
  readonly elapsed: number
  readonly cpu: number
  readonly results: ReadonlyArray<CheckResult>
}

const MAIN = "dist/model-check/main.js"

/** Runs `touchstone check --json` of a checkout. The CPU time is that of all threads. */
const measured = (checkout: string, args: ReadonlyArray<string>): Measured => {
  const command = [process.execPath, resolve(checkout, MAIN), "check", ...args, "--json"]
  const { status, stderr, stdout } = spawnSync("bash", ["-c", `TIMEFORMAT="%R %U %S"; time "$@"`, "-", ...command], {
    encoding: "utf8",
    env: { ...process.env, LC_ALL: "C" },
    maxBuffer: Infinity,
  })
  if (status !== 0) throw new Error(`the check in ${checkout} exited with ${status}:\n${stderr}`)
  const [elapsed = 0, user = 0, system = 0] = stderr.trim().split("\n").at(-1)?.split(" ").map(Number) ?? []
  const results = stdout.trim().split("\n").map((line) => JSON.parse(line) as CheckResult)
  return { elapsed, cpu: user + system, results }
}

const nameOf = ({ configuration, suite }: CheckResult): string => `${suite}/${configuration}`

/** A result without its measurements. */
const untimed = (result: CheckResult | undefined): string =>
  JSON.stringify({ ...result, seconds: 0, peakMemoryBytes: 0 })

const [release, ...suites] = process.argv.slice(2)
if (release === undefined || !existsSync(resolve(release, MAIN))) {
  console.error(`usage: npm run bench -- workers RELEASE [SUITE…], where RELEASE is a checkout that has ${MAIN}`)
  process.exit(2)
}
const here = fileURLToPath(new URL("../..", import.meta.url))
const old = measured(release, suites)
const names = old.results.map(nameOf)
const [one, pool] = [measured(here, [...names, "--workers", "1"]), measured(here, names)]

const rows = Object.entries({ release: old, "one worker": one, pool }).map(([name, { cpu, elapsed, results }]) => [
  name,
  count(results.length),
  count(results.reduce((sum, { generated }) => sum + generated, 0)),
  elapsed.toFixed(1),
  (elapsed / old.elapsed).toFixed(2),
  cpu.toFixed(1),
  (cpu / one.cpu).toFixed(2),
])
console.log(columns(["run", "checked", "generated", "seconds", "of release", "CPU seconds", "of one worker"], rows))

const differing = one.results.filter((result, at) => untimed(result) !== untimed(pool.results[at]))
if (differing.length > 0) {
  console.error(`the pool's results differ from those of one worker: ${differing.map(nameOf).join(", ")}`)
  process.exitCode = 1
}
