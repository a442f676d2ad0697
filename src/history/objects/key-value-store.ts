/**
 * The specification of a key-value store.
 *
 * @module
 */
import { Schema } from "effect"
import { withCompactForm } from "../compact-form.ts"
import { Fingerprinted, ofText, withText } from "../fingerprinted.ts"
import { keyed } from "../keyed.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import { textOf, withRegisters } from "../registers.ts"
import type { SequentialObject } from "../sequential-object.ts"

/**
 * The operations of a {@link keyValueStore}.
 *
 * @category Data types
 */
export const KeyValueOperation = Schema.TaggedUnion({
  Get: { key: Schema.String },
  Put: { key: Schema.String, value: Schema.Unknown },
  /** Appends to the stored string. A missing value counts as the empty string. */
  Append: { key: Schema.String, value: Schema.String },
  Delete: { key: Schema.String },
})
/**
 * The type of {@link KeyValueOperation}.
 *
 * @category Data types
 */
export type KeyValueOperation = typeof KeyValueOperation.Type

/**
 * The results of a {@link keyValueStore}.
 *
 * @category Data types
 */
export const KeyValueResult = Schema.TaggedUnion({
  /** The value, or the store's `absent` value (`null` by default) for a missing key. */
  GetOk: { value: Schema.Unknown },
  PutOk: {},
  AppendOk: {},
  DeleteOk: {},
})
/**
 * The type of {@link KeyValueResult}.
 *
 * @category Data types
 */
export type KeyValueResult = typeof KeyValueResult.Type

/**
 * The contents of a {@link keyValueStore}.
 *
 * @category Data types
 */
export type KeyValueState = { readonly [key: string]: unknown }

const valueOf = (stored: unknown): unknown => Fingerprinted.is(stored) ? Fingerprinted.contentsOf(stored) : stored

/** JavaScript engines concatenate strings without copying them, as long as nothing compares the result. */
const appendedCompactly = (stored: unknown, suffix: string): Fingerprinted<string> => {
  const text = textOf(valueOf(stored))
  const fingerprint = Fingerprinted.is(stored) ? stored.fingerprint : ofText(text)
  return new Fingerprinted(withText(fingerprint, "" + suffix), text + suffix)
}

/** @param appended - the stored form of a value after an append. */
const storeOver = (
  initial: KeyValueState,
  absent: unknown,
  appended: (stored: unknown, suffix: string) => unknown,
): SequentialObject<KeyValueState, KeyValueOperation, KeyValueResult> => {
  const storedIn = (state: KeyValueState, key: string): unknown => Object.hasOwn(state, key) ? state[key] : absent
  const valueIn = (state: KeyValueState, key: string): unknown => valueOf(storedIn(state, key))
  const object: SequentialObject<KeyValueState, KeyValueOperation, KeyValueResult> = {
    initial,
    part: ({ key }) => key,
    isQuery: ({ _tag }) => _tag === "Get",
    overwrites: ({ _tag }) => _tag === "Put" || _tag === "Delete",
    isTooLate: (state, { key }, result) =>
      result?._tag === "GetOk" &&
      !textOf(result.value).startsWith(textOf(valueIn(state, key))),
    apply: keyed<KeyValueState, KeyValueOperation, KeyValueResult>(({ key }) => String(key), (state, operation) => {
      const { key } = operation
      switch (operation._tag) {
        case "Get":
          return [state, { _tag: "GetOk", value: valueIn(state, key) }]
        case "Put":
          return [{ ...state, [key]: operation.value }, { _tag: "PutOk" }]
        case "Append":
          return [{ ...state, [key]: appended(storedIn(state, key), operation.value) }, { _tag: "AppendOk" }]
        case "Delete": {
          const { [key]: _, ...others } = state
          return [others, { _tag: "DeleteOk" }]
        }
      }
    }),
  }
  withOperationSchemas({ operations: KeyValueOperation.cases, results: KeyValueResult.cases }, object)
  return withRegisters({
    keys: ["key"],
    read: "Get",
    write: "Put",
    append: "Append",
    clear: { tag: "Delete", value: absent },
    initial: ({ key }: KeyValueOperation) => valueIn(initial, key),
  }, object)
}

/**
 * The specification of a key-value store with get, put, append and delete. Each operation touches one key, so each
 * key's history is checked separately.
 *
 * @param initial - the initial contents.
 * @param absent - the result for a missing key; `null` by default. Some stores return an empty string.
 *
 * @example
 * ```ts
 * import { keyValueStore } from "touchstone/oracle"
 *
 * const { apply } = keyValueStore()
 * apply({ x: "a" }, { _tag: "Append", key: "x", value: "b" }) // => [{ x: "ab" }, { _tag: "AppendOk" }]
 * apply({}, { _tag: "Get", key: "x" })[1] // => { _tag: "GetOk", value: null }
 * ```
 *
 * @category Data types
 */
export const keyValueStore = (
  initial: KeyValueState = {},
  absent: unknown = null,
): SequentialObject<KeyValueState, KeyValueOperation, KeyValueResult> =>
  withCompactForm(
    () => storeOver(initial, absent, appendedCompactly),
    storeOver(initial, absent, (stored, suffix) => textOf(stored) + suffix),
  )
