/**
 * Processes that are alike: a system does the same whichever of them is which.
 *
 * @module
 */
import { encode } from "../model/encoding.ts"
import { InvalidDefinition } from "../model/errors.ts"
import type { NameEncoding } from "../model/name-encoding.ts"
import { distinctTexts } from "../model/symmetric.ts"
import type { Blueprint } from "./blueprint.ts"
import { groupBudgets } from "./fault-group.ts"

/**
 * The lists of processes that a definition calls alike. Those whom a fault may hit, and others whom it may not, are told apart: they are in a list each.
 *
 * @throws {@link InvalidDefinition} for what is no list of distinct processes.
 */
export const alikeIn = (
  { definition: { alike = [], name }, faults, names }: Blueprint,
): ReadonlyArray<ReadonlyArray<string>> => {
  const listed = alike.flatMap((list) => distinctTexts(`the processes that are alike in the system ${name}`, list))
  const twice = listed.find((process, index) => listed.indexOf(process) !== index)
  const unknown = listed.find((process) => !names.includes(process))
  if (twice !== undefined || unknown !== undefined) {
    const reason = unknown === undefined
      ? `${twice} is alike twice`
      : `there is no process ${unknown} that could be alike`
    throw new InvalidDefinition({ reason: `in the system ${name}, ${reason}` })
  }
  const hit = (process: string) =>
    encode(faults.map(({ groups, of }) => [of, ...groups.map((group) => group.of)].map((all) => all.includes(process))))
  return alike.flatMap((list) => [...Map.groupBy(list, hit).values()]).filter(({ length }) => length > 1)
}

/**
 * Where the model of a system names processes in a fixed order: in the counters of fault groups, and in partitions.
 * {@link alikeIn} splits its lists along the fault groups, so every permutation maps each group onto itself.
 */
export const nameEncodingOf = ({ definition: { network }, faults, names }: Blueprint): NameEncoding => ({
  labels: groupBudgets(faults).map(([counter]) => counter),
  ...(network.partitions !== 0 && { bipartition: { of: names, variable: "cut", action: "cut", parameter: "side" } }),
})
