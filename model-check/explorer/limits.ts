/**
 * The limits of a model that may end a run in which the real protocol would continue.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import { assumptionsOf } from "../../src/model/properties/assumption.ts"
import type { PlainState } from "../../src/model/trace.ts"
import { budgetOf } from "../../src/system/compile/actions.ts"
import { evaluator } from "../engine/step/evaluator.ts"
import type { ConstantsOf } from "../suite-definition/constant.ts"
import type { ProtocolPage } from "../suite-definition/protocol-page.ts"
import type { Suite } from "../suite-definition/suite.ts"

/** The limits that apply in a state. */
export interface Limits {
  /** The bound that has been reached, if the model can tell: `s2 has started its last allowed ballot`. */
  readonly reached?: string
  /** The model's guards, bounds and numeric constants, which rule out steps that a real system could take. */
  readonly declared: ReadonlyArray<string>
}

/** The constants that are numbers other than 0, or lists of numbers, with their meanings: `terms = 1,2,0: …`. */
export const sizesOf = (suite: Pick<Suite, "constants"> | undefined, used: ConstantsOf): ReadonlyArray<string> =>
  Object.entries(suite?.constants ?? {}).flatMap(([name, { description }]) =>
    [used[name]].flat().some((value) => typeof value === "number" && value !== 0)
      ? [`${name} = ${String(used[name])}${description === name ? "" : `: ${description}`}`]
      : []
  )

/**
 * @param sizes - see {@link sizesOf}.
 * @throws a ModelError.
 */
export const limitsAt = (
  model: AnyModel,
  sizes: ReadonlyArray<string>,
  state: PlainState,
  { exhausted = "has made its last allowed attempt" }: Pick<ProtocolPage, "exhausted"> = {},
): Limits => {
  const described = (wanted: string): ReadonlyArray<string> =>
    assumptionsOf(model).filter(({ kind }) => kind === wanted).map(({ description }) => description)
  const bound = model.boundOf && evaluator(model)(state, "the bounds of the model", model.boundOf)
  const spent = model.processes?.find((process) => bound === budgetOf(process))
  const reached = spent === undefined ? bound : `${spent} ${exhausted}`
  return {
    ...reached !== undefined && { reached },
    declared: [...sizes, ...described("guard"), ...described("bound")],
  }
}
