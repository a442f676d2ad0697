/**
 * Recovery of a node whose log was lost: it learns from its peers which instances may have run.
 *
 * @module
 */
import { Effect } from "effect"
import { askForInstances } from "../delivery/lost-instances.ts"
import type { Transport } from "../ports.ts"
import { describeObjection, type Objection, REMEDY } from "../storage/incarnation.ts"
import { StoreMismatch } from "../storage/log.ts"
import { failWaiters, MAIN, type StartedNode } from "./node-parts.ts"

/** Reacts to peers that remember an earlier log of this node. */
export class PeerRecovery {
  readonly #node: StartedNode
  readonly #transport: Transport["Service"]
  readonly #peers: ReadonlyArray<string>
  /** The peer that has rejected the log of this run, if one has, and why. */
  rejection: readonly [peer: string, objection: Objection] | undefined

  constructor(node: StartedNode, transport: Transport["Service"], peers: ReadonlyArray<string>) {
    this.#node = node
    this.#transport = transport
    this.#peers = peers
  }

  /** Takes the place of a lost log, if a peer remembers one or `isLost`, and notes the instances that may have run. */
  readonly recover = Effect.fnUntraced(function*(this: PeerRecovery, isLost: boolean) {
    const { ended, instances, journal, lost, name } = this.#node
    const names = yield* askForInstances(this.#transport, name, this.#peers, journal.stamp)
    if (names === undefined && !isLost) return
    journal.replace()
    for (const instance of [MAIN, ...names ?? []].filter((one) => !instances.has(one) && !ended.has(one))) {
      lost.add(instance)
      journal.put("lost", instance, "")
    }
  })

  /** Stops the node, unless it can still recover from its peers: then it crashes and restarts in place. */
  readonly onRejection = Effect.fnUntraced(function*(this: PeerRecovery, peer: string, objection: Objection) {
    const { channels, instances, journal, name, tolerance } = this.#node
    const reason = describeObjection(peer, objection)
    // Another log cannot repair a clock that went back.
    if (!tolerance.recoversFromPeers || objection === "late") {
      yield* journal.reject(reason)
      return yield* new StoreMismatch({ reason: `of ${name} ${reason}; ${REMEDY}` })
    }
    yield* Effect.logWarning(`${name} has run as if it were new, and now restarts, because its store ${reason}`)
    // The messages of the steps so far must leave with the old stamp, which that peer rejects.
    yield* journal.commit(instances.written)
    yield* this.recover(true)
    for (const instance of instances.names) failWaiters(this.#node, instance)
    channels.crash()
    instances.crash()
    this.rejection = undefined
  })
}
