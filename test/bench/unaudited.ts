/**
 * Prints the number of states that a simple search finds in a model of the corpus: `node unaudited.ts twin|plain NAME`.
 * The second number is its CPU seconds, without those of loading modules.
 *
 * @module
 */
import { naiveTwin } from "../support/naive-twin.ts"
import { corpus } from "./corpus.ts"
import { plainSearch } from "./plain-search.ts"

const [by, name] = process.argv.slice(2)
const entry = corpus.find((one) => one.name === name)!
const [build, design] = await Promise.all([entry.load!(), entry.design?.()])
const before = process.cpuUsage()
const distinct = by === "twin" ? naiveTwin(build()).distinct : plainSearch(design!)
const { system, user } = process.cpuUsage(before)
console.log(`${distinct} ${(user + system) / 1e6}`)
