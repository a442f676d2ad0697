/**
 * Recognises and validates the domains of parameters.
 *
 * @module
 */
import { Schema } from "effect"
import { invalid, isRecord } from "../validation/definition.ts"
import { show } from "../values/show.ts"
import type { Each, Parameter } from "./action.ts"

/** Whether a parameter ranges over the members of a set or a bag. */
export const isEach = (parameter: unknown): parameter is Each<unknown> =>
  isRecord(parameter) && parameter["kind"] === "each"

/** Whether a value is a valid parameter domain. */
export const isParameter = (domain: unknown): domain is Parameter =>
  Array.isArray(domain) || Schema.isSchema(domain) || isEach(domain)

/**
 * Rejects parameters that lack a valid domain.
 *
 * @param of - the owner of the parameters, for the error message.
 * @param dependent - whether a domain may be a function of the other arguments.
 * @throws {@link InvalidDefinition}
 */
export const validateParameters = (of: string, parameters: unknown, dependent = false): void => {
  if (!isRecord(parameters)) {
    throw invalid(
      `the parameters of ${of} are ${show(parameters)}; expected an object with a domain for each parameter`,
    )
  }
  for (const [name, domain] of Object.entries(parameters)) {
    if (isParameter(domain) || (dependent && typeof domain === "function")) continue
    throw invalid(
      `the parameter ${name} of ${of} is ${show(domain)}; expected an array of values, a finite Schema, or each(…)`,
    )
  }
}
