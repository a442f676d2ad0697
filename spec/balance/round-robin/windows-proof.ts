/**
 * # Proof that round robin is even in every window
 *
 * A window of requests is a run of the router that starts with any cursor, and in which the backends that are down at
 * its start fail first. The list of members is arbitrary, so this also covers the windows after it has changed.
 *
 * @module
 */
import { roundRobin } from "../../../src/balance/round-robin.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { routing } from "../router.ts"

/**
 * The proof that round robin spreads every window of requests evenly over any number of backends.
 *
 * @category Proofs
 */
export const roundRobinWindowsProof: Proof = proof(
  { name: "balance/round-robin/windows", module: import.meta.url },
  (any) => {
    const members: ReadonlyArray<string> = any.names("b", "backends")
    const start = any.integer("first cursor", 0)
    /** A first cursor beyond the members stands for 0. */
    const positionOf = (cursor: number) => cursor === start && start >= members.length ? 0 : cursor
    const { always, lemma } = routing(any, members, (cursor, request) => {
      const { backend, state } = roundRobin.choose({ members, next: positionOf(cursor) }, request, null)
      // Otherwise a balancer that serves nobody would be even.
      if (request.candidates.length > 0 && !members.includes(backend!)) throw new RangeError("no member was chosen")
      // The router stores only the cursor.
      if (
        state.members.length !== members.length || members.some((name, index) => state.members.indexOf(name) !== index)
      ) {
        throw new RangeError("a request has changed the members")
      }
      return { backend, state: state.next }
    }, { start, mayDrain: false })
    return {
      evenly: always(
        "In every window of requests, the loads of two backends that stay healthy in it differ by at most one.",
        (s) => {
          const { served, unsteady } = s.state("router")
          const loads = members.filter((name) => !unsteady.includes(name)).map((name) => served[name] ?? 0)
          return loads.every((one) => loads.every((other) => one <= other + 1))
        },
      ),
      wellFormed: lemma("The cursor is at a member, and a backend that is down is unsteady.", (s) => {
        const { cursor, down, unsteady } = s.state("router")
        return cursor >= 0 && positionOf(cursor) < members.length && down.every((name) => unsteady.includes(name))
      }),
      sameRound: lemma("The steady backends from the first cursor to the current one are one request ahead.", (s) => {
        const { cursor, served, unsteady } = s.state("router")
        const before = (name: string, position: number) => members.indexOf(name) < positionOf(position) ? 1 : 0
        const rounds = members.filter((name) => !unsteady.includes(name))
          .map((name) => (served[name] ?? 0) - before(name, cursor) + before(name, start))
        return rounds.every((one) => rounds.every((other) => one === other))
      }),
    }
  },
)
