/**
 * The status line of a terminal, which is overwritten in place.
 *
 * @module
 */
import type { WriteStream } from "node:tty"

/** A terminal line that each update replaces. */
export class LiveLine {
  readonly #terminal: WriteStream
  #isShown = false

  constructor(terminal: WriteStream) {
    this.#terminal = terminal
  }

  /** @param line - must fit the width of the terminal. */
  show(line: string): void {
    this.clear()
    this.#terminal.write(line)
    this.#isShown = true
  }

  /** Erases the line before permanent output is printed. */
  clear(): void {
    if (!this.#isShown) return
    this.#terminal.cursorTo(0)
    this.#terminal.clearLine(0)
    this.#isShown = false
  }
}
