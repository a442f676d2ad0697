/**
 * Decides which messages are *signals*: those that take effect at most once, whoever has sent them, like `Abort`. Of
 * the signals with equal contents, a node keeps one copy, whose sender does not count when products are compared.
 *
 * A message is a signal in a local state if each delivery, in that state or a later one, either has no effect at all,
 * or meets both of these conditions:
 *
 * 1. The delivery does not depend on the sender. `src/system/compile/messaging.ts` checks this.
 * 2. The receiver ignores the message from then on, even after a crash.
 *
 * **Soundness.** Take a state with several such copies, and the same state with only one. If the first state delivers a
 * copy without effect, the second stutters. If it delivers a copy with an effect, the second delivers its own. By the
 * first condition, that delivery is enabled and has the same effect. By the second, all remaining copies are then dead.
 * Under the conditions of `omitted-losses.ts`, no other step and no property can tell the two states apart.
 *
 * The later states are those of `local-graphs.ts`, which grow during the search. So each review checks all signals
 * again, and refutes the round if one fails.
 *
 * @module
 */
import type { Delivery, LocalGraphs, LocalState } from "../dead-messages/local-graphs.ts"
import type { Message } from "../dead-messages/message-index.ts"

/** The signals of one round. */
export class Signals {
  readonly #graphs: LocalGraphs
  /** The deliveries on whose conditions this round relies. */
  readonly #assumed = new Set<Delivery>()
  /** The messages that are no signals in some local state. Trying them in others would mostly cost further rounds. */
  readonly #rejected = new Set<Message>()

  constructor(graphs: LocalGraphs) {
    this.#graphs = graphs
  }

  /** Whether a message is a signal, as far as the local graphs show. The round then relies on that. */
  has(message: Message, receiver: LocalState): boolean {
    const delivery = this.#graphs.delivery(message, receiver)
    if (this.#assumed.has(delivery)) return true
    if (this.#rejected.has(message)) return false
    const checked = this.#checkFrom([delivery])
    if (checked === undefined) this.#rejected.add(message)
    for (const one of checked ?? []) this.#assumed.add(one)
    return checked !== undefined
  }

  /** Whether a step that was found later shows that a supposed signal is none. */
  isRefuted(): boolean {
    return this.#checkFrom(this.#assumed) === undefined
  }

  /** Checks these deliveries, and the later ones that are not yet assumed. Returns them all, unless one fails. */
  #checkFrom(first: Iterable<Delivery>): ReadonlySet<Delivery> | undefined {
    const graphs = this.#graphs
    const deliveries = new Set(first)
    for (const delivery of deliveries) {
      if (graphs.isAlwaysIgnored(delivery)) continue
      const { local, message } = delivery
      const result = graphs.resultOf(delivery)
      if (result === "unknown") return undefined
      if (result !== "no effect" && !graphs.isAlwaysIgnored(graphs.delivery(message, result))) return undefined
      // Under symmetry, the search may take the later steps only in a permuted state.
      const images = graphs.imagesOf(delivery)
      if (images === undefined) return undefined
      const later = Array.from(local.successors, (next) => graphs.delivery(message, next))
      for (const one of [...later, ...images]) if (!this.#assumed.has(one)) deliveries.add(one)
    }
    return deliveries
  }
}
