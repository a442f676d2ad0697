/**
 * Splits a byte stream into lines of UTF-8, with a bound on their length.
 *
 * @module
 */

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true })

/** The lines of a stream that arrives in pieces. */
export class Lines {
  readonly #most: number
  #pieces: Array<Buffer> = []
  #size = 0

  /** @param maxBytes - the maximum length of a line. */
  constructor(most: number) {
    this.#most = most
  }

  /** @returns the lines that this piece completes, or what is wrong with the stream. */
  take(piece: Buffer): ReadonlyArray<string> | "too long" | "malformed" {
    this.#pieces.push(piece)
    this.#size += piece.length
    const end = piece.lastIndexOf(10)
    if (end < 0) return this.#size > this.#most ? "too long" : []
    const all = Buffer.concat(this.#pieces)
    const length = this.#size - piece.length + end
    this.#pieces = [all.subarray(length + 1)]
    this.#size -= length + 1
    try {
      const lines = decoder.decode(all.subarray(0, length)).split("\n")
      return this.#size > this.#most || lines.some((line) => Buffer.byteLength(line) > this.#most) ? "too long" : lines
    } catch {
      return "malformed"
    }
  }
}
