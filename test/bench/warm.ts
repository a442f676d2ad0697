/**
 * `node warm.ts NAME`: compares a check of a design of the corpus with the plain search, without startup or compilation
 * by V8. Both run twice in this process. It prints the CPU time of the plain search's second run, divided by the check's.
 *
 * @module
 */
import { Effect } from "effect"
import { check } from "../../model-check/check/check.ts"
import { corpus } from "./corpus.ts"
import { plainSearch } from "./plain-search.ts"

const entry = corpus.find(({ name }) => name === process.argv[2])!
const [build, design] = await Promise.all([entry.load!(), entry.design!()])

const microsecondsOf = (search: () => number): number => {
  const before = process.cpuUsage()
  const distinct = search()
  const { system, user } = process.cpuUsage(before)
  if (distinct !== entry.distinct) throw new Error(`${entry.name} has ${entry.distinct} states, not ${distinct}`)
  return system + user
}

const ratio = (): number =>
  microsecondsOf(() => plainSearch(design)) / microsecondsOf(() => Effect.runSync(check(build())).distinct)

ratio()
console.log(ratio())
