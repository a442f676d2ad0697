/**
 * A visible step is *eager* if its result can do all that its source can. The search then takes it at once, and stores
 * only the result. This needs the conditions of `omitted-losses.ts`.
 *
 * Such a step only sends, and leaves a node that dominates each node of its process. That node may lack one *echo*: a
 * request that can never cause anything but the reply which the step has sent. The reply then stands for the request.
 * Every stored product is expanded in full, so no step is postponed forever.
 *
 * @module
 */
import type { LocalGraphs } from "../dead-messages/local-graphs.ts"
import type { MessageIndex } from "../dead-messages/message-index.ts"
import type { Dominance } from "./dominance.ts"
import type { Changes } from "./effects.ts"
import { ByPair } from "./memo.ts"
import { type Node, type NodeSet, numberIn, type Product } from "./nodes.ts"
import type { ProductSpace } from "./product-space.ts"

/** The eager steps of one round. */
export class EagerSteps {
  readonly #space: ProductSpace
  readonly #index: MessageIndex
  readonly #graphs: LocalGraphs
  readonly #dominance: Dominance
  /** By set and centre. */
  readonly #eager = new ByPair<NodeSet, ReadonlyArray<readonly [label: Changes, to: NodeSet]>>()

  constructor(space: ProductSpace, index: MessageIndex, graphs: LocalGraphs, dominance: Dominance) {
    this.#space = space
    this.#index = index
    this.#graphs = graphs
    this.#dominance = dominance
  }

  /** The seeds after an eager step that changes a closed product, if it has one. */
  after(product: Product): Product | undefined {
    const [{ inboxes, steps }, centre] = [this.#space, product.at(-1)!]
    const isNew = (change: Changes[number], part: number) => inboxes.afterEach(product[part], change) !== product[part]
    for (const set of product) {
      const eager = this.#eager.get(set, centre) ?? this.#eager.set(
        set,
        centre,
        steps.exitsOf(set, product).visible.filter(([label, to]) => this.#isEager(product, label, to)),
      )
      for (const [label, to] of eager) {
        // Under unbounded duplication, a request stays in flight after its reply has been sent.
        if (to === set && !label.some(isNew)) continue
        const seeds = inboxes.afterAll(product.with(set.part, to), label)
        if (this.#space.closure.of(seeds)!.some((one, part) => one !== product[part])) return seeds
      }
    }
    return undefined
  }

  #isEager(product: Product, label: Changes, to: NodeSet): boolean {
    const { closure, inboxes, nodes } = this.#space
    const sent = label.flatMap((change) => change?.writes ?? [])
    const isSend = (field: number, at: number) =>
      at % 2 === 1 || (this.#index.messageField(field) && sent[at + 1] !== 0)
    if (to.floor > 0 || !sent.every(isSend)) return false
    const closed = closure.closed(product.with(to.part, to))[to.part]
    const isAnswered = (node: Node, debt: number): boolean =>
      inboxes.echoesIn(node).some((echo) => {
        const { field, from } = echo.messageField
        const facts = node.facts.map((number, at) => at % 2 === 1 && node.facts[at - 1] === field ? number - 1 : number)
        return label[from] !== undefined && this.#dominance.has(closed, nodes.node(node.part, facts), debt) &&
          this.#graphs.causesOnly(
            echo,
            inboxes.localOf(node),
            (reply) => numberIn(label[from]!.writes, reply.messageField.field) !== undefined,
          )
      })
    return product[to.part].members.entries()
      .every(([node, debt]) => this.#dominance.has(closed, node, debt) || isAnswered(node, debt))
  }
}
