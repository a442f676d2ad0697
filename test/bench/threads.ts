/**
 * `npm run bench -- threads [NAME…]`: the time of the same search on one thread and on two.
 *
 * Each search runs in its own process. Runs alternate, and the minimum is reported, since background load affected it
 * least.
 *
 * @module
 */
import { Effect } from "effect"
import { execFileSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { check } from "../../model-check/check/check.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { load, names } from "./thread-models.ts"

const ROUNDS = 3

interface Measured {
  readonly distinct: number
  readonly seconds: number
}

const measured = (name: string, count: number): Measured =>
  JSON.parse(
    execFileSync(process.execPath, [fileURLToPath(import.meta.url), "--once", name, String(count)], {
      encoding: "utf8",
    }),
  ) as Measured

const least = (all: ReadonlyArray<Measured>): number => Math.min(...all.map(({ seconds }) => seconds))

const row = (name: string): ReadonlyArray<string> => {
  const rounds = Array.from({ length: ROUNDS }, () => [measured(name, 1), measured(name, 2)] as const)
  const [one, two] = [0, 1].map((index) => least(rounds.map((round) => round[index]))) as [number, number]
  const counts = new Set(rounds.flat().map(({ distinct }) => distinct))
  if (counts.size > 1) throw new Error(`${name} has ${[...counts].join(" or ")} states`)
  return [
    name,
    [...counts].map((count) => count.toLocaleString("en")).join(),
    one.toFixed(1),
    two.toFixed(1),
    (two / one).toFixed(2),
  ]
}

const [first, ...others] = process.argv.slice(2)
if (first === "--once") {
  const [name = "", count] = others
  const module = new URL("thread-models.ts", import.meta.url)
  const model = await load(name)
  const { distinct, seconds } = await Effect.runPromise(
    check(model, { threads: { count: Number(count), module, given: name } }),
  )
  console.log(JSON.stringify({ distinct, seconds }))
} else {
  const wanted = process.argv.slice(2)
  const chosen = names.filter((name) => wanted.length === 0 || wanted.some((part) => name.includes(part)))
  console.log(columns(["model", "distinct", "one thread", "two", "ratio"], chosen.map(row)))
}
