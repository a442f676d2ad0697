/**
 * The models that decide one cell of a fault matrix, with the witnesses that its faults occur.
 *
 * @module
 */
import { acceptingDataLoss } from "../../model-check/suites/data-loss.ts"
import { withDeafServer } from "../../model-check/suites/replication/deaf-server.ts"
import {
  type AnyModel,
  InvalidDefinition,
  type Properties,
  type Property,
  system as systemOf,
} from "../../src/index.ts"
import type { AnyState } from "../../src/model/actions/action.ts"
import { isModel } from "../../src/model/model.ts"
import { orderIndependent } from "../../src/model/reduction/order-independent.ts"
import type { Processes } from "../../src/system/blueprint.ts"
import { type Cell, environmentOf, type RoleFault } from "./cells.ts"
import { type AnySystem, type FaultMatrix, type Limits, WITNESS } from "./declaration.ts"

/** The limits of a check, unless its declaration has others. */
export const DEFAULT_LIMITS: Limits = { maxStates: 10_000, walks: 50, depth: 100 }

/** A declaration lowers its limits to fit CI, which checks only single faults. Pairs get at least the default walks. */
const limitsOf = ({ faults }: Cell, own?: Partial<Limits>): Limits => {
  const limits = { ...DEFAULT_LIMITS, ...own }
  return faults.length < 2 ? limits : { ...limits, walks: Math.max(limits.walks, DEFAULT_LIMITS.walks) }
}

/** One of the checks of a cell. */
export interface CellModel {
  readonly model: AnyModel
  readonly limits: Limits
}

const witness = (holds: (before: AnyState, after: AnyState) => boolean): Property => ({
  kind: "reachable",
  about: "steps",
  sought: "example",
  parameters: {},
  holds,
})

const deafened = ({ definition }: AnySystem, { role }: RoleFault): AnySystem =>
  systemOf({ ...definition, processes: withDeafServer(definition.processes, role) })

const build = (matrix: FaultMatrix, cell: Cell): ReadonlyArray<CellModel> => {
  const { completes, hasThrown = () => false, limits } = matrix
  const environment = environmentOf(matrix, cell)
  const system = cell.faults.filter(({ kind }) => kind === "deafness").reduce<AnySystem>(
    deafened,
    matrix.system(environment),
  )
  const events = cell.faults.filter(({ kind }) => kind !== "deafness")
  const processes: Processes = system.definition.processes
  const haveOccurred = (before: AnyState, after: AnyState): boolean =>
    events.every(({ kind }) => kind === "throws" ? hasThrown(after) : before.left[kind] === 0)

  const modelOf = (given: Properties | AnyModel, witnesses: Properties, own?: Partial<Limits>): CellModel => {
    const declared: AnyModel = isModel(given) ? given : system.model(given)
    for (const [kind, { length }] of Map.groupBy(events, ({ kind }) => kind)) {
      if (kind !== "throws" && (declared.initial[0] as AnyState).left[kind] !== length) {
        throw new Error(`"${matrix.title}" does not pass the budget for ${kind} to its model`)
      }
    }
    const client = processes.find(({ process }) => process.afterDataLoss !== undefined)?.process
    const isClient = (name: string): boolean =>
      processes.some((one) => one.name === name && one.process.afterDataLoss !== undefined)
    const model = client && "replace" in declared.actions ? acceptingDataLoss(declared, client, isClient) : declared
    return {
      // The suites audit the same handlers for a dependence on insertion order.
      model: orderIndependent({ ...model, properties: { ...model.properties, ...witnesses } }),
      limits: limitsOf(cell, own),
    }
  }

  const [safety, progress] = [matrix.safety(system, environment), matrix.progress(system, environment)]
  const occur = { faultsOccur: witness((_, after) => haveOccurred(after, after)) }
  const both = { ...occur, [WITNESS]: witness((...step) => haveOccurred(...step) && completes(...step)) }
  return isModel(safety) || isModel(progress)
    ? [modelOf(safety, both, limits?.safety), modelOf(progress, occur, limits?.progress)]
    : [modelOf({ ...safety, ...progress }, both, limits?.safety)]
}

/** The models of a cell, or the error with which the protocol's constructor rejects its faults. */
export const modelsOf = (matrix: FaultMatrix, cell: Cell): ReadonlyArray<CellModel> | InvalidDefinition => {
  try {
    return build(matrix, cell)
  } catch (error) {
    if (error instanceof InvalidDefinition) return error
    throw error
  }
}
