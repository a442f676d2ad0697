/**
 * Reading a `Blob`, as an upload does. It is part of the step that starts it.
 *
 * @module
 */
import type { Actor } from "../base/actor.ts"
import { captureStack } from "../base/source-place.ts"

/** Node's `Immediate`. */
interface Immediate {
  _onImmediate: () => void
}

/** Takes control of a new native resource if it reads a `Blob`, and returns whether it does. */
export const interceptBlobRead = (actor: Actor, type: string, resource: object): boolean => {
  if (type !== "Immediate" || !captureStack().includes("node:internal/blob")) return type === "BLOBREADER"
  // Between two chunks, Node yields with a `setImmediate` that cannot be replaced.
  const { _onImmediate: resume } = resource as Immediate
  const release = actor.environment.holdStep()
  Object.assign(resource, { _onImmediate: () => (resume(), release()) })
  return true
}
