/**
 * The variables of the model that a system compiles into, and their initial values.
 *
 * @module
 */
import { Record, Schema } from "effect"
import { emptyHistory, type History } from "../../history/history.ts"
import type { SystemParts } from "../../model/model.ts"
import { distinctNames, invalid } from "../../model/validation/definition.ts"
import { range } from "../../model/variables/domain.ts"
import { bag, record, set, struct, type StructOf, type Variables } from "../../model/variables/variable.ts"
import type { Blueprint } from "../blueprint.ts"
import { Timer } from "../environment/clock.ts"
import { retainsDelivered, UNDELIVERED } from "../environment/delivery-tracking.ts"
import { inFlightSchema, posted, queued, queuedSchema } from "../environment/in-flight.ts"
import { Channel, channelName, type Envelope } from "../environment/network.ts"
import type { Budget } from "../faults/budget.ts"
import { type Status, STATUS_AFTER } from "../faults/fault.ts"
import { fieldsOf, type Reply } from "../process/process.ts"
import { unforcedOf, writesUnforced } from "../process/unforced.ts"
import { initialBudgets, perProcessBudgets } from "./budgets.ts"
import { effectsOf, extendHistory } from "./effects.ts"

/** The variables that are neither observed fields nor ghosts. */
const COMMON: ReadonlySet<string> = new Set([
  "state",
  "status",
  "network",
  "channels",
  "broken",
  "unforced",
  "timers",
  "replies",
  "history",
  "cut",
  "cutLinks",
  "clock",
  "offset",
  "left",
  "leftOf",
  UNDELIVERED,
])

/** The variables whose contents the runtime sends or stores. */
export const serialisation: NonNullable<SystemParts["serialisation"]> = {
  variables: new Set(["network", "channels", UNDELIVERED, "unforced"]),
  isCrash: (variable, value) => variable === "status" && value === STATUS_AFTER.crashRecovery,
}

/** The observed fields, as variables. */
const observedOf = ({ definition }: Blueprint): { readonly [field: string]: StructOf<Variables> } => {
  const { processes } = definition
  const fields = new Set(processes.flatMap(({ process }) => process.observed as ReadonlyArray<string>))
  return Object.fromEntries(
    Array.from(fields, (field) => [
      field,
      {
        ...struct(Object.fromEntries(
          processes.filter(({ process }) => (process.observed as ReadonlyArray<string>).includes(field))
            .map(({ name, process }) => [name, fieldsOf(process)[field]]),
        )),
        copyOf: { variable: "state", field },
      },
    ]),
  )
}

/** All channels between the processes. */
export const channelsOf = (names: ReadonlyArray<string>): ReadonlyArray<Channel> =>
  names.flatMap((from) => names.map((to): Channel => ({ _tag: "Channel", from, to })))

/** The domain of a remaining budget. For a budget of 0 or `unbounded`, it is a constant. */
const counter = (limit: Budget) => limit === "unbounded" ? Schema.Literal(limit) : Schema.Literals(range(0, limit))

const counters = (budgets: { readonly [name: string]: Budget }) => struct(Record.map(budgets, counter))

/** The variables of a system's model. Checkpoints refer to them by position, so their order must not change. */
export const variablesOf = (blueprint: Blueprint): Variables => {
  const { clock, definition: { ghosts = {}, network, processes, recording }, drifts, faults, names } = blueprint
  const messages = Schema.Union([...new Set(processes.map(({ process }) => process.messages as Schema.Top))])
  const envelope = inFlightSchema(network, messages) as Schema.Schema<unknown>
  const values = new Set(processes.flatMap(({ process }) => (process.replies ?? []) as Schema.Top | []))
  const writing = processes.filter(({ process }) => writesUnforced(process))
  const statuses: ReadonlySet<Status> = new Set([
    "up",
    ...faults.map(({ kind }) => STATUS_AFTER[kind]),
  ])
  const observed = observedOf(blueprint)
  for (const [what, named] of [["observed field", observed], ["ghost", ghosts]] as const) {
    const taken = Object.keys(named).find((name) => COMMON.has(name))
    if (taken !== undefined) {
      throw invalid(`the ${what} ${taken} has the name of a built-in variable of systems; rename it`)
    }
  }
  return {
    state: struct(Object.fromEntries(processes.map(({ name, process }) => [name, Schema.Struct(fieldsOf(process))]))),
    ...observed,
    ...Record.map(ghosts, ({ of, schema }) => record(of, schema)),
    status: record(names, Schema.Literals([...statuses])),
    ...(network.order !== "unordered"
      ? {
        channels: record(
          distinctNames(
            { named: "channels", remedy: "rename the processes" },
            channelsOf(names).map(channelName),
          ),
          Schema.Array(queuedSchema(network, messages)),
        ),
      }
      // If every message can be delivered forever, the number of its copies does not matter.
      : { network: retainsDelivered(network) ? set(envelope) : bag(envelope) }),
    ...(blueprint.tracksDeliveries && { [UNDELIVERED]: set(envelope) }),
    ...(network.order === "connections" && { broken: set(Channel) }),
    ...(writing.length > 0 && {
      unforced: set(Schema.Union(writing.map(({ name, process }) => unforcedOf(name, process)))),
    }),
    timers: set(Timer),
    replies: set(Schema.TaggedStruct("Reply", { from: Schema.String, value: Schema.Union([...values]) })),
    ...(recording !== undefined && { history: Schema.Unknown }),
    // Properties may read these in any system. Without the fault they have one value, and so take no space.
    cut: network.partitions === 0 ? Schema.Null : Schema.NullOr(Schema.Array(Schema.String)),
    cutLinks: network.links === 0 ? Schema.Tuple([]) : Schema.Array(Schema.String),
    ...(clock?.horizon !== undefined && {
      clock: counter(clock.horizon),
      offset: record(names, drifts ? Schema.Int : Schema.Literal(0)),
    }),
    left: counters(initialBudgets(blueprint)),
    leftOf: struct(Record.map(perProcessBudgets(blueprint), counters)),
  }
}

/** The state in which every process has started, in the order in which they are given. */
export const initialOf = (blueprint: Blueprint, variables: Variables): { readonly [variable: string]: unknown } => {
  const { clock, definition: { ghosts = {}, network, processes, recording } } = blueprint
  const sent: Array<Envelope> = []
  const timers: Array<Timer> = []
  const replies: Array<Reply> = []
  let history: History = emptyHistory
  for (const { name, process } of processes) {
    const effects = effectsOf(blueprint.processes, name, process.start.commands)
    sent.push(...effects.sent)
    replies.push(...effects.replies)
    for (const [timer, after] of effects.timers) {
      if (after !== null) {
        timers.push(Timer.make({ process: name, timer, at: clock === undefined ? null : after }))
      }
    }
    if (recording !== undefined) history = extendHistory(recording, history, effects.observations)
  }
  const states = Object.fromEntries(processes.map(({ name, process }) => [name, process.start.state]))
  const all: { readonly [variable: string]: unknown } = {
    state: states,
    ...Record.map(observedOf(blueprint), ({ fields }, field) => Record.map(fields, (_, name) => states[name][field])),
    ...Record.map(ghosts, ({ initial }) => () => initial),
    status: () => "up",
    broken: [],
    unforced: [],
    ...(network.order !== "unordered"
      ? {
        channels: (name: string) =>
          sent.filter((envelope) => channelName(envelope) === name).map(({ message }) => queued(network, message)),
      }
      : { network: sent.map((envelope) => posted(network, envelope)) }),
    [UNDELIVERED]: sent,
    timers,
    replies,
    history,
    cut: null,
    cutLinks: [],
    clock: 0,
    offset: () => 0,
    left: initialBudgets(blueprint),
    leftOf: perProcessBudgets(blueprint),
  }
  // Only some of these variables exist in a given system.
  return Record.map(variables, (_, name) => all[name])
}
