/**
 * A visible step is *eager* if its result can do all that its source can. The search takes it immediately, and stores
 * only the result. The typical eager step rejects a request that its receiver will never accept.
 *
 * **Soundness.** These are the conditions, besides those of `omitted-losses.ts`:
 *
 * 1. To the other parts, the step only sends. They keep their nodes with more messages, which disable nothing.
 * 2. After the step and silent moves, its process has each of its former nodes again, or one that dominates it.
 * 3. As an exception, that node may lack one copy of an *echo*. In this local state and all later ones, a delivery of
 *    the echo must do nothing but send one fixed reply, and the step must have sent that reply.
 *
 * The reply then stands for the echo. If the source delivers the echo later, the result stutters, since the reply is
 * already in flight. If the source duplicates the echo, the result duplicates the reply, at the same cost. That would
 * fail for two replies, which need two duplications.
 *
 * No step is postponed forever, because the search expands each stored product in full.
 *
 * @module
 */
import type { Delivery, LocalGraphs } from "../dead-messages/local-graphs.ts"
import type { MessageIndex } from "../dead-messages/message-index.ts"
import type { Closure } from "./closure.ts"
import type { Dominance } from "./dominance.ts"
import type { Changes } from "./effects.ts"
import type { Inboxes } from "./inboxes.ts"
import { ByPair } from "./memo.ts"
import { type Node, type Nodes, type NodeSet, numberIn, type Product } from "./nodes.ts"
import type { ProductSteps } from "./product-steps.ts"

/** What eager steps need. */
interface Tools {
  readonly index: MessageIndex
  readonly graphs: LocalGraphs
  readonly nodes: Nodes
  readonly inboxes: Inboxes
  readonly dominance: Dominance
  readonly closure: Closure
  readonly steps: ProductSteps
}

interface EagerStep {
  readonly label: Changes
  readonly to: NodeSet
  /** Whether it uses up no echo, and so stays enabled. A timeout that resends a message is such a step. */
  readonly isRepeatable: boolean
}

const isSame = (one: Product, other: Product): boolean => one.every((set, part) => set === other[part])

/** The eager steps of one round. */
export class EagerSteps {
  /** The number of steps that have been tried, including those that changed nothing. */
  tried = 0

  readonly #tools: Tools
  /** By set and centre. */
  readonly #steps = new ByPair<NodeSet, ReadonlyArray<EagerStep>>()
  /** The echoes on whose sole replies this round relies. */
  readonly #answered = new Set<Delivery>()

  constructor(tools: Tools) {
    this.#tools = tools
  }

  /** Takes an eager step that changes a closed product, if it has one. */
  after(source: Product): { readonly seeds: Product; readonly product: Product } | undefined {
    const { closure, inboxes } = this.#tools
    const centre = source.at(-1)!
    for (const set of source) {
      const steps = this.#steps.get(set, centre) ?? this.#steps.set(set, centre, this.#find(set, source))
      for (const { isRepeatable, label, to } of steps) {
        this.tried++
        if (to === set && this.#addsNothing(source, label)) continue
        const seeds = inboxes.afterAll(source.with(set.part, to), label)
        // If each repetition adds a copy, the step would flood the network.
        if (isRepeatable && !this.#addsNothing(seeds, label)) continue
        const product = closure.of(seeds)!
        if (!isSame(product, source)) return { seeds, product }
      }
    }
    return undefined
  }

  /** Whether a step that was found later lets an echo do more than send its reply. */
  isRefuted(): boolean {
    return this.#answered.values().some((echo) => this.#tools.graphs.soleReplyTo(echo) === undefined)
  }

  #addsNothing(product: Product, label: Changes): boolean {
    for (const set of product) if (this.#tools.inboxes.afterEach(set, label[set.part]) !== set) return false
    return true
  }

  #find(set: NodeSet, product: Product): ReadonlyArray<EagerStep> {
    const { closure, dominance, steps } = this.#tools
    return steps.exitsOf(set, product).visible.flatMap(([label, to]) => {
      if (to.floor > 0 || !this.#onlySends(label)) return []
      const closed = closure.closedSet(to, product)
      let isRepeatable = true
      for (const [node, debt] of set.members) {
        if (dominance.has(closed, node, debt)) continue
        if (!this.#lacksOnlyEcho(closed, node, debt, label)) return []
        isRepeatable = false
      }
      return [{ label, to, isRepeatable }]
    })
  }

  /** A write to the inbox of another process is a send, since the search omits losses. */
  #onlySends(label: Changes): boolean {
    const fields = label.flatMap((change) => change?.writes.filter((_, at) => at % 2 === 0) ?? [])
    return fields.every((field) => this.#tools.index.messageField(field) !== undefined)
  }

  /** Whether a set dominates a node, apart from one copy of an echo whose reply the label sends. */
  #lacksOnlyEcho(set: NodeSet, node: Node, debt: number, label: Changes): boolean {
    const { dominance, graphs, inboxes, nodes } = this.#tools
    return inboxes.echoesIn(node).some((echo) => {
      const { field, from } = echo.messageField
      const delivery = graphs.delivery(echo, inboxes.localOf(node))
      const reply = graphs.soleReplyTo(delivery)
      if (reply === undefined) return false
      if (numberIn(label[from]?.writes ?? [], reply.messageField.field) === undefined) return false
      const facts = node.facts.map((number, at) => at % 2 === 1 && node.facts[at - 1] === field ? number - 1 : number)
      if (!dominance.has(set, nodes.node(node.part, facts), debt)) return false
      this.#answered.add(delivery)
      return true
    })
  }
}
