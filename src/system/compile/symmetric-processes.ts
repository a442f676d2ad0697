/**
 * Symmetric processes: sets of processes that a system treats as interchangeable.
 *
 * @module
 */
import type { NameEncoding } from "../../model/reduction/name-encoding.ts"
import { validateDistinctNames } from "../../model/reduction/symmetric.ts"
import { firstDuplicate, invalid } from "../../model/validation/definition.ts"
import { encode } from "../../model/values/encoding.ts"
import type { Blueprint } from "../blueprint.ts"
import { haveSymmetricLinks } from "../environment/breakable.ts"
import { groupBudgets } from "../faults/fault-group.ts"

/**
 * The symmetric sets that a definition declares under `symmetric`, split so that the same faults apply to all members
 * of a set, and to their links.
 *
 * @throws {@link InvalidDefinition} unless they are arrays of distinct process names.
 */
export const symmetricSetsOf = (
  { definition: { symmetric = [], name, network }, faults, names }: Blueprint,
): ReadonlyArray<ReadonlyArray<string>> => {
  const listed = symmetric.flatMap((list) =>
    validateDistinctNames(`the symmetric processes of the system ${name}`, list)
  )
  const unknown = listed.find((process) => !names.includes(process))
  if (unknown !== undefined) throw invalid(`in the system ${name}, symmetric lists the unknown process ${unknown}`)
  const duplicate = firstDuplicate(listed)
  if (duplicate !== undefined) throw invalid(`in the system ${name}, symmetric lists ${duplicate} twice`)
  const faultSignature = (process: string) =>
    encode(faults.map(({ groups, of }) => [of, ...groups.map((group) => group.of)].map((all) => all.includes(process))))
  const byFaults = (list: ReadonlyArray<string>) => [...Map.groupBy(list, faultSignature).values()]
  const byLinks = (list: ReadonlyArray<string>) => [
    ...Map.groupBy(list, (process) => list.find((first) => haveSymmetricLinks(network, names, first, process)))
      .values(),
  ]
  return symmetric.flatMap(byFaults).flatMap(byLinks).filter(({ length }) => length > 1)
}

/**
 * Where the model of a system names processes in a fixed order: in the counters of fault groups, and in partitions.
 * {@link symmetricSetsOf} splits its lists along the fault groups, so every permutation maps each group onto itself.
 */
export const nameEncodingOf = ({ definition: { network }, faults, names }: Blueprint): NameEncoding => ({
  labels: groupBudgets(faults).map(([counter]) => counter),
  ...(network.partitions !== 0 && { bipartition: { of: names, variable: "cut", action: "cut", parameter: "side" } }),
})
