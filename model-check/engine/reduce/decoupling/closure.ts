/**
 * Turns the *seeds* of a product, the nodes that a visible step has led to, into the product that the search stores:
 * it adds all that each process can reach by silent moves.
 *
 * @module
 */
import type { Layout } from "../../state/layout.ts"
import { SILENT_NODES_BUDGET, SILENT_STEPS_BUDGET } from "../../thresholds.ts"
import { NotDecoupled } from "./cases.ts"
import { type Dominance, hasAllOf } from "./dominance.ts"
import type { Effects } from "./effects.ts"
import type { Inboxes } from "./inboxes.ts"
import { ById, ByPair, entryOf } from "./memo.ts"
import type { Moves } from "./moves.ts"
import type { Node, Nodes, NodeSet, Product } from "./nodes.ts"
import type { Parts } from "./parts.ts"

/** The cheapest way to a node. A seed has no `via`. */
export interface Arrival {
  readonly debt: number
  /** The number of moves from a seed. */
  readonly steps: number
  readonly via?: { readonly from: Node; readonly instance: number }
}

/** What a closure needs. */
interface Tools {
  readonly layout: Layout
  readonly parts: Parts
  readonly nodes: Nodes
  readonly effects: Effects
  readonly inboxes: Inboxes
  readonly moves: Moves
  readonly dominance: Dominance | undefined
}

/** The closures of one round. */
export class Closure {
  readonly #tools: Tools
  /** By set and centre. */
  readonly #closed = new ByPair<NodeSet, NodeSet>()
  readonly #relieved = new ById<NodeSet>()

  constructor(tools: Tools) {
    this.#tools = tools
  }

  /** The product to store for these seeds, or undefined if the budget covers none of their combinations. */
  of(seeds: Product): Product | undefined {
    const charged = this.charged(seeds)
    return charged && this.#tools.inboxes.withoutEchoes(this.closed(charged))
  }

  /** Pays from the centre's budget the debt that all nodes of a set have. Each set then has a node without debt. */
  charged(product: Product): Product | undefined {
    if (product.every(({ floor }) => floor === 0)) return product
    const { effects, inboxes, layout, nodes, parts: { budget, centre } } = this.#tools
    const left = nodes.slackOf(product)
    if (left < 0) return undefined
    const payment = effects.change([budget, layout.number(budget, left)])
    const relieved = product.map((set) =>
      this.#relieved.get(set) ??
        this.#relieved.set(
          set,
          nodes.set(new Map(set.members.entries().map(([node, debt]) => [node, debt - set.floor]))),
        )
    )
    return inboxes.afterAll(relieved, product.map((_, part) => part === centre ? payment : undefined))
  }

  /** Closes each set of a charged product under the silent moves that the budget allows. */
  closed(product: Product): Product {
    return product.map((set) => this.closedSet(set, product))
  }

  /** Closes one set, with the centre of a charged product. */
  closedSet(set: NodeSet, product: Product): NodeSet {
    const centre = product[this.#tools.parts.centre]
    if (set === centre) return set
    return this.#closed.get(set, centre) ?? this.#closed.set(set, centre, this.#close(set, product))
  }

  #close(set: NodeSet, product: Product): NodeSet {
    const members = new Map<Node, number>()
    for (const [node, { debt }] of this.reach(set, product)) members.set(node, debt)
    this.#tools.dominance?.prune(members)
    return this.#tools.nodes.set(members)
  }

  /**
   * The nodes that silent moves reach from a set of a charged product.
   *
   * @throws NotDecoupled if they are too many. They may be infinitely many, although a violation is near.
   */
  reach({ members, part }: NodeSet, product: Product): ReadonlyMap<Node, Arrival> {
    const { dominance, inboxes, moves, nodes } = this.#tools
    const budget = nodes.budgetOf(product)
    const reached = new Map<Node, Arrival>()
    const pending: Array<Node> = []
    const kinds = new Map<number, Array<Node>>()
    const arrive = (node: Node, arrival: Arrival): void => {
      // A dominated node reaches nothing new. Following it would build each subset of the ignored messages.
      const rivals = entryOf(kinds, dominance?.kindOf(node) ?? node.id, () => [])
      if (rivals.some((other) => reached.get(other)!.debt <= arrival.debt && hasAllOf(other, node))) return
      rivals.push(node)
      reached.set(node, arrival)
      pending.push(node)
    }
    for (const [node, debt] of members) if (debt <= budget) arrive(node, { debt, steps: 0 })
    for (const from of pending) {
      const { debt: before, steps } = reached.get(from)!
      if (steps > SILENT_STEPS_BUDGET || reached.size > members.size + SILENT_NODES_BUDGET) {
        throw new NotDecoupled("a process can take too many steps without sending")
      }
      for (const { effect: { changes, cost, labels }, instance } of moves.of(from, product).followed) {
        const debt = before + cost
        if (labels[part] !== undefined || debt > budget) continue
        arrive(inboxes.after(from, changes[part]), { debt, steps: steps + 1, via: { from, instance } })
      }
    }
    return reached
  }
}
