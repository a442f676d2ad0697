/**
 * Reading a `Blob`, as an upload does. It is part of the step that starts it.
 *
 * @module
 */
import fs from "node:fs"
import type { Actor } from "../base/actor.ts"
import { captureStack } from "../base/source-place.ts"
import { isUnderTest } from "./background-work.ts"
import type { Interception } from "./interception.ts"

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

/** Native code would read the `Blob` of a file later, and unseen. So the file is read when it is opened. */
export const interceptFileBlobs = (interception: Interception): void => {
  interception.substitute(fs, "openAsBlob", (actor, [path, options], original) => {
    if (!isUnderTest(actor)) return original(path, options)
    return fs.promises.readFile(path).then((bytes) => new Blob([bytes], options))
  })
  interception.substitute(fs, "openAsBlobSync", (actor, [path, options], original) => {
    return isUnderTest(actor) ? new Blob([fs.readFileSync(path)], options) : original(path, options)
  })
}
