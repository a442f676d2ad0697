/**
 * The published schema of results as JSON.
 *
 * @module
 */
import { Schema } from "effect"
import { ASSUMPTION_KINDS } from "../../src/model/assumption.ts"
import { jsonSchemaOf } from "../../src/model/json-schema.ts"
import { ConstantValue } from "../suite-definition/constant.ts"

const Values = Schema.Record(Schema.String, Schema.Unknown)
const Verdict = Schema.Literals(["holds", "violated", "incomplete"])
const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))
const NonNegative = Schema.Finite.check(Schema.isGreaterThanOrEqualTo(0))

/** A trace as JSON. Its length in steps is one less than the number of its entries. */
export const TraceJson = Schema.Struct({
  steps: Schema.Array(Schema.Struct({
    action: Schema.NullOr(Schema.String).annotate({
      description: "the action taken, or null for the initial state",
    }),
    parameters: Values.annotate({ description: "the arguments of the action, by name" }),
    state: Values.annotate({ description: "the state reached: one entry per variable, a set as an array" }),
    shown: Schema.optionalKey(Values).annotate({ description: "what --show asks for, by name" }),
  })),
  loop: Schema.optionalKey(Count).annotate({
    description:
      "where the behaviour goes on for ever: the entry, from 0, to whose state the last one leads back; the last entry itself if nothing happens any more",
  }),
})

/** The type of {@link TraceJson}. */
export type TraceJson = typeof TraceJson.Type

/** The result for one configuration, as `touchstone check --json` prints it. */
export const CheckResult = Schema.Struct({
  suite: Schema.String.annotate({ description: "the suite, or the path of the file that exports the model" }),
  configuration: Schema.String.annotate({
    description: "the configuration, or the name under which a model is exported",
  }),
  constants: Schema.Record(Schema.String, ConstantValue),
  verdict: Verdict.annotate({ description: "incomplete: a limit, an error or an interrupt ended the exploration" }),
  expected: Schema.Literals(["holds", "violated"]),
  asExpected: Schema.Boolean.annotate({
    description:
      "whether the verdict, the property violated and the counts are the expected ones; of walks, whether nothing speaks against it",
  }),
  differences: Schema.optionalKey(Schema.Array(Schema.String)).annotate({
    description: "what is not as expected, one sentence each",
  }),
  properties: Schema.Array(Schema.Struct({
    name: Schema.String,
    kind: Schema.String.annotate({
      description:
        "always, step, reachable, deadlockFree, refines, eventually, leadsTo, infinitelyOften, eventuallyAlways, or a kind of the model's own",
    }),
    verdict: Verdict,
    parameters: Schema.optionalKey(Values).annotate({
      description: "the arguments for which the property is violated or, of kind reachable, was reached",
    }),
    trace: Schema.optionalKey(TraceJson).annotate({
      description: "a counterexample or, of kind reachable, a path to the state",
    }),
    fairness: Schema.optionalKey(Schema.Array(Schema.Struct({
      action: Schema.String,
      parameters: Values,
      strength: Schema.Literals(["weak", "strong"]),
      kept: Schema.Literals(["taken", "reset", "renumbered", "disabled", "never enabled"]),
      step: Schema.optionalKey(Count),
    }))).annotate({
      description:
        "of a counterexample that goes on for ever: for each fair action, why it is fair to it, and the entry that shows it",
    }),
    replay: Schema.optionalKey(Schema.Array(Count)).annotate({
      description: "of a search by walks: what --replay takes to go the way of the trace again",
    }),
  })),
  coverage: Schema.Array(
    Schema.Struct({
      name: Schema.String,
      enabled: Count.annotate({ description: "how often the action was enabled" }),
      fresh: Count.annotate({ description: "how many states it was the first to reach" }),
    }),
  ),
  stuttering: Count.annotate({ description: "states in which actions are enabled, and none of them changes anything" }),
  symmetric: Schema.optionalKey(Schema.Array(Schema.Array(Schema.String))).annotate({
    description: "where states count as one that differ only in which name is which: the lists of these names",
  }),
  outside: Schema.optionalKey(Count).annotate({
    description: "states outside of the model's constraint: counted and checked, and not explored further",
  }),
  withinConstraint: Schema.optionalKey(Schema.Literal(true)).annotate({
    description: "there are states outside of the constraint, so every verdict is one within it",
  }),
  vacuous: Schema.optionalKey(
    Schema.Array(
      Schema.Struct({
        kind: Schema.Literals(["property", "action", "milestone"]),
        name: Schema.String,
        reason: Schema.String,
      }),
    ),
  ).annotate({ description: "what was never put to the test; given when the whole state space was explored" }),
  remarks: Schema.optionalKey(Schema.Array(Schema.String)).annotate({
    description: "what has happened and you should know, such as a process whose `start` ran again after a crash",
  }),
  assumptions: Schema.optionalKey(Schema.Array(Schema.Struct({
    kind: Schema.Literals(ASSUMPTION_KINDS),
    description: Schema.String,
  }))).annotate({ description: "everything that the verdicts rest on; absent if there is nothing" }),
  distinct: Count.annotate({ description: "distinct states; 0 in a search by walks, which does not count them" }),
  generated: Count.annotate({
    description: "initial states, plus one per enabled action instance of each distinct state; the steps of walks",
  }),
  depth: Count.annotate({ description: "levels, the initial states being the first; the states of the longest walk" }),
  walks: Schema.optionalKey(Count).annotate({ description: "walks made, where the search is one by walks" }),
  seconds: NonNegative,
  userCalls: Count.annotate({ description: "calls of the model's functions" }),
  peakMemoryBytes: Count,
  collisionProbability: NonNegative.annotate({
    description: "an upper bound of the probability that a fingerprint collision hid a state",
  }),
  stopped: Schema.optionalKey(
    Schema.Literals([
      "max-states",
      "max-depth",
      "max-seconds",
      "max-walks",
      "memory",
      "interrupted",
      "error",
      "violation",
    ]),
  ).annotate({ description: "why the exploration ended early" }),
  growing: Schema.optionalKey(
    Schema.Array(Schema.Struct({
      variable: Schema.String.annotate({ description: "the variable, or the part of one, as traces name it" }),
      how: Schema.Literals(["more", "longer", "higher", "lower"]).annotate({
        description: "whether it holds more, is longer, or is a number that is higher or lower",
      }),
      from: Schema.Finite.annotate({ description: "its size, or the number, half way down: an average" }),
      to: Schema.Finite.annotate({ description: "the same in the deepest level that was looked at" }),
      mostly: Schema.optionalKey(Schema.String).annotate({
        description: "what most of that is by which it has grown",
      }),
    })),
  ).annotate({
    description: "where a limit ended it: what is larger the deeper a state lies, and so may have no end",
  }),
  error: Schema.optionalKey(
    Schema.Struct({
      tag: Schema.String,
      message: Schema.String,
      at: Schema.optionalKey(Schema.String).annotate({
        description: "where in a file of the user's own it was thrown: path:line:column",
      }),
      trace: Schema.optionalKey(TraceJson),
    }),
  ).annotate({ description: "what ended the check, if it could not be carried out" }),
}).annotate({ title: "touchstone check --json", description: "the result for one configuration" })

/** The type of {@link CheckResult}. */
export type CheckResult = typeof CheckResult.Type

/**
 * The JSON Schema (draft 2020-12) of {@link CheckResult}, which is published with the documentation.
 *
 * @example
 * ```ts
 * import { checkResultJsonSchema } from "touchstone/model-check"
 *
 * "$schema" in checkResultJsonSchema() // => true
 * ```
 */
export const checkResultJsonSchema = (): object => jsonSchemaOf(CheckResult)
