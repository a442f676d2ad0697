/**
 * Consensus by flooding in synchronous rounds. Two rounds tolerate one crash, but not two.
 *
 * It is a model-labelled translation of `ConsensusAlg.qnt`, from the examples of quint-co/quint at 803bd689.
 *
 * @module
 */
import { Schema } from "effect"
import { byName, names, record, set, variables } from "../../src/index.ts"

const nodes = names("p", 5)
const values = [1, 2, 3, 4, 5, 6, 7]
const ROUNDS = 2
const subsets = <A>(items: ReadonlyArray<A>) =>
  items.reduce<Array<Array<A>>>((all, x) => all.flatMap((s) => [s, [...s, x]]), [[]])
const maps = <A>(range: ReadonlyArray<A>) =>
  nodes.reduce<Array<Record<string, A>>>((all, n) => all.flatMap((m) => range.map((x) => ({ ...m, [n]: x }))), [{}])

const { action, always, model } = variables({
  round: Schema.Int,
  stage: ["start", "send", "receive", "compute"],
  known: record(nodes, set(values)),
  heard: record(nodes, set(values)),
  decision: record(nodes, Schema.NullOr(Schema.Int)),
  crashed: set(nodes),
  crashing: set(nodes),
})

/** @param faults - the number of nodes that crash. */
export const flooding = (faults: number) =>
  model({
    name: "Flooding",
    initial: maps(values).map((proposal) => ({
      round: 1,
      stage: "start" as const,
      known: (n: string) => [proposal[n]],
      heard: () => [],
      decision: () => null,
      crashed: [],
      crashing: [],
    })),
    actions: {
      crash: action({ group: subsets(nodes) }, (s, { group }) => {
        if (s.round > ROUNDS || s.stage !== "start") return false
        const left = faults - s.crashed.size
        return group.length <= left && (group.length > 0 || left === 0) && group.every((n) => !s.crashed.has(n)) &&
          { stage: "send", crashing: group }
      }),
      send: action((s) => s.stage === "send" && { stage: "receive" }),
      // Each node hears all correct nodes, and at most one crashing node, which `extra` gives by its index.
      receive: action({ extra: maps(Array.from({ length: faults + 1 }, (_, n) => n)) }, (s, { extra }) => {
        if (s.stage !== "receive" || nodes.some((n) => extra[n] > s.crashing.size)) return false
        const correct = nodes.filter((n) => !s.crashed.has(n) && !s.crashing.has(n))
        const senders = (n: string) => extra[n] === 0 ? correct : [...correct, [...s.crashing][extra[n] - 1]]
        return {
          stage: "compute",
          heard: byName(nodes, (n) => [...new Set(senders(n).flatMap((m) => [...s.known[m]]))]),
        }
      }),
      compute: action((s) => {
        if (s.stage !== "compute") return false
        const known = byName(nodes, (n) => [...new Set([...s.known[n], ...s.heard[n]])])
        return {
          stage: "start",
          round: s.round + 1,
          known,
          heard: byName(nodes, () => []),
          decision: byName(nodes, (n) => s.round === ROUNDS ? Math.min(...known[n]) : null),
          crashed: [...s.crashed, ...s.crashing],
          crashing: [],
        }
      }),
    },
    properties: {
      agreement: always((s) => new Set(nodes.filter((n) => !s.crashed.has(n)).map((n) => s.decision[n])).size <= 1),
    },
  })
