/**
 * Input aliases: inputs that a default profile adds, and that make the same changes as an older input. A program that
 * predates them restricts only the older input. So a model omits them, or they would bypass that restriction.
 * Deployments keep them, and their traces may have them.
 *
 * @module
 */
import { Record } from "effect"
import type { Assumption } from "../../model/model.ts"
import type { Processes } from "../blueprint.ts"
import type { AnyProcess } from "./process.ts"

const aliasWith = ({ aliases = [] }: AnyProcess, parameters: object) =>
  aliases.find((alias) => alias.parameters === parameters)

/** Declares aliases of the input `of`, unless the program has asked for them: then it knows all inputs. */
export const withAliases = <P extends AnyProcess>(
  process: P,
  isExplicit: boolean,
  of: string,
  aliases: ReadonlyArray<string>,
): P => {
  const { inputs } = process
  const declared = isExplicit ? [] : aliases.flatMap((name) => inputs[name] ?? [])
  return { ...process, aliases: declared.map(({ parameters }) => ({ parameters, of, original: inputs[of] })) }
}

/** The processes that a model explores, and what they lack. */
export interface AliasOmission<L extends Processes> {
  readonly processes: L
  readonly assumption: Assumption
  /** Whether an older input was replaced or removed, so that its aliases allow more than it does. */
  readonly isRestricted: boolean
}

/** Omits the aliases of some processes; `undefined` if they have none. */
export const withoutAliases = <L extends Processes>(given: L): AliasOmission<L> | undefined => {
  const aliases = given.flatMap(({ process }) =>
    Object.entries(process.inputs).flatMap(([name, { parameters }]) => {
      const entry = aliasWith(process, parameters)
      return entry === undefined ? [] : [{ name, ...entry, current: process.inputs[entry.of] }]
    })
  )
  if (aliases.length === 0) return undefined
  const processes: Processes = given.map((one) => {
    const inputs = Record.filter(
      one.process.inputs,
      ({ parameters }) => aliasWith(one.process, parameters) === undefined,
    )
    return { ...one, process: { ...one.process, inputs } }
  })
  const list = (part: "name" | "of") => [...new Set(aliases.map((alias) => alias[part]))].join(", ")
  const description = `${list("name")} never occur, only ${list("of")}; pass profile: "full" to explore them`
  return {
    processes: processes as L,
    assumption: { kind: "guard", description },
    isRestricted: aliases.some(({ current, original }) =>
      current?.on !== original.on || current.parameters !== original.parameters
    ),
  }
}
