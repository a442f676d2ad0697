/** The identity audit and the search on plain objects reach the objects inside class instances, or say that they cannot. */
import { Cause, Chunk, Effect, Exit, HashMap, HashSet, Option, Redacted, Result, Schema, SchemaGetter } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import type { CheckOptions } from "../../../../model-check/check/options.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { type AnyModel, variables } from "../../../../src/index.ts"

const Job = Schema.Struct({ id: Schema.Int })
type Job = typeof Job.Type

class Box extends Schema.Class<Box>("Box")({ job: Job }) {}
class Crate extends Schema.Class<Crate>("Crate")({ boxes: Schema.HashMap(Schema.String, Box) }) {}
class Nullable extends Schema.Class<Nullable>("Nullable")({ job: Schema.OptionFromNullOr(Job) }) {}

class Renamed {
  readonly held: Job
  constructor(job: Job) {
    this.held = job
  }
}

class Private {
  readonly #job: Job
  constructor(job: Job) {
    this.#job = job
  }
  get held(): Job {
    return this.#job
  }
}

/** A Schema that encodes the field `held` under another name. */
const declared = <A extends { readonly held: Job }>(Class: new(job: Job) => A) =>
  Schema.instanceOf(Class, {
    toCodecJson: () =>
      Schema.link<A>()(Schema.Struct({ job: Job }), {
        decode: SchemaGetter.transform(({ job }) => new Class(job)),
        encode: SchemaGetter.transform(({ held }) => ({ job: held })),
      }),
  })

const outcomeOf = (checked: AnyModel, options?: CheckOptions): string =>
  Result.match(Effect.runSync(Effect.result(check(checked, options))), {
    onSuccess: ({ remarks = [], verdict }) => [verdict, ...remarks].join("; "),
    onFailure: ({ reason }) => reason.message,
  })

/** Models in which a step wraps a new job, and also stores the wrapped object in `current`. */
const modelsOf = <A extends object>(
  schema: Schema.Codec<A, unknown>,
  wrap: (job: Job) => A,
  unwrap: (box: A) => Job,
) => {
  const box: Schema.Codec<object, unknown> = schema
  const { action, always, model } = variables({ box, current: Job })
  type State = { readonly box: unknown; readonly current: Job }
  const initial = { box: wrap({ id: 0 }), current: { id: 1 } }
  const held = (s: State) => unwrap(s.box as A)
  const take = action(() => {
    const wrapped: object = wrap({ id: 2 })
    return { box: wrapped, current: unwrap(wrapped as A) }
  })
  const redo = action((s) => s.current.id === 2 && held(s) !== s.current && { current: { id: 3 } })
  const rewrap = action((s) => ({ box: wrap(held(s)) as object }))
  const claiming = (holds: (s: State) => boolean, actions = {}): AnyModel =>
    model({ name: "boxes", initial, actions: { take, ...actions }, properties: { p: always(holds) } })
  return {
    broken: claiming((s) => held(s) !== s.current),
    correct: claiming((s) => s.current.id === 1 || held(s) === s.current),
    byContents: claiming((s) => s.current.id === 1 || held(s).id === s.current.id, { rewrap }),
    traced: claiming(() => true, { redo }),
  }
}

const first = <A>(items: Iterable<A>): A => [...items][0]
const BY_REFERENCE = "property p compares an object in box and current by reference"
const suspectsOf = (traced: AnyModel) => new Oracle(traced).judge([{ action: "take" }, { action: "redo" }]).unaudited

describe.each(Object.entries({
  "a Schema.Class": modelsOf(Box, (job) => new Box({ job }), ({ job }) => job),
  "nested instances": modelsOf(
    Crate,
    (job) => new Crate({ boxes: HashMap.make(["k", new Box({ job })]) }),
    ({ boxes }) => first(boxes)[1].job,
  ),
  "a transformed field": modelsOf(
    Nullable,
    (job) => new Nullable({ job: Option.some(job) }),
    ({ job }) => Option.getOrThrow(job),
  ),
  "an Option": modelsOf(Schema.Option(Job), Option.some, Option.getOrThrow),
  "a Result": modelsOf(Schema.Result(Job, Job), Result.fail, Result.merge),
  "a Chunk": modelsOf(Schema.Chunk(Job), Chunk.of, first),
  "a HashSet": modelsOf(Schema.HashSet(Job), (job) => HashSet.make(job), first),
  "a HashMap's key": modelsOf(Schema.HashMap(Job, Schema.Int), (job) => HashMap.make([job, 1]), (map) => first(map)[0]),
  "a HashMap's value": modelsOf(
    Schema.HashMap(Schema.Int, Job),
    (job) => HashMap.make([1, job]),
    (map) => first(map)[1],
  ),
  "a Redacted": modelsOf(Schema.Redacted(Job), (job) => Redacted.make(job), Redacted.value),
  "a successful Exit": modelsOf(Schema.Exit(Job, Job, Job), Exit.succeed, (exit) => Effect.runSync(exit)),
  "a failed Exit": modelsOf(Schema.Exit(Job, Job, Job), Exit.fail, (exit) => Effect.runSync(Effect.flip(exit))),
  "a Cause": modelsOf(Schema.Cause(Job, Job), Cause.fail, (cause) => Cause.squash(cause) as Job),
}))("an object inside %s", (_, { broken, byContents, correct, traced }) => {
  it("gives no wrong verdict if it is compared by reference, and no remark otherwise", () => {
    expect(outcomeOf(broken)).toContain(BY_REFERENCE)
    expect(outcomeOf(correct)).toContain(BY_REFERENCE)
    expect(outcomeOf(byContents)).toBe("holds")
    expect(suspectsOf(traced)).toEqual([{ kind: "identity", functions: ["action redo"], states: 0 }])
  })
})

describe.each(Object.entries(
  {
    renamed: [modelsOf(declared(Renamed), (job) => new Renamed(job), ({ held }) => held), /^holds$/],
    private: [
      modelsOf(declared(Private), (job) => new Private(job), ({ held }) => held),
      /^holds; .* in box may hold objects/,
    ],
  } as const,
))("an object in a %s field", (_, [{ broken, byContents, correct, traced }, outcome]) => {
  it("is left to the search on plain objects, and the result says what remains untested", () => {
    expect(outcomeOf(broken)).toContain(BY_REFERENCE)
    expect(outcomeOf(correct)).toContain(BY_REFERENCE)
    expect(outcomeOf(byContents)).toMatch(outcome)
    expect(suspectsOf(traced)).toEqual([{ kind: "identity", functions: ["action redo"], states: 0, opaque: ["box"] }])
  })
})

it("names every opaque variable that a function reads", () => {
  const { action, model } = variables({ a: declared(Private), b: declared(Private) })
  const initial = { a: new Private({ id: 0 }), b: new Private({ id: 1 }) }
  const swapping = model({ name: "swap", initial, actions: { swap: action(({ a, b }) => ({ a: b, b: a })) } })
  expect(new Oracle(swapping).judge([{ action: "swap" }]).unaudited).toMatchObject([{ opaque: ["a", "b"] }])
})

describe("a HashMap that steps update", () => {
  const { action, always, model } = variables({ jobs: Schema.HashMap(Schema.Int, Job) })
  const IDLE: Job = { id: 0 }
  const adding = (job: (id: number) => Job, holds: (job: Job) => boolean) =>
    model({
      name: "jobs",
      initial: { jobs: HashMap.empty() },
      actions: { add: action({ id: [1, 2, 3] }, (s, { id }) => ({ jobs: HashMap.set(s.jobs, id, job(id)) })) },
      properties: { p: always((s) => [...HashMap.values(s.jobs)].every(holds)) },
    })

  it("reveals the constants that it holds", () => {
    expect(outcomeOf(adding(() => IDLE, (job) => job !== IDLE))).toContain("compares an object in jobs")
  })

  it("does not pass its old entries off as constants", () => {
    const report = Effect.runSync(check(adding((id) => ({ id }), ({ id }) => id > 0)))
    expect(report.verdict).toBe("holds")
    expect(report.sampledAudits).toBeUndefined()
  })
})

describe("with auditAll, a Set with too many orders to try", () => {
  const { action, always, model } = variables({ used: Schema.ReadonlySet(Schema.Int) })
  const touch = action({ key: [2, 3, 5] }, ({ used }, { key }) => ({
    used: new Set([...[...used].filter((other) => other !== key), key]),
  }))
  const cache = model({
    name: "cache",
    initial: { used: new Set([1, 2, 3, 4, 5, 6, 7, 8]) },
    actions: { touch },
    properties: { p: always(({ used }) => [...used].join("") !== "14678532") },
  })

  it("is searched on plain objects; the error names the order, and the report keeps its counts", () => {
    expect(Effect.runSync(Effect.flip(check(cache, { auditAll: true })))).toMatchObject({
      reason: { dependsOnOrder: true, message: expect.stringContaining("depends on the insertion order") },
      report: { verdict: "incomplete", distinct: 1, generated: 4 },
    })
  })
})
