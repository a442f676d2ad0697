/**
 * Models that are hard for decision trees: their actions read many variables, or variables with many values.
 *
 * They follow the specifications and terminology of `tlaplus/Examples`, and match TLC's state counts.
 *
 * @module
 */
import { Schema } from "effect"
import { type AnyModel, range, record, set, variables } from "../../src/index.ts"

/**
 * Readers and writers that wait in one queue (`ReadersWriters`). The queue is a single variable with very many values.
 *
 * @param actors - 3 have 21,527 states, 4 have 2,192,020.
 */
export const ReadersWriters = (actors: number): AnyModel => {
  const ACTORS = range(1, actors)
  const Request = Schema.Struct({ to: Schema.Literals(["read", "write"]), actor: Schema.Int })
  const { action, always, model } = variables({
    readers: set(ACTORS),
    writers: set(ACTORS),
    waiting: Schema.Array(Request),
  })
  return model({
    name: "ReadersWriters",
    initial: { readers: [], writers: [], waiting: [] },
    actions: {
      ask: action(
        { to: ["read", "write"], actor: ACTORS },
        (s, { actor, to }) =>
          !s.waiting.some((request) => request.actor === actor && request.to === to) && {
            waiting: [...s.waiting, { to, actor }],
          },
      ),
      enter: action((s) => {
        const [next, ...waiting] = s.waiting
        if (next === undefined || s.writers.size > 0) return false
        if (next.to === "read") return { readers: { add: [next.actor] }, waiting }
        return s.readers.size === 0 && { writers: { add: [next.actor] }, waiting }
      }),
      leave: action(
        { actor: ACTORS },
        (s, { actor }) =>
          s.readers.has(actor)
            ? { readers: { remove: [actor] } }
            : s.writers.has(actor) && { writers: { remove: [actor] } },
      ),
    },
    properties: {
      exclusive: always((s) => s.writers.size === 0 || (s.writers.size === 1 && s.readers.size === 0)),
    },
  })
}

/**
 * A can of black and white beans, from which two are drawn repeatedly (`CoffeeCan`). The actions read two counters, and
 * every pair of counts is a state.
 */
export const CoffeeCan = (maxBeans: number): AnyModel => {
  const { action, model, step } = variables({ black: Schema.Int, white: Schema.Int })
  return model({
    name: "CoffeeCan",
    initial: range(0, maxBeans).flatMap((black) =>
      range(0, maxBeans - black).filter((white) => black + white > 0).map((white) => ({ black, white }))
    ),
    actions: {
      pickBlack: action((s) => s.black >= 2 && { black: s.black - 1 }),
      pickWhite: action((s) => s.white >= 2 && { black: s.black + 1, white: s.white - 2 }),
      pickDifferent: action((s) => s.black >= 1 && s.white >= 1 && { black: s.black - 1 }),
      terminated: action((s) => s.black + s.white === 1 && {}),
    },
    properties: {
      fewerBeans: step((before, after) => after.black + after.white < before.black + before.white),
      whiteParity: step((before, after) => before.white % 2 === after.white % 2),
    },
  })
}

/** Conway's game of life (`GameOfLife`), from all grids of this size: the one action reads the whole state, and writes it. */
export const GameOfLife = (size: number): AnyModel => {
  const PLACES = range(1, size)
  const { action, model } = variables({ grid: record(PLACES, record(PLACES, Schema.Boolean)) })
  const neighbours = (x: number, y: number) =>
    PLACES.flatMap((column) => PLACES.map((row) => [column, row] as const))
      .filter(([column, row]) => Math.max(Math.abs(column - x), Math.abs(row - y)) === 1)
  const around = new Map(PLACES.flatMap((x) => PLACES.map((y) => [size * x + y, neighbours(x, y)] as const)))
  const cells = (alive: (x: number, y: number) => boolean) =>
    Object.fromEntries(PLACES.map((x) => [x, Object.fromEntries(PLACES.map((y) => [y, alive(x, y)]))]))
  return model({
    name: "GameOfLife",
    initial: range(0, 2 ** (size * size) - 1)
      .map((grid) => ({ grid: cells((x, y) => ((grid >> (size * (x - 1) + y - 1)) & 1) === 1) })),
    actions: {
      tick: action(({ grid }) => ({
        grid: cells((x, y) => {
          const alive = (around.get(size * x + y) ?? []).filter(([column, row]) => grid[column]?.[row]).length
          return alive === 3 || (alive === 2 && grid[x]?.[y] === true)
        }),
      })),
    },
    properties: {},
  })
}

/**
 * Leader election on a ring (`ChangRoberts`). Each node's state is one value, and a step reads up to two nodes.
 *
 * @param nodes - 3 have 137 states.
 */
export const ChangRoberts = (nodes: number): AnyModel => {
  const NODES = range(1, nodes)
  const Node = Schema.Struct({
    initiator: Schema.Boolean,
    started: Schema.Boolean,
    state: Schema.Literals(["candidate", "lost", "won"]),
    received: Schema.Array(Schema.Int),
  })
  const { action, always, model } = variables({ node: record(NODES, Node) })
  const next = (node: number) => node === nodes ? 1 : node + 1
  const subsets = NODES.reduce<ReadonlyArray<ReadonlyArray<number>>>(
    (subsets, node) => subsets.flatMap((subset) => [subset, [...subset, node]]),
    [[]],
  )
  const including = (received: ReadonlyArray<number>, id: number) =>
    received.includes(id) ? received : [...received, id].toSorted((one, other) => one - other)
  return model({
    name: "ChangRoberts",
    initial: subsets.map((initiators) => ({
      node: (node: number) => {
        const initiator = initiators.includes(node)
        return { initiator, started: false, state: initiator ? "candidate" : "lost", received: [] }
      },
    })),
    actions: {
      start: action({ self: NODES }, (s, { self }) => {
        const node = s.node[self]
        const to = next(self)
        if (node.started) return false
        if (!node.initiator) return { node: { [self]: { ...node, started: true } } }
        const successor = s.node[to]
        return {
          node: {
            [self]: { ...node, started: true },
            [to]: { ...successor, received: including(successor.received, self) },
          },
        }
      }),
      receive: action({ self: NODES, id: NODES }, (s, { id, self }) => {
        const node = s.node[self]
        const to = next(self)
        if (!node.started || !node.received.includes(id)) return false
        const received = node.received.filter((other) => other !== id)
        if (node.state !== "lost" && id >= self) {
          return { node: { [self]: { ...node, received, state: id === self ? "won" : node.state } } }
        }
        const successor = s.node[to]
        return {
          node: {
            [self]: { ...node, received, state: "lost" },
            [to]: { ...successor, received: including(successor.received, id) },
          },
        }
      }),
    },
    properties: {
      correct: always(
        { leader: NODES },
        (s, { leader }) =>
          s.node[leader]?.state !== "won" || NODES.every((node) => node === leader || s.node[node]?.state === "lost"),
      ),
    },
  })
}
