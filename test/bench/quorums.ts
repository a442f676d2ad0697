/**
 * `npm run bench -- quorums`: estimates the state-space reduction if a process consumed a quorum's messages in one step.
 * After Bokor, Kinder, Serafini and Suri, *Efficient Model Checking of Fault-Tolerant Distributed Protocols* (DSN
 * 2011).
 *
 * A delivery is *silent* if it changes only its receiver, for example by counting a response. It can be postponed until
 * that process's next step, so the two are merged and the intermediate state is not stored. The figures are a best
 * case: a real search would have to store the intermediate states that a property observes.
 *
 * @module
 */
import { CompiledModel, type CompiledState, type CompiledStep } from "../../model-check/engine/step/compiled-model.ts"
import { columns } from "../../model-check/report/text/table.ts"
import type { AnyModel } from "../../src/index.ts"
import { load } from "./thread-models.ts"

/** Protocols that wait for quorums. */
const NAMES = [
  "commit/two-phase-commit/recovers-2",
  "commit/paxos-commit/nothing-fails-3-F1",
  "commit/paxos-commit/participant-back-2-F1",
  "consensus/single-decree-paxos/majority",
  "consensus/single-decree-paxos/five-acceptors",
  "consensus/multi-paxos/five-servers",
  "lock/redlock/slow-3",
  "replication/abd-register/two-writers",
  "replication/raft-cluster/one-leader",
  "replication/viewstamped-replication/five-next-view",
]

/** The numbers of stored states and of steps, with or without quorum steps. */
const explored = (model: AnyModel, isReduced: boolean): { readonly states: number; readonly steps: number } => {
  const compiled = new CompiledModel(model)
  const { layout } = compiled
  /** The variables that a step changes, ignoring removals from the network. */
  const changed = (before: CompiledState, { state }: CompiledStep): ReadonlyArray<string> => {
    const variables: Array<string> = []
    for (let field = 0; field < state.length; field++) {
      const more = state[field] - (before[field] ?? 0)
      const name = layout.slots[layout.slotOf[field]]?.name
      if (name === "network" ? more > 0 : more !== 0) variables.push(name)
    }
    return variables
  }
  const receiverOf = ({ action, parameters: { channel, envelope = channel } }: CompiledStep): unknown =>
    action === "deliver" ? Object(envelope).to : undefined
  /** Whether a variable belongs to a process or to one of its incoming channels. */
  const isOf = (process: unknown, variable: string) =>
    variable.endsWith(`.${process}`) || variable.endsWith(` → ${process}`)
  const stored = new Map(
    model.initial.map((_, index) => compiled.initial(index)).map((one) => [compiled.fingerprint(one), one]),
  )
  let steps = 0
  for (const state of stored.values()) {
    const between = new Set<string>()
    const expand = (from: CompiledState, only?: unknown): void => {
      for (const step of compiled.enabled(from)) {
        const [receiver, variables] = [receiverOf(step), changed(from, step)]
        if (only !== undefined && receiver !== only && !variables.includes(`state.${only}`)) continue
        steps++
        const key = compiled.fingerprint(step.state)
        const isSilent = variables.includes(`state.${receiver}`) && variables.every((one) => isOf(receiver, one))
        if (!isReduced || !isSilent) stored.set(key, step.state)
        else if (!between.has(key)) {
          between.add(key)
          expand(step.state, receiver)
        }
      }
    }
    expand(state)
  }
  return { states: stored.size, steps }
}

const rows: Array<ReadonlyArray<string>> = []
for (const name of NAMES) {
  const model = await load(name)
  const [all, reduced] = [explored(model, false), explored(model, true)]
  rows.push([
    name,
    all.states.toLocaleString("en"),
    (reduced.states / all.states).toFixed(2),
    (reduced.steps / all.steps).toFixed(2),
  ])
}
console.log(columns(["configuration", "states", "part of the states", "part of the steps"], rows))
