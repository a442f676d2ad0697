/**
 * Messages that a process must not receive again after a power failure.
 *
 * The runtime records its position in a lossless channel with an fsync only if the step changes a durable field. If a
 * power failure loses that position, and the acknowledgement was lost too, the message is delivered a second time.
 *
 * @module
 */
import type { AnyProcess } from "./process.ts"

/** Makes the runtime fsync the receipt of the messages with these tags, before any effect of their steps. */
export const withForcedReceipts = <P extends AnyProcess>(process: P, tags: ReadonlyArray<string>): P => ({
  ...process,
  forcedReceipts: tags,
})
