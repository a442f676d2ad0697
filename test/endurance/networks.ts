/**
 * The runtime sends a message once if the system's network may lose it, and otherwise buffers it until it arrives.
 *
 * @module
 */
import { type Network, unordered } from "../../src/index.ts"
import type { Protocol } from "./trial.ts"

/** The milliseconds of a tick. */
export const TICK = 25

/** The bounds on a message's delay, in ticks. They leave time for one retransmission. */
export const delay = { min: 0, max: 12 }

/** A network on which the runtime retransmits nothing. */
export const lossy = unordered({ loss: "unbounded" })

/** The rows of a protocol that tolerates loss, but can also be deployed on a network without it. */
export const onBothNetworks = (rowOf: (network: Network) => Protocol): ReadonlyArray<Protocol> =>
  Object.entries({ lossy, lossless: unordered() }).map(([name, network]) => {
    const row = rowOf(network)
    return { ...row, variant: [row.variant ?? [], name].flat().join(", ") }
  })
