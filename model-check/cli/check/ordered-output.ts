/**
 * A reorder buffer: puts the output of concurrent checks into the order of their configurations.
 *
 * @module
 */
import type { RenderedOutcome } from "../../report/outcome/rendered.ts"
import type { Output } from "./publication.ts"

/** The result of one configuration, with its `errorText` if the check could not be completed. */
export interface Result {
  readonly outcome: RenderedOutcome<unknown, unknown>
  readonly error: string | undefined
}

/** Receives the output, in order. */
export interface Printer {
  readonly print: (output: Output) => void
  readonly show: (outcome: Result["outcome"], error: Result["error"]) => void
}

/** Passes on the output of the first unfinished configuration immediately, and withholds that of later ones. */
export class OrderedOutput {
  readonly #printer: Printer
  readonly #withheld = new Map<number, Array<Output | Result>>()
  readonly #closed = new Set<number>()
  /** The first position that is not closed. */
  #head = 0

  constructor(printer: Printer) {
    this.#printer = printer
  }

  /** The outcomes that wait for an earlier configuration. */
  get withheld(): ReadonlyArray<Result["outcome"]> {
    return [...this.#withheld.values()].flatMap((items) =>
      items.flatMap((item) => "outcome" in item ? item.outcome : [])
    )
  }

  add(position: number, item: Output | Result): void {
    if (position > this.#head) {
      if (!this.#withheld.has(position)) this.#withheld.set(position, [])
      this.#withheld.get(position)?.push(item)
    } else if ("outcome" in item) this.#printer.show(item.outcome, item.error)
    else this.#printer.print(item)
  }

  /** Drops the buffered output of a position. */
  discard(position: number): void {
    this.#withheld.delete(position)
  }

  /** Declares that nothing more will be added for a position. */
  close(position: number): void {
    this.#closed.add(position)
    while (this.#closed.delete(this.#head)) {
      this.#head++
      for (const item of this.#withheld.get(this.#head) ?? []) this.add(this.#head, item)
      this.discard(this.#head)
    }
  }
}
