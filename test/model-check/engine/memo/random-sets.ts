/**
 * Random models whose functions query sets and bags in every way. They are symmetric in two owners. A counter that few
 * functions read makes the same members recur in many states, so that member trees often know the result.
 *
 * @module
 */
import { Schema } from "effect"
import * as fc from "fast-check"
import {
  add,
  type AnyModel,
  bag,
  fair,
  range,
  record,
  remove,
  set,
  type State,
  symmetric,
  type Update,
  variables,
} from "../../../../src/index.ts"
import { lower, type Thresholds } from "../../../support/thresholds.ts"

const owners = symmetric(["p1", "p2"] as const)
type Owner = (typeof owners)[number]

const declared = {
  jobs: set(Schema.Struct({ id: Schema.Int, by: Schema.Literals(owners) })),
  mail: bag(Schema.Struct({ to: Schema.Literals(owners) })),
  held: record(owners, set(Schema.Int)),
  next: Schema.Int,
  clock: range(0, 2),
} as const
type S = State<typeof declared>

const { action, always, each, infinitelyOften, leadsTo, model, reachable, sequence, step } = variables(declared)

const sumOf = (numbers: Iterable<number>): number => [...numbers].reduce((sum, n) => sum + n, 0)

const QUERIES = {
  jobs: (s) => s.jobs.size,
  isBusy: (s, by) => Number(s.jobs.some({ by })),
  own: (s, by) => s.jobs.where({ by }).length,
  ids: (s) => sumOf([...s.jobs].map(({ id }) => id + 1)),
  others: (s, who) => [...s.jobs].filter(({ by }) => by !== who).length,
  hasFirst: (s, by) => Number(s.jobs.has({ id: 0, by })),
  hasLast: (s, by) => Number(s.jobs.has({ id: s.next - 1, by })),
  mail: (s) => s.mail.size,
  copies: (s, to) => s.mail.count({ to }),
  letters: (s, to) => [...s.mail].filter((letter) => letter.to === to).length,
  hasMail: (s, to) => Number(s.mail.some({ to })),
  held: (s, who) => s.held[who].size,
  heldIds: (s, who) => sumOf(s.held[who]),
  clock: (s) => s.clock,
} satisfies Record<string, (s: S, who: Owner) => number>

/** Each effect is a function of the variable, so that it queries what an earlier effect of the step has written. */
const EFFECTS = {
  open: (s, by) => ({ jobs: (jobs) => add(...jobs.size < 2 ? [{ id: s.next, by }] : []), next: (id) => (id + 1) % 3 }),
  close: (_, by) => ({ jobs: (jobs) => remove(...jobs.where({ by })) }),
  toggle: (_, by) => ({ jobs: (jobs) => jobs.some({ by }) ? [] : [{ id: 0, by }] }),
  post: (_, to) => ({ mail: (mail) => add(...mail.size < 2 ? [{ to }] : []) }),
  take: (_, to) => ({ mail: () => remove({ to }) }),
  hold: (s, by) => ({ held: { [by]: () => s.jobs.where({ by }).map(({ id }) => id) } }),
} satisfies Record<string, (s: S, who: Owner) => Update<typeof declared>>

const nameIn = <A extends object>(all: A) => fc.constantFrom(...Object.keys(all) as Array<keyof A>)

const test = fc.record({ query: nameIn(QUERIES), atMost: fc.nat(1), isNot: fc.boolean() })
type Test = typeof test extends fc.Arbitrary<infer A> ? A : never
/** A disjunction, whose later reads depend on the earlier ones. */
const clause = fc.array(test, { minLength: 1, maxLength: 3 })

/** A random model, as plain data. */
export const setsDescription = fc.record({
  rules: fc.array(
    fc.record({
      guard: clause,
      effects: fc.array(nameIn(EFFECTS), { minLength: 1, maxLength: 2 }),
      isPerJob: fc.constantFrom(false, false, true),
      strength: fc.constantFrom("weak" as const, "strong" as const),
    }),
    { minLength: 2, maxLength: 3 },
  ),
  ticks: fc.integer({ min: 1, max: 2 }),
  claims: fc.array(clause, { minLength: 6, maxLength: 6 }),
})
type Description = typeof setsDescription extends fc.Arbitrary<infer A> ? A : never

const meets = (s: S, who: Owner, tests: ReadonlyArray<Test>): boolean =>
  tests.some(({ atMost, isNot, query }) => QUERIES[query](s, who) <= atMost !== isNot)

/** Builds the model of a description, with safety properties or with liveness properties. */
export const setsModel = ({ claims, rules, ticks }: Description, about: "safety" | "liveness"): AnyModel => {
  const [a, b, c, d, e, f] = claims.map((tests) => (s: S, { who }: { readonly who: Owner }) => meets(s, who, tests))
  const actions = rules.map(({ effects, guard, isPerJob, strength }, index) => {
    const run = (s: S, who: Owner) =>
      meets(s, who, guard) && sequence(...effects.map((name): {} => EFFECTS[name](s, who)))
    const rule = isPerJob
      ? fair(action({ job: each("jobs") }, (s, { job }) => run(s, job.by)), strength, [])
      : fair(action({ who: owners }, (s, { who }) => run(s, who)), strength)
    return [`rule${index}`, rule] as const
  })
  const perOwner = { who: owners }
  return model({
    name: "sets",
    initial: { jobs: [], mail: [], held: () => [], next: 0, clock: 0 },
    actions: { ...Object.fromEntries(actions), tick: action((s) => s.clock < ticks && { clock: s.clock + 1 }) },
    properties: about === "liveness"
      ? { answers: leadsTo(perOwner, a, b), recurs: infinitelyOften(perOwner, c) }
      : {
        each: always(perOwner, (s, args) => a(s, args) || b(s, args)),
        some: always((s) => owners.some((who) => c(s, { who }))),
        keeps: step(perOwner, (before, after, args) => d(before, args) || e(after, args)),
        finds: reachable((s) => s.clock > 0 && owners.every((who) => f(s, { who }))),
      },
  })
}

/** Builds the model of a worker thread, and lowers that thread's thresholds. */
export const load = (given: { readonly description: Description; readonly thresholds: Thresholds }): AnyModel => {
  lower(given.thresholds)
  return setsModel(given.description, "safety")
}
