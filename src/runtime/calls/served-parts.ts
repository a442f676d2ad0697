/**
 * What the calls on a served node share. It is kept beside the node, whose interface users also implement, in mocks. A
 * copy of a node has the same methods, so `until` identifies it.
 *
 * @module
 */
import { Semaphore } from "effect"
import type { StartedNode } from "../node/node-parts.ts"

type Served = { readonly until: object }

const parts = new WeakMap<object, StartedNode>()
const mutexes = new WeakMap<object, Map<string, Semaphore.Semaphore>>()

/** Records the parts of a node. */
export const withParts = <N extends Served>(node: N, started: StartedNode): N => {
  parts.set(node.until, started)
  return node
}

/** The parts of a node, if `serve` has started it. */
export const partsOf = ({ until }: Served): StartedNode | undefined => parts.get(until)

/** The mutex of a client's instance. A protocol cannot tell the fibers of one client apart, so they take turns. */
export const mutexOf = ({ until }: Served, instance: string): Semaphore.Semaphore => {
  const ofClient = mutexes.get(until) ?? new Map<string, Semaphore.Semaphore>()
  const mutex = ofClient.get(instance) ?? Semaphore.makeUnsafe(1)
  mutexes.set(until, ofClient.set(instance, mutex))
  return mutex
}
