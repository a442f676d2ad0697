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
import type { Narration } from "../report/diagram/space-time.ts"
import type { ConstantsOf } from "../suite-definition/constant.ts"
import type { ProtocolPage } from "../suite-definition/protocol-page.ts"
import type { Suite } from "../suite-definition/suite.ts"

/** The limits that apply in a state. */
export interface Limits {
  /** A sentence that names the participants of a transaction that are blocked after a crash. */
  readonly blocking?: string
  /**
   * A bound that has been reached, if the model can tell: `s2 has started its last allowed ballot`. A larger bound need
   * not let the run continue.
   */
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

const LIST = new Intl.ListFormat("en")

const subject = (names: ReadonlyArray<string>, singular: string, plural: string): string =>
  `${LIST.format(names)} ${names.length === 1 ? singular : plural}`

/** Blocking in atomic commit: a participant that has voted yes cannot decide, because another process has crashed. */
const blockingAt = ({ processes = [] }: AnyModel, state: PlainState, { look }: Narration) => {
  const status = state["status"] as { readonly [process: string]: string } | undefined
  const crashed = processes.filter((process) => status?.[process] === "stopped")
  const running = processes.filter((process) => !crashed.includes(process))
  const waiting = running.filter((process) => look?.(state, process) === "waits")
  if (crashed.length === 0 || waiting.length === 0) return undefined
  const isCertain = waiting.length === running.length
  const facts = `${subject(crashed, "has", "have")} crashed permanently, and ${subject(waiting, "is", "are")} blocked`
  return {
    isCertain,
    sentence: isCertain
      ? `The protocol blocks here: ${facts}, since no running process knows the decision.`
      : `In this run, ${facts}.`,
  }
}

/**
 * @param sizes - see {@link sizesOf}.
 * @throws a ModelError.
 */
export const limitsAt = (
  model: AnyModel,
  sizes: ReadonlyArray<string>,
  state: PlainState,
  { exhausted = "has made its last allowed attempt", group }: Partial<Pick<ProtocolPage, "exhausted" | "group">> = {},
  narration: Narration = {},
): Limits => {
  const described = (wanted: string): ReadonlyArray<string> =>
    assumptionsOf(model).filter(({ kind }) => kind === wanted).map(({ description }) => description)
  const bound = model.boundOf && evaluator(model)(state, "the bounds of the model", model.boundOf)
  const spent = model.processes?.find((process) => bound === budgetOf(process))
  const reached = spent === undefined ? bound : `${spent} ${exhausted}`
  const blocking = group === "commit" ? blockingAt(model, state, narration) : undefined
  return {
    ...blocking !== undefined && { blocking: blocking.sentence },
    ...reached !== undefined && blocking?.isCertain !== true && { reached },
    declared: [...sizes, ...described("guard"), ...described("bound")],
  }
}
