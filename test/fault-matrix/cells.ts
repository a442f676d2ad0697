/**
 * The cells of a fault matrix: no fault, every fault of every role, and every pair of these.
 *
 * @module
 */
import { namesIn } from "../../model-check/suite-definition/witness.ts"
import { connections, type FaultBudget, fifo, unordered } from "../../src/index.ts"
import { type AnyModel, isModel } from "../../src/model/model.ts"
import type { Processes } from "../../src/system/blueprint.ts"
import type { Order } from "../../src/system/environment/network.ts"
import { type BudgetName, FAULTS } from "../../src/system/faults/fault.ts"
import type { AnyProcess } from "../../src/system/process/process.ts"
import type { Environment, FaultMatrix } from "./declaration.ts"

/** One occurrence of a fault. A fault of the network, the detector or the clocks has no role: it may hit any process. */
export interface RoleFault {
  readonly kind: BudgetName | "throws" | "deafness"
  /** For `deafness`, which lasts from the start, one process. */
  readonly role?: string
}

/** At most two faults on one network. */
export interface Cell {
  readonly network: Order
  readonly faults: ReadonlyArray<RoleFault>
}

const OF = " of "

/** The name of a fault, such as `crashStop of coordinator`. */
const faultName = ({ kind, role }: RoleFault): string => role === undefined ? kind : kind + OF + role

/** The name of a cell, such as `fifo + loss + crashStop of coordinator`. */
export const cellName = ({ faults, network }: Cell): string => [network, ...faults.map(faultName)].join(" + ")

/** The inverse of {@link cellName}. The recorded results have these names as keys. */
export const cellNamed = (name: string): Cell => {
  const [network, ...faults] = namesIn(name)
  return {
    network: network as Order,
    faults: faults.map((fault) => fault.split(OF)).map(([kind, role]) => ({ kind, ...role && { role } }) as RoleFault),
  }
}

/** Whether a cell has each term of a combination, as often as the combination does. */
export const includes = ({ faults, network }: Cell, combination: string): boolean => {
  const terms = namesIn(combination).filter((term) => term !== network)
  return terms.length <= faults.length &&
    [faults, faults.toReversed()].some((order) =>
      terms.every((term, index) => term === order[index].kind || term === faultName(order[index]))
    )
}

/** The budgets under which each fault of a cell occurs once. */
export const environmentOf = ({ delay, roles }: FaultMatrix, { faults, network }: Cell): Environment => {
  const count = (kind: RoleFault["kind"]): number => faults.filter((fault) => fault.kind === kind).length
  const budgetOf = (kind: RoleFault["kind"]): FaultBudget => {
    const groups = [...new Set(faults.filter((fault) => fault.kind === kind).map(({ role = "" }) => roles[role]))]
    // Without a budget per role, both occurrences could hit the same role.
    const domains = groups.map((of) => ({ of, maxConcurrent: 1, total: 1 }))
    return { total: count(kind), of: groups.flat(), ...groups.length > 1 && { domains } }
  }
  const common = { partitions: count("partitions"), links: count("links"), ...delay !== undefined && { delay } }
  return {
    network: network === "connections"
      ? connections({ ...common, disconnects: count("disconnects") })
      : { unordered, fifo }[network]({ ...common, loss: count("loss"), duplication: count("duplication") }),
    faults: Object.fromEntries(FAULTS.filter((kind) => count(kind) > 0).map((kind) => [kind, budgetOf(kind)])),
    wrongSuspicions: count("wrongSuspicions"),
    jumps: count("jumps"),
    throws: count("throws") > 0,
  }
}

/** Whether the runtime starts a process in a new folder although its system does not declare `replacement`. */
const needsNoFolder = ({ afterDataLoss, durable, unforced }: AnyProcess): boolean =>
  afterDataLoss !== undefined || Object.keys({ ...durable, ...unforced }).length === 0

/** Whether a guard rules out steps while faults may occur. That of `stabilizing` applies only after they have ended. */
const restrictsSchedules = ({ actions, assumptions = [] }: AnyModel): boolean =>
  assumptions.filter(({ kind }) => kind === "guard").length > Number("stabilize" in actions)

/** All faults that can occur on a network. */
const faultsOn = (matrix: FaultMatrix, network: Order): ReadonlyArray<RoleFault> => {
  const { hasThrown, mayBeDeaf = [], progress, replaceable = [], roles, safety, title } = matrix
  const environment = environmentOf(matrix, { network, faults: [] })
  const system = matrix.system(environment)
  const { clock, detector } = system.definition
  const processes: Processes = system.definition.processes
  const [listed, all] = [Object.values(roles).flat(), processes.map(({ name }) => name)]
  if (listed.toSorted().join() !== all.toSorted().join()) {
    throw new Error(`the roles of "${title}" must list each process once: ${all.join(", ")}`)
  }
  // A pause, a partition and a cut link only postpone steps. Without timing assumptions any step may be late anyway.
  const isTimed = clock !== undefined || detector !== undefined ||
    [safety, progress].map((of) => of(system, environment)).filter(isModel)
      .some(restrictsSchedules)
  const possible = (kinds: { readonly [kind in RoleFault["kind"]]?: boolean }): ReadonlyArray<RoleFault["kind"]> =>
    (Object.keys(kinds) as Array<RoleFault["kind"]>).filter((kind) => kinds[kind])
  return [
    ...Object.entries(roles).flatMap(([role, members]) =>
      possible({
        crashStop: true,
        crashRecovery: true,
        replacement: replaceable.includes(role) ||
          processes.some(({ name, process }) => members.includes(name) && needsNoFolder(process)),
        pause: isTimed,
      }).map((kind) => ({ kind, role }))
    ),
    ...possible({
      loss: network !== "connections",
      duplication: network !== "connections",
      disconnects: network === "connections",
      partitions: isTimed,
      links: isTimed,
      // An unreliable detector errs in every cell.
      wrongSuspicions: detector !== undefined && (detector.kind ?? detector) !== "unreliable",
      jumps: clock?.horizon !== undefined || clock?.jumps !== undefined,
      throws: hasThrown !== undefined,
    }).map((kind) => ({ kind })),
    ...mayBeDeaf.map((role): RoleFault => ({ kind: "deafness", role })),
  ]
}

/**
 * The cells of a matrix, those with fewer faults first. Single faults occur on every network, and a pair on the weakest
 * network that has both its faults.
 */
export const cellsOf = (matrix: FaultMatrix): ReadonlyArray<Cell> => {
  const canRecur = ({ kind, role = "" }: RoleFault): boolean =>
    kind !== "throws" && kind !== "deafness" && (kind !== "crashStop" || matrix.roles[role].length > 1)
  const cells: Array<Cell> = []
  const earlier: Array<ReadonlySet<string>> = []
  for (const network of matrix.networks) {
    const singles = faultsOn(matrix, network)
    const pairs = singles
      .flatMap((first, index) => singles.slice(canRecur(first) ? index : index + 1).map((second) => [first, second]))
      .filter((pair) => !earlier.some((names) => pair.every((fault) => names.has(faultName(fault)))))
    cells.push(...[[], ...singles.map((fault) => [fault]), ...pairs].map((faults) => ({ network, faults })))
    earlier.push(new Set(singles.map(faultName)))
  }
  return cells.toSorted((one, other) => one.faults.length - other.faults.length)
}
