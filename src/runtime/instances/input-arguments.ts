/**
 * Validates the arguments that an application gives to an input.
 *
 * @module
 */
import type { Parameters } from "../../model/actions/action.ts"
import { deepCopy } from "../../model/values/copy.ts"
import { encode } from "../../model/values/encoding.ts"
import { isPlain } from "../../model/values/plain.ts"
import { sampledGuardOf } from "../../model/variables/sampled.ts"
import { bindings } from "../../system/blueprint.ts"

/** The arguments of an input, by parameter. */
export type Arguments = { readonly [name: string]: unknown }

/** The arguments that an input may have. */
export interface KnownArguments {
  /** All combinations, with samples for infinite domains. */
  readonly listed: ReadonlyArray<Arguments>
  /** Validates arguments; `undefined` if they are outside their domains. */
  readonly read: (args: unknown) => Arguments | undefined
}

/** The arguments for the parameters of an input of the process `name`. */
export const knownArguments = (name: string, input: string, parameters: Parameters): KnownArguments => {
  const listed = bindings(parameters, `${name}.${input}`)
  const all = new Map(listed.map((args) => [encode(args), args]))
  const open = Object.entries(parameters).flatMap(([parameter, domain]) => {
    const is = sampledGuardOf(domain)
    return is === undefined ? [] : [[parameter, is] as const]
  })
  const sample = Object.fromEntries(open.map(([parameter]) => [parameter, listed[0]?.[parameter]]))
  return {
    listed,
    read: (args) => {
      if (open.length === 0 || !isPlain(args)) return all.get(encode(args))
      // Check infinite domains by their Schemas. For the finite ones, substitute a sample and look up the combination.
      const isValid = open.every(([parameter, is]) => is(args[parameter])) && all.has(encode({ ...args, ...sample }))
      // The caller may reuse its object while the process still holds it, for example to retry a request.
      return isValid ? deepCopy(args) : undefined
    },
  }
}
