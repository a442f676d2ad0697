/**
 * The built-in specifications that history files can be checked against, by name.
 *
 * @module
 */
import { Data, Schema } from "effect"
import { atLeastOnceQueue } from "../../../src/history/objects/at-least-once-queue.ts"
import { atomicCommit } from "../../../src/history/objects/atomic-commit.ts"
import { backendPool } from "../../../src/history/objects/backend-pool.ts"
import { bank } from "../../../src/history/objects/bank.ts"
import { compareAndSetRegister } from "../../../src/history/objects/compare-and-set-register.ts"
import { consensus } from "../../../src/history/objects/consensus.ts"
import { countingSemaphore } from "../../../src/history/objects/counting-semaphore.ts"
import { fencedLock } from "../../../src/history/objects/fenced-lock.ts"
import { fencedResource } from "../../../src/history/objects/fenced-resource.ts"
import { growOnlySet } from "../../../src/history/objects/grow-only-set.ts"
import { idGenerator } from "../../../src/history/objects/id-generator.ts"
import { keyValueStore } from "../../../src/history/objects/key-value-store.ts"
import { leased } from "../../../src/history/objects/leased.ts"
import { appendLog } from "../../../src/history/objects/log.ts"
import { mutex } from "../../../src/history/objects/mutex.ts"
import { queue } from "../../../src/history/objects/queue.ts"
import { setOfValues } from "../../../src/history/objects/set-of-values.ts"
import { sharedCounter } from "../../../src/history/objects/shared-counter.ts"
import { operationSchemasOf } from "../../../src/history/operation-schemas.ts"
import {
  type NondeterministicObject,
  register,
  type SequentialObject,
  TIME_UNITS,
} from "../../../src/history/sequential-object.ts"

/** Schemas by `_tag`. */
type Cases = { readonly [tag: string]: Schema.Codec<unknown, unknown> }

/**
 * A setting of a built-in specification is unknown, or has an invalid value.
 *
 * @category Errors
 */
export class InvalidSetting extends Data.TaggedError("InvalidSetting")<{ readonly reason: string }> {
  override get message(): string {
    return this.reason
  }
}

/**
 * A specification whose histories can be read from a file.
 *
 * @category Reading files
 */
export interface RecordableObject {
  readonly operations: Cases
  readonly results: Cases
  /**
   * Creates the specification from its settings.
   *
   * @throws {@link InvalidSetting}
   */
  readonly make: (
    settings: { readonly [name: string]: unknown },
  ) => SequentialObject<any, any, any> | NondeterministicObject<any, any, any>
}

/** @param example - valid settings. The operations and results that an object declares do not depend on them. */
const recordable = <Settings>(
  settings: Schema.Codec<Settings, unknown> & { readonly fields: object },
  make: (settings: Settings) => ReturnType<RecordableObject["make"]>,
  example = {} as NoInfer<Settings>,
): RecordableObject => {
  const { operations, results } = operationSchemasOf(make(example)) as unknown as RecordableObject
  const known = Object.keys(settings.fields)
  const decode = Schema.decodeUnknownSync(settings)
  return {
    operations,
    results,
    make: (given) => {
      const unknown = Object.keys(given).find((name) => !known.includes(name))
      if (unknown !== undefined) {
        throw new InvalidSetting({
          reason: `unknown setting ${unknown}; expected one of: ${known.join(", ") || "none"}`,
        })
      }
      try {
        return make(decode(given))
      } catch (error) {
        if (!Schema.isSchemaError(error)) throw error
        throw new InvalidSetting({ reason: error.message.replaceAll(/\s+/g, " ") })
      }
    },
  }
}

const initialValue = Schema.Struct({ initial: Schema.optionalKey(Schema.Unknown) })
const none = Schema.Struct({})
const reentrance = { reentrant: Schema.optionalKey(Schema.Boolean) }
const firstToken = { token: Schema.optionalKey(Schema.Int) }
const lease = { milliseconds: Schema.Number, unit: Schema.optionalKey(Schema.Literals(TIME_UNITS)) }

/**
 * The built-in specifications, by the names that `touchstone judge --as` and {@link HistoryReader} accept.
 *
 * @category Reading files
 */
export const recordableObjects = {
  register: recordable(initialValue, ({ initial = null }) => register(initial)),
  "compare-and-set-register": recordable(initialValue, ({ initial = null }) => compareAndSetRegister(initial)),
  "key-value-store": recordable(
    Schema.Struct({
      initial: Schema.optionalKey(Schema.Record(Schema.String, Schema.Unknown)),
      absent: Schema.optionalKey(Schema.Unknown),
    }),
    ({ absent, initial }) => keyValueStore(initial, absent),
  ),
  counter: recordable(
    Schema.Struct({ initial: Schema.optionalKey(Schema.Number) }),
    ({ initial }) => sharedCounter(initial),
  ),
  queue: recordable(none, queue),
  "at-least-once-queue": recordable(none, atLeastOnceQueue),
  "id-generator": recordable(none, idGenerator),
  set: recordable(none, setOfValues),
  "grow-only-set": recordable(none, growOnlySet),
  log: recordable(none, appendLog),
  bank: recordable(
    Schema.Struct({
      initial: Schema.Record(Schema.String, Schema.Number),
      overdrafts: Schema.optionalKey(Schema.Boolean),
    }),
    ({ initial, ...options }) => bank(initial, options),
    { initial: {} },
  ),
  mutex: recordable(Schema.Struct(reentrance), mutex),
  "leased-mutex": recordable(
    Schema.Struct({ ...reentrance, ...lease }),
    ({ reentrant = false, ...lease }) => leased(mutex({ reentrant }), lease),
    { milliseconds: 1 },
  ),
  semaphore: recordable(Schema.Struct({ permits: Schema.Int }), ({ permits }) => countingSemaphore(permits), {
    permits: 1,
  }),
  "fenced-lock": recordable(Schema.Struct(firstToken), ({ token }) => fencedLock(token)),
  "leased-fenced-lock": recordable(
    Schema.Struct({ ...firstToken, ...lease }),
    ({ token, ...lease }) => leased(fencedLock(token), lease),
    { milliseconds: 1 },
  ),
  "fenced-resource": recordable(none, fencedResource),
  "atomic-commit": recordable(
    Schema.Struct({ participants: Schema.Array(Schema.String) }),
    ({ participants }) => atomicCommit(participants),
    { participants: ["example"] },
  ),
  consensus: recordable(none, consensus),
  "backend-pool": recordable(
    Schema.Struct({ healthy: Schema.optionalKey(Schema.Array(Schema.String)) }),
    ({ healthy }) => backendPool(healthy),
  ),
} satisfies { readonly [name: string]: RecordableObject }

/**
 * The name of a built-in specification: a key of {@link recordableObjects}.
 *
 * @category Reading files
 */
export type RecordableName = keyof typeof recordableObjects

/** The name of a specification in a sentence: `an atomic-commit`. */
export const withArticle = (name: RecordableName): string => `${/^[aeiou]/.test(name) ? "an" : "a"} ${name}`
