/**
 * An append-only list of JSON values that is rarely read, and so can be moved to a temporary file.
 *
 * Where no file can be written, as in a browser or on a full disk, the values stay in memory.
 *
 * @module
 */
import { JOURNAL_PAGE_EVENTS } from "./retention.ts"

const fs = () => process.getBuiltinModule("node:fs")

/** A validator needs no disposal, so the file of its last trace is closed when its journal is collected. */
const files = new FinalizationRegistry<number>((file) => fs().closeSync(file))

/** Opens a file without a name, so that it disappears even if the process is killed. */
const temporaryFile = (): number => {
  const path = `${process.getBuiltinModule("node:os").tmpdir()}/touchstone-journal-${crypto.randomUUID()}`
  const file = fs().openSync(path, "wx+", 0o600)
  try {
    fs().unlinkSync(path)
    return file
  } catch (cause) {
    // Some file systems do not remove an open file.
    fs().closeSync(file)
    fs().unlinkSync(path)
    throw cause
  }
}

/** A journal. It needs no file until {@link Journal.spill} finds a full page. */
export class Journal<A> {
  length = 0
  /** The spilled pages: each one's place in the file, or its text if that could not be written. */
  readonly #pages: Array<{ readonly position: number; readonly bytes: number } | string> = []
  /** The later full pages, which have not been spilled yet. */
  readonly #pending: Array<string> = []
  readonly #unfinished: Array<A> = []
  #file: number | undefined
  #fileBytes = 0

  append(value: A): void {
    this.length++
    if (this.#unfinished.push(value) < JOURNAL_PAGE_EVENTS) return
    this.#pending.push(JSON.stringify(this.#unfinished.splice(0)))
  }

  /** Moves the full pages to the file. */
  spill(): void {
    for (const text of this.#pending.splice(0)) {
      const position = this.#fileBytes
      this.#pages.push(this.#write(text) ? { position, bytes: this.#fileBytes - position } : text)
    }
  }

  /** Appends a text to the file. Returns whether all of it was written. */
  #write(text: string): boolean {
    try {
      if (this.#file === undefined) files.register(this, this.#file = temporaryFile(), this)
      const bytes = fs().writeSync(this.#file, text, this.#fileBytes)
      if (bytes < Buffer.byteLength(text)) return false
      this.#fileBytes += bytes
      return true
    } catch {
      return false
    }
  }

  #read(position: number, bytes: number): string {
    const buffer = Buffer.alloc(bytes)
    fs().readSync(this.#file!, buffer, { position })
    return buffer.toString()
  }

  *[Symbol.iterator](): Generator<A> {
    for (const page of [...this.#pages, ...this.#pending]) {
      yield* JSON.parse(typeof page === "string" ? page : this.#read(page.position, page.bytes)) as ReadonlyArray<A>
    }
    yield* this.#unfinished
  }

  /** Releases the file. The journal must not be used afterwards. */
  close(): void {
    if (files.unregister(this)) fs().closeSync(this.#file!)
  }
}
