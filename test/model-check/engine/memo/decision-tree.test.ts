import { Schema } from "effect"
import { expect, it } from "vitest"
import { DecisionTrees, Inconsistent } from "../../../../model-check/engine/memo/decision-tree.ts"
import { Recorder } from "../../../../model-check/engine/memo/recorder.ts"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { range, set, type State } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"

const variables = { a: Schema.Literals(range(0, 3)), b: Schema.Int, sent: set(Schema.Int) }
type S = State<typeof variables>

/** Empty trees, with helpers to build vectors and to learn a function's result. */
const setUp = () => {
  const layout = new Layout(slots(variables), 0)
  const recorder = new Recorder(layout)
  const trees = new DecisionTrees(layout, recorder)
  const vector = (a: number, b: number, sent: ReadonlyArray<number> = []): Int32Array => {
    const numbers = [layout.number(0, a), layout.number(1, b)]
    const elements = sent.map((element) => layout.element(2, element))
    layout.settle()
    const words = new Int32Array(layout.stride)
    numbers.forEach((number, field) => layout.set(words, 0, field, number))
    for (const element of elements) layout.set(words, 0, element, 1)
    return words
  }
  const learn = (tree: number, words: Int32Array, of: (s: S) => number): void => {
    recorder.load(0, words, 0)
    recorder.begin()
    trees.learn(tree, of(recorder.views[0] as S), false)
  }
  return { layout, learn, trees, vector }
}

it("returns a result exactly for the states that agree on the read set", () => {
  const { learn, trees, vector } = setUp()
  const tree = trees.add()
  const of = (s: S) => s.a === 0 ? 9 : s.b
  learn(tree, vector(0, 1), of)
  learn(tree, vector(2, 5), of)
  const vectors = [vector(0, 1), vector(0, 30), vector(2, 5), vector(2, 6), vector(1, 5)]
  expect(vectors.map((words) => trees.walk(tree, words, 0))).toEqual([9, 9, 5, -1, -1])
  expect([trees.paths(tree), [...trees.reads(tree)]]).toEqual([2, [0, 2]])
})

it("stores children that overflow a node", () => {
  const { learn, trees, vector } = setUp()
  const tree = trees.add()
  for (const b of range(0, 99)) learn(tree, vector(0, b), (s) => s.b + 1)
  expect(range(0, 99).every((b) => trees.walk(tree, vector(3, b), 0) === b + 1)).toBe(true)
})

it("applies learned paths only where a later-discovered element is absent", () => {
  const { learn, trees, vector } = setUp()
  const tree = trees.add()
  const of = (s: S) => s.sent.size
  learn(tree, vector(0, 0, [1]), of)
  const { changes } = trees
  const later = vector(0, 0, [1, 2])
  expect(trees.changes).toBeGreaterThan(changes)
  expect([trees.walk(tree, vector(0, 0, [1]), 0), trees.walk(tree, later, 0)]).toEqual([1, -1])
})

it("throws if the same reads lead to a different result or a different next read", () => {
  const { learn, trees, vector } = setUp()
  const tree = trees.add()
  learn(tree, vector(0, 0), (s) => s.a)
  expect(() => learn(tree, vector(0, 0), (s) => s.a + 1)).toThrow(Inconsistent)
  expect(() => learn(tree, vector(0, 0), (s) => s.b)).toThrow(Inconsistent)
})

it("reuses the memory of a forgotten tree without affecting other trees", () => {
  const { learn, trees, vector } = setUp()
  const [one, other] = [trees.add(), trees.add()]
  for (const b of range(0, 40)) {
    for (const tree of [one, other]) learn(tree, vector(0, b), (s) => s.b + tree)
  }
  const { bytes } = trees
  trees.forget(one)
  expect([trees.walk(one, vector(0, 3), 0), trees.walk(other, vector(0, 3), 0)]).toEqual([-1, 3 + other])
  for (const b of range(0, 40)) learn(one, vector(0, b), (s) => s.b)
  expect(trees.bytes).toBe(bytes)
  expect([trees.walk(one, vector(0, 3), 0), trees.walk(other, vector(0, 3), 0)]).toEqual([3, 3 + other])
})

it("leaves a forgotten tree empty while its entries wait for a sweep, and then reuses its memory", () => {
  const { learn, trees, vector } = setUp()
  const all = range(0, 7).map(() => trees.add())
  const of = (s: S) => s.sent.size + s.b
  for (const b of range(0, 20)) for (const tree of all) learn(tree, vector(0, b, [1]), of)
  trees.forget(0)
  const later = vector(0, 20, [1, 2])
  expect([trees.bytesOf(0), trees.reads(0).size, trees.walk(0, later, 0)]).toEqual([0, 0, -1])
  for (const tree of [1, 2]) trees.forget(tree)
  const fresh = trees.add()
  learn(fresh, vector(0, 0, [1]), of)
  expect(range(1, 20).map((b) => trees.walk(fresh, vector(0, b, [1]), 0))).toEqual(Array(20).fill(-1))
  expect(range(0, 20).map((b) => trees.walk(7, vector(0, b, [1]), 0))).toEqual(range(1, 21))
})
