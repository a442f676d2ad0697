/**
 * Splits a byte stream into lines of UTF-8, with a bound on their length.
 *
 * @module
 */

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true })

/** The lines of a stream that arrives in pieces. */
export class Lines {
  readonly #maxBytes: number
  #pieces: Array<Buffer> = []
  #size = 0

  /** @param maxBytes - the maximum length of a line. */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** @returns the lines that this piece completes, or what is wrong with the stream. */
  take(piece: Buffer): ReadonlyArray<string> | "too long" | "malformed" {
    this.#pieces.push(piece)
    this.#size += piece.length
    const end = piece.lastIndexOf(10)
    if (end < 0) return this.#size > this.#maxBytes ? "too long" : []
    const all = Buffer.concat(this.#pieces)
    const length = this.#size - piece.length + end
    this.#pieces = [all.subarray(length + 1)]
    this.#size -= length + 1
    try {
      const lines = decoder.decode(all.subarray(0, length)).split("\n")
      return this.#size > this.#maxBytes || lines.some((line) => Buffer.byteLength(line) > this.#maxBytes)
        ? "too long"
        : lines
    } catch {
      return "malformed"
    }
  }
}
