/**
 * `npm run bench -- symbolic [WORD…]`: symbolic search against explicit search, on the invariants of each model whose name
 * contains one of the words.
 *
 * @module
 */
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { SymbolicSearch } from "../../model-check/engine/symbolic/symbolic-search.ts"
import { showByteSize } from "../../model-check/report/text/byte-size.ts"
import { count } from "../../model-check/report/text/count.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { suites } from "../../model-check/suites/index.ts"
import { Paxos, PaxosCommit, TwoPhase } from "../../spec/tla/index.ts"
import type { AnyModel } from "../../src/index.ts"
import { smallRaft } from "./small-raft.ts"

/** Explicit search is not tried on more states than this. */
const MAX_EXPLICIT_STATES = 30_000_000

const shipped = (path: string): readonly [string, () => AnyModel] => [path, () => {
  const found = suites.flatMap(({ configurations, name }) =>
    configurations.filter((one) => `${name}/${one.name}` === path)
  )
  if (found.length === 0) throw new Error(`there is no configuration ${path}`)
  return found[0].model(found[0].constants)
}]

const models: ReadonlyArray<readonly [name: string, model: () => AnyModel]> = [
  ["TwoPhase, 100 RMs", () => TwoPhase({ rms: 100 })],
  ["PaxosCommit, 3 RMs", () => PaxosCommit({ rms: 3, acceptors: 3, ballots: 2 })],
  ["PaxosCommit, 4 RMs", () => PaxosCommit({ rms: 4, acceptors: 3, ballots: 2 })],
  ["a Raft with messages, 2 terms", () => smallRaft(2)],
  ["Paxos, 4 acceptors, 3 ballots", () => Paxos({ acceptors: 4, values: 2, ballots: 3 })],
  ["Paxos, 5 acceptors, 3 ballots", () => Paxos({ acceptors: 5, values: 2, ballots: 3 })],
  shipped("commit/two-phase-commit/participant-stops-10"),
  shipped("replication/raft-cluster/leader-change"),
  shipped("commit/two-phase-commit/fifo-2"),
  shipped("tla/barriers/6-processes"),
]

const measured = (start: () => ExplicitSearch | SymbolicSearch) => {
  const before = process.cpuUsage()
  const search = start()
  while (!search.run(Infinity));
  const { system, user } = process.cpuUsage(before)
  const { distinct, peakMemoryBytes, verdict } = search.report()
  if (verdict !== "holds") throw new Error(`the verdict is ${verdict}`)
  return { distinct, cells: [((user + system) / 1e6).toFixed(1), showByteSize(peakMemoryBytes)] }
}

const row = (name: string, whole: AnyModel): ReadonlyArray<string> => {
  const properties = Object.fromEntries(Object.entries(whole.properties).filter(([, { kind }]) => kind === "always"))
  const model = { ...whole, properties }
  const symbolic = measured(() => new SymbolicSearch(model))
  const explicit = symbolic.distinct > MAX_EXPLICIT_STATES
    ? undefined
    : measured(() => new ExplicitSearch(model, { symmetry: false }))
  if (explicit !== undefined && explicit.distinct !== symbolic.distinct) {
    throw new Error(`${name} has ${symbolic.distinct} or ${explicit.distinct} states`)
  }
  return [name, count(symbolic.distinct), ...symbolic.cells, ...explicit?.cells ?? ["", ""]]
}

const words = process.argv.slice(2)
const chosen = models.filter(([name]) => words.length === 0 || words.some((word) => name.includes(word)))
console.log(columns(
  ["model", "states", "symbolic, CPU s", "memory", "explicit, CPU s", "memory"],
  chosen.map(([name, model]) => row(name, model())),
))
