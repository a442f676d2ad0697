/**
 * The limit of instances. A call that needs a further one fails if its own node is full, or a peer that it needs. A
 * server has the instances of all its clients, so it is usually the first.
 *
 * @module
 */
import { Effect } from "effect"
import type { InvalidDefinition } from "../../model/errors.ts"
import { invalid } from "../../model/validation/definition.ts"
import type { AnyProcess } from "../../system/process/process.ts"
import type { Full } from "../delivery/frame.ts"

/** The error of a call whose instance the process `name` has no room for. */
export const limitReached = (name: string, { instance, limit }: Full): InvalidDefinition =>
  invalid(
    `${name} has reached its limit of ${limit} instances, and cannot start ${instance}; ` +
      "raise the option instances on all nodes, or end the instances that no process needs any more",
  )

interface Call {
  readonly instance: string
  /** The full peers that have held up its messages. */
  readonly blockedBy: Set<string>
  readonly fail: (error: InvalidDefinition) => void
}

/** Passes the notices of full peers to the calls that are waiting, but not to later ones: the peer may gain room. */
export class FullPeers {
  readonly #process: AnyProcess
  readonly #isLossless: boolean
  readonly #calls = new Set<Call>()

  constructor(process: AnyProcess, isLossless: boolean) {
    this.#process = process
    this.#isLossless = isLossless
  }

  /** Fails when full peers hold up the messages of this instance, and the others are no quorum. */
  rejection(instance: string): Effect.Effect<never, InvalidDefinition> {
    return Effect.callback((resume) => {
      const call: Call = { instance, blockedBy: new Set(), fail: (error) => resume(Effect.fail(error)) }
      this.#calls.add(call)
      return Effect.sync(() => this.#calls.delete(call))
    })
  }

  report(peer: string, full: Full): void {
    // Without loss, a rejected message also holds up all later ones to that peer.
    const blocked = [...this.#calls].filter(({ instance }) => this.#isLossless || instance === full.instance)
    for (const call of blocked) {
      call.blockedBy.add(peer)
      if (this.#process.hasQuorumWithout?.(call.blockedBy)) continue
      this.#calls.delete(call)
      call.fail(limitReached(peer, full))
    }
  }
}
