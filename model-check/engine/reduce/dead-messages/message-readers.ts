/**
 * Finds the messages that a model's properties, guards and constraint read. Those are never removed.
 *
 * @module
 */
import type { DependentParameters } from "../../../../src/model/actions/action.ts"
import { isEach, isParameter } from "../../../../src/model/actions/parameter.ts"
import type { ModelCall } from "../../../../src/model/errors.ts"
import type { AnyModel } from "../../../../src/model/model.ts"
import type { Dependence, Messaging } from "../../../../src/model/reduction/messaging.ts"
import type { CallCache } from "../../memo/call-cache.ts"
import type { Watcher } from "../../memo/recorder.ts"
import { bind } from "../../step/bindings.ts"
import type { MessageIndex } from "./message-index.ts"

type Reader = Pick<ModelCall, "kind" | "name">

const matchesAll = (pattern: unknown): boolean => Object.keys(Object(pattern)).every((key) => key === "_tag")

/** Records which messages the model's own functions read during one search. Those messages must not be removed. */
export class MessageReaders implements Watcher {
  /** The message fields that have been read. */
  readonly fields = new Set<number>()
  /** The names of the functions that read messages, for the report. */
  readonly names = new Set<string>()
  /**
   * The reads that rule out removing dead messages altogether, because any removal could change their result. An
   * example is a query for all messages.
   */
  readonly dependences: Array<Dependence> = []

  readonly #calls: CallCache
  readonly #messaging: Messaging<AnyModel>
  readonly #index: MessageIndex
  readonly #tainted: ReadonlySet<number>
  readonly #queries = new Set<number>()
  readonly #propertyOf: (reader: Reader) => string | undefined

  /** @param propertyOf - the property that a function belongs to, if any. */
  constructor(
    calls: CallCache,
    messaging: Messaging<AnyModel>,
    index: MessageIndex,
    propertyOf: (reader: Reader) => string | undefined,
  ) {
    const { layout, recorder } = this.#calls = calls
    this.#messaging = messaging
    this.#index = index
    this.#propertyOf = propertyOf
    this.#tainted = new Set([...messaging.tainted, ...messaging.frozen].map((path) => layout.slotAt(path)))
    recorder.watcher = this
    // Mark a new message as read if it matches an earlier query. That query's result depended on the message's absence.
    layout.onElement((slot, field, element) => {
      if (slot !== index.slot) return
      if (this.#queries.values().some((query) => recorder.queries[query].matches(element))) this.fields.add(field)
    })
    const { actions, properties } = messaging.model
    for (const [name, { parameters }] of Object.entries(actions)) {
      if (!messaging.consumers.includes(name)) this.#watch(parameters, { kind: "action", name })
    }
    for (const [name, property] of Object.entries(properties)) {
      if ("parameters" in property) this.#watch(property.parameters, { kind: "property", name })
    }
  }

  read(field: number): void {
    const reader = this.#calls.running!
    if (!this.#messaging.isTrusted(reader.kind === "action")) this.#read(field, reader)
  }

  query(query: number): void {
    const reader = this.#calls.running!
    const { fields, pattern, slot } = this.#calls.recorder.queries[query]
    if (slot !== this.#index.slot && !this.#tainted.has(slot)) return
    if (this.#messaging.isTrusted(reader.kind === "action")) return
    if (this.#tainted.has(slot) || matchesAll(pattern)) return this.#depend(reader, slot)
    this.names.add(this.#nameOf(reader))
    if (this.#queries.has(query)) return
    this.#queries.add(query)
    for (const field of fields) this.fields.add(field)
  }

  /**
   * Watches the parameters that range over messages. An instance whose argument is a message counts as reading that
   * message, because removing the message would keep the instance from running.
   */
  #watch(parameters: DependentParameters, reader: Reader): void {
    if (!Object.values(parameters).some((domain) => typeof domain === "function" || isEach(domain))) return
    // A set is *tainted* if a dead message can change it, or if the reduced model never updates it. Its elements may
    // never be interned, so `bind` below could miss a parameter that ranges over it. Find such parameters from their
    // declarations instead. If a domain is given by a function, assume that it may range over any variable.
    for (const slot of this.#tainted) {
      const { kind, path: [variable] } = this.#calls.layout.slots[slot]
      const mayRange = Object.values(parameters)
        .some((domain) =>
          isEach(domain) ? domain.variable === variable : typeof domain === "function" && !isParameter(domain)
        )
      if (kind !== "value" && mayRange) this.#depend(reader, slot)
    }
    bind(this.#calls.layout, `${reader.kind} ${reader.name}`, parameters, (_, elementFields) => {
      for (const field of elementFields) this.#read(field, reader)
    })
  }

  #read(field: number, reader: Reader): void {
    const slot = this.#calls.layout.slotOf[field]
    if (this.#tainted.has(slot)) this.#depend(reader, slot)
    else if (this.#index.messageField(field) !== undefined) {
      this.fields.add(field)
      this.names.add(this.#nameOf(reader))
    }
  }

  #depend(reader: Reader, slot: number): void {
    const text = `${this.#nameOf(reader)} reads s.${this.#calls.layout.slots[slot].path.join(".")}`
    if (this.dependences.some((known) => known.text === text)) return
    this.dependences.push({ property: this.#propertyOf(reader), text })
  }

  #nameOf(reader: Reader): string {
    return this.#propertyOf(reader) ?? (reader.kind === "action" ? `the guard of ${reader.name}` : `the ${reader.kind}`)
  }
}
