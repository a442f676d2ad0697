/**
 * Chooses the variable order of the decision diagrams, from the fields that each action instance reads and writes.
 * Aloul, Markov and Sakallah, *FORCE: A Fast and Easy-To-Implement Variable-Ordering Heuristic* (GLSVLSI 2003).
 *
 * A diagram stays small if fields that change together are close. FORCE repeatedly moves each field to the mean centre
 * of the instances that use it. It finds only a local optimum, so it is run from several starting orders.
 *
 * FORCE minimises the distance between related fields, which does not guarantee narrow diagrams. So an order that
 * simply groups the fields by process is a candidate too, and the candidate with the least estimated width wins.
 *
 * @module
 */
import { stringsIn } from "../state/layer.ts"
import type { Layout } from "../state/layout.ts"
import { fieldsIn } from "../step/field-set.ts"
import type { Transitions } from "../step/transitions.ts"
import { FORCE_ITERATIONS } from "../thresholds.ts"

/** A hyperedge: the fields that an action instance uses. The weight says how important it is to keep them close. */
interface Edge {
  readonly fields: ReadonlyArray<number>
  readonly weight: number
}

/**
 * The order from `byOwner` is reversed only if the gain exceeds this fraction. The gain is the drop in the mean top
 * level of the steps; lower levels speed up saturation. A small gain is not worth it, because the original order has
 * its own advantage: each process's local state lies above the fields that are derived from it.
 */
const WORTH_REVERSING = 0.15

/**
 * Builds the hypergraph for FORCE. Each action instance that writes something contributes an edge with the fields that
 * it uses. Equal edges of one action are merged.
 *
 * Overlapping edges of one action share their weight. So an action with many instances over the same fields, such as
 * one instance per quorum, weighs no more than an action with a single instance.
 */
const edgesOf = ({ instances, calls: { trees } }: Transitions): ReadonlyArray<Edge> =>
  [...Map.groupBy(instances.filter(({ writes }) => writes.size > 0), ({ action }) => action).values()].flatMap(
    (ofAction) => {
      const distinct = new Map<string, ReadonlyArray<number>>()
      for (const { call, writes } of ofAction) {
        const used = writes.union(fieldsIn(trees.reads(call.tree)))
        const fields = [...used].toSorted((one, other) => one - other)
        if (fields.length > 1) distinct.set(fields.join(), fields)
      }
      const uses = new Map<number, number>()
      for (const fields of distinct.values()) for (const field of fields) uses.set(field, (uses.get(field) ?? 0) + 1)
      return Array.from(distinct.values(), (fields) => {
        const overlap = fields.reduce((min, field) => Math.min(min, uses.get(field)!), Infinity)
        return { fields, weight: 1 / (overlap * (fields.length - 1)) }
      })
    },
  )

/** Inverts a permutation: converts an order of fields to their positions, or positions to an order. */
const inverse = (order: ReadonlyArray<number>): ReadonlyArray<number> => {
  const positions = Array<number>(order.length).fill(0)
  order.forEach((field, position) => positions[field] = position)
  return positions
}

/** For each field, the number of edges that contain it. */
const degreesOf = (edges: ReadonlyArray<Edge>, fields: number): ReadonlyArray<number> => {
  const degrees = Array<number>(fields).fill(0)
  for (const edge of edges) for (const field of edge.fields) degrees[field]++
  return degrees
}

/**
 * One iteration of FORCE. Returns the position towards which each field is pulled, or NaN if it is in no hyperedge.
 *
 * A field is pulled to the weighted mean of its edges' centres. An edge's centre is the weighted mean position of its
 * fields, ignoring those without a position.
 *
 * A field that is in many edges, such as a fault budget, has little weight in the centres. It says little about where
 * an edge belongs.
 */
const pulls = (
  edges: ReadonlyArray<Edge>,
  degrees: ReadonlyArray<number>,
  positions: ReadonlyArray<number>,
): Float64Array => {
  const sums = new Float64Array(degrees.length)
  const weights = new Float64Array(degrees.length)
  for (const edge of edges) {
    let sum = 0
    let weight = 0
    for (const field of edge.fields) {
      if (field >= positions.length) continue
      sum += positions[field] / degrees[field]
      weight += 1 / degrees[field]
    }
    if (weight === 0) continue
    for (const field of edge.fields) {
      sums[field] += edge.weight * sum / weight
      weights[field] += edge.weight
    }
  }
  return sums.map((sum, field) => sum / weights[field])
}

/**
 * Computes two costs of a variable order, as weighted sums over the hyperedges. For `span`, an edge costs the distance
 * from its lowest to its highest field. For `top`, it costs the position of its highest field.
 */
const measure = (edges: ReadonlyArray<Edge>, order: ReadonlyArray<number>): { span: number; top: number } => {
  const positions = inverse(order)
  let [span, top] = [0, 0]
  for (const edge of edges) {
    let [lowest, highest] = [Infinity, 0]
    for (const field of edge.fields) {
      lowest = Math.min(lowest, positions[field])
      highest = Math.max(highest, positions[field])
    }
    span += edge.weight * (highest - lowest)
    top += edge.weight * highest
  }
  return { span, top }
}

/**
 * Estimates the width of diagrams under an order. Two fields *interact* if an action instance writes one and uses the
 * other. At a cut between two levels, a diagram must remember the fields on one side that interact with the other side.
 * The estimate takes the side with fewer such fields.
 */
const widthOf = ({ instances, calls: { trees } }: Transitions, order: ReadonlyArray<number>): number => {
  const positions = inverse(order)
  /** For the field at each position: the position of the lowest field that it interacts with. */
  const lowest = [...order.keys()]
  /** For the field at each position: the position of the highest field that it interacts with. */
  const highest = [...order.keys()]
  const connect = (some: ReadonlyArray<number>, others: ReadonlyArray<number>): void => {
    const low = others.reduce((min, other) => Math.min(min, other), Infinity)
    const high = others.reduce((max, other) => Math.max(max, other), 0)
    for (const one of some) [lowest[one], highest[one]] = [Math.min(lowest[one], low), Math.max(highest[one], high)]
  }
  for (const { call, writes } of instances) {
    const written = Array.from(writes, (field) => positions[field])
    const used = [...written, ...trees.reads(call.tree).values().map((read) => positions[read >> 1])]
    connect(written, used)
    connect(used, written)
  }
  /**
   * For each cut between two levels, counts the fields below the cut that interact with a field above it. This is a
   * difference array: the count for cut `n` is the sum of entries 0 to `n`.
   */
  const below = new Int32Array(order.length)
  /**
   * For each cut between two levels, counts the fields above the cut that interact with a field below it. This is a
   * difference array: the count for cut `n` is the sum of entries 0 to `n`.
   */
  const above = new Int32Array(order.length)
  for (const position of order.keys()) {
    below[position]++
    below[highest[position]]--
    above[lowest[position]]++
    above[position]--
  }
  let [width, fromBelow, fromAbove] = [0, 0, 0]
  for (const cut of order.keys()) width += Math.min(fromBelow += below[cut], fromAbove += above[cut]) ** 2
  return width
}

/** Runs FORCE from a starting order. Of all the orders that it tries, it returns the one with the shortest edges. */
const force = (edges: ReadonlyArray<Edge>, start: ReadonlyArray<number>): ReadonlyArray<number> => {
  const degrees = degreesOf(edges, start.length)
  let [order, best, min] = [start, start, measure(edges, start).span]
  for (let iteration = 0; iteration < FORCE_ITERATIONS; iteration++) {
    const positions = inverse(order)
    const pulled = pulls(edges, degrees, positions).map((pull, field) => Number.isNaN(pull) ? positions[field] : pull)
    order = order.toSorted((one, other) => pulled[one] - pulled[other])
    const { span } = measure(edges, order)
    if (span < min) [best, min] = [order, span]
  }
  return best
}

/**
 * Builds a variable order that keeps each process's fields together, with shared fields first. It guesses the process
 * names from the keys of the state's records. A field belongs to a process if that name occurs in the field's path or
 * in its set element.
 */
const byOwner = (layout: Layout): ReadonlyArray<number> => {
  const records = layout.slots.filter(({ path, place }) => path.length > (place === undefined ? 1 : 2))
  const local = records.filter(({ path }) => path[0] === "state")
  const keys = [...new Set((local.length > 0 ? local : records).map(({ path }) => String(path[1])))]
  const ranks = new Map(keys.map((key, rank) => [key, keys.length - rank]))
  const sortKeys = layout.slotOf.map((slot, field) => {
    const { path } = layout.slots[slot]
    const key = String(path[1])
    const element = layout.elementOf(field)
    const { from, to } = Object(element) as { readonly from?: unknown; readonly to?: unknown }
    const words = path.length === 1
      ? stringsIn(from === undefined ? element : [from, to])
      : ranks.has(key)
      ? [key]
      : key.split(/\W+/)
    const owners = words.flatMap((word) => ranks.get(word) ?? [])
    const group = owners.length === 0 ? 0 : (owners[0] + owners.at(-1)!) / 2
    const pair = owners.length < 2 ? keys.length + 1 : Math.max(...owners)
    return { field, group, pair, slot, text: element === undefined ? "" : layout.encode(slot, element) }
  })
  return sortKeys.toSorted((one, other) =>
    one.group - other.group || one.pair - other.pair || other.slot - one.slot || (one.text < other.text ? 1 : -1)
  ).map(({ field }) => field)
}

/** Chooses the variable order. Returns all fields, from the bottom level up. */
export const variableOrder = (transitions: Transitions): ReadonlyArray<number> => {
  const { layout } = transitions
  const edges = edgesOf(transitions)
  const owned = byOwner(layout)
  const [{ order: best }] = [owned, force(edges, owned), force(edges, [...layout.slotOf.keys()])]
    .map((order) => ({ order, width: widthOf(transitions, order) })).toSorted((one, other) => one.width - other.width)
  // Saturation is fastest if most steps use only low levels, so reverse the order if that helps. The comparison ignores
  // the fields that no step uses, such as the budget of a disabled fault: they cost nothing at any level.
  const degrees = degreesOf(edges, best.length)
  const used = best.filter((field) => degrees[field] > 0)
  const gain = 1 - measure(edges, used.toReversed()).top / measure(edges, used).top
  return gain > (best === owned ? WORTH_REVERSING : 0) ? best.toReversed() : best
}

/** Inserts newly discovered fields into an order, each near the fields that it is used with. */
export const extendedOrder = (transitions: Transitions, order: ReadonlyArray<number>): ReadonlyArray<number> => {
  const { fieldCount, slotOf } = transitions.layout
  const edges = edgesOf(transitions)
  const positions = inverse(order)
  const pulled = pulls(edges, degreesOf(edges, fieldCount), positions)
  const positionOf = (field: number): number => positions[field] ?? (Number.isNaN(pulled[field]) ? -1 : pulled[field])
  return [...slotOf.keys()].toSorted((one, other) => positionOf(one) - positionOf(other))
}
