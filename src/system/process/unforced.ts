/**
 * Unforced writes: log writes without fsync, which a crash may lose.
 *
 * A log is written to memory and reaches the disk later. *Forcing* a write waits until it and all earlier writes are on
 * disk. An unforced write reaches the disk with the next forced one, or in the background. After a crash, the log ends
 * somewhere between the last forced write and the last write. See Mohan, Lindsay and Obermarck, *Transaction Management
 * in the R\* Distributed Database Management System* (ACM TODS 11(4), 1986), section 1.
 *
 * A step that changes a `durable` field is forced; one that changes only `unforced` fields is not. All changes of a
 * step form one write. So a crash can lose a suffix of the steps since the last change of a durable field.
 *
 * @module
 */
import { Schema } from "effect"
import type { Update } from "../../model/actions/update.ts"
import { encoder } from "../../model/values/encoding.ts"
import { instancesOf } from "../../model/values/instance.ts"
import type { AnyProcess, Fields, LocalState } from "./process.ts"

/**
 * A write that was not fsynced, so a crash may lose it. `before` has the previous values of the unforced fields.
 *
 * @category Faults
 */
export interface Unforced<N extends string = string, F = { readonly [field: string]: unknown }> {
  readonly _tag: "Unforced"
  readonly process: N
  readonly before: F
}

/** The Schema of a process's unforced writes. */
export const unforcedOf = (process: string, { unforced }: AnyProcess): Schema.Top =>
  Schema.TaggedStruct("Unforced", { process: Schema.Literal(process), before: Schema.Struct(unforced) })

/** Whether a process has unforced fields. */
export const writesUnforced = ({ unforced }: AnyProcess): boolean => Object.keys(unforced).length > 0

const cache = new WeakMap<Fields, (state: LocalState) => string>()

/** The canonical text of some fields of a state. */
const textOf = (fields: Fields): (state: LocalState) => string => {
  const known = cache.get(fields)
  if (known !== undefined) return known
  const encoders = Object.entries(fields).map(([field, schema]) => [field, encoder(instancesOf(schema))] as const)
  const text = (state: LocalState) =>
    encoders.map(([field, encode]) => field in state ? encode(state[field]) : "-").join("")
  cache.set(fields, text)
  return text
}

/** The unforced fields that a state has. */
const pick = ({ unforced }: AnyProcess, state: LocalState) =>
  Object.fromEntries(Object.keys(unforced).filter((field) => field in state).map((field) => [field, state[field]]))

/** The state after the loss of a write. An optional field that the write added is absent again. */
export const rolledBack = ({ unforced }: AnyProcess, state: LocalState, before: LocalState): LocalState => ({
  ...Object.fromEntries(Object.entries(state).filter(([field]) => field in before || !(field in unforced))),
  ...before,
})

/**
 * Updates the set of writes that a crash may lose, for a new step of the process.
 *
 * @param earlier - the writes that a crash could lose before the step.
 * @param before - the state before the step.
 * @param after - the state after it.
 */
export const trackUnforcedWrites = (
  name: string,
  process: AnyProcess,
  earlier: ReadonlyArray<Unforced>,
  before: LocalState,
  after: LocalState,
): Update => {
  const [forced, unforced] = [textOf(process.durable), textOf(process.unforced)]
  if (forced(before) !== forced(after)) return { unforced: { remove: earlier } }
  const [was, is] = [unforced(before), unforced(after)]
  if (was === is) return {}
  // A rollback to the current value is unobservable, so drop such entries.
  const same = earlier.filter((write) => unforced(write.before) === is)
  return {
    unforced: { add: [{ _tag: "Unforced", process: name, before: pick(process, before) }], remove: same },
  }
}
