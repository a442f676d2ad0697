/**
 * The journal of a process: group commit. The changes of a batch of steps are written in one transaction, before any of
 * their effects is visible.
 *
 * @module
 */
import { Effect, Metric } from "effect"
import { needing } from "../../model/awaitable.ts"
import { type Changes, Store, type StoreFailed } from "../ports.ts"
import { newRun, REMEDY, type Stamp } from "./incarnation.ts"
import { type StoredEntries, StoreMismatch } from "./log.ts"

/**
 * One step of a process, in the format that trace validation reads.
 *
 * @category Nodes
 */
export interface RecordedEvent {
  readonly action: string
  readonly parameters: { readonly [name: string]: unknown }
  readonly state?: { readonly [name: string]: unknown }
  readonly sends?: ReadonlyArray<string>
  readonly receives?: ReadonlyArray<string>
  /** The time on the process's clock, if the system has one. */
  readonly ticks?: number
  /** Whether the message had been deferred. */
  readonly waited?: boolean
  /** The wall-clock time in milliseconds since 1970. Validation ignores it. */
  readonly time: number
}

/**
 * The version of the stored format. Version 1 stored each instance as one entry. Version 2 did not record which optional
 * fields are present, and stored only JSON. An instance is migrated with its next write. Version 3 stored all deferred
 * messages in one entry, which is migrated on start.
 */
const FORMAT = 4

const steps = Metric.counter("touchstone_steps", { description: "Steps of processes", incremental: true })
const forced = Metric.counter("touchstone_forced_writes", {
  description: "Writes that waited for the disk",
  incremental: true,
})

/**
 * The records with one text per name: instances that have `ended`, with their outcomes, or were `lost` with an earlier
 * log and have not restarted yet; locks that are `held`; per peer, the last message `taken` and `stamp` seen.
 */
type Note = "ended" | "lost" | "held" | "taken" | "stamp"
type Kind = Note | "state" | "trace"

const IDENTITY = "identity"

/** The record that marks a log whose process has assumed a loss from its first start: see {@link Tolerance}. */
const ASSUMES_LOSS = "assumes-loss"

/** The identity record of a store. Stores of releases up to 0.3.0 have no such record, and get one. */
interface Identity extends Pick<Stamp, "log" | "replaces" | "writes"> {
  /** Why a peer has rejected this log. It is remembered, since that peer may be down at the next start. */
  readonly rejected?: string
}

const identityOf = ({ log, replaces, writes }: Stamp, rejected?: string): string =>
  JSON.stringify({ log, replaces, writes, ...rejected !== undefined && { rejected } } satisfies Identity)

const keyOf = (kind: Kind, name: string): string => `${kind}/${encodeURIComponent(name)}`

/** Encodes sets and maps as arrays, bigints as strings, and bytes in base 64, as traces have them. */
const toJson = (_: string, value: unknown): unknown => {
  if (value instanceof Set || value instanceof Map) return [...value]
  if (value instanceof Uint8Array) return Buffer.from(value).toString("base64")
  return typeof value === "bigint" ? String(value) : value
}

/**
 * Reads the recorded trace of an instance from a process's store. The process need not be running.
 *
 * @category Storage
 *
 * @example
 * ```ts
 * import { inMemoryStore, recordedTrace } from "touchstone/runtime"
 * import { Effect } from "effect"
 *
 * Effect.runSync(Effect.provide(recordedTrace("t1"), inMemoryStore())) // => []
 * ```
 */
export const recordedTrace = (
  instance: string = "main",
): Effect.Effect<ReadonlyArray<RecordedEvent>, StoreFailed, Store> =>
  Effect.map(
    Store.use(({ read }) =>
      String(instance).isWellFormed() ? read(`${keyOf("trace", instance)}/`) : Effect.succeed([])
    ),
    (lines) => lines.map(([, text]) => JSON.parse(text)),
  ).pipe(needing("recordedTrace", ["Store"]))

/** Buffers the changes of steps, and the effects that wait until they are durable. */
export class Journal {
  /** If the log replaces a lost one, or is assumed to: since when, in microseconds. */
  readonly replacedAt: number | undefined
  readonly #process: string
  readonly #store: Store["Service"]
  #stamp: Stamp
  #changes = new Map<string, string | null>()
  /** Changes that are not worth a write of their own. */
  readonly #lazy = new Map<string, string>()
  #isForced = false
  #steps = 0
  #recorded = 0
  #afterwards: Array<Effect.Effect<unknown>> = []

  constructor(process: string, stamp: Stamp, store: Store["Service"], assumesLoss: boolean) {
    this.replacedAt = stamp.replaces || assumesLoss ? stamp.log : undefined
    this.#process = process
    this.#stamp = stamp
    this.#store = store
  }

  /** The stamp for frames. It counts only writes that are on the disk. */
  get stamp(): Stamp {
    return this.#stamp
  }

  /** Whether the next commit waits for an fsync. */
  get isForced(): boolean {
    return this.#isForced
  }

  /** Buffers the write of a record, or with `null` its deletion. */
  put(kind: Note, name: string, text: string | null): void {
    this.#lazy.delete(keyOf(kind, name))
    this.#changes.set(keyOf(kind, name), text)
  }

  /** Buffers a record for the next write, without causing one. */
  putLazily(kind: Note, name: string, text: string): void {
    this.#lazy.set(keyOf(kind, name), text)
  }

  /** Continues as a new log that takes the place of every earlier one. The next write is forced. */
  replace(): void {
    const run = newRun()
    this.#stamp = { ...this.#stamp, log: run, run, replaces: true }
    this.#isForced = true
  }

  /** Records that a peer has rejected this log, so that the process does not start with it again. */
  reject(reason: string): Effect.Effect<void, StoreFailed> {
    return this.#store.write(new Map([[IDENTITY, identityOf(this.#stamp, reason)]]), true)
  }

  /**
   * Buffers changed {@link StoredEntries} of an instance. If `isForced`, the batch is fsynced before its effects run.
   */
  putEntries(instance: string, changes: ReadonlyMap<string, string | null>, isForced: boolean): void {
    const key = keyOf("state", instance)
    for (const [place, text] of changes) this.#changes.set(place === "" ? key : `${key}/${place}`, text)
    this.#isForced ||= isForced
  }

  /** Counts a step, for metrics. */
  count(): void {
    this.#steps++
  }

  /** Adds an event to the trace of an instance. */
  record(instance: string, event: RecordedEvent): void {
    const place = [this.#stamp.epoch, this.#recorded++].map((number) => String(number).padStart(12, "0"))
    this.#changes.set(`${keyOf("trace", instance)}/${place.join(".")}`, JSON.stringify(event, toJson))
  }

  /** Removes the trace of an instance that has ended. */
  forget(instance: string): Effect.Effect<void, StoreFailed> {
    return Effect.flatMap(
      this.#store.read(`${keyOf("trace", instance)}/`),
      (lines) =>
        lines.length === 0 ? Effect.void : this.#store.write(new Map(lines.map(([key]) => [key, null])), false),
    )
  }

  /** Queues an effect to run, in order, once the buffered changes are durable. */
  afterwards(effect: Effect.Effect<unknown>): void {
    this.#afterwards.push(effect)
  }

  /**
   * Writes the buffered changes, and then runs the queued effects.
   *
   * @param written - called as soon as the write has succeeded, before any effect.
   */
  readonly commit = (written: () => void): Effect.Effect<void, StoreFailed> =>
    Effect.suspend(() => {
      const [changes, isForced, count, afterwards] = [this.#changes, this.#isForced, this.#steps, this.#afterwards]
      this.#changes = new Map()
      this.#isForced = false
      this.#steps = 0
      this.#afterwards = []
      const stamp = isForced ? { ...this.#stamp, writes: this.#stamp.writes + 1 } : this.#stamp
      if (isForced) changes.set(IDENTITY, identityOf(stamp))
      if (changes.size > 0) {
        for (const [key, text] of this.#lazy) changes.set(key, text)
        this.#lazy.clear()
      }
      const publish = Effect.sync(() => {
        this.#stamp = stamp
        written()
      })
      const write = changes.size === 0
        ? Effect.void
        : Effect.withSpan(this.#store.write(changes, isForced), "touchstone.write", {
          attributes: { process: this.#process, steps: count, forced: isForced },
          captureStackTrace: false,
        })
      const measure = Effect.andThen(Metric.update(steps, count), Metric.update(forced, Number(isForced)))
      return Effect.andThen(
        Effect.andThen(Effect.andThen(write, publish), measure),
        Effect.forEach(afterwards, (effect) => effect, { discard: true }),
      )
    })
}

/** Which losses of its log a process survives. */
export interface Tolerance {
  /** A new, empty log may take the place of an earlier one. */
  readonly mayBeReplaced: boolean
  /** Any log will do: the process persists no field. */
  readonly isStateless: boolean
  /** It is stateless, but must know which instances have run. Its peers report a lost log, and name them. */
  readonly recoversFromPeers: boolean
  /** It assumes that every instance has crashed that begins within this many ticks of its start. */
  readonly recoveryTicks: number
  /** The operator has accepted whatever was lost. */
  readonly acceptsLoss: boolean
  /** A new log counts as the replacement of a lost one, since the peers that would know may be down. */
  readonly assumesLoss: boolean
}

/** The stored entries of every instance. */
export const storedInstances: Effect.Effect<ReadonlyMap<string, StoredEntries>, StoreFailed, Store> = Effect.map(
  Store.use(({ read }) => read("state/")),
  (all) => {
    const instances = new Map<string, Map<string, string>>()
    for (const [key, text] of all) {
      const [, name = "", ...place] = key.split("/")
      const instance = decodeURIComponent(name)
      const entries = instances.get(instance) ?? new Map()
      instances.set(instance, entries.set(place.join("/"), text))
    }
    return instances
  },
)

/** All records of a kind, by name. */
export const notesOf = (
  kind: Note,
): Effect.Effect<ReadonlyArray<readonly [name: string, text: string]>, StoreFailed, Store> =>
  Effect.map(
    Store.use(({ read }) => read(`${kind}/`)),
    (all) => all.map(([key, text]) => [decodeURIComponent(key.slice(kind.length + 1)), text] as const),
  )

/** The owner of a store, and how often that process has started on it. */
interface Header {
  readonly system: string
  readonly process: string
  readonly epoch: number
}

/** Reads the header of a store, which must be empty or belong to this process. */
export const readHeader = Effect.fnUntraced(function*(system: string, process: string) {
  const store = yield* Store
  const own = JSON.stringify({ format: FORMAT, system, process })
  const [[, text] = []] = yield* store.read("node")
  const { epoch = 0, ...owner } = JSON.parse(text ?? own) as { readonly epoch?: number; readonly format: number }
  if (JSON.stringify({ ...owner, format: [1, 2, 3].includes(owner.format) ? FORMAT : owner.format }) !== own) {
    return yield* new StoreMismatch({ reason: `belongs to ${JSON.stringify(owner)}, not to ${own}` })
  }
  return { system, process, epoch } satisfies Header
})

/**
 * Opens the journal of a process, and starts another epoch.
 *
 * @param objection - why a peer rejects the stamp with which the process is about to run, if one does.
 * @param parameters - the record of its safety parameters, which must be durable before its first step.
 */
export const openJournal = Effect.fnUntraced(function*(
  { epoch, process, system }: Header,
  { acceptsLoss, assumesLoss, isStateless, mayBeReplaced, recoversFromPeers }: Tolerance,
  objection: (stamp: Stamp) => Effect.Effect<string | undefined>,
  parameters: Changes,
) {
  const store = yield* Store
  const run = newRun()
  const [[, stored] = []] = yield* store.read(IDENTITY)
  const { log, rejected, replaces, writes }: Identity = stored === undefined
    ? { log: run, replaces: mayBeReplaced || (isStateless && !recoversFromPeers), writes: 0 }
    : JSON.parse(stored)
  let stamp: Stamp = { log, replaces, epoch: epoch + 1, run, base: writes, writes }
  // Nothing is written before the peers have answered: a rejected start leaves the store as it was.
  const loss = acceptsLoss ? undefined : rejected ?? (yield* objection(stamp))
  if (acceptsLoss || (isStateless && loss !== undefined)) stamp = { ...stamp, log: run, replaces: true }
  else if (loss !== undefined) return yield* new StoreMismatch({ reason: `of ${process} ${loss}; ${REMEDY}` })

  const node = JSON.stringify({ format: FORMAT, system, process, epoch: stamp.epoch })
  const records = new Map([["node", node], [IDENTITY, identityOf(stamp)], ...parameters])
  const isMarked = epoch === 0 ? assumesLoss : (yield* store.read(ASSUMES_LOSS)).length > 0
  yield* store.write(isMarked ? records.set(ASSUMES_LOSS, "true") : records, true)
  return new Journal(process, stamp, store, isMarked)
})
