import { majority, singleDecreePaxos } from "../../../../src/consensus/index.ts"
import { type AnyModel, named, names, system, unordered } from "../../../../src/index.ts"
import type { AnyState } from "../../../../src/model/actions/action.ts"
import type { Processes } from "../../../../src/system/blueprint.ts"

/** Paxos with seven acceptors, which lose one field in a crash. Only a bare majority fails to mask that. */
export const forgetfulPaxos = (field?: "promised" | "vote", proposers = 2): AnyModel => {
  const { definition } = singleDecreePaxos({
    proposals: names("v", proposers).map((value) => ({ value, rounds: 2 })),
    quorums: majority(names("a", 7)),
    network: unordered(),
    faults: { crashRecovery: 2 },
  })
  const processes = (definition.processes as Processes).map(({ name, process }) => {
    if (field === undefined || !(field in process.durable)) return named(name, process)
    const { [field]: schema, ...durable } = process.durable
    return named(name, { ...process, durable, volatile: { ...process.volatile, [field]: schema } })
  })
  const { always, model } = system({ ...definition, processes, symmetric: [] } as any)
  const decisions = (s: AnyState) => new Set(Object.values(s.decided).filter((value) => value !== null))
  return model({ agreement: always((s) => decisions(s).size < 2) })
}
