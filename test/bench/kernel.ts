/**
 * `npm run bench -- kernel [NAME…]`: the seconds that one thread takes with the kernel and without it.
 *
 * The two searches take turns in short slices, so that background load affects both equally.
 *
 * @module
 */
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { load, names } from "./thread-models.ts"

/** The length of a time slice, in milliseconds. */
const SLICE_MILLISECONDS = 60

/** The state limit of a search. */
const MAX_STATES = 11_000_000

const row = async (name: string): Promise<ReadonlyArray<string>> => {
  const model = await load(name)
  const searches = [{ kernel: Infinity }, {}].map((parts) =>
    new ExplicitSearch(model, { maxStates: MAX_STATES }, parts)
  )
  for (const open = new Set(searches); open.size > 0;) {
    const behind = [...open].reduce((one, other) => one.progress().distinct <= other.progress().distinct ? one : other)
    if (behind.run(SLICE_MILLISECONDS)) open.delete(behind)
  }
  const [without, within] = searches.map((search) => search.progress().seconds) as [number, number]
  const counts = new Set(searches.map((search) => search.progress().distinct.toLocaleString("en")))
  if (counts.size > 1) throw new Error(`${name} has ${[...counts].join(" or ")} states`)
  return [name, ...counts, without.toFixed(1), within.toFixed(1), (within / without).toFixed(2)]
}

const wanted = process.argv.slice(2)
const rows: Array<ReadonlyArray<string>> = []
for (const name of names) {
  if (wanted.length === 0 || wanted.some((part) => name.includes(part))) rows.push(await row(name))
}
console.log(columns(["model", "distinct", "JavaScript alone", "with the kernel", "ratio"], rows))
