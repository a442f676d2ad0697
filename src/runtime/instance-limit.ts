/**
 * The limit of instances. A call that needs a further one fails, whether its own node is full or a peer is. A server
 * has the instances of all its clients, so it is usually the first.
 *
 * @module
 */
import { Effect } from "effect"
import type { InvalidDefinition } from "../model/errors.ts"
import { invalid } from "../model/validation/definition.ts"
import type { Full } from "./frame.ts"

/** The error of a call whose instance the process `name` has no room for. */
export const limitReached = (name: string, { instance, limit }: Full): InvalidDefinition =>
  invalid(
    `${name} has reached its limit of ${limit} instances, and cannot start ${instance}; ` +
      "raise the option instances on all nodes, or end the instances that no process needs any more",
  )

/** Passes the notices of full peers to the calls that are waiting. None is kept, since the peer may gain room. */
export class FullPeers {
  readonly #isLossless: boolean
  readonly #calls = new Set<{ readonly instance: string; readonly fail: (error: InvalidDefinition) => void }>()

  constructor(isLossless: boolean) {
    this.#isLossless = isLossless
  }

  /** Fails when a full peer holds up a message of this instance. */
  rejection(instance: string): Effect.Effect<never, InvalidDefinition> {
    return Effect.callback((resume) => {
      const call = { instance, fail: (error: InvalidDefinition) => resume(Effect.fail(error)) }
      this.#calls.add(call)
      return Effect.sync(() => this.#calls.delete(call))
    })
  }

  report(peer: string, full: Full): void {
    // Without loss, a rejected message also holds up all later ones to that peer.
    const blocked = [...this.#calls].filter(({ instance }) => this.#isLossless || instance === full.instance)
    for (const call of blocked) {
      this.#calls.delete(call)
      call.fail(limitReached(peer, full))
    }
  }
}
