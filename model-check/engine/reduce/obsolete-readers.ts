/**
 * Dropping an obsolete message is unsound if some function of the model reads it. This module detects such reads.
 *
 * A function may have run before the message was dropped, or even before it was first sent. So all reads of messages
 * are remembered, including the patterns of queries. Each new read is compared with the dropped messages, and each
 * newly dropped message with the reads.
 *
 * @module
 */
import type { DependentParameters } from "../../../src/model/actions/action.ts"
import { isEach } from "../../../src/model/actions/parameter.ts"
import type { ModelCall } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { Obsolescence } from "../../../src/model/reduction/obsolescence.ts"
import type { CallCache } from "../memo/call-cache.ts"
import { bind } from "../step/bindings.ts"
import type { TableListener } from "./obsolete-table.ts"

/** Tracks which functions read the messages in one state variable, to detect reads of dropped (obsolete) messages. */
export class ObsoleteReaders implements TableListener {
  /** Explains why dropping obsolete messages may be unsound for this model. Only the first reason is kept. */
  obstacle: string | undefined
  /** The fields of the messages that have been dropped. */
  readonly droppedFields = new Set<number>()

  readonly #calls: CallCache
  readonly #slot: number
  /** Remembers which function first read each message. The key is the message's field. */
  readonly #fields = new Map<number, string>()
  /** Remembers which function first queried the messages with each pattern. The key is the query's ID. */
  readonly #queries = new Map<number, string>()

  /** @param nameOf - describes a function for the report. */
  constructor(
    calls: CallCache,
    { actions, properties }: AnyModel,
    { oblivious }: Obsolescence,
    slot: number,
    nameOf: (callee: Pick<ModelCall, "kind" | "name">) => string,
  ) {
    this.#calls = calls
    this.#slot = slot
    const exempt = new Set(
      Object.keys(oblivious).filter((name) =>
        oblivious[name]?.run === actions[name]?.run && oblivious[name]?.parameters === actions[name]?.parameters
      ),
    )
    calls.onReads = (callee, log) => {
      if (callee.kind !== "action" || !exempt.has(callee.name)) this.#note(log, () => nameOf(callee))
    }
    for (const [name, { parameters }] of Object.entries(actions)) {
      if (!exempt.has(name)) this.#watch(parameters, nameOf({ kind: "action", name }))
    }
    for (const [name, property] of Object.entries(properties)) {
      if ("parameters" in property) this.#watch(property.parameters, nameOf({ kind: "property", name }))
    }
  }

  dropped(field: number): void {
    if (this.droppedFields.has(field)) return
    this.droppedFields.add(field)
    const reader = this.#fields.get(field) ?? [...this.#queries].find(([query]) => this.#finds(query, field))?.[1]
    if (reader !== undefined) this.#observes(reader)
  }

  obstruct(reason: string): void {
    this.obstacle ??= reason
  }

  /**
   * Watches the parameters that range over messages. An instance whose argument is a message counts as reading that
   * message, even before the instance runs. It might never run, because the reduction may skip all states that contain
   * the message.
   */
  #watch(parameters: DependentParameters, reader: string): void {
    if (!Object.values(parameters).some((domain) => typeof domain === "function" || isEach(domain))) return
    bind(this.#calls.layout, reader, parameters, (_, elementFields) => {
      for (const field of elementFields) this.#read(field, () => reader)
    })
  }

  /** Records the reads and pattern queries of one call. `log` has the format of `Recorder.log`. */
  #note(log: ReadonlyArray<number>, reader: () => string): void {
    for (let at = 0; at < log.length; at += 2) {
      const read = log[at]
      if (read >= 0) this.#read(read >> 1, reader)
      else this.#queried((-1 - read) >> 1, reader)
    }
  }

  #read(field: number, reader: () => string): void {
    if (this.#calls.layout.slotOf[field] !== this.#slot || this.#fields.has(field)) return
    this.#fields.set(field, reader())
    if (this.droppedFields.has(field)) this.#observes(reader())
  }

  #queried(query: number, reader: () => string): void {
    if (this.#calls.recorder.queries[query].slot !== this.#slot || this.#queries.has(query)) return
    this.#queries.set(query, reader())
    if (this.droppedFields.values().some((field) => this.#finds(query, field))) this.#observes(reader())
  }

  #finds(query: number, field: number): boolean {
    const { layout, recorder } = this.#calls
    return recorder.queries[query].matches(layout.elementOf(field))
  }

  #observes(reader: string): void {
    this.obstruct(`${reader} can observe an obsolete message`)
  }
}
