/**
 * Suites: a protocol's finite configurations, each with the verdict that it must give.
 *
 * @module
 */
import { InvalidDefinition } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { Rejection } from "../../src/model/validation/definition.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"
import { show } from "../../src/model/values/show.ts"
import { Shown } from "../../src/system/composition/specification.ts"
import type { Configuration } from "./configuration.ts"
import { type Constant, constantOf, type ConstantSchemas, type ConstantsOf, validationError } from "./constant.ts"
import { type Expected, EXPECTED_KEYS, type Fuzzing } from "./expected.ts"
import type { Expressions } from "./expressions.ts"
import type { ProtocolPage } from "./protocol-page.ts"
import { type Sizing, sizingError } from "./sizing.ts"
import { untracked } from "./used-constants.ts"
import { FAULT_KINDS, namesIn, type Pairwise, witnessed } from "./witness.ts"

export type { Configuration } from "./configuration.ts"

/** A configuration as one row of a suite. `K` is the type of its constants. */
export interface Row<K> {
  readonly name: string
  readonly constants: K
  readonly model: (constants: K) => AnyModel
  readonly expected: Expected
  readonly covers?: ReadonlyArray<string>
}

/**
 * A configuration that is too large to explore and is fuzzed instead, as a row of its suite.
 *
 * @param covers - the combinations of features and fault kinds that some walk must witness.
 *
 * @example
 * ```ts
 * import { fuzzed } from "touchstone/model-check"
 * import { Consensus } from "touchstone/spec/tla"
 *
 * const row = fuzzed("9-values", { values: 9 }, Consensus, { walks: 100, depth: 20 })
 * row.expected.verdict // => "holds"
 * ```
 *
 * @category Suites
 */
export const fuzzed = <K = {}>(
  name: string,
  constants: NoInfer<K>,
  model: (constants: K) => AnyModel,
  fuzz: Fuzzing,
  ...covers: ReadonlyArray<string>
): Row<K> => ({ name, constants, model, expected: { verdict: "holds", fuzz }, covers })

/**
 * Adds witnesses to a configuration: each combination, such as `"join + crashStop"`, must occur in one run.
 *
 * @example
 * ```ts
 * import { covering, fuzzed } from "touchstone/model-check"
 * import { Consensus } from "touchstone/spec/tla"
 *
 * const row = fuzzed("9-values", { values: 9 }, Consensus, { walks: 100, depth: 20 })
 * covering(row, "retry + loss").covers // => ["retry + loss"]
 * ```
 *
 * @category Suites
 */
export const covering = <R extends Row<any>>(row: R, ...covers: ReadonlyArray<string>): R => ({
  ...row,
  covers: [...row.covers ?? [], ...covers],
})

const SuiteTypeId = Symbol.for("touchstone/Suite")

/**
 * The configurations of a protocol, including its seeded bugs.
 *
 * @category Suites
 */
export interface Suite {
  readonly [SuiteTypeId]: true
  /** A name that can have parts separated by slashes, such as `tla/two-phase`. */
  readonly name: string
  /** One sentence that says what is checked. */
  readonly description: string
  /** The paper or public specification that it follows. */
  readonly source: string
  readonly constants: { readonly [name: string]: Constant }
  readonly configurations: ReadonlyArray<Configuration>
  /** Named functions of the state, whose values can be shown along a trace. */
  readonly show: Expressions
  /** The behaviours that no configuration can exercise, each with the reason: see {@link untested}. */
  readonly unreachable: { readonly [name: string]: string }
  /** The protocol's features, for pairwise coverage: see {@link pairwiseMatrix}. */
  readonly pairwise?: Pairwise
  /** How `touchstone check --size` checks it. */
  readonly size?: Sizing
  /** The prose of its specification page. The page is generated without it, too. */
  readonly page?: ProtocolPage
}

/** Describes the first mistake in the constants of a configuration. */
const constantsError = (
  declared: ConstantSchemas,
  { constants, name }: Configuration,
): string | undefined => {
  const undeclared = Object.keys(constants).find((constant) => !Object.hasOwn(declared, constant))
  if (undeclared !== undefined) return `${name} sets a constant that is not declared: ${undeclared}`
  return Object.entries(declared).flatMap(([constant, schema]) => {
    if (!Object.hasOwn(constants, constant)) return [`${name} does not set the constant ${constant}`]
    const reason = validationError(schema, constants[constant])
    const value = constants[constant]
    return reason === undefined
      ? []
      : [`${name} sets ${constant}=${Array.isArray(value) ? show(value) : String(value)}: ${reason}`]
  })[0]
}

/** Rejects a mistake in the settings of a fuzzed configuration. */
const validateFuzzing = ({ expected, name }: Configuration, error: Rejection): void => {
  if (expected.verdict !== "holds" || expected.fuzz === undefined) return
  for (const key of ["walks", "depth"] as const) {
    wholeNumber(`cannot fuzz ${name}: ${key}`, expected.fuzz[key], 1, { error })
  }
  if ((expected.distinct ?? expected.generated ?? expected.depth) === undefined) return
  throw error(`pins counts for ${name}, but fuzzing does not count states; remove the counts or \`fuzz\``)
}

/** Describes the first mistake in a suite's features, witnesses and excluded pairs. */
const pairwiseError = (configurations: ReadonlyArray<Configuration>, pairwise?: Pairwise): string | undefined => {
  const covering = configurations.filter(({ covers = [] }) => covers.length > 0)
  const failing = covering.find(({ expected }) => expected.verdict !== "holds")
  if (failing !== undefined) return `has \`covers\` on ${failing.name}, which is not expected to hold`
  if (pairwise === undefined && covering.length === 0) return undefined
  if (typeof pairwise?.progress !== "function") return "needs `pairwise.progress`, the step with which a witness ends"
  const { excluded = {}, features = {} } = pairwise
  const clash = Object.keys(features).find((name) => FAULT_KINDS.includes(name) || namesIn(name)[0] !== name)
  if (clash !== undefined) return `cannot name a feature "${clash}": it is a fault kind, or has a "+" or outer spaces`
  const known = [...Object.keys(features), ...FAULT_KINDS]
  const unknown = [...covering.flatMap(({ covers = [] }) => covers), ...Object.keys(excluded)].flatMap(namesIn)
    .find((name) => !known.includes(name))
  if (unknown !== undefined) return `has no feature or fault kind "${unknown}"; use one of: ${known.join(", ")}`
  const [unjustified] = Object.entries(excluded).find(([, why]) =>
    typeof why === "string"
      ? why.trim() === ""
      : !configurations.some(({ expected, name }) => name === why?.violated && expected.verdict === "violated")
  ) ?? []
  return unjustified && `excludes "${unjustified}" without a reason or the name of a violated configuration`
}

/** Adds its witnesses to the model of a configuration. */
const withWitnesses = (configuration: Configuration, pairwise?: Pairwise): Configuration => {
  const { constants: own, covers = [], model } = configuration
  if (pairwise === undefined || covers.length === 0) return configuration
  const isOwn = (constants: ConstantsOf) => Object.keys(own).every((name) => show(own[name]) === show(constants[name]))
  return {
    ...configuration,
    model: (constants) => witnessed(model(constants), constants, pairwise, isOwn(untracked(constants)) ? covers : []),
  }
}

/**
 * Creates a suite.
 *
 * A constant is a Schema of numbers, booleans, strings or literals, or of a list of these. Use `Schema.Literals` for a
 * choice between variants of a protocol. `touchstone list` shows its `description` annotation, if it has one.
 *
 * A suite fails if a behaviour is never exercised in any configuration that holds, because its configurations would
 * miss a bug there. Examples are a timer that never fires, a message that is never handled, an action that is never
 * enabled, and a vacuous property. List the behaviours that are unreachable by design in `unreachable`, under their
 * names in the report, each with a reason.
 *
 * `show` defines expressions for traces: `touchstone check mine --show committed` prints the value of the function
 * `committed` beside each step.
 *
 * `size` names the constant that `touchstone check mine --size 5` replaces. That command checks each configuration that
 * is expected to hold. To choose the configurations, or to limit their searches, give a {@link Sizing} instead.
 *
 * @throws {@link touchstone!InvalidDefinition | InvalidDefinition} if two configurations have the same name, or a name
 *   contains `/`; if a configuration does not set exactly the declared constants; if an entry of `unreachable` has no
 *   reason; if the page describes a configuration that does not exist; or if `pairwise`, `covers`, `fuzz` or `size` is
 *   invalid.
 *
 * @example
 * ```ts
 * import { suite } from "touchstone/model-check"
 * import { TwoPhase } from "touchstone/spec/tla"
 * import { Schema } from "effect"
 *
 * const RMs = Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))
 * const mine = suite({
 *   name: "mine",
 *   description: "Two-phase commit, small",
 *   source: "Gray and Lamport, Consensus on Transaction Commit (2006), section 3",
 *   constants: { rms: RMs.annotate({ description: "resource managers" }) },
 *   configurations: [
 *     { name: "2 RMs", constants: { rms: 2 }, model: TwoPhase, expected: { verdict: "holds", distinct: 56 } },
 *   ],
 *   show: { committed: (s) => Object.keys(s.rmState).filter((rm) => s.rmState[rm] === "committed") },
 * })
 * mine.configurations.length // => 1
 * mine.constants["rms"]?.description // => "resource managers"
 * ```
 *
 * @category Suites
 */
export const suite = <const C extends ConstantSchemas>(definition: {
  readonly name: string
  readonly description: string
  readonly source: string
  readonly constants: C
  readonly configurations: ReadonlyArray<Configuration<NoInfer<C>>>
  readonly show?: Expressions
  readonly unreachable?: { readonly [name: string]: string }
  readonly pairwise?: Pairwise<ConstantsOf<NoInfer<C>>>
  readonly size?: (keyof NoInfer<C> & string) | Sizing<ConstantsOf<NoInfer<C>>>
  readonly page?: ProtocolPage
}): Suite => {
  knownOptions(
    "suite",
    definition,
    [
      "name",
      "description",
      "source",
      "constants",
      "configurations",
      "show",
      "unreachable",
      "pairwise",
      "size",
      "page",
    ],
    {
      configurations: ["name", "constants", "model", "expected", "long", "covers"],
      pairwise: ["features", "progress", "excluded"],
    },
  )
  const error = (reason: string) => new InvalidDefinition({ reason: `the suite ${definition.name} ${reason}` })
  const reject = (reason: string): never => {
    throw error(reason)
  }
  // The compiler loses the type of the constants here, but callers pass only values that the Schemas accept.
  const configurations = definition.configurations as ReadonlyArray<Configuration>
  const names = configurations.map(({ name }) => name)
  const wrong = names.find((name) => name.includes("/")) ??
    names.find((name, index) => names.indexOf(name) !== index)
  if (wrong !== undefined) reject(`has a configuration twice, or with a slash in its name: ${wrong}`)

  const constants = Object.fromEntries(
    Object.entries(definition.constants).map(([name, schema]) => [
      name,
      constantOf(schema, `the constant ${name} of the suite ${definition.name}`),
    ]),
  )
  for (const configuration of configurations) {
    const expected: { readonly [key in typeof EXPECTED_KEYS[number]]?: unknown } = configuration.expected
    knownOptions(`${configuration.name}.expected`, expected, EXPECTED_KEYS, {
      fuzz: ["walks", "depth", "seed", "scheduler"],
    })
    const reason = constantsError(definition.constants, configuration)
    if (reason !== undefined) reject(`cannot be used: its configuration ${reason}`)
  }
  const noFunction = Object.entries(definition.show ?? {}).find(([, of]) => typeof of !== "function")
  if (noFunction !== undefined) reject(`shows ${noFunction[0]}, which is not a function of the state`)
  const noReason = Object.entries(definition.unreachable ?? {}).find(([, why]) =>
    typeof why !== "string" || why.trim() === ""
  )
  if (noReason !== undefined) reject(`lists ${noReason[0]} as unreachable without a reason`)
  const unknownName = Object.keys(definition.page?.configurations ?? {}).find((name) => !names.includes(name))
  if (unknownName !== undefined) reject(`has a page that describes a configuration that does not exist: ${unknownName}`)
  const { size: sizeOrConstant, ...fields } = definition
  const size: Sizing | undefined = typeof sizeOrConstant === "string" ? { constant: sizeOrConstant } : sizeOrConstant
  for (const configuration of configurations) validateFuzzing(configuration, error)
  const mistake = pairwiseError(configurations, definition.pairwise) ??
    (size && sizingError(size, { configurations, constants }))
  if (mistake !== undefined) reject(mistake)
  return {
    [SuiteTypeId]: true,
    show: {},
    unreachable: {},
    ...fields,
    ...size && { size },
    constants,
    configurations: configurations.map((configuration) => withWitnesses(configuration, definition.pairwise)),
  }
}

/**
 * Whether a value is a {@link Suite}, made by this copy of the library or by another.
 *
 * @example
 * ```ts
 * import { isSuite, suites } from "touchstone/model-check"
 *
 * suites.every(isSuite) // => true
 * isSuite({ name: "two-phase" }) // => false
 * ```
 *
 * @category Suites
 */
export const isSuite = (value: unknown): value is Suite =>
  typeof value === "object" && value !== null && SuiteTypeId in value

/**
 * Names the evidence for `standsFor`: properties of a suite's configuration, of which one is the refinement of the
 * specification. They are checked together with the system that relies on them.
 *
 * @throws InvalidDefinition if the suite has no such configuration, if it is fuzzed or not expected to hold, or if it
 *   lacks one of the properties.
 *
 * @example
 * ```ts
 * import { atomicService } from "touchstone/replication"
 * import { shown, suites } from "touchstone/model-check"
 * import { standsFor } from "touchstone"
 *
 * const primaryBackup = suites.find(({ name }) => name === "replication/primary-backup")
 * const store = standsFor(atomicService, shown(primaryBackup!, "stops", "linearizable"))
 * typeof store // => "function"
 * ```
 *
 * @category Suites
 */
export const shown = (
  { configurations, name }: Suite,
  configuration: string,
  ...properties: readonly [string, ...Array<string>]
): Shown => {
  const reject = (reason: string) => new InvalidDefinition({ reason })
  const found = configurations.find((one) => one.name === configuration)
  if (found === undefined) {
    const known = configurations.map((one) => one.name).join(", ")
    throw reject(`the suite ${name} has no configuration ${configuration}; expected one of: ${known}`)
  }
  if (found.expected.verdict !== "holds") {
    throw reject(`the configuration ${configuration} of ${name} is expected to be violated; name one that holds`)
  }
  if (found.expected.fuzz !== undefined) {
    throw reject(`the configuration ${configuration} of ${name} is only fuzzed; name one that is explored exhaustively`)
  }
  const model = found.model(found.constants)
  const declared = Object.keys(model.properties)
  const missing = properties.find((property) => !declared.includes(property))
  if (missing !== undefined) {
    throw reject(
      `the configuration ${configuration} of ${name} has no property ${missing}; expected one of: ${
        declared.join(", ")
      }`,
    )
  }
  return new Shown(`${name} (${configuration}: ${properties.join(", ")})`, {
    ...model,
    properties: Object.fromEntries(Object.entries(model.properties).filter(([name]) => properties.includes(name))),
  })
}
