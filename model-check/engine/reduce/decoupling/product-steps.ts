/**
 * The steps of a product.
 *
 * All moves of a set that have the same label are one step of the search: the other parts cannot tell them apart, so
 * their results are again a product. A coupled step is split into its cases. Their results are then united wherever
 * they differ in only one set, which usually undoes the split.
 *
 * @module
 */
import { DISABLED } from "../../abi.ts"
import type { Transitions } from "../../step/transitions.ts"
import { COUPLED_CASES_BUDGET } from "../../thresholds.ts"
import { type Cases, NotDecoupled } from "./cases.ts"
import type { Changes, Effect, Effects, Move } from "./effects.ts"
import type { Inboxes } from "./inboxes.ts"
import { ByPair, entryOf } from "./memo.ts"
import type { Moves } from "./moves.ts"
import { include, type Node, type Nodes, type NodeSet, type Product } from "./nodes.ts"
import type { Parts } from "./parts.ts"

/** An action instance that has one effect on all combinations of `from`. */
export interface Step extends Move {
  readonly from: Product
}

/** The steps of a set that the other parts can see. */
interface Exits {
  /** For each label: the nodes after the moves that have it. */
  readonly visible: ReadonlyArray<readonly [label: Changes, to: NodeSet]>
  /** For each coupled action instance: the nodes at which it begins. */
  readonly coupled: ReadonlyArray<readonly [instance: number, from: NodeSet]>
}

/** What the steps of a product need. */
interface Tools {
  readonly transitions: Transitions
  readonly parts: Parts
  readonly nodes: Nodes
  readonly effects: Effects
  readonly inboxes: Inboxes
  readonly cases: Cases
  readonly moves: Moves
}

/** The steps of the products of one round. */
export class ProductSteps {
  /** Per action: for how many nodes or cases it was found enabled. */
  readonly enabled: Array<number>

  readonly #tools: Tools
  /** These two are by set and centre. */
  readonly #exits = new ByPair<NodeSet, Exits>()
  readonly #sources = new ByPair<NodeSet, ReadonlyArray<readonly [Move, from: NodeSet]>>()
  readonly #unions = new ByPair<NodeSet, NodeSet>()

  constructor(tools: Tools) {
    this.#tools = tools
    this.enabled = tools.transitions.actions.map(() => 0)
  }

  /** The seeds of the successors of a closed product. */
  successors(product: Product): ReadonlyArray<Product> {
    const { inboxes } = this.#tools
    const successors: Array<Product> = []
    for (const set of product) {
      const { coupled, visible } = this.exitsOf(set, product)
      for (const [label, to] of visible) successors.push(inboxes.afterAll(product.with(set.part, to), label))
      if (coupled.length === 0) continue
      const results = this.#coupledSteps(set, product).map(({ effect, from }) => inboxes.afterAll(from, effect.changes))
      successors.push(...this.#united(results, set.part))
    }
    return successors
  }

  /** All steps of a product, silent ones included. The budget may not cover all of them. */
  all(product: Product): ReadonlyArray<Step> {
    return product.flatMap((set) => [
      ...this.#sourcesOf(set, product)
        .map(([{ effect, instance }, from]) => ({ instance, effect, from: product.with(set.part, from) })),
      ...this.#coupledSteps(set, product),
    ])
  }

  /** The steps of one set of a closed product that the other parts can see. */
  exitsOf(set: NodeSet, product: Product): Exits {
    const { inboxes, moves, nodes, parts } = this.#tools
    const centre = product[parts.centre]
    const known = this.#exits.get(set, centre)
    if (known !== undefined) return known
    const budget = nodes.budgetOf(product)
    const [visible, coupled] = [new Map<Changes, Map<Node, number>>(), new Map<number, Map<Node, number>>()]
    for (const [node, debt] of set.members) {
      const steps = moves.of(node, product)
      for (const instance of steps.coupled) entryOf(coupled, instance, () => new Map()).set(node, debt)
      for (const { effect, instance } of steps.moves) if (debt + effect.cost <= budget) this.#count(instance)
      for (const { effect: { changes, cost, labels } } of steps.followed) {
        const label = labels[set.part]
        if (label === undefined || debt + cost > budget) continue
        // The centre's own change is part of its label.
        const to = set === centre ? node : inboxes.after(node, changes[set.part])
        include(entryOf(visible, label, () => new Map()), to, debt)
      }
    }
    const interned = <K>(groups: Map<K, Map<Node, number>>) =>
      Array.from(groups, ([key, members]) => [key, nodes.set(members)] as const)
    return this.#exits.set(set, centre, { visible: interned(visible), coupled: interned(coupled) })
  }

  /** The moves of a set, each with the nodes that have it. */
  #sourcesOf(set: NodeSet, product: Product): ReadonlyArray<readonly [Move, from: NodeSet]> {
    const { moves, nodes, parts } = this.#tools
    const known = this.#sources.get(set, product[parts.centre])
    if (known !== undefined) return known
    const groups = new Map<number, Map<Effect, Map<Node, number>>>()
    for (const [node, debt] of set.members) {
      for (const { effect, instance } of moves.of(node, product).moves) {
        entryOf(entryOf(groups, instance, () => new Map()), effect, () => new Map()).set(node, debt)
      }
    }
    const sources = [...groups].flatMap(([instance, byEffect]) =>
      Array.from(byEffect, ([effect, members]) => [{ instance, effect }, nodes.set(members)] as const)
    )
    return this.#sources.set(set, product[parts.centre], sources)
  }

  #coupledSteps(set: NodeSet, product: Product): ReadonlyArray<Step> {
    const { cases, effects, transitions } = this.#tools
    const steps: Array<Step> = []
    for (const [instance, sources] of this.exitsOf(set, product).coupled) {
      const { call } = transitions.instances[instance]
      let visited = 0
      // Keep the cases that the budget does not cover. Without them, the results would not unite to a product.
      const isEndless = cases.some(call, product.with(set.part, sources), Infinity, (outcome, from) => {
        if (outcome !== DISABLED) {
          this.#count(instance)
          steps.push({ instance, effect: effects.of(outcome), from: [...from] })
        }
        return ++visited > COUPLED_CASES_BUDGET
      })
      if (isEndless) throw new NotDecoupled(`the action ${call.callee.name} depends on too many processes at once`)
    }
    return steps
  }

  /** Unites products that differ in only one process. The process that takes the step comes last. */
  #united(products: ReadonlyArray<Product>, mover: number): ReadonlyArray<Product> {
    const { centre } = this.#tools.parts
    const processes = Array.from({ length: centre }, (_, part) => part)
    return processes.toSorted((one, other) => Number(one === mover) - Number(other === mover))
      .reduce((remaining, part) => {
        if (remaining.every((product) => product[part] === remaining[0][part])) return remaining
        const groups = new Map<string, Product>()
        for (const product of remaining) {
          const key = product.map((set) => set.part === part ? -1 : set.id).join()
          const known = groups.get(key)
          groups.set(key, known === undefined ? product : known.with(part, this.#union(known[part], product[part])))
        }
        return [...groups.values()]
      }, products)
  }

  #union(one: NodeSet, other: NodeSet): NodeSet {
    const known = this.#unions.get(one, other)
    if (known !== undefined) return known
    const members = new Map(one.members)
    for (const [node, debt] of other.members) include(members, node, debt)
    return this.#unions.set(one, other, this.#tools.nodes.set(members))
  }

  #count(instance: number): void {
    this.enabled[this.#tools.transitions.instances[instance].action]++
  }
}
