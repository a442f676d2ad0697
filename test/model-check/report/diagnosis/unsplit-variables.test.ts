import { Schema } from "effect"
import { expect, it } from "vitest"
import { CompiledModel } from "../../../../model-check/engine/step/compiled-model.ts"
import { unsplitVariables } from "../../../../model-check/report/diagnosis/unsplit-variables.ts"
import { list, names, range, record, set, struct, variables } from "../../../../src/index.ts"

const JOBS = names("job", 14)

/** The suggestions for a variable whose slots have taken 300 values, in a model with a parameter over the jobs. */
const suggested = (variable: any, valueOf: (n: number) => unknown, initial = valueOf(1)): ReadonlyArray<string> => {
  const { action, model }: any = variables({ v: variable })
  const idle = model({ name: "idle", initial: { v: initial }, actions: { wait: action({ job: JOBS }, () => false) } })
  const { layout } = new CompiledModel(idle)
  layout.slots.forEach(({ contains, kind }, slot) => {
    if (kind !== "value") return
    for (const value of range(1, 300).map(valueOf).filter(contains)) layout.number(layout.valueField[slot], value)
  })
  return unsplitVariables(idle, layout).map(({ declaration, name }) => `${name}: ${declaration}`)
}

it("declares a field of a struct that is inside a record", () => {
  const node = struct({ "seen by": Schema.ReadonlySet(Schema.Int), votes: set([1]), queue: list([1], 1) })
  const initial = () => ({ "seen by": new Set(), votes: [], queue: [] })
  expect(suggested(record(["a", "b"], node), (n) => new Set([n]), initial))
    .toEqual([`/* in v */ "seen by": set(Schema.Int)`])
})

const Owners = Schema.ReadonlyMap(Schema.String, Schema.ReadonlySet(Schema.Finite))

it("lists every key that a parameter may yet add to a Map", () => {
  expect(suggested(Owners, (n) => new Map([[JOBS[n % 2], new Set([n])]])))
    .toEqual([`v: record(["${JOBS.join(`", "`)}"], Schema.NullOr(Schema.ReadonlySet(Schema.Number)))`])
})

it("suggests no record for keys that no parameter lists", () => {
  expect(suggested(Owners, (n) => new Map([[`key${n % 2}`, new Set([n])]]))).toEqual([])
})

it("takes the types from the Schema, and not from the values so far", () => {
  const Row = Schema.Struct({
    n: Schema.Int,
    owner: Schema.NullOr(Schema.String),
    state: Schema.Literals(["new", "done"]),
  })
  expect(suggested(Schema.Record(Schema.String, Row), (n) => ({ a: { n, owner: null, state: "new" } }))).toEqual([
    `v: record(["a"], struct({ n: Schema.Int, owner: Schema.Union([Schema.String, Schema.Null]), ` +
    `state: Schema.Literals(["new", "done"]) }))`,
  ])
})

const Queue = Schema.Array(Schema.TaggedStruct("Put", { n: Schema.Int }))

it("does not take the tag of a queue's only item for a key", () => {
  expect(suggested(Queue, (n) => [{ _tag: "Put", n }]))
    .toEqual([`v: list(Schema.Struct({ _tag: Schema.Literal("Put"), n: Schema.Int }), 1)`])
})

it("suggests no list for an array that still grows", () => {
  expect(suggested(Queue, (n) => range(1, 1 + (n >> 7)).map(() => ({ _tag: "Put", n })))).toEqual([])
})
