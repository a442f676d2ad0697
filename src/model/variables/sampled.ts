/**
 * Samples: a few values that represent an infinite domain in a model.
 *
 * @module
 */
import { Schema } from "effect"
import { encoder } from "../values/encoding.ts"
import { rejectForeignSchema } from "../values/foreign-schema.ts"
import { instancesOf, registerPlainData } from "../values/instance.ts"

/** The key under which an array of samples stores the Schema that they represent. */
const DOMAIN = Symbol("the domain of the samples")

/**
 * Represents a large or infinite Schema by a few sample values. The checker explores only the samples, so its verdict
 * applies to them. At run time, a process accepts any value of the Schema.
 *
 * @throws {@link InvalidDefinition} if the Schema comes from another copy of `effect`.
 *
 * @example
 * ```ts
 * import { sampled } from "touchstone"
 * import { Schema } from "effect"
 *
 * const names = sampled(Schema.String, ["Ann", "Bob"])
 * names.length // => 2
 * ```
 *
 * @category Domains
 */
export const sampled = <const A>(schema: Schema.Schema<A>, samples: ReadonlyArray<NoInfer<A>>): ReadonlyArray<A> => {
  rejectForeignSchema(schema, "the domain of sampled(…)")
  return Object.defineProperty([...samples], DOMAIN, { value: schema })
}

/** The Schema that a {@link sampled} domain represents, or undefined for any other domain. */
export const sampledSchemaOf = (domain: unknown): Schema.Schema<unknown> | undefined =>
  (domain as { readonly [DOMAIN]?: Schema.Schema<unknown> })[DOMAIN]

/** Lets samples be the arguments of an input although they contain instances, such as bytes, that need their Schema. */
export const registerSamples = (schema: Schema.Schema<unknown>, samples: ReadonlyArray<unknown>): void => {
  const convert = instancesOf(schema)
  const visit = encoder((instance) => {
    const form = convert(instance)
    registerPlainData(instance, form.plain)
    return form
  })
  for (const sample of samples) visit(sample)
}

/** The membership test of the Schema that a {@link sampled} domain represents, or undefined for any other domain. */
export const sampledGuardOf = (domain: unknown): ((value: unknown) => boolean) | undefined => {
  const schema = sampledSchemaOf(domain)
  return schema && Schema.is(schema)
}
