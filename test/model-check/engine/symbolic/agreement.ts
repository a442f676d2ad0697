/**
 * Compares symbolic search with explicit search on one model.
 *
 * @module
 */
import * as fc from "fast-check"
import { expect } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { type SymbolicOptions, SymbolicSearch } from "../../../../model-check/engine/symbolic/symbolic-search.ts"
import { isModelError, type ModelError } from "../../../../src/model/errors.ts"
import type { AnyModel } from "../../../../src/model/model.ts"
import { naiveReplay, naiveTwin } from "../../../support/naive-twin.ts"
import { constrained } from "../../../support/random-constraint.ts"
import { modelDescription, randomModel } from "../../../support/random-model.ts"
import { symmetricDescription, symmetricModel } from "../../../support/random-symmetry.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { randomValueModel, valueModelDescription } from "../../../support/random-value-model.ts"

/** Generators of models. Each value is a function, so that fast-check does not print the model. */
const generators: ReadonlyArray<{ readonly what: string; readonly modelOf: fc.Arbitrary<() => AnyModel> }> = [
  { what: "models", modelOf: modelDescription.map((of) => () => randomModel(of)) },
  { what: "models of rich values", modelOf: valueModelDescription.map((of) => () => randomValueModel(of)) },
  {
    what: "models with a constraint",
    modelOf: fc.tuple(modelDescription, fc.nat()).map(([of, choice]) => () => constrained(randomModel(of), choice)),
  },
  { what: "symmetric models", modelOf: symmetricDescription.map((of) => () => symmetricModel(of)) },
  { what: "systems", modelOf: systemDescription.map((of) => () => randomSystem(of)) },
]

/** The names of the generators. */
export const SOURCES: ReadonlyArray<string> = generators.map(({ what }) => what)

/** A model of any generator, with the name of that generator. */
export const anyModel = fc.oneof(
  ...generators.map(({ modelOf, what }) => fc.record({ what: fc.constant(what), modelOf })),
)

/** The limits to try on one model, if any. */
export const limits = fc.option(
  fc.record({
    maxDepth: fc.integer({ min: 1, max: 6 }),
    maxStates: fc.integer({ min: 1, max: 100 }),
    memory: fc.nat(600_000),
  }),
  { freq: 2 },
)

type Limits = typeof limits extends fc.Arbitrary<infer A> ? A : never

/** Counts the cases that a test has reached, by name. */
export class Reached extends Map<string, number> {
  add(name: string, times = 1): void {
    this.set(name, this.count(name) + times)
  }

  count(name: string): number {
    return this.get(name) ?? 0
  }
}

/** The report of a search, or the model error that ends it. */
const outcomeOf = (start: () => ExplicitSearch | SymbolicSearch): Report | ModelError => {
  try {
    const search = start()
    while (!search.run(Infinity));
    return search.report()
  } catch (error) {
    if (isModelError(error)) return error
    throw error
  }
}

/** The verdict and the trace length of each property, except those named. */
export const verdicts = ({ properties }: Report, except: ReadonlyArray<string> = []) =>
  properties.filter(({ name }) => !except.includes(name))
    .map(({ name, trace, verdict }) => ({ name, verdict, steps: trace?.steps.length }))

/** The counts on which both searches must agree. */
export const counts = ({ coverage, distinct, generated, outside, reached, stopped, stuttering }: Report) => ({
  distinct,
  generated,
  outside,
  reached,
  stopped,
  stuttering,
  enabled: coverage.map(({ enabled }) => enabled),
})

/** The model without the properties that need the state graph. */
export const withoutLiveness = (model: AnyModel): AnyModel => ({
  ...model,
  properties: Object.fromEntries(
    Object.entries(model.properties).flatMap(([name, property]) =>
      property.about === "cycles" || property.about === "graph"
        ? []
        : [[name, property.about === "behaviours" ? { ...property, liveness: false } : property]]
    ),
  ),
})

/**
 * Expects both searches to agree on a model: completely, up to the first violation, and within limits.
 *
 * @returns false if the model has more than `sizeLimit` states, and was not compared.
 */
export const agree = (given: AnyModel, limits: Limits, sizeLimit: number, reached: Reached): boolean => {
  const model = withoutLiveness(given)
  const explicit = (options: SymbolicOptions) =>
    outcomeOf(() => new ExplicitSearch(model, { symmetry: false, ...options }))
  const symbolic = (options: SymbolicOptions) => {
    let search: SymbolicSearch | undefined
    const outcome = outcomeOf(() => search = new SymbolicSearch(model, options))
    reached.add("collections", Math.max(0, (search?.reachability.diagrams.collections ?? 0) - 1))
    reached.add("relayouts", search?.reachability.transitions.layout.moves ?? 0)
    if (!isModelError(outcome)) {
      for (const { name, parameters, trace } of outcome.properties) {
        if (trace !== undefined) expect(naiveReplay(model, trace, name, parameters)).toBeUndefined()
      }
    }
    return outcome
  }

  const whole = explicit({ keepGoing: true, maxStates: sizeLimit })
  if (isModelError(whole)) {
    // Within one level the searches may meet different errors. The twin lists them all.
    const rejections = new Set<string>()
    const twin = naiveTwin(model, { maxStates: sizeLimit, onRefused: ({ message }) => rejections.add(message) })
    if (twin.distinct >= sizeLimit) return false
    const error = symbolic({ keepGoing: true }) as ModelError & { readonly variable?: string }
    expect(isModelError(error)).toBe(true)
    expect(rejections).toContain(error.variable === undefined ? error._tag : `${error._tag}: ${error.variable}`)
    if ("trace" in whole && "trace" in error) expect(error.trace.steps).toHaveLength(whole.trace.steps.length)
    reached.add("errors")
    return true
  }
  if (whole.stopped !== undefined) return false
  const reportOf = (outcome: Report | ModelError): Report => {
    if (isModelError(outcome)) throw outcome
    return outcome
  }

  const found = reportOf(symbolic({ keepGoing: true }))
  expect(verdicts(found)).toEqual(verdicts(whole))
  expect(counts(found)).toEqual(counts(whole))
  expect([found.verdict, found.distinctExact]).toEqual([whole.verdict, String(whole.distinct)])
  expect([0, whole.depth]).toContain(found.depth)
  expect(found.vacuous).toEqual(whole.vacuous)
  for (const { kind, trace, verdict } of found.properties) {
    reached.add(`${kind} ${verdict}`)
    if (trace !== undefined && trace.steps.length > 3) reached.add("long traces")
  }
  if (found.distinct > 20) reached.add("over 20 states")
  if ((found.outside ?? 0) > 0) reached.add("outside")
  if (found.stuttering > 0) reached.add("stuttering")

  if (limits === null) return true
  const { maxDepth, maxStates, memory } = limits
  for (const options of [...whole.verdict === "violated" ? [{}] : [], { keepGoing: true, maxDepth }]) {
    const [expected, actual] = [reportOf(explicit(options)), reportOf(symbolic(options))]
    expect(verdicts(actual)).toEqual(verdicts(expected))
    expect(counts(actual)).toEqual(counts(expected))
  }

  // A limit may leave a property incomplete, but never changes a verdict or a trace length.
  const limited = reportOf(symbolic(memory % 2 === 0 ? { keepGoing: true, maxStates } : { keepGoing: true, memory }))
  const open = limited.properties.filter(({ verdict }) => verdict === "incomplete").map(({ name }) => name)
  expect(verdicts(limited, open)).toEqual(verdicts(whole, open))
  expect(limited.verdict).toBe(
    limited.stopped === undefined ? whole.verdict : limited.verdict.replace("holds", "incomplete"),
  )
  if (limited.stopped !== undefined) reached.add(limited.stopped)
  return true
}
