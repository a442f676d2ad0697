/**
 * Merges states that differ only in obsolete messages. The visited set identifies a state by its *key*, which is the
 * state without those messages. The states themselves keep all their messages, so traces are real behaviours.
 *
 * @module
 */
import type { Obsolescence } from "../../../src/model/reduction/obsolescence.ts"
import type { CallCache } from "../memo/call-cache.ts"
import type { Layout } from "../state/layout.ts"
import type { Batch, VisitedSet } from "../state/visited-set.ts"
import { OBSOLETE, ObsoleteTable, type TableListener, UNKNOWN } from "./obsolete-table.ts"

/** Finds the obsolete messages in states. */
export class ObsoleteMessages {
  readonly tables: ReadonlyArray<ObsoleteTable>

  readonly #layout: Layout
  /** Maps a message's field to its receiver's table. Undefined if that receiver declares no obsolete messages. */
  readonly #tableOf: Array<ObsoleteTable | undefined> = []
  /** Indexed by a message's field: the message's column in its receiver's table. */
  readonly #columnOf: Array<number> = []
  /**
   * For each word of a state vector, a mask of the bits that hold messages that may become obsolete. It is valid until
   * the next `Layout.settle`, which may move fields.
   */
  #masks = new Int32Array(0)
  /** Finds a message's field from one of its bits in the vector. The index is `32 * word + bit`. */
  #fields = new Int32Array(0)
  #settled = -1
  /** The output of `#find`: one field for each obsolete message. */
  readonly #found: Array<number> = []

  constructor(calls: CallCache, { receivers, variable }: Obsolescence, listener: TableListener) {
    const layout = this.#layout = calls.layout
    this.tables = receivers.map((receiver) =>
      new ObsoleteTable(calls, receiver, layout.valueField[layout.slotAt(receiver.path)], listener)
    )
    const slot = layout.slotAt([variable])
    const add = (field: number) => {
      const table = this.tables.find(({ receiver }) => receiver.receives(layout.elementOf(field)))
      while (this.#columnOf.length <= field) {
        this.#columnOf.push(-1)
        this.#tableOf.push(undefined)
      }
      this.#tableOf[field] = table
      this.#columnOf[field] = table?.add(field) ?? -1
    }
    layout.elementFields[slot].forEach(add)
    layout.onElement((at, field) => at === slot && add(field))
  }

  /** Whether a field holds a message that may become obsolete. */
  isMessage(field: number): boolean {
    return this.#tableOf[field] !== undefined
  }

  /**
   * Whether a field holds a message that is obsolete in the state at `words[base]`.
   *
   * @param locate - sets the current state and step, for the trace of an error.
   * @throws a ModelError.
   */
  isObsolete(field: number, words: Int32Array, base: number, locate: () => void): boolean {
    const table = this.#tableOf[field]
    if (table === undefined) return false
    const local = this.#layout.get(words, base, table.field)
    const column = this.#columnOf[field]
    const cell = table.cell(local, column)
    if (cell !== UNKNOWN) return cell === OBSOLETE
    locate()
    return table.learn(local, column) === OBSOLETE
  }

  /**
   * Wraps a visited set, so that states which differ only in obsolete messages count as one.
   *
   * @param locate - tells the caller which successor a model function is about to run on, for the trace of an error.
   */
  byKey(set: VisitedSet, locate: (batch: Batch, index: number) => void): VisitedSet {
    const layout = this.#layout
    const obsolete = this.#found
    return {
      get count() {
        return set.count
      },
      insert: (batch, vector) => {
        const { count, found } = batch
        const [lo, hi] = [batch.lo.slice(0, count), batch.hi.slice(0, count)]
        let index = 0
        const here = () => locate(batch, index)
        for (; index < count; index++) {
          const words = vector(index)
          for (let at = this.#find(words, here) - 1; at >= 0; at--) {
            const key = layout.keyBase[obsolete[at]] + layout.get(words, 0, obsolete[at])
            lo[index] ^= layout.keyLo[key]
            hi[index] ^= layout.keyHi[key]
          }
        }
        set.insert({ count, lo, hi, found }, (index) => {
          const words = vector(index).slice()
          for (let at = this.#find(words, here) - 1; at >= 0; at--) layout.set(words, 0, obsolete[at], 0)
          return words
        })
      },
    }
  }

  /** Lists the obsolete messages of a state in `#found`, and returns how many there are. */
  #find(words: Int32Array, locate: () => void): number {
    if (this.#settled !== this.#layout.settled) this.#index()
    const { mask, shift, stride } = this.#layout
    const masks = this.#masks
    let count = 0
    for (let word = 0; word < stride; word++) {
      for (let bits = words[word] & masks[word]; bits !== 0;) {
        const field = this.#fields[(word << 5) + 31 - Math.clz32(bits)]
        bits &= ~(mask[field] << shift[field])
        if (this.isObsolete(field, words, 0, locate)) this.#found[count++] = field
      }
    }
    return count
  }

  #index(): void {
    const { mask, memory, settled, shift, stride, word } = this.#layout
    this.#masks = memory.grown(this.#masks, stride).fill(0)
    this.#fields = memory.grown(this.#fields, 32 * stride)
    this.#tableOf.forEach((table, field) => {
      if (table === undefined || mask[field] === 0) return
      this.#masks[word[field]] |= mask[field] << shift[field]
      this.#layout.indexBits(field, this.#fields)
    })
    this.#settled = settled
  }
}
