/**
 * The log of a process: the serialized durable state of its instances. State that does not fit the process is rejected,
 * never misread.
 *
 * @module
 */
import { Data, Option, Schema } from "effect"
import {
  type AnyProcess,
  type Fields,
  fieldsOf,
  isOptionalField,
  type LocalState,
  type Tagged,
} from "../../system/process/process.ts"
import { losslessCodec, messagesOf, STRICT } from "../codec.ts"
import type { Changes } from "../ports.ts"

/**
 * A store belongs to another process or another version of it, was written with other quorums, or has lost data.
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

const ALLOWED_CHANGES = "A changed Schema must still accept every stored value: you may add a field with " +
  "Schema.optionalKey, or a member to a union, but not remove, rename, narrow or require a field."

/** A message that waits, since its receiver has deferred it. */
export interface DeferredMessage {
  readonly from: string
  /** Its identifier in traces. */
  readonly id: string
  readonly message: Tagged
}

/** A deferred message with the index of its entry. Later arrivals have greater ones. */
export interface StoredMessage extends DeferredMessage {
  readonly index: number
}

/** The part of an instance that survives a crash. */
export interface PersistedInstance {
  readonly log: LocalState
  /** The optional fields that the state lacked. Any other field that `log` lacks is newer than the log. */
  readonly absent: ReadonlyArray<string>
  readonly waiting: ReadonlyArray<StoredMessage>
  /** The deferred messages of the formats up to 3, which have no entries of their own yet. */
  readonly unmigrated: ReadonlyArray<DeferredMessage>
}

/**
 * The stored form of an instance: one text per field, and one per element of a list, so that an append does not rewrite
 * the list. The key `""` holds the {@link Header}, and each key that starts with `/` a deferred message.
 */
export type StoredEntries = ReadonlyMap<string, string>

/** The cast is safe: fields need no services, and persisted ones were test-encoded when the process was defined. */
const jsonOf = (fields: Fields) =>
  Schema.toCodecJson(Schema.Struct(fields as { readonly [field: string]: Schema.Codec<any> }))

/** The Schema of the elements, if a field is an unconstrained array, whose elements can be stored separately. */
const elementOf = ({ ast }: Schema.Top): Schema.Top | undefined =>
  ast._tag === "Arrays" && ast.elements.length === 0 && ast.rest.length === 1 && ast.checks === undefined &&
    ast.encoding === undefined
    ? Schema.make<Schema.Top>(ast.rest[0])
    : undefined

const has = (state: object | undefined, field: string): boolean => state !== undefined && Object.hasOwn(state, field)

const elementKey = (field: string, index: number): string => `${field}/${String(index).padStart(12, "0")}`

const Waiting = Schema.Array(Schema.Struct({ from: Schema.String, id: Schema.String, message: Schema.Unknown }))

/** How one persisted field is stored. For a list, `read` and `write` convert one element. */
const storedField = (name: string, schema: Schema.Top) => ({
  name,
  key: encodeURIComponent(name),
  isList: elementOf(schema) !== undefined,
  isOptional: isOptionalField(schema),
  ...losslessCodec(`the field ${name} cannot be stored`, elementOf(schema) ?? schema),
  /** Decodes a struct that may lack the field. It applies a decoding default, and rejects a missing required field. */
  readStruct: Schema.decodeUnknownSync(jsonOf({ [name]: schema }), STRICT),
})

type StoredField = ReturnType<typeof storedField>

/** Adds the entries of a field that differ between two states to `changes`. */
const writeField = (
  { isList, key, name, write }: StoredField,
  before: LocalState | undefined,
  after: LocalState | undefined,
  changes: Map<string, string | null>,
): void => {
  const [was, is] = [before?.[name], after?.[name]]
  if (Object.is(was, is) && has(before, name) === has(after, name)) return
  // An entry is also removed when the process drops an optional field.
  if (!isList) return void changes.set(key, has(after, name) ? write(is) : null)
  const [old, list] = [was, is].map((value) => (value ?? []) as ReadonlyArray<unknown>)
  for (let index = 0; index < list.length; index++) {
    if (index >= old.length || !Object.is(old[index], list[index])) {
      changes.set(elementKey(key, index), write(list[index]))
    }
  }
  for (let index = list.length; index < old.length; index++) changes.set(elementKey(key, index), null)
}

/** The entry `""` of an instance. */
interface Header {
  /** In format 1, all fields. */
  readonly log?: LocalState
  /** Since format 3, whether each optional field is present. */
  readonly present?: { readonly [field: string]: boolean }
  /** Up to format 3, the deferred messages. */
  readonly waiting?: unknown
}

/** The stored value of a field, in a struct that is empty if the field is absent. */
const readField = (
  { isList, isOptional, key, name, read, readStruct }: StoredField,
  entries: StoredEntries,
  { log = {}, present }: Header,
): LocalState => {
  const whole = entries.get(key)
  if (whole !== undefined) return isList ? readStruct({ [name]: JSON.parse(whole) }) : { [name]: read(whole) }
  if (has(log, name)) return readStruct({ [name]: log[name] })
  if (isOptional && present?.[name] === false) return {}
  if (!isList) return readStruct({})
  const elements = [...entries].filter(([other]) => other.startsWith(`${key}/`)).map(([, text]) => text)
  // Format 2 does not distinguish an absent list from an empty one, and has always been read as empty.
  const isNewField = isOptional && elements.length === 0 && present !== undefined && !has(present, name)
  return isNewField ? {} : { [name]: elements.map(read) }
}

/** The codec for the instances of one process. */
export const logOf = (process: AnyProcess) => {
  const messages = messagesOf(process)
  const readWaiting = (stored: unknown): ReadonlyArray<DeferredMessage> =>
    Schema.decodeUnknownSync(Waiting, STRICT)(stored).map((one) => ({
      ...one,
      message: Option.getOrThrowWith(messages.read(one.message), () => new Error(`the message ${one.id} is invalid`)),
    }))
  const fields = Object.entries<Schema.Top>({ ...process.durable, ...process.unforced })
    .map(([name, schema]) => storedField(name, schema))
  const optional = fields.filter(({ isOptional }) => isOptional).map(({ name }) => name)
  const headerOf = (state: object): string =>
    JSON.stringify({ present: Object.fromEntries(optional.map((name) => [name, has(state, name)])) })

  return {
    /**
     * The entries that differ between two states of an instance: their new texts, or `null` to delete them.
     *
     * @param before - the stored state, if any.
     * @param after - the new state; `undefined` if the instance has ended.
     */
    changes: (before: LocalState | undefined, after: LocalState | undefined): Changes => {
      const changes = new Map<string, string | null>([["", after === undefined ? null : headerOf(after)]])
      for (const field of fields) writeField(field, before, after, changes)
      return changes
    },
    /** The entry of a message that is deferred. */
    deferred: ({ from, id, index, message }: StoredMessage): Changes =>
      new Map([[elementKey("", index), JSON.stringify({ from, id, message: messages.write(message) })]]),
    /** Deletes the entries of messages that no longer wait. */
    released: (waiting: ReadonlyArray<StoredMessage>): Changes =>
      new Map(waiting.map(({ index }) => [elementKey("", index), null])),
    /** @throws {@link StoreMismatch} */
    read: (instance: string, entries: StoredEntries): PersistedInstance => {
      try {
        if (!entries.has("")) throw new Error("it has no header")
        const header: Header = JSON.parse(entries.get("")!)
        const { log = {}, present, waiting = [] } = header
        const unknown = [...entries.keys(), ...Object.keys(log).map(encodeURIComponent)]
          .find((stored) => stored.split("/")[0] !== "" && !fields.some(({ key }) => key === stored.split("/")[0]))
        if (unknown !== undefined) throw new Error(`it has no field ${unknown}`)
        const deferred = [...entries].filter(([key]) => key.startsWith("/"))
        return {
          log: Object.assign({}, ...fields.map((field) => readField(field, entries, header))),
          absent: optional.filter((name) => present?.[name] === false),
          waiting: readWaiting(deferred.map(([, text]) => JSON.parse(text)))
            .map((message, at) => ({ ...message, index: Number(deferred[at][0].slice(1)) })),
          unmigrated: readWaiting(waiting),
        }
      } catch (cause) {
        const reason = `does not fit the process; was it written by another version? ${
          String(cause)
        }\n${ALLOWED_CHANGES}`
        throw new StoreMismatch({ instance, reason })
      }
    },
    /** The JSON of a whole state, for traces. */
    state: Schema.encodeSync(jsonOf(fieldsOf(process))) as (state: unknown) => unknown,
  }
}
