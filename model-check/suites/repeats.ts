/**
 * Support for protocols that rely on a network that can redeliver any message forever.
 *
 * @module
 */
import type { Properties } from "../../src/index.ts"

/**
 * Lets properties of terminal states count on redelivery: a process that waits for a response that was lost, or already
 * delivered, can still get one when its request arrives again. This is a weaker guarantee than with single delivery,
 * but states need not record which messages are pending, so there are several times fewer.
 */
export const countingOnRepeats = (properties: Properties): Properties =>
  Object.fromEntries(
    Object.entries(properties).map(([name, property]) => [
      name,
      property.about === "ends" ? { ...property, faults: "allowed" } : property,
    ]),
  )
