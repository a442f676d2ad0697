/**
 * # The order of Ricart and Agrawala's nodes
 *
 * The properties of `src/lock/ricart-agrawala.ts` in addition to {@link mutualExclusion}: nodes enter in the order of
 * their requests. Follows Ricart and Agrawala, *An optimal algorithm for mutual exclusion in computer networks* (1981),
 * which proves starvation freedom.
 *
 * @module
 */
import { implies, type Network, type Properties } from "../../src/index.ts"
import type { ricartAgrawala } from "../../src/lock/index.ts"

type RicartAgrawala = ReturnType<typeof ricartAgrawala<Network<"unordered">>>

/**
 * The order in which nodes enter.
 *
 * | property | formula |
 * |---|---|
 * | `inOrder` | `∀ p ≠ q : phase[p] = holding ∧ phase[q] = waiting ⇒ ⟨number[p], p⟩ < ⟨number[q], q⟩` |
 * | `increasing` | `∀ p : phase[p] = idle ∧ phase′[p] = waiting ⇒ number′[p] > number[p]` |
 * | `heard` | `∀ p ≠ q : phase[p] = waiting ∧ status[p] = up ∧ status[q] ≠ stopped ∧ Request(p → q) ∉ network ⇒ highest[q] ≥ number[p]` |
 *
 * Together these give bounded waiting. By the first two, another node overtakes a request with the number *n* at most
 * *n* times. By the third, it does so at most once after receiving the request, since its next number is higher.
 *
 * @category Locks without a server
 */
export const requestOrder = ({ always, definition, step }: RicartAgrawala): Properties => {
  const Node = definition.processes.map(({ name }) => name)
  return {
    inOrder: always(
      { p: Node, q: Node },
      implies(
        (s, { p, q }) => p !== q && s.phase[p] === "holding" && s.phase[q] === "waiting",
        (s, { p, q }) => s.number[p] < s.number[q] || (s.number[p] === s.number[q] && p < q),
      ),
    ),
    increasing: step(
      { p: Node },
      implies(
        (before, after, { p }) => before.phase[p] === "idle" && after.phase[p] === "waiting",
        (before, after, { p }) => after.number[p] > before.number[p],
      ),
    ),
    heard: always(
      { p: Node, q: Node },
      implies(
        (s, { p, q }) =>
          p !== q && s.phase[p] === "waiting" && s.status[p] === "up" && s.status[q] !== "stopped" &&
          !s.network.some({ _tag: "Envelope", from: p, to: q, message: { _tag: "Request", number: s.number[p] } }),
        (s, { p, q }) => s.highest[q] >= s.number[p],
      ),
    ),
  }
}
