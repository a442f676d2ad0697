/**
 * State transfer between threads, runners and checkpoints.
 *
 * Each thread interns values and lays out fields in its own way. So a transfer includes the sender's layout and values,
 * and the receiver translates the vectors into its own.
 *
 * @module
 */
import { DEPTH, HEADER, HI, LO, NUMBER } from "../abi.ts"
import type { Frontier, Page } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"
import { portable, revived } from "./portable.ts"

/** A field in the sender's layout. */
interface SentField {
  readonly slot: number
  readonly word: number
  readonly shift: number
  readonly mask: number
  /** For a field of a set or bag: its element, and an upper bound on its count. Absent for a value field. */
  readonly element?: { readonly it: unknown; readonly most: number }
  /** Maps each value ID in this field back to its value. It covers only the transferred states. */
  readonly values: ReadonlyArray<readonly [number: number, value: unknown]>
}

/** A batch of states that one thread sends, as frontier records. Checkpoints store it, so do not rename its fields. */
export interface StateTransfer {
  /** The sending thread. The state IDs in the records are local to that thread. */
  readonly from: number
  readonly stride: number
  readonly fields: ReadonlyArray<SentField>
  readonly records: Int32Array
  /** Whether the values include class instances. If so, all values are in {@link portable} form. */
  readonly hasInstances: boolean
}

/** Lists the distinct value IDs that one field holds in a batch of states. */
const numbersIn = (
  records: Int32Array,
  stride: number,
  { mask, shift, word }: Pick<SentField, "word" | "shift" | "mask">,
): ReadonlyArray<number> => {
  const isPresent = new Uint8Array(mask + 1)
  for (let at = HEADER + word; at < records.length; at += stride) {
    isPresent[(records[at] >>> shift) & mask] = 1
  }
  const numbers: Array<number> = []
  isPresent.forEach((is, number) => {
    if (is === 1) numbers.push(number)
  })
  return numbers
}

/**
 * Packs the states on some pages of a frontier.
 *
 * @throws NotPortable
 */
export const pack = (layout: Layout, pages: ReadonlyArray<Page>, from: number): StateTransfer => {
  const stride = HEADER + layout.stride
  const records = new Int32Array(stride * pages.reduce((sum, { count }) => sum + count, 0))
  let end = 0
  for (const { count, words } of pages) {
    records.set(words.subarray(0, count * stride), end)
    end += count * stride
  }
  /** The bitwise OR of all state vectors in the batch. It gives an upper bound on the value of each field. */
  const bits = new Int32Array(stride)
  for (let at = 0; at < end; at += stride) {
    for (let word = HEADER; word < stride; word++) bits[word] |= records[at + word]
  }
  const fields: Array<SentField> = []
  const { holdsInstances: hasInstances } = layout
  const sent = (slot: number, value: unknown) => hasInstances ? portable(value, layout.slots[slot]) : value
  for (let field = 0; field < layout.fieldCount; field++) {
    const slot = layout.slotOf[field]
    const [word, shift, mask] = [layout.word[field], layout.shift[field], layout.mask[field]]
    const isValue = layout.isValue(field)
    const maxCount = (bits[HEADER + word] >>> shift) & mask
    // Skip a set or bag element if none of the packed states contains it. Most elements are skipped.
    if (!isValue && maxCount === 0) continue
    fields.push({
      slot,
      word,
      shift,
      mask,
      values: isValue
        ? numbersIn(records, stride, { word, shift, mask }).map((
          number,
        ) => [number, sent(slot, layout.value(field, number))])
        : [],
      ...(!isValue && { element: { it: sent(slot, layout.elementOf(field)), most: maxCount } }),
    })
  }
  return { from, stride, fields, records, hasInstances }
}

/** A callback for each state that is received from another search. */
export type StateVisitor = (words: Int32Array, base: number, state: number) => void

/** Maps another thread's state ID to a local ID. */
export type StateNumbering = (thread: number, state: number) => number

/** The offsets of the four words in an entry of `Translation.moves`. */
const [MOVE_FROM, MOVE_MASK, MOVE_TO, MOVE_ROTATION] = [0, 1, 2, 3]
/** The number of words in an entry of `Translation.moves`. */
const MOVE = 4

/** Describes how to convert vectors from the sender's layout to the receiver's. */
interface Translation {
  /**
   * The groups of bits that are copied without translation. Each group has four entries: the index of the source word,
   * the mask of the bits in that word, the index of the target word, and the number of bits by which to rotate left.
   */
  readonly moves: Int32Array
  /**
   * The fields that need translation, because the sender and the receiver use different value IDs. `bits[n]` is the
   * receiver's ID for the sender's ID `n`, already shifted into place for the target word `to`.
   */
  readonly others: ReadonlyArray<
    Pick<SentField, "word" | "shift" | "mask"> & { readonly to: number; readonly bits: Int32Array }
  >
}

/**
 * Interns the values of a transfer, and computes how to convert its vectors to the local layout. It calls
 * `layout.settle()`, so fields and stored vectors may move.
 */
const translation = (layout: Layout, { fields, hasInstances }: StateTransfer): Translation => {
  const known = fields.map((sent) => {
    const { element, slot, values } = sent
    const received = (value: unknown) => hasInstances ? revived(value, layout.slots[slot]) : value
    const field = element === undefined ? layout.valueField[slot] : layout.element(slot, received(element.it))
    // Widen the local field of a bag element, so that it can hold the largest count received. The counts themselves
    // need no translation.
    if (element !== undefined && layout.slots[slot]?.kind === "bag") layout.count(field, element.most)
    return {
      sent,
      field,
      numbers: values.map(([there, value]) => [there, layout.number(field, received(value))] as const),
    }
  })
  layout.settle()
  const moves = new Map<string, [from: number, mask: number, to: number, turn: number]>()
  const others: Array<Translation["others"][number]> = []
  for (const { field, numbers, sent: { mask, shift, word } } of known) {
    const [to, ownShift] = [layout.word[field], layout.shift[field]]
    if (numbers.every(([there, here]) => there === here)) {
      const rotation = (ownShift - shift) & 31
      const path = [word, to, rotation].join()
      moves.set(path, [word, (moves.get(path)?.[1] ?? 0) | (mask << shift), to, rotation])
    } else {
      const bits = new Int32Array(numbers.reduce((max, [there]) => Math.max(max, there), 0) + 1)
      for (const [there, here] of numbers) bits[there] = here << ownShift
      others.push({ word, shift, mask, to, bits })
    }
  }
  return { moves: Int32Array.from([...moves.values()].flat()), others }
}

/** Adds received states to a frontier. This may change the layout, and so move fields and stored vectors. */
export const unpack = (
  layout: Layout,
  transfer: StateTransfer,
  frontier: Frontier,
  numbered: StateNumbering,
  visit: StateVisitor,
): void => {
  const { from, records, stride } = transfer
  const { moves, others } = translation(layout, transfer)
  const own = HEADER + layout.stride
  for (let at = 0; at < records.length; at += stride) {
    const { count, words } = frontier.push()
    const record = (count - 1) * own
    const source = at + HEADER
    const base = record + HEADER
    words[record + LO] = records[at + LO]
    words[record + HI] = records[at + HI]
    const state = words[record + NUMBER] = numbered(from, records[at + NUMBER])
    words[record + DEPTH] = records[at + DEPTH]
    for (let word = base; word < record + own; word++) words[word] = 0
    for (let move = 0; move < moves.length; move += MOVE) {
      const bits = records[source + moves[move + MOVE_FROM]] &
        moves[move + MOVE_MASK]
      const rotation = moves[move + MOVE_ROTATION]
      words[base + moves[move + MOVE_TO]] |= (bits << rotation) | (bits >>> (32 - rotation))
    }
    for (const { bits, mask, shift, to, word } of others) {
      words[base + to] |= bits[(records[source + word] >>> shift) & mask]
    }
    visit(words, base, state)
  }
}
