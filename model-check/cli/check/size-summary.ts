/**
 * Collects what the table of `--size` needs from models and proofs, which its supervisor cannot load.
 *
 * @module
 */
import { Effect, Struct } from "effect"
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { SizedRun, SizeSummary } from "../../report/reporters/size-table.ts"
import { showConstants } from "../../report/text/configuration.ts"
import { faultsText } from "../../report/text/faults.ts"
import { budgetsOf } from "../../suite-definition/witness.ts"
import { CORE_PROTOCOLS } from "../../suites/core-protocols.ts"
import { loadedFiles } from "../load/module-loader.ts"
import type { Selected } from "../load/selection.ts"
import type { SizedSuite } from "../load/sized-selection.ts"

/** The processes that may lose their disks, unless all may. Few protocols survive that at a server. */
const diskOwners = ({ initial: [first], processes = [] }: AnyModel): ReadonlyArray<string> => {
  const owners = processes.filter((name) => (first as AnyState).leftOf?.replacement[name] !== 0)
  return owners.length < processes.length ? owners : []
}

/** A system has fault budgets. Any other model can only mark actions as faults. */
const faultsOf = (model: AnyModel): string =>
  model.processes === undefined
    ? Object.keys(model.actions).filter((name) => model.actions[name].fault).join(", ")
    : faultsText(budgetsOf(model), { replacement: diskOwners(model) })

const invariantsOf = ({ properties }: AnyModel): ReadonlyArray<string> =>
  Object.keys(properties).filter((name) => {
    const { about, sought } = properties[name]
    return sought === "counterexample" && (about === "states" || about === "steps")
  })

/** The claims of a shipped suite's proofs. A user's suite may have the same name, but no proof. */
const provedIn = async (suite: string): Promise<SizeSummary["proved"]> => {
  if (loadedFiles.size > 0) return undefined
  const { proofsOfSuite } = await import("../../suites/proofs.ts")
  const claims = proofsOfSuite(suite).flatMap((proof) => proof.summary().statements)
    .flatMap(({ kind, name }) => kind === "lemma" ? [] : [name])
  return { claims, only: CORE_PROTOCOLS[suite]?.provedOnly }
}

/**
 * Describes the checks of a suite at a size.
 *
 * @param hasSettings - whether `--set` is given, which may contradict the bounds that a check states in words.
 */
export const sizeSummary = (
  { configurations, name, preliminary, size: { constant, unit = constant } }: SizedSuite,
  selected: ReadonlyArray<Selected>,
  hasSettings: boolean,
): Effect.Effect<SizeSummary> => {
  const runs = configurations.flatMap(({ bounds, check, listed, name: configuration, size }): Array<SizedRun> => {
    const found = selected.find((one) => one.suite === name && one.configuration === configuration)
    return found === undefined ? [] : [{
      configuration,
      check,
      size,
      faults: faultsOf(found.model),
      bounds: hasSettings || bounds === undefined
        ? showConstants(Struct.omit(found.usedConstants(), [constant]))
        : bounds,
      listed,
      invariants: invariantsOf(found.model).filter((one) => listed?.includes(one) ?? true),
    }]
  })
  const size = Math.max(...configurations.map((one) => one.size))
  return Effect.promise(async () => ({
    suite: name,
    size,
    constant,
    unit,
    preliminary: preliminary.map((one) => one.name),
    runs,
    proved: await provedIn(name),
  }))
}
