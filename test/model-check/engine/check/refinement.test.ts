import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { type AnyModel, range, record, variables } from "../../../../src/index.ts"

it("recognises every abstract initial state, even if packing them widens the vectors", () => {
  const { action, model, refines } = variables({ n: Schema.Int })
  const actions = { count: action((s) => s.n < 60 && { n: s.n + 1 }) }
  const abstract = model({ name: "abstract", initial: range(0, 40).map((n) => ({ n })), actions })
  for (const n of [0, 3, 20, 40]) {
    const concrete = model({
      name: "concrete",
      initial: { n },
      actions,
      properties: { refined: refines(abstract, { n: (s) => s.n }) },
    })
    const search = new ExplicitSearch(concrete)
    while (!search.run(Infinity));
    expect(search.report()).toMatchObject({ verdict: "holds", distinct: 61 - n })
  }
})

it("refutes a step that changes more than the abstract action does", () => {
  const { action, model, refines } = variables({ x: [0, 1], y: [0, 1] })
  const initial = { x: 0, y: 0 } as const
  const abstract = model({ name: "abstract", initial, actions: { setX: action(() => ({ x: 1 })) } })
  const concrete = model({
    name: "concrete",
    initial,
    actions: { setBoth: action(() => ({ x: 1, y: 1 })) },
    properties: { refined: refines(abstract, { x: (s) => s.x, y: (s) => s.y }) },
  })
  const search = new ExplicitSearch(concrete)
  while (!search.run(Infinity));
  expect(search.report().verdict).toBe("violated")
})

// The kernel has its own copy of the loop, and would take over before the larger models reach their forbidden step.
describe.each([
  ["with the kernel", {}],
  ["without the kernel", { kernel: Infinity }],
])("%s, a previously allowed step is still refuted", (_, tuning) => {
  /** The length of the trace that refutes the refinement. */
  const refutedAfter = (concrete: AnyModel): number | undefined => {
    const search = new ExplicitSearch(concrete, {}, tuning)
    while (!search.run(Infinity));
    return search.report().properties.find(({ name }) => name === "refined")?.trace?.steps.length
  }
  /** An abstract model in which `v` only grows, by one. */
  const { action: grows, model: abstractly } = variables({ v: range(0, 9) })
  const growing = abstractly({
    name: "growing",
    initial: { v: 0 },
    actions: { grow: grows((s) => s.v < 9 && { v: s.v + 1 }) },
  })

  it("once the mapping reads a field that it writes", () => {
    const { action, model, refines } = variables({ x: range(0, 2), y: [0, 1] })
    const concrete = model({
      name: "toggling",
      initial: { x: 0, y: 0 },
      actions: {
        // An abstract stutter at first; once `x` is 2, it can decrease `v`.
        toggle: action((s) => ({ y: s.y === 0 ? 1 : 0 })),
        go: action((s) => s.x < 2 && { x: s.x + 1 }),
      },
      properties: { refined: refines(growing, { v: (s) => s.x < 2 ? 0 : s.y }) },
    })
    expect(refutedAfter(concrete)).toBe(5)
  })

  it("if its table has a hit for the previous state or for another step", () => {
    const declared = { row: range(0, 9), column: range(0, 9), to: ["nowhere", "left", "right"] } as const
    const isCorner = (s: { readonly row: number; readonly column: number }) => s.row + s.column === 18
    const field = variables(declared)
    const places = range(0, 99).map((n) => ({ row: Math.floor(n / 10), column: n % 10, to: "nowhere" as const }))
    const abstract = field.model({
      name: "field",
      initial: places,
      actions: {
        left: field.action((s) => s.row + s.column >= 0 && s.to === "nowhere" && { to: "left" }),
        right: field.action((s) => !isCorner(s) && s.to === "nowhere" && { to: "right" }),
      },
    })
    // The first rounds fill the trees, then the tables. The last, in another batch, also goes right in the corner.
    const { action, model, refines } = variables({ ...declared, round: range(0, 15) })
    const concrete = model({
      name: "careless",
      initial: range(0, 15).flatMap((round) => places.map((place) => ({ ...place, round }))),
      actions: {
        left: action((s) => s.to === "nowhere" && { to: "left" }),
        right: action((s) => s.to === "nowhere" && (s.round === 15 || !isCorner(s)) && { to: "right" }),
      },
      properties: { refined: refines(abstract, { row: (s) => s.row, column: (s) => s.column, to: (s) => s.to }) },
    })
    expect(refutedAfter(concrete)).toBe(2)
  })

  it("if the abstract guard has become false", () => {
    const doors = variables({ isOpen: [true, false], v: [0, 1] })
    const abstract = doors.model({
      name: "door",
      initial: { isOpen: true, v: 0 },
      actions: {
        enter: doors.action((s) => s.isOpen && s.v === 0 && { v: 1 }),
        close: doors.action((s) => s.isOpen && { isOpen: false }),
      },
    })
    const { action, model, refines } = variables({ isOpen: [true, false], v: [0, 1] })
    const concrete = model({
      name: "thief",
      initial: { isOpen: true, v: 0 },
      actions: {
        enter: action((s) => s.v === 0 && { v: 1 }),
        close: action((s) => s.isOpen && { isOpen: false }),
      },
      properties: { refined: refines(abstract, { isOpen: (s) => s.isOpen, v: (s) => s.v }) },
    })
    expect(refutedAfter(concrete)).toBe(3)
  })

  it("if the mapping reads different fields in its target state", () => {
    const { action, model, refines } = variables({ isShown: [false, true], n: [1, 2] })
    const concrete = model({
      name: "curtain",
      initial: { isShown: false, n: 1 },
      actions: {
        show: action((s) => !s.isShown && { isShown: true }),
        change: action((s) => !s.isShown && s.n === 1 && { n: 2 }),
      },
      properties: { refined: refines(growing, { v: (s) => s.isShown ? s.n : 0 }) },
    })
    expect(refutedAfter(concrete)).toBe(3)
  })

  it("if its read set grows after it was tabulated", () => {
    const doors = variables({ v: [0, 1], isShut: [false, true] })
    const abstract = doors.model({
      name: "shutter",
      initial: { v: 0, isShut: false },
      actions: {
        pass: doors.action((s) => !s.isShut && s.v === 0 && { v: 1 }),
        shut: doors.action((s) => !s.isShut && { isShut: true }),
      },
    })
    const { action, model, refines } = variables({
      floor: range(0, 9),
      at: range(0, 9),
      hour: range(0, 9),
      hat: [false, true],
      v: [0, 1],
    })
    const concrete = model({
      name: "walker",
      initial: { floor: 0, at: 0, hour: 0, hat: false, v: 0 },
      actions: {
        walk: action((s) => s.at < 9 && { at: s.at + 1 }),
        climb: action((s) => s.at === 9 && s.floor < 9 && { at: 0, floor: s.floor + 1 }),
        wait: action((s) => s.floor === 9 && s.at === 0 && s.hour < 9 && { hour: s.hour + 1 }),
        // Makes the search visit every position twice.
        greet: action((s) => !s.hat && { hat: true }),
        pass: action((s) => s.v === 0 && { v: 1 }),
      },
      properties: {
        refined: refines(abstract, { v: (s) => s.v, isShut: (s) => 10 * s.floor + s.at >= 90 && s.hour === 9 }),
      },
    })
    expect(refutedAfter(concrete)).toBe(101)
  })

  it("if the mapping reads so much that it is evaluated directly", () => {
    const PLACES = range(1, 80)
    const { action, model, refines } = variables({ taken: record(PLACES, Schema.Boolean) })
    const counts = variables({ v: range(0, 80) })
    const one = counts.action((s) => s.v < 80 && { v: s.v + 1 })
    const abstract = counts.model({ name: "counting", initial: { v: 0 }, actions: { one } })
    const count = (taken: { readonly [place: number]: boolean }) => PLACES.filter((place) => taken[place]).length
    const concrete = model({
      name: "seats",
      initial: { taken: () => false },
      actions: {
        take: action(({ taken }) => {
          const free = count(taken) + 1
          return free < 80 && { taken: { [free]: true, ...(free === 50 && { [free + 1]: true }) } }
        }),
      },
      properties: { refined: refines(abstract, { v: ({ taken }) => count(taken) }) },
    })
    expect(refutedAfter(concrete)).toBe(51)
  })
})
