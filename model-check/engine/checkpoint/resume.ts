/**
 * Resuming from a checkpoint.
 *
 * The search starts as usual, with the initial states. Before it expands them, it loads all parts of the checkpoint, as
 * if one thread had found every state. Other threads may join later, so the number of threads may differ between runs.
 *
 * @module
 */
import { FRESH } from "../abi.ts"
import type { Found } from "../check/checks.ts"
import type { Exploration } from "../explore/exploration.ts"
import { LimitReached } from "../memory.ts"
import { OutsideDomain } from "../state/layout.ts"
import { allocateBatch, type Batch, FULL } from "../state/visited-set.ts"
import { AUDITED_PAGES, RESUME_BATCH } from "../thresholds.ts"
import type { LevelFrontier } from "../transfer/level-frontier.ts"
import { mergeCounts } from "../transfer/partial-report.ts"
import { REMOTE_BASE } from "../transfer/partitioned-trace-store.ts"
import { nameOf } from "../transfer/portable-trace.ts"
import { instanceCodecOf, revived } from "../transfer/portable.ts"
import type { StateNumbering } from "../transfer/state-transfer.ts"
import type { CheckpointedSearch, CheckpointWriter } from "./checkpoint-writer.ts"
import { behavesDifferently, differentSearch, type Part, RECORD, Stored } from "./checkpoint.ts"

/** Gives consecutive IDs to the states of all threads in a checkpoint, thread by thread. */
const numbering = (parts: ReadonlyArray<Part>): StateNumbering => {
  const first = new Map<number, number>()
  let count = 0
  for (const { header, thread } of parts) {
    first.set(thread, count)
    count += header.states
  }
  const originsByThread = new Map(parts.map(({ header, thread }) => [thread, header.far]))
  return (thread, state) => {
    while (state >= REMOTE_BASE) {
      const origins = originsByThread.get(thread) as ReadonlyArray<number>
      const at = 2 * (state - REMOTE_BASE)
      ;[thread, state] = [origins[at], origins[at + 1]]
    }
    return (first.get(thread) as number) + state
  }
}

/** Loads the parts of a checkpoint into a search. */
class Resumption {
  /** For each action instance: the first state that the search discovered through that instance, if any. */
  readonly firstUses: Array<number> = []
  readonly #search: CheckpointedSearch
  readonly #writer: CheckpointWriter
  readonly #parts: ReadonlyArray<Part>
  readonly #numbered: StateNumbering

  constructor(
    parts: ReadonlyArray<Part>,
    search: CheckpointedSearch,
    writer: CheckpointWriter,
    numbered: StateNumbering,
  ) {
    this.#parts = parts
    this.#search = search
    this.#writer = writer
    this.#numbered = numbered
  }

  *all(): Generator<Batch> {
    const { exploration, frontier } = this.#search
    const { checks: { found }, calls, transitions: { layout } } = exploration
    // The cache must not take the action instances of stored elements for those that the model started with.
    calls.inherited = 1
    // Register the elements of sets and bags first. New elements create action instances, to which the stored steps
    // refer.
    for (const { header } of this.#parts) {
      for (const [slot, element] of header.elements) {
        layout.element(slot, revived(element, layout.slots[slot]))
      }
    }
    layout.settle()
    const known = instanceCodecOf(layout.slots)
    const instances = this.#parts.map((part) => this.#instancesOf(part))
    for (const [at, part] of this.#parts.entries()) yield* this.#loadStates(part, instances[at])
    frontier.clear()
    for (const part of this.#parts) {
      let { unfinished = 0 } = part.header
      for (const transfer of part.waiting()) {
        calls.inherited += transfer.records.length / transfer.stride
        frontier.refill(transfer, this.#numbered, unfinished-- > 0 ? "now" : "next")
      }
    }
    exploration.counts.distinct = exploration.counts.generated = 0
    found.clear()
    this.#parts.forEach(({ header, thread }, at) => {
      // Match the actions by name, because the version that wrote the checkpoint may have listed them in another order.
      const coverage = exploration.transitions.actions.map((action) =>
        header.counts.coverage.find(({ name }) => name === action) ?? { name: action, enabled: 0, fresh: 0 }
      )
      mergeCounts(exploration, { ...header.counts, coverage })
      calls.userCalls += header.counts.userCalls
      for (const [property, { instance, parameters, state, ...same }] of header.found) {
        this.#addFinding(property, {
          ...same,
          parameters: revived(parameters, known) as Found["parameters"],
          state: this.#numbered(thread, state),
          instance: instance < 0 ? instance : instances[at]?.[instance],
        })
      }
    })
  }

  /** Maps the ID of each action instance in a checkpoint file to the instance's ID in this search. */
  #instancesOf({ header }: Part): Int32Array {
    const { exploration } = this.#search
    const numbers = new Map(exploration.transitions.instances.map((_, number) => [nameOf(exploration, number), number]))
    return Int32Array.from(
      header.instances,
      ([name, action]) => numbers.get(name) ?? this.#reject(`the action ${action} has different arguments`),
    )
  }

  /**
   * Loads the states from one thread's part of the checkpoint. Before the first part is loaded, the visited set must
   * contain exactly the initial states.
   */
  *#loadStates(part: Part, instances: Int32Array): Generator<Batch> {
    const { traces } = this.#search
    const initial = part.thread === 0 ? traces.count : 0
    const batch = allocateBatch(RESUME_BATCH)
    if (part.header.states < initial) this.#reject("the initial states have changed")
    let state = 0
    for (const records of part.states()) {
      for (let from = 0; from < records.length; from += RECORD * RESUME_BATCH) {
        batch.count = Math.min(RESUME_BATCH, (records.length - from) / RECORD)
        for (let index = 0; index < batch.count; index++) {
          batch.lo[index] = records[from + RECORD * index + Stored.lo]
          batch.hi[index] = records[from + RECORD * index + Stored.hi]
        }
        yield batch
        this.#writer.buffer(batch)
        for (let index = 0; index < batch.count; index++, state++) {
          if (batch.found[index] === FULL) throw new LimitReached()
          const parent = records[from + RECORD * index + Stored.parent]
          const isInitial = state < initial
          if ((batch.found[index] === FRESH) === isInitial || parent < 0 !== isInitial) {
            this.#reject("the initial states have changed")
          }
          if (isInitial) continue
          const instance = instances[records[from + RECORD * index + Stored.instance]]
          this.firstUses[instance] ??= traces.count
          traces.push(this.#numbered(part.thread, parent), instance)
        }
        this.#writer.flush(traces)
      }
    }
  }

  /** Records a finding, unless the property already has one that is at least as short. */
  #addFinding(property: string, one: Found): void {
    const { exploration: { checks: { found } }, traces } = this.#search
    const lengthOf = ({ instance, state }: Found) => traces.path(state).instances.length + (instance < 0 ? 0 : 1)
    const known = found.get(property)
    if (known === undefined || lengthOf(one) < lengthOf(known)) found.set(property, one)
  }

  #reject(reason: string): never {
    throw differentSearch(this.#writer.folder, reason)
  }
}

/**
 * Loads a checkpoint into a search that has visited its initial states.
 *
 * @returns a generator of batches of states. The caller must insert each batch into the visited set before it takes the
 * next. The generator returns the first state that each action instance led to.
 * @throws CheckpointFailed if the checkpoint is damaged or belongs to another model; a ModelError; LimitReached.
 */
export function* resume(
  parts: ReadonlyArray<Part>,
  search: CheckpointedSearch,
  writer: CheckpointWriter,
  numbered = numbering(parts),
): Generator<Batch, ReadonlyArray<number>> {
  try {
    const resumption = new Resumption(parts, search, writer, numbered)
    yield* resumption.all()
    return Object.values(resumption.firstUses)
  } catch (error) {
    throw error instanceof OutsideDomain
      ? differentSearch(writer.folder, `${error.slot.name}: ${error.message}`)
      : error
  }
}

/** The ID of a frontier state, and the two halves of its fingerprint. */
export interface FrontierState {
  readonly state: number
  readonly lo: number
  readonly hi: number
}

/** A sample of a frontier: the first, middle and last states of evenly spaced pages. */
export const samplesOf = ({ coming, stride, waiting }: LevelFrontier): ReadonlyArray<FrontierState> => {
  const pages = [...waiting, ...coming]
  return pages.filter((_, page) => page % Math.ceil(pages.length / AUDITED_PAGES) === 0).flatMap(({ count, words }) =>
    [0, count >> 1, count - 1].map((record) => {
      const [lo = 0, hi = 0, state = 0] = words.subarray(record * stride)
      return { state, lo, hi }
    })
  )
}

/**
 * Checks that the stored path to a frontier state still leads to that state. `audit.ts` checks the journalled states,
 * but not the copies that are stored with the frontier.
 *
 * @param path - the path to a state; `undefined` if one of its steps no longer exists.
 * @throws CheckpointFailed if the path leads elsewhere.
 */
export const verifyPath = (
  exploration: Exploration,
  writer: CheckpointWriter,
  { hi, lo }: FrontierState,
  path: { readonly initial: number; readonly instances: ReadonlyArray<number> } | undefined,
): void => {
  const fingerprint = new Int32Array(2)
  if (path !== undefined) {
    exploration.transitions.layout.fingerprint(exploration.initial.after(path.initial, path.instances), 0, fingerprint)
  }
  if (path === undefined || fingerprint[0] !== lo || fingerprint[1] !== hi) {
    throw behavesDifferently(writer.folder, "a stored path leads elsewhere")
  }
}
