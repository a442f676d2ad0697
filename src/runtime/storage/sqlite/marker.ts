/**
 * The marker beside a SQLite store: a small file with the number of forced writes that the store must have at least.
 *
 * It is updated after each forced write, and without an fsync of its own. So it may lag after a power failure but is
 * never ahead, and a store with fewer writes than its marker has lost some.
 *
 * @module
 */
import { closeSync, constants, fsyncSync, openSync, readFileSync, writeSync } from "node:fs"
import { dirname } from "node:path"

/** The mode of every file of a store. */
export const OWNER_ONLY = 0o600

/** The marker of a store. */
export const markerOf = (store: string): string => `${store}-marker`

/** Makes the creation or renaming of a file durable. As in SQLite, a failure is ignored: Windows cannot do it. */
export const flushFolderOf = (file: string): void => {
  try {
    const descriptor = openSync(dirname(file), "r")
    try {
      fsyncSync(descriptor)
    } finally {
      closeSync(descriptor)
    }
  } catch {}
}

/** The number in the marker of a store; `undefined` without a marker, or if a power failure has torn it. */
export const readMarker = (store: string): number | undefined => {
  try {
    const writes = /^forced writes: (\d{16})\n$/.exec(readFileSync(markerOf(store), "utf8"))?.[1]
    return writes === undefined ? undefined : Number(writes)
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "ENOENT") return undefined
    throw cause
  }
}

/** A marker that is open for writing. */
export class Marker {
  readonly #descriptor: number

  /** Creates the marker, or takes it over, durably. */
  constructor(store: string, writes: number) {
    this.#descriptor = openSync(markerOf(store), constants.O_WRONLY | constants.O_CREAT, OWNER_ONLY)
    try {
      this.update(writes)
      fsyncSync(this.#descriptor)
    } catch (cause) {
      this.close()
      throw cause
    }
    flushFolderOf(store)
  }

  /** The text has a fixed length, so it is overwritten in place. */
  update(writes: number): void {
    writeSync(this.#descriptor, `forced writes: ${String(writes).padStart(16, "0")}\n`, 0)
  }

  close(): void {
    closeSync(this.#descriptor)
  }
}
