/**
 * Input aliases: inputs that a default profile adds, and that make the same changes as an older input. A program that
 * predates them restricts only the older input, and the aliases must not bypass that restriction.
 *
 * @module
 */
import { Record } from "effect"
import type { Actions } from "../../model/actions/action.ts"
import type { ActionAlias } from "../../model/actions/alias.ts"
import type { Processes } from "../blueprint.ts"
import type { AnyProcess } from "./process.ts"
import type { Profiled } from "./profile.ts"

type AnyInput = AnyProcess["inputs"][string]

/** Keyed by an alias's parameters, which a copy of the input shares even if it has another handler. */
const declared = new WeakMap<object, { readonly of: string; readonly original: AnyInput; readonly own: AnyInput }>()

/** Declares aliases of the input `of`, unless the profile is explicit: then the program knows all inputs. */
export const withAliases = <P extends AnyProcess>(
  process: P,
  { profile }: Profiled,
  of: string,
  aliases: ReadonlyArray<string>,
): P => {
  const { inputs } = process
  for (const own of profile === undefined ? aliases.flatMap((name) => inputs[name] ?? []) : []) {
    declared.set(own.parameters, { of, original: inputs[of]!, own })
  }
  return process
}

const isSame = (one: AnyInput | undefined, other: AnyInput): boolean =>
  one?.on === other.on && one.parameters === other.parameters

const aliasesIn = ({ inputs }: AnyProcess) =>
  Object.entries(inputs).flatMap(([name, input]) => {
    const entry = declared.get(input.parameters)
    if (entry === undefined) return []
    const { of, original, own } = entry
    return [{ name, of, isOwn: isSame(input, own), isOfOriginal: isSame(inputs[of], original) }]
  })

/** The aliases of a replaced input. If an alias is replaced too, the program knows about them, and there are none. */
const bypassingInputs = (process: AnyProcess): ReadonlyArray<string> => {
  const aliases = aliasesIn(process)
  const bypassing = aliases.filter(({ isOfOriginal, of }) => !isOfOriginal && of in process.inputs)
  return aliases.every(({ isOwn }) => isOwn) ? bypassing.map(({ name }) => name) : []
}

/** Leaves out the aliases that would bypass a replaced input, and lists them as actions. */
export const withoutBypasses = <L extends Processes>(given: L) => {
  const omitted: Array<string> = []
  const processes: Processes = given.map((one) => {
    const bypassing = bypassingInputs(one.process)
    if (bypassing.length === 0) return one
    omitted.push(...bypassing.map((input) => `${one.name}.${input}`))
    const inputs = Record.filter(one.process.inputs, (_, input) => !bypassing.includes(input))
    return { ...one, process: { ...one.process, inputs } }
  })
  return { omitted, processes: processes as L }
}

/** The actions of a system by which the aliases of a process occur. */
export const aliasActions = (name: string, process: AnyProcess, actions: Actions<any>): ReadonlyArray<ActionAlias> =>
  aliasesIn(process).flatMap((alias) =>
    ["", "AndCrash", "AndStop"].map((suffix) => {
      const [action, of] = [`${name}.${alias.name}${suffix}`, `${name}.${alias.of}${suffix}`]
      return { action, of, original: alias.isOfOriginal ? actions[of] : undefined }
    })
  ).filter(({ action }) => action in actions)
