/**
 * The JSON form of the rules under which a result was obtained, for checks and for trace validation.
 *
 * @module
 */
import { Schema } from "effect"

const Value = Schema.Union([Schema.Boolean, Schema.Finite, Schema.Literal("unbounded")])
const Constructor = Schema.String.annotate({ description: "the constructor of the processes, such as raftServer" })

/** The fields of `AppliedRules`. */
export const appliedRulesFields = {
  rules: Schema.optionalKey(Schema.Array(Schema.Struct({
    processes: Schema.Array(Schema.String),
    of: Constructor,
    profile: Schema.optionalKey(Schema.Literals(["full", "core", "legacy"])),
    differences: Schema.Array(Schema.Struct({ option: Schema.String, value: Value, deployed: Value })),
    costly: Schema.optionalKey(Schema.Array(Schema.String)).annotate({
      description: "the options that are on and can multiply the states of a model",
    }),
  }))).annotate({ description: "the profiles of shipped processes, and the options that differ from a deployment's" }),
  release: Schema.optionalKey(Schema.String).annotate({
    description: "the earlier release whose settings a stored trace, walk or checkpoint needed",
  }),
  corrections: Schema.optionalKey(Schema.Array(Schema.Struct({
    of: Constructor,
    after: Schema.String.annotate({ description: "the last release that took the wrong step" }),
    handlers: Schema.Array(Schema.String),
    description: Schema.String,
  }))).annotate({ description: "the corrections that may be why a stored trace or checkpoint does not fit the model" }),
}
