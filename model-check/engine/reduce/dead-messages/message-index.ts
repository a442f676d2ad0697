/**
 * Locates a system's messages in its layout, and presents ordered and unordered networks through one interface.
 *
 * A *carrier* is a field that holds messages from one process to another: either an element of an unordered network, or
 * a channel. A message is identified by the number that its carrier would hold if that were its only message.
 *
 * @module
 */
import type { Messaging, StoredMessage } from "../../../../src/model/reduction/messaging.ts"
import type { Layout } from "../../state/layout.ts"

/** The estimated size in bytes of one entry: a message, or the contents of a carrier. */
const ENTRY = 200

/** A field that holds messages. `from` and `to` are indices into the system's list of processes. */
export interface Carrier {
  readonly field: number
  readonly from: number
  readonly to: number
  readonly isQueue: boolean
  /**
   * For each value number of the field, the cached messages that this value contains. The array is padded with
   * `undefined` to avoid holes.
   */
  readonly contents: Array<Contents | undefined>
}

/** The messages in a carrier. Copies in a bag count as one. */
interface Contents {
  readonly messages: ReadonlyArray<Message>
  /** For each position in `messages`, the value number of the field after that message is removed. Filled lazily. */
  readonly without: Array<number>
}

/** A distinct message between two processes. */
export interface Message extends StoredMessage {
  readonly carrier: Carrier
  readonly number: number
  /** The index of this message among all known messages to the same receiver. */
  readonly column: number
}

/** An index of the messages in one layout, and of their *carriers* (the state fields that hold messages). */
export class MessageIndex {
  /** The slot of an unordered network, or -1. */
  readonly slot: number
  /** The channels of an ordered network. */
  readonly queues: ReadonlyArray<Carrier>

  readonly #layout: Layout
  readonly #names: ReadonlyArray<string>
  /** The carrier for each field that holds messages. Other fields have `undefined`, so that the array has no holes. */
  readonly #carriers: Array<Carrier | undefined> = []
  /** For each process, the number of distinct messages to it that are known so far. */
  readonly #columns: Array<number>

  constructor(layout: Layout, { channels, network, processes }: Messaging<unknown>) {
    this.#layout = layout
    this.#names = [...processes.keys()]
    this.#columns = this.#names.map(() => 0)
    this.queues = channels.map((channel) => this.#add(layout.valueField[layout.slotAt(channel.path)], channel, true))
    this.slot = network === undefined ? -1 : layout.slotAt(network)
    const add = (field: number) => this.#add(field, layout.elementOf(field) as StoredMessage, false)
    layout.elementFields[this.slot]?.forEach(add)
    layout.onElement((slot, field) => slot === this.slot && add(field))
  }

  /** Returns the description of a field that holds messages, or undefined for any other field. */
  carrier(field: number): Carrier | undefined {
    return field < this.#carriers.length ? this.#carriers[field] : undefined
  }

  /** The messages in a carrier when its field holds the value number `number`. */
  contents(carrier: Carrier, number: number): Contents {
    return (number < carrier.contents.length ? carrier.contents[number] : undefined) ?? this.#unpack(carrier, number)
  }

  /** The value number of a carrier's field after removing the message at `position` from the value `number`. */
  without(carrier: Carrier, number: number, position: number): number {
    if (!carrier.isQueue) return 0
    return this.contents(carrier, number).without[position] ??= this.#layout.number(
      carrier.field,
      this.#items(carrier, number).toSpliced(position, 1),
    )
  }

  /**
   * Returns the only message in a field, given the field's value number. The value must contain exactly one message.
   */
  message(field: number, number: number): Message {
    return this.contents(this.carrier(field)!, number).messages[0]
  }

  /** The reply to a message, as a `Message`. `item` is the reply in the form in which the network stores it. */
  reply({ carrier }: Message, item: unknown): Message {
    if (!carrier.isQueue) return this.message(this.#layout.element(this.slot, item), 1)
    const { field } = this.queues.find(({ from, to }) => from === carrier.to && to === carrier.from)!
    return this.message(field, this.#layout.number(field, [item]))
  }

  #add(field: number, ends: Omit<StoredMessage, "item">, isQueue: boolean): Carrier {
    while (this.#carriers.length < field) this.#carriers.push(undefined)
    const [from, to] = [this.#names.indexOf(ends.from), this.#names.indexOf(ends.to)]
    return this.#carriers[field] = { field, from, to, isQueue, contents: [] }
  }

  #items({ field, isQueue }: Carrier, number: number): ReadonlyArray<unknown> {
    if (isQueue) return this.#layout.value(field, number) as ReadonlyArray<unknown>
    return number === 0 ? [] : [this.#layout.elementOf(field)]
  }

  #unpack(carrier: Carrier, number: number): Contents {
    const { contents, field, from, isQueue, to } = carrier
    this.#layout.memory.take(ENTRY)
    const messages = this.#items(carrier, number).map((item): Message => {
      const alone = isQueue ? this.#layout.number(field, [item]) : 1
      if (alone !== number) return this.message(field, alone)
      return { from: this.#names[from], to: this.#names[to], item, carrier, number, column: this.#columns[to]++ }
    })
    while (contents.length < number) contents.push(undefined)
    return contents[number] = { messages, without: [] }
  }
}
