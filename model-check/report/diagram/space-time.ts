/**
 * The data of a space-time diagram: a lane per process, a row per step, and an arrow per message from its sending row
 * to its delivery row. After Lamport, *Time, Clocks, and the Ordering of Events in a Distributed System* (CACM 21(7),
 * 1978), except that time runs downwards.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState, Trace, TraceStep } from "../../../src/model/trace.ts"
import { partOf, withAffectedMessage } from "../../../src/system/part.ts"
import type { LaneStatus } from "../../suite-definition/narration.ts"
import { concreteTrace } from "../trace/concrete-trace.ts"
import { crashesIn, type End, eventOf, type Flight, flightsOf, inputOf, isAlive } from "../trace/flight.ts"
import { stepSentence } from "../trace/step-sentence.ts"
import { linesBelow, stateEntries } from "../trace/trace.ts"

/** A message in a diagram. */
export interface Message {
  /** The lanes of its sender and its receiver. */
  readonly from: number
  readonly to: number
  /**
   * The row in which it is sent. `endsAt` is the row in which it is delivered or lost, and is absent while it is in
   * flight.
   */
  readonly sentAt: number
  readonly endsAt?: number
  readonly how: "arrives" | "underway" | "lost"
  readonly label: string
}

/** A step. */
interface Row {
  /** The step as a sentence. */
  readonly says: string
  /** The step's changes, one line per variable, if they are shown. */
  readonly changes: ReadonlyArray<string>
  /** The lanes that the step affects. */
  readonly lanes: ReadonlyArray<number>
  readonly isFault: boolean
  /** The status of each lane after the step. */
  readonly looks: ReadonlyArray<LaneStatus>
}

/** The value of a cell from a given row on; empty if that part of the state does not exist. */
export interface CellValue {
  readonly row: number
  readonly value: string
}

/** The state as a table, with the successive values of each cell. */
interface StateTable {
  readonly columns: ReadonlyArray<string>
  readonly rows: ReadonlyArray<{ readonly name: string; readonly cells: ReadonlyArray<ReadonlyArray<CellValue>> }>
}

/** A trace as a space-time diagram, as plain data. A model without processes has no lanes. */
export interface SpaceTime {
  readonly lanes: ReadonlyArray<string>
  readonly rows: ReadonlyArray<Row>
  readonly messages: ReadonlyArray<Message>
  readonly state: StateTable
  /** For a lasso: the row that the last row returns to. */
  readonly loop?: number
}

/** A protocol-specific narration of traces. Omitted fields have generic defaults. */
export interface Narration {
  /** The sentence of a step. */
  readonly says?: (step: TraceStep, before: PlainState | undefined) => string | undefined
  /** The displayed status of a running process. */
  readonly look?: (state: PlainState, process: string) => LaneStatus
  /** The name of a message. */
  readonly label?: (message: Flight["envelope"]["message"]) => string
  /** The lanes from left to right. By default, they are ordered to minimise the length of arrows. */
  readonly lanes?: ReadonlyArray<string>
  /** The participants of a model without processes, each of which gets a lane. */
  readonly parties?: {
    readonly names: (initial: PlainState) => ReadonlyArray<string>
    readonly concerned: (step: TraceStep, before: PlainState | undefined) => ReadonlyArray<string>
  }
  /** The named rows of the state table, evaluated per process. By default, all variables are shown. */
  readonly state?: { readonly [row: string]: (state: PlainState, process: string) => string | ReadonlyArray<string> }
}

/** Above this number of processes, the lane order is not optimised and idle processes are omitted. */
const MAX_ARRANGED_LANES = 6

/** All permutations of the lanes, starting with the given order. */
const permutationsOf = (lanes: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> =>
  lanes.length === 0
    ? [[]]
    : lanes.flatMap((first) =>
      permutationsOf(lanes.filter((lane) => lane !== first)).map((others) => [first, ...others])
    )

/** Orders the lanes by brute force to minimise the total length of arrows. */
const arranged = (lanes: ReadonlyArray<string>, flights: ReadonlyArray<Flight>): ReadonlyArray<string> => {
  if (lanes.length > MAX_ARRANGED_LANES) return lanes
  const length = (order: ReadonlyArray<string>): number =>
    flights.reduce((sum, { envelope: { from, to } }) => sum + Math.abs(order.indexOf(from) - order.indexOf(to)), 0)
  const best = { order: lanes, length: length(lanes) }
  for (const order of permutationsOf(lanes)) {
    const other = length(order)
    if (other < best.length) Object.assign(best, { order, length: other })
  }
  return best.order
}

/** The processes that a step affects. For the initial state, those that send a message. */
export const affectedProcesses = (
  processes: ReadonlyArray<string>,
  flights: ReadonlyArray<Flight>,
  { steps }: Trace,
  at: number,
): ReadonlyArray<string> => {
  const [before, step] = [steps[at - 1]?.state, steps[at]]
  if (before === undefined) {
    return processes.filter((process) =>
      flights.some(({ envelope, sentAt }) => sentAt === 0 && envelope.from === process)
    )
  }
  const { channel, end, ends = [], envelope = channel, process, timer, write } = withAffectedMessage(before, step)
  const about = partOf(envelope ?? timer ?? end ?? write)
  const event = eventOf(step)
  // A loss affects no process; it is drawn as a cross at the end of the arrow.
  if (about?._tag === "Envelope") return event === "lose" || event === "loseUnsent" ? [] : [about.to]
  if (about?._tag === "Timer" || about?._tag === "Unforced") return [about.process]
  if (about?._tag === "Channel") return [about.from]
  if (typeof process === "string") return [process]
  if (Array.isArray(ends) && ends.length > 0) return ends as ReadonlyArray<string>
  const input = inputOf(processes, step)
  return input === undefined ? [] : [input.process]
}

/**
 * Rejoins flights that were split by renumbering. When a step renumbers counters, in-flight messages seem to vanish and
 * be sent again. A process that the step does not affect cannot have sent anything, so these are the same messages.
 */
const rejoinRenumbered = (
  flights: ReadonlyArray<Flight>,
  affected: ReadonlyArray<ReadonlyArray<string>>,
): ReadonlyArray<Flight> => {
  const isSame = ({ envelope: one }: Flight, { envelope: other }: Flight): boolean =>
    one.from === other.from && one.to === other.to && one.message._tag === other.message._tag
  const renumbered = new Map<Flight, Flight>()
  for (const flight of flights) {
    const gone = flight.ends.find(({ how }) => how === "gone")
    if (gone === undefined || affected[gone.at]?.includes(flight.envelope.from) !== false) continue
    const next = flights.find((other) =>
      other.sentAt === gone.at && isSame(flight, other) && ![...renumbered.values()].includes(other)
    )
    if (next !== undefined) renumbered.set(flight, next)
  }
  const endsOf = (flight: Flight): Flight["ends"] => {
    const next = renumbered.get(flight)
    return next === undefined ? flight.ends : [...flight.ends.filter(({ how }) => how !== "gone"), ...endsOf(next)]
  }
  const continued = new Set(renumbered.values())
  return flights.filter((flight) => !continued.has(flight)).map((flight) => ({ ...flight, ends: endsOf(flight) }))
}

const FAULTS = new Set(["crash", "stop", "wipe", "pause", "jump", "drift", "disconnect"])

const HOW: { readonly [how in End["how"]]: Message["how"] } = {
  arrives: "arrives",
  again: "arrives",
  duplicated: "arrives",
  lost: "lost",
  "never sent": "lost",
  gone: "lost",
}

/** Whether a process has crashed permanently, and so can receive no message. */
const hasStopped = ({ status }: PlainState, process: string): boolean =>
  (status as { readonly [process: string]: unknown } | undefined)?.[process] === "stopped"

/** The text of a cell of the state table. */
export const cellText = (value: string | ReadonlyArray<string>): string =>
  typeof value === "string" ? value : value.join(", ") || "empty"

/** Run-length encodes the values of a cell over the rows. */
const cellValuesOf = (values: ReadonlyArray<string>): ReadonlyArray<CellValue> =>
  values.flatMap((value, row) => row > 0 && values[row - 1] === value ? [] : [{ row, value }])

const stateOf = (
  model: AnyModel,
  { steps }: Trace,
  lanes: ReadonlyArray<string>,
  shown: Narration["state"],
): StateTable => {
  if (shown !== undefined) {
    const columns = lanes.length === 0 ? [""] : lanes
    return {
      columns,
      rows: Object.entries(shown).map(([name, show]) => ({
        name,
        cells: columns.map((lane) => cellValuesOf(steps.map(({ state }) => cellText(show(state, lane))))),
      })),
    }
  }
  const all = steps.map(({ state }) => new Map(stateEntries(model, state)))
  const names = [...new Set(all.flatMap((entries) => [...entries.keys()]))]
  return {
    columns: [""],
    rows: names.map((name) => ({ name, cells: [cellValuesOf(all.map((entries) => entries.get(name) ?? ""))] })),
  }
}

/**
 * Converts a trace to a space-time diagram.
 *
 * @param model - the model that the trace belongs to.
 */
export const spaceTimeOf = (model: AnyModel, found: Trace, narration: Narration = {}): SpaceTime => {
  const trace = concreteTrace(model, found)
  const { processes = [] } = model
  const { steps } = trace
  const flights = processes.length === 0 ? [] : flightsOf(model, trace)
  const { parties } = narration
  const affected = steps.map((step, at) =>
    parties?.concerned(step, steps[at - 1]?.state) ?? affectedProcesses(processes, flights, trace, at)
  )
  const busy = new Set([...affected.flat(), ...flights.flatMap(({ envelope: { from, to } }) => [from, to])])
  const lanes = narration.lanes ?? parties?.names(steps[0]?.state ?? {}) ??
    arranged(processes.length > MAX_ARRANGED_LANES ? processes.filter((name) => busy.has(name)) : processes, flights)
  const last = steps.at(-1)?.state ?? {}
  const { label = ({ _tag }) => _tag, look = () => "free", says } = narration

  const messages = rejoinRenumbered(flights, affected).flatMap(({ ends, envelope, sentAt }): ReadonlyArray<Message> => {
    const { from, message, to } = envelope
    if (![from, to].every((process) => lanes.includes(process))) return []
    const drawn = { from: lanes.indexOf(from), to: lanes.indexOf(to), sentAt, label: label(message) }
    if (ends.length > 0) return ends.map(({ at, how }) => ({ ...drawn, endsAt: at, how: HOW[how] }))
    return [{ ...drawn, how: hasStopped(last, to) ? "lost" : "underway" }]
  })
  return {
    lanes,
    messages,
    rows: steps.map((step, at) => {
      const before = steps[at - 1]?.state
      const words = stepSentence(model, before ?? step.state, step)
      return {
        says: says === undefined ? words : says(step, before) ?? `${words}.`,
        changes: says === undefined ? linesBelow(model, before, step) : [],
        lanes: (affected[at] ?? []).map((process) => lanes.indexOf(process)).filter((lane) => lane >= 0),
        isFault: crashesIn(step) || FAULTS.has(eventOf(step)),
        looks: lanes.map((process) => isAlive(step.state, process) ? look(step.state, process) : "down"),
      }
    }),
    state: stateOf(model, trace, lanes, narration.state),
    ...trace.loop !== undefined && { loop: trace.loop },
  }
}
