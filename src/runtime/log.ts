/**
 * The log of a process: the serialized durable state of its instances. State that does not fit the process is rejected,
 * never misread.
 *
 * @module
 */
import { Data, Schema } from "effect"
import { type AnyProcess, type Fields, fieldsOf, type Tagged } from "../system/process/process.ts"

/**
 * A store belongs to another process or another version of it, or has lost data.
 *
 * @category Errors
 */
export class StoreMismatch extends Data.TaggedError("StoreMismatch")<{
  /** The affected instance, if there is one. */
  readonly instance?: string
  readonly reason: string
}> {
  override get message(): string {
    const { instance, reason } = this
    return `the store ${instance === undefined ? "" : `has an instance ${instance} that `}${reason}`
  }
}

/** A message that waits, since its receiver has deferred it. */
export interface DeferredMessage {
  readonly from: string
  /** Its identifier in traces. */
  readonly id: string
  readonly message: Tagged
}

/** The part of an instance that survives a crash. */
export interface PersistedInstance {
  readonly log: { readonly [field: string]: unknown }
  readonly waiting: ReadonlyArray<DeferredMessage>
}

/**
 * The stored form of an instance: one text per field, and one per element of a list, so that an append does not rewrite
 * the list. The key `""` holds the deferred messages; in format 1 it held everything.
 */
export type StoredEntries = ReadonlyMap<string, string>

/** The cast is safe: fields need no services, and persisted ones were test-encoded when the process was defined. */
const jsonOf = (fields: Fields) =>
  Schema.toCodecJson(Schema.Struct(fields as { readonly [field: string]: Schema.Codec<any> }))

/** Whether a field is an unconstrained array, whose elements can be stored separately. */
const isList = ({ ast }: Schema.Top): boolean =>
  ast._tag === "Arrays" && ast.elements.length === 0 && ast.rest.length === 1 && ast.checks === undefined &&
  ast.encoding === undefined

const elementKey = (field: string, index: number): string => `${field}/${String(index).padStart(12, "0")}`

/** The codec for the instances of one process. */
export const logOf = (process: AnyProcess) => {
  const messages = Schema.toCodecJson(process.messages as Schema.Codec<Tagged>)
  const waitingMessages = Schema.Array(Schema.Struct({ from: Schema.String, id: Schema.String, message: messages }))
  const writeWaiting = Schema.encodeSync(Schema.fromJsonString(Schema.Struct({ waiting: waitingMessages })))
  const persisted = Schema.Struct({
    log: jsonOf({ ...process.durable, ...process.unforced }),
    waiting: waitingMessages,
  })
  const readPersisted = Schema.decodeUnknownSync(persisted, { onExcessProperty: "error" })
  const fields = Object.entries<Schema.Top>({ ...process.durable, ...process.unforced }).map(([name, schema]) => ({
    name,
    place: encodeURIComponent(name),
    isList: isList(schema),
    write: Schema.encodeSync(Schema.toCodecJson(schema as Schema.Codec<any>)),
  }))

  return {
    /**
     * The entries that differ between two states of an instance: their new texts, or `null` to delete them.
     *
     * @param before - the stored state, if any.
     * @param after - the new state; `undefined` if the instance has ended.
     */
    changes: (before: any, after: any, waiting: ReadonlyArray<DeferredMessage>): ReadonlyMap<string, string | null> => {
      const changes = new Map<string, string | null>([["", after === undefined ? null : writeWaiting({ waiting })]])
      for (const { isList, name, place, write } of fields) {
        const [was, is] = [before?.[name], after?.[name]]
        if (was === is) continue
        if (!isList) {
          // An entry is also removed when the process drops an optional field.
          changes.set(place, after === undefined || !Object.hasOwn(after, name) ? null : JSON.stringify(write(is)))
          continue
        }
        const [old, list]: ReadonlyArray<ReadonlyArray<unknown>> = [was ?? [], is ?? []]
        for (let index = 0; index < list!.length; index++) {
          const element = list![index]
          if (index < old!.length && old![index] === element) continue
          changes.set(elementKey(place, index), JSON.stringify((write([element]) as ReadonlyArray<unknown>)[0]))
        }
        for (let index = list!.length; index < old!.length; index++) changes.set(elementKey(place, index), null)
      }
      return changes
    },
    /** @throws {@link StoreMismatch} */
    read: (instance: string, entries: StoredEntries): PersistedInstance => {
      try {
        const { log = {}, waiting } = JSON.parse(entries.get("") ?? "{}")
        const other = [...entries.keys()].find((key) =>
          key !== "" && !fields.some(({ place }) => place === key.split("/")[0])
        )
        if (other !== undefined) throw new Error(`it has no field ${other}`)
        const stored = fields.flatMap(({ isList, name, place }) => {
          const own = entries.get(place)
          if (own !== undefined) return [[name, JSON.parse(own)]]
          if (Object.hasOwn(log, name) || !isList) return []
          const elements = [...entries].filter(([other]) => other.startsWith(`${place}/`))
          return [[name, elements.map(([, text]) => JSON.parse(text))]]
        })
        return readPersisted({ log: { ...log, ...Object.fromEntries(stored) }, waiting })
      } catch (cause) {
        const reason = `does not fit the process; was it written by another version? ${String(cause)}`
        throw new StoreMismatch({ instance, reason })
      }
    },
    /** The JSON of a whole state, for traces. */
    state: Schema.encodeSync(jsonOf(fieldsOf(process))) as (state: unknown) => unknown,
  }
}

/** Reads and writes the messages that a process understands, as JSON. */
export const messagesOf = ({ messages }: AnyProcess) => {
  const json = Schema.toCodecJson(messages as Schema.Codec<Tagged>)
  const write = Schema.encodeSync(json)
  return {
    write: (message: Tagged): Tagged => ({ ...write(message) as Schema.JsonObject, _tag: message._tag }),
    read: Schema.decodeUnknownOption(json, { onExcessProperty: "error" }),
  }
}
