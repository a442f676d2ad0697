/**
 * Message sizes. A model's network carries any message, but a real transport has a limit.
 *
 * @module
 */

const utf8 = new TextEncoder()

/** The longest prefix whose JSON fits into `bytes`. The first item is always included, or it could never be sent. */
export const fitting = <A>(items: ReadonlyArray<A>, bytes: number): ReadonlyArray<A> => {
  if (bytes === Infinity || items.length <= 1) return items
  let total = 0
  const over = items.findIndex((item) => (total += utf8.encode(JSON.stringify(item)).length + 1) > bytes)
  return over < 0 ? items : items.slice(0, Math.max(over, 1))
}

/** The size up to which a process fills a message with batched entries or with a chunk. */
export interface BatchSize {
  readonly bytes: number
  /** The option that sets it, if there is one. */
  readonly option?: string
}

/** Declares the batch size of a process, which the runtime compares with its transport's limit. */
export const withBatchSize = <P extends { readonly batchSize?: BatchSize | undefined }>(
  process: P,
  batchSize: BatchSize,
): P => ({ ...process, batchSize })
