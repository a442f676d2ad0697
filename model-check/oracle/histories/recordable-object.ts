/**
 * The built-in specifications that history files can be checked against, by name.
 *
 * @module
 */
import { Data, Schema } from "effect"
import { atomicCommit, AtomicCommitOperation, AtomicCommitResult } from "../../../src/history/objects/atomic-commit.ts"
import { backendPool, BackendPoolOperation, BackendPoolResult } from "../../../src/history/objects/backend-pool.ts"
import { bank, BankOperation, BankResult } from "../../../src/history/objects/bank.ts"
import {
  CompareAndSetOperation,
  compareAndSetRegister,
  CompareAndSetResult,
} from "../../../src/history/objects/compare-and-set-register.ts"
import { consensus, ConsensusOperation, ConsensusResult } from "../../../src/history/objects/consensus.ts"
import {
  countingSemaphore,
  SemaphoreOperation,
  SemaphoreResult,
} from "../../../src/history/objects/counting-semaphore.ts"
import { fencedLock, FencedLockOperation, FencedLockResult } from "../../../src/history/objects/fenced-lock.ts"
import {
  fencedResource,
  FencedResourceOperation,
  FencedResourceResult,
} from "../../../src/history/objects/fenced-resource.ts"
import { growOnlySet, GrowOnlySetOperation, GrowOnlySetResult } from "../../../src/history/objects/grow-only-set.ts"
import { KeyValueOperation, KeyValueResult, keyValueStore } from "../../../src/history/objects/key-value-store.ts"
import { leased, LeaseOperation, LeaseResult } from "../../../src/history/objects/leased.ts"
import { appendLog, LogOperation, LogResult } from "../../../src/history/objects/log.ts"
import { mutex, MutexOperation, MutexResult } from "../../../src/history/objects/mutex.ts"
import { queue, QueueOperation, QueueResult } from "../../../src/history/objects/queue.ts"
import { setOfValues, SetOperation, SetResult } from "../../../src/history/objects/set-of-values.ts"
import { CounterOperation, CounterResult, sharedCounter } from "../../../src/history/objects/shared-counter.ts"
import {
  type NondeterministicObject,
  Read,
  ReadOk,
  register,
  type SequentialObject,
  TIME_UNITS,
  Write,
  WriteOk,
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

const recordable = <Settings>(
  operations: Cases,
  results: Cases,
  settings: Schema.Codec<Settings, unknown> & { readonly fields: object },
  make: (settings: Settings) => ReturnType<RecordableObject["make"]>,
): RecordableObject => {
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
  register: recordable(
    { Read, Write },
    { ReadOk, WriteOk },
    initialValue,
    ({ initial = null }) => register(initial),
  ),
  "compare-and-set-register": recordable(
    CompareAndSetOperation.cases,
    CompareAndSetResult.cases,
    initialValue,
    ({ initial = null }) => compareAndSetRegister(initial),
  ),
  "key-value-store": recordable(
    KeyValueOperation.cases,
    KeyValueResult.cases,
    Schema.Struct({
      initial: Schema.optionalKey(Schema.Record(Schema.String, Schema.Unknown)),
      absent: Schema.optionalKey(Schema.Unknown),
    }),
    ({ absent, initial }) => keyValueStore(initial, absent),
  ),
  counter: recordable(
    CounterOperation.cases,
    CounterResult.cases,
    Schema.Struct({ initial: Schema.optionalKey(Schema.Number) }),
    ({ initial }) => sharedCounter(initial),
  ),
  queue: recordable(QueueOperation.cases, QueueResult.cases, none, () => queue()),
  set: recordable(SetOperation.cases, SetResult.cases, none, () => setOfValues()),
  "grow-only-set": recordable(GrowOnlySetOperation.cases, GrowOnlySetResult.cases, none, () => growOnlySet()),
  log: recordable(LogOperation.cases, LogResult.cases, none, () => appendLog()),
  bank: recordable(
    BankOperation.cases,
    BankResult.cases,
    Schema.Struct({ initial: Schema.Record(Schema.String, Schema.Number) }),
    ({ initial }) => bank(initial),
  ),
  mutex: recordable(
    MutexOperation.cases,
    MutexResult.cases,
    Schema.Struct(reentrance),
    (settings) => mutex(settings),
  ),
  "leased-mutex": recordable(
    { ...MutexOperation.cases, ...LeaseOperation.cases },
    { ...MutexResult.cases, ...LeaseResult.cases },
    Schema.Struct({ ...reentrance, ...lease }),
    ({ reentrant = false, ...lease }) => leased(mutex({ reentrant }), lease),
  ),
  semaphore: recordable(
    SemaphoreOperation.cases,
    SemaphoreResult.cases,
    Schema.Struct({ permits: Schema.Int }),
    ({ permits }) => countingSemaphore(permits),
  ),
  "fenced-lock": recordable(
    FencedLockOperation.cases,
    FencedLockResult.cases,
    Schema.Struct(firstToken),
    ({ token }) => fencedLock(token),
  ),
  "leased-fenced-lock": recordable(
    { ...FencedLockOperation.cases, ...LeaseOperation.cases },
    { ...FencedLockResult.cases, ...LeaseResult.cases },
    Schema.Struct({ ...firstToken, ...lease }),
    ({ token, ...lease }) => leased(fencedLock(token), lease),
  ),
  "fenced-resource": recordable(
    FencedResourceOperation.cases,
    FencedResourceResult.cases,
    none,
    () => fencedResource(),
  ),
  "atomic-commit": recordable(
    AtomicCommitOperation.cases,
    AtomicCommitResult.cases,
    Schema.Struct({ participants: Schema.Array(Schema.String) }),
    ({ participants }) => atomicCommit(participants),
  ),
  consensus: recordable(ConsensusOperation.cases, ConsensusResult.cases, none, () => consensus()),
  "backend-pool": recordable(
    BackendPoolOperation.cases,
    BackendPoolResult.cases,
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
