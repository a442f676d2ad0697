/**
 * Random models whose functions read a whole grid with numeric keys, so that their trees are abandoned and they receive
 * copies of the state. They have actions that make equal steps, a step property, and a refinement whose paths read
 * nearly everything.
 *
 * @module
 */
import * as fc from "fast-check"
import { type AnyModel, range, record, set, type State, variables } from "../../src/index.ts"

const ROWS = [0, 1] as const
const COLUMNS = [0, 1, 2] as const
const VARIABLES = { grid: record(ROWS, record(COLUMNS, [0, 1])), marked: set([0]) }
type Grid = State<typeof VARIABLES>["grid"]

/** A grid as six bits. */
const bits = fc.nat(63)
/** Mostly a number that no grid has, so that properties hold in about half of the models. */
const rarely = fc.oneof(bits, fc.constant(-1))

/** The description of a model. */
export const gridDescription = fc.record({
  initial: fc.uniqueArray(bits, { minLength: 1, maxLength: 3 }),
  /** Per grid: the grid that `jump` leads to. */
  jumps: fc.array(bits, { minLength: 64, maxLength: 64 }),
  /** A cell may flip unless the number of the grid, modulo 7, is this. */
  blocked: fc.nat(6),
  forbiddenGrid: rarely,
  /** No step may lead from this grid to the one with the given cell flipped. */
  forbiddenStep: fc.tuple(rarely, fc.nat(5)),
  /** The abstract model has no step from these sums of the rows, as a number in base 4. */
  forbiddenSums: fc.oneof(fc.nat(15), fc.constant(-1)),
})

const numberOf = (grid: Grid): number =>
  ROWS.reduce<number>((sum, row) => COLUMNS.reduce<number>((n, column) => 2 * n + grid[row][column], sum), 0)

const gridOf = (number: number) => {
  const row = (shift: number) => {
    const cell = (place: number) => ((number >> (shift + place)) & 1) as 0 | 1
    return { 0: cell(2), 1: cell(1), 2: cell(0) }
  }
  return { 0: row(3), 1: row(0) }
}

const sums = (forbidden: number) => {
  const SUMS = range(0, 3)
  const { action, model } = variables({ sum: record(ROWS, SUMS) })
  return model({
    name: "sums",
    initial: SUMS.flatMap((first) => SUMS.map((second) => ({ sum: { 0: first, 1: second } }))),
    actions: {
      become: action(
        { first: SUMS, second: SUMS },
        (s, { first, second }) => 4 * s.sum[0] + s.sum[1] !== forbidden && { sum: { 0: first, 1: second } },
      ),
    },
  })
}

/** The model of a description. It has at most 128 states. */
export const randomGrid = (
  description: typeof gridDescription extends fc.Arbitrary<infer D> ? D : never,
): AnyModel => {
  const { blocked, forbiddenGrid, forbiddenStep: [from, cell], forbiddenSums, initial, jumps } = description
  const { action, always, model, refines, step } = variables(VARIABLES)
  const jump = action((s) => ({ grid: gridOf(jumps[numberOf(s.grid)] ^ s.marked.size) }))
  return model({
    name: "grid",
    initial: initial.map((number) => ({ grid: gridOf(number), marked: [] })),
    actions: {
      jump,
      flip: action(
        { row: ROWS, column: COLUMNS },
        (s, { column, row }) =>
          numberOf(s.grid) % 7 !== blocked && { grid: { [row]: { [column]: s.grid[row][column] === 0 ? 1 : 0 } } },
      ),
      jumpToo: jump,
      // Removals apply first, so the second change keeps the element.
      mark: action((s) => ({ marked: numberOf(s.grid) % 2 === 0 ? { remove: [0] } : { add: [0], remove: [0] } })),
    },
    properties: {
      avoids: always((s) => numberOf(s.grid) !== forbiddenGrid || !s.marked.has(0)),
      keeps: step((before, after) =>
        before.marked.size + numberOf(after.grid) !== (from ^ (1 << cell)) || numberOf(before.grid) !== from
      ),
      summed: refines(sums(forbiddenSums), {
        sum: (s) => (row) => COLUMNS.reduce<number>((sum, column) => sum + s.grid[row][column], 0),
      }),
    },
  })
}
