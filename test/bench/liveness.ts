/**
 * `npm run bench -- liveness [NAME…]`: the cost of checking liveness, compared with a search for safety alone.
 *
 * The searches run in one process, in turns, so that other load affects them alike. Times are medians of CPU time, or of
 * its ratios. Bytes are the engine's peak per state, without the kernel, whose heap has a fixed size.
 *
 * @module
 */
import { Schema } from "effect"
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import type { Report } from "../../model-check/engine/report.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { Paxos, Paxos2b, TwoPhase } from "../../spec/tla/index.ts"
import {
  type AnyModel,
  fair,
  functions,
  majorities,
  names,
  type Properties,
  range,
  record,
  variables,
  variant,
} from "../../src/index.ts"

/** A model without its refinements, and the liveness properties to check under weak fairness. */
interface LivenessCase {
  readonly name: string
  readonly model: AnyModel
  readonly liveness: Properties
}

const weaklyFair = (model: AnyModel): AnyModel =>
  variant(model, model.name, () => ({
    actions: Object.fromEntries(Object.entries(model.actions).map(([name, action]) => [name, fair(action, "weak")])),
    properties: Object.fromEntries(Object.entries(model.properties).filter(([, { kind }]) => kind !== "refines")),
  }))

const twoPhase = (): LivenessCase => {
  const model = TwoPhase({ rms: 7 })
  const { eventually } = variables(model.variables)
  const ends = eventually((s) =>
    names("rm", 7).every((rm) => s.rmState[rm] === "committed" || s.rmState[rm] === "aborted")
  )
  return { name: "TwoPhase, 7 RMs", model: weaklyFair(model), liveness: { ends } }
}

const paxos = (): LivenessCase => {
  const model = Paxos({ acceptors: 3, values: 2, ballots: 3 })
  const { eventually } = variables(model.variables)
  const chosen = eventually((s) =>
    range(0, 2).some((bal) =>
      names("v", 2).some((val) =>
        majorities(names("a", 3)).some((quorum) =>
          quorum.every((acc) => s.messages.has(Paxos2b.make({ acc: acc, bal, val })))
        )
      )
    )
  )
  return { name: "Paxos, ballots 0..2", model: weaklyFair(model), liveness: { chosen } }
}

/**
 * Dijkstra, Feijen and van Gasteren's detection of termination on a ring (*Derivation of a termination detection algorithm for distributed
 * computations*, Information Processing Letters 16(5), 1983; EWD840), from all states of the nodes.
 */
const EWD840 = (nodes: number): LivenessCase => {
  const Node = range(0, nodes - 1)
  const Color = Schema.Literals(["white", "black"])
  const { action, always, leadsTo, model } = variables({
    active: record(Node, Schema.Boolean),
    color: record(Node, Color),
    token: Node,
    tokenColor: Color,
  })
  type Of = { readonly [node: number]: boolean }
  const isTerminated = (s: { readonly active: Of }) => Node.every((node) => s.active[node] === false)
  const isDetected = (s: any): boolean =>
    s.token === 0 && s.tokenColor === "white" && s.color[0] === "white" && s.active[0] === false
  return {
    name: `EWD840, ${nodes} nodes`,
    model: model({
      name: "EWD840",
      initial: functions(Node, [false, true]).flatMap((active) =>
        functions(Node, ["white", "black"] as const).flatMap((color) =>
          Node.map((token) => ({ active, color, token, tokenColor: "black" as const }))
        )
      ),
      actions: {
        initiate: fair(
          action((s) =>
            s.token === 0 && (s.tokenColor === "black" || s.color[0] === "black") && {
              token: nodes - 1,
              tokenColor: "white",
              color: { 0: "white" },
            }
          ),
          "weak",
        ),
        pass: fair(
          action(
            { node: Node.slice(1) },
            (s, { node }) =>
              s.token === node && (s.active[node] === false || s.color[node] === "black" || s.tokenColor === "black") &&
              {
                token: node - 1,
                ...(s.color[node] === "black" && { tokenColor: "black" }),
                color: { [node]: "white" },
              },
          ),
          "weak",
        ),
        send: action({ from: Node, to: Node }, (s, { from, to }) =>
          s.active[from] === true && from !== to && {
            active: { [to]: true },
            ...(to > from && { color: { [from]: "black" } }),
          }),
        deactivate: action({ node: Node }, (s, { node }) => s.active[node] === true && { active: { [node]: false } }),
      },
      properties: { right: always((s) => !isDetected(s) || isTerminated(s)) },
    }) as AnyModel,
    liveness: { detected: leadsTo(isTerminated, isDetected) },
  }
}

const measure = (model: AnyModel, kernel?: number): { readonly report: Report; readonly seconds: number } => {
  const search = new ExplicitSearch(model, { keepGoing: true }, { kernel })
  const before = process.cpuUsage()
  while (!search.run(Infinity));
  const { system, user } = process.cpuUsage(before)
  return { report: search.report(), seconds: (system + user) / 1e6 }
}

const median = (numbers: ReadonlyArray<number>): number =>
  numbers.toSorted((one, other) => one - other)[numbers.length >> 1]

const ROUNDS = 9

const row = ({ model, name, liveness }: LivenessCase): ReadonlyArray<string> => {
  const withLiveness = variant(model, model.name, () => ({ properties: { ...model.properties, ...liveness } }))
  const rounds = Array.from(
    { length: ROUNDS },
    () => [measure(model), measure(withLiveness), measure(withLiveness, Infinity)] as const,
  )
  const [safe, live] = [measure(model, Infinity), rounds[0][2]]
  const { distinct } = safe.report
  return [
    name,
    live.report.verdict,
    distinct.toLocaleString("en"),
    median(rounds.map(([{ seconds }]) => seconds)).toFixed(2),
    median(rounds.map(([safe, live]) => live.seconds / safe.seconds)).toFixed(2),
    median(rounds.map(([safe, , plain]) => plain.seconds / safe.seconds)).toFixed(2),
    (safe.report.peakMemoryBytes / distinct).toFixed(1),
    ((live.report.peakMemoryBytes - safe.report.peakMemoryBytes) / distinct).toFixed(1),
  ]
}

const wanted = process.argv.slice(2)
const rows = [twoPhase, paxos, () => EWD840(6)].map((make) => make())
  .filter(({ name }) => wanted.length === 0 || wanted.some((part) => name.includes(part)))
  .map(row)
console.log(columns(
  [
    "model",
    "verdict",
    "distinct",
    "safety, cpu s",
    "with liveness",
    "without the kernel",
    "bytes/state",
    "more with liveness",
  ],
  rows,
))
