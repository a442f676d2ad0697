/**
 * A change to the server that the semaphore and the reader–writer lock share.
 *
 * @module
 */
import type { Change } from "../../sabotage.ts"

/** The server takes every request for a new one. That is a bug with duplicates, and right if clients reuse numbers. */
export const everyRequestIsNew: Change = {
  receive: {
    Acquire: (original, { held, queue }, _, { from }) => {
      const isOther = ({ client }: { readonly client: string }): boolean => client !== from
      return original({ held: held.filter(isOther), queue: queue.filter(isOther) })
    },
  },
}
