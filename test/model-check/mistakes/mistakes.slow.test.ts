/**
 * Every known mistake in a user's function, at every entry point. Each cell gives the verdict of plain JavaScript, or an
 * error that names the mistake. A safeguard that is added to one entry point gets a row here, and so reaches all.
 */
import { afterAll, describe, expect, it } from "vitest"
import { Threads } from "../../../model-check/engine/threads/threads.ts"
import { releaseReservedMemory } from "../engine/checkpoint/reserved-memory.ts"
import { proofsOf } from "../proof/modules.ts"
import { resultOf } from "../proof/solver.ts"
import { ENTRY_POINTS, type EntryPoint, inThreads } from "./entry-points.ts"
import { MISTAKES, plainResults } from "./mistakes.ts"
import { SERVICES } from "./services.ts"

const threads = new Threads(1)
afterAll(async () => {
  await threads.end()
  releaseReservedMemory()
})

const proving: EntryPoint = async (_, name) => {
  const [proof] = await proofsOf(`import { proofOf } from "${new URL("proofs.ts", import.meta.url).href}"
    export const quiet = proofOf(${Object.keys(MISTAKES).indexOf(name)}, import.meta.url)`)
  const result = await resultOf(proof)
  if (result.verdict === "refused") throw new Error(result.reason)
  if (result.verdict !== "not-inductive") return result.verdict === "proved" ? "holds" : result.verdict
  const { failure, reachability, searchError } = result.counterexample
  if (failure !== undefined) throw new Error(failure.reason)
  if (searchError !== undefined) throw new Error(searchError)
  return reachability?.verdict === "violated" ? "violated" : result.verdict
}

const COLUMNS: { readonly [name: string]: EntryPoint } = {
  ...ENTRY_POINTS,
  threads: inThreads(threads),
  prove: proving,
  ...SERVICES,
}

/** The rows whose state is not plain data. */
const RICH_ROWS = new Set([
  "mutates a Set",
  "mutates a class instance",
  "depends on the order of a Map",
  "depends on the order of a Set",
])

/** The columns that may reject such a state before they reach the mistake, with the reason that they must give. */
const REJECTIONS = new Map([
  ["prove", /cannot be translated/],
  ...Object.keys(SERVICES).map((service) => [service, /JSON/] as const),
])

const NAMED = "an error that names the mistake"

const cell = async (row: string, column: string): Promise<string> => {
  try {
    return await COLUMNS[column](MISTAKES[row], row)
  } catch (error) {
    const reasons = [MISTAKES[row].named, RICH_ROWS.has(row) ? REJECTIONS.get(column) : undefined]
    return reasons.some((reason) => reason?.test(String(error))) ? NAMED : String(error)
  }
}

describe.each(Object.entries(MISTAKES))("a function that %s", (name, mistake) => {
  const results = plainResults(mistake)
  const acceptable = results === undefined ? [NAMED] : [NAMED, results.includes("alarm") ? "violated" : "holds"]

  it.each(Object.keys(COLUMNS))("gets its verdict or an error from %s", async (column) => {
    expect(await cell(name, column)).toBeOneOf(acceptable)
  })
})
