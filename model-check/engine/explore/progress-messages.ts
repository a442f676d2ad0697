/**
 * The reductions of messages in a search for liveness properties.
 *
 * **Dead messages.** By `dead-message-search.ts`, a behaviour without its dead messages is a path of the reduced graph,
 * with the same labels. If the behaviour is fair, that path must count as fair too:
 *
 * - On a cycle, a message is either always dead or always live. The obligations of dead messages vanish, and the budget
 *   that they would have used remains. Both only add behaviours.
 * - An obligation is *fragile* if dead messages can disable or fulfil it forever, like that of a timer which waits for
 *   a quiet network. The path fulfils all others too, since only finitely many dead messages precede a live one.
 * - A step *litters* if it leaves a dead message in flight, or is a fault, which may keep one from arriving. If only
 *   finitely many steps litter, fairness drains the dead messages, and the path fulfils the fragile obligations too.
 *   So a cycle that litters counts as fulfilling all of them.
 * - Resending a dead message may change only the reduced state. That step is a self-loop, and fulfils what it enables.
 *
 * **Losses.** As in `omitted-losses.ts`, a loss commutes with every later step that does not wait for a quiet network.
 * If no behaviour can wait in a cycle, one that waits forever stops. Its losses can then come just before such a step,
 * or last. So the search *postpones* `lose` to the states in which the initial budget covers all deliverable messages,
 * and, unless an action is guarded, no other fair step is enabled. Under unbounded duplication, `lose` instead leaves
 * its message in flight as a duplicate, which need not arrive.
 *
 * | condition | check |
 * |---|---|
 * | Fairness drains dead messages: deliveries, time and recoveries have the system's own fairness. | `progress-messaging.ts` |
 * | Under unbounded duplication, the search tracks other first deliveries than the model only finitely often. | The same. |
 * | If losses are simplified, no queue, clock, detector or synchronous timer waits for a late message. | The same. |
 * | No goal, guard or constraint reads a dead message, a budget that one can spend, or the tracked messages. | `message-readers.ts` |
 * | If losses are simplified, none of them reads any message, and no message enables a guarded step. | `assertUnobserved`, `monotonicity-audit.ts` |
 * | If losses are postponed, no behaviour waits in a cycle. | `progress-search.ts` |
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { ProgressMessaging } from "../../../src/model/reduction/messaging.ts"
import { LocalGraphs } from "../reduce/dead-messages/local-graphs.ts"
import { MessageIndex } from "../reduce/dead-messages/message-index.ts"
import { MessageReaders } from "../reduce/dead-messages/message-readers.ts"
import { MessageRemoval } from "../reduce/dead-messages/message-removal.ts"
import type { Successors } from "../step/successors.ts"
import type { Transitions } from "../step/transitions.ts"
import { SCOUT_SAMPLE } from "../thresholds.ts"
import { assertNone } from "./dead-message-search.ts"
import { Fallback } from "./fallback.ts"

/** Keeps a successor of a batch, by moving it to the end of those that were kept before it. */
const keep = (successors: Successors, at: number): number => {
  const { hi, instances, lo, outcomes } = successors
  const to = successors.count++
  instances[to] = instances[at]
  outcomes[to] = outcomes[at]
  lo[to] = lo[at]
  hi[to] = hi[at]
  return to
}

/** Reduces the successors of one state at a time. */
export class ProgressMessages {
  readonly messaging: ProgressMessaging<AnyModel>
  readonly graphs: LocalGraphs
  readonly removal: MessageRemoval
  /** For each successor after {@link removeDead}: whether its step litters. */
  readonly litters: Array<boolean> = []

  readonly #transitions: Transitions
  readonly #readers: MessageReaders

  constructor(transitions: Transitions, messaging: ProgressMessaging<AnyModel>) {
    const { calls, layout } = this.#transitions = transitions
    const index = new MessageIndex(layout, messaging, messaging.tracked)
    this.messaging = messaging
    this.#readers = new MessageReaders(
      calls,
      messaging,
      index,
      ({ kind, name }) => kind === "property" ? name : undefined,
    )
    this.graphs = new LocalGraphs(calls, messaging, index, this.#readers.fields)
    const removal = this.removal = new MessageRemoval(transitions, index, this.graphs)
    transitions.reduced = (outcome, words) => removal.reduced(outcome, words)
  }

  /** The slots whose values a reduced state need not share with the real states that it stands for. */
  get inexact(): ReadonlyArray<number> {
    const { channels, network, tainted } = this.messaging
    const paths = [...network === undefined ? [] : [network], ...channels.map(({ path }) => path), ...tainted]
    return paths.map((path) => this.#transitions.layout.slotAt(path))
  }

  /** @throws Fallback if a function can tell a reduced state from a real one. */
  assertUnobserved(): void {
    const { dependences, simplifiesLosses } = this.messaging
    assertNone([...dependences, ...this.#readers.dependences])
    // A message whose loss is postponed or untracked is still in flight, so any reader of messages could see it.
    if (!simplifiesLosses || this.#readers.names.size === 0) return
    throw new Fallback({ feature: "reduce", text: "a lost message differs from a late one", needsLosses: true })
  }

  /** Drops the listed losses, unless they could let a behaviour stop here, or enable a guarded step. */
  postponeLosses(successors: Successors): void {
    if (this.messaging.postponed === 0 || this.#needsLosses(successors)) return
    const { count } = successors
    successors.count = 0
    for (let at = 0; at < count; at++) if (this.#actionOf(successors, at) !== "lose") keep(successors, at)
  }

  /**
   * Whether losses alone might lead to a state in which a behaviour stops, or in which a guard finds a quiet network.
   * A wrong `true` only costs states, but a wrong `false` could hide a counterexample.
   */
  #needsLosses(successors: Successors): boolean {
    const { hasGuards, postponed: lossBudget } = this.messaging
    const { areFair, faults } = this.#transitions
    let deliveries = 0
    for (let at = 0; at < successors.count; at++) {
      // A behaviour may stop although a fault or an unfair step is enabled.
      const isOptional = !areFair[successors.instances[at]] || faults[successors.outcomes[at]]
      if (isOptional) continue
      const isDelivery = this.#actionOf(successors, at) === "deliver"
      // Losses disable only deliveries, so any other fair step keeps the behaviour from stopping. A guarded action
      // could still be waiting for a loss.
      if (!isDelivery && !hasGuards) return false
      if (isDelivery) deliveries++
    }
    // It takes at least one loss to disable each delivery. The initial budget is an upper bound of what remains.
    return deliveries <= lossBudget
  }

  #actionOf(successors: Successors, at: number): string {
    const { actions, instances } = this.#transitions
    return actions[instances[successors.instances[at]].action]
  }

  /**
   * Removes the dead messages from the listed successors of the state at `words[base]`.
   *
   * @param isSampling - whether to drop most of the successors that show nothing new: see `SCOUT_SAMPLE`.
   */
  removeDead(successors: Successors, words: Int32Array, base: number, isSampling: boolean): void {
    const { removal } = this
    const { count, hi, lo, outcomes } = successors
    removal.load(words, base)
    successors.count = 0
    for (let at = 0; at < count; at++) {
      const { novelty } = removal
      removal.step(outcomes[at])
      const removes = removal.remove()
      if (isSampling && removal.novelty === novelty && (hi[at] ^ removal.hi) % SCOUT_SAMPLE !== 0) continue
      const kept = keep(successors, at)
      // The real step leaves the removed messages in flight, and a fault may keep earlier ones from draining.
      this.litters[kept] = removes || this.#transitions.faults[outcomes[kept]]
      if (removes) outcomes[kept] = removal.outcome()
      lo[kept] ^= removal.lo
      hi[kept] ^= removal.hi
    }
  }
}
