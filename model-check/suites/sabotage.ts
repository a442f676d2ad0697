/**
 * Seeded bugs: systems in which some processes break a rule. A property that no seeded bug violates proves little.
 *
 * @module
 */
import { monitoredModel } from "../../spec/monitor.ts"
import {
  andThen,
  type AnyModel,
  type AnyNetwork,
  type Clock,
  type Ghosts,
  ignore,
  InvalidDefinition,
  named,
  type Processes,
  type Properties,
  type Reaction,
  type Recording,
  type System,
  system,
} from "../../src/index.ts"
import { untyped } from "../../src/system/process/machine.ts"
import type { AnyProcess, Fields, Next } from "../../src/system/process/process.ts"
import { derivedProcess } from "../../src/system/process/with-settings.ts"

/** Untyped command constructors, for processes whose types the compiler does not know. */
export const { cancelTimer, due, next, reply, send, setTimer } = untyped

type Handler = (...event: ReadonlyArray<any>) => Reaction<any>

/**
 * A replacement for a handler. It receives the `original` handler, followed by the handler's arguments: the state, the
 * message or input arguments if any, and the context. `original` can be called with other arguments in their place.
 */
export type HandlerOverride = (original: Handler, ...event: ReadonlyArray<any>) => Reaction<any>

/**
 * The change that seeds a bug in a process. A single function can replace the handlers of all messages, timers or
 * inputs.
 */
export interface Change {
  readonly start?: HandlerOverride
  /** `original` can be called with a message that has another tag. */
  readonly receive?: HandlerOverride | { readonly [message: string]: HandlerOverride }
  readonly timers?: HandlerOverride | { readonly [timer: string]: HandlerOverride }
  readonly inputs?: HandlerOverride | { readonly [input: string]: HandlerOverride }
  readonly restart?: HandlerOverride
  /** The handler for a closed connection. */
  readonly closed?: HandlerOverride
  /** The durable fields that become volatile. */
  readonly forgets?: ReadonlyArray<string>
}

const overridden = (own: Handler, change: HandlerOverride): Handler => (...event) =>
  change((...others) => own(...event.map((given, index) => others[index] ?? given)), ...event)

/** Looks up entries by name. An unknown name throws, because a typo would otherwise change or check nothing. */
const known = <A>(
  all: { readonly [name: string]: A },
  names: ReadonlyArray<string>,
  missing = "the process with the seeded bug has no",
): ReadonlyArray<[string, A]> =>
  names.map((name) => {
    const { [name]: found } = all
    if (found !== undefined) return [name, found]
    throw new InvalidDefinition({
      reason: `${missing} ${name}; expected one of: ${Object.keys(all).join(", ") || "none"}`,
    })
  })

const handlers = (
  all: { readonly [name: string]: Handler },
  change: HandlerOverride | { readonly [name: string]: HandlerOverride } = {},
): { readonly [name: string]: Handler } => {
  const of = typeof change === "function" ? () => change : (name: string) => change[name]
  const changed = known(all, Object.keys(typeof change === "function" ? all : change))
  return { ...all, ...Object.fromEntries(changed.map(([name, own]) => [name, overridden(own, of(name))])) }
}

/** Applies a change to a process. */
export const changed = (
  process: AnyProcess,
  { closed, forgets = [], inputs, receive, restart, start, timers }: Change,
): AnyProcess => {
  const dispatch: Handler = (state, message, context) =>
    (process.receive[message._tag] as Handler)(state, message, context)
  const receivers = Object.fromEntries(Object.keys(process.receive).map((tag) => [tag, dispatch]))
  const chosen = Object.fromEntries(Object.entries(process.inputs).map(([input, { on }]) => [input, on as Handler]))
  const forgotten: Fields = Object.fromEntries(known(process.durable, forgets))
  return {
    ...process,
    start: start === undefined
      ? process.start
      : overridden(() => process.start, start)(process.start.state) as Next<any>,
    receive: handlers(receivers, receive),
    timers: handlers(process.timers, timers),
    inputs: Object.fromEntries(
      Object.entries(handlers(chosen, inputs)).map(([name, on]) => [name, { ...process.inputs[name], on }]),
    ),
    restart: restart === undefined ? process.restart : overridden(process.restart, restart),
    closed: closed === undefined ? process.closed : overridden(process.closed ?? (() => ignore), closed),
    durable: Object.fromEntries(Object.entries(process.durable).filter(([field]) => !forgets.includes(field))),
    volatile: { ...process.volatile, ...forgotten },
  }
}

/** Replaces the commands of a reaction. */
export const mapCommands = (
  reaction: Reaction<any>,
  change: (commands: ReadonlyArray<any>) => ReadonlyArray<any>,
): Reaction<any> => reaction._tag === "Next" ? { ...reaction, commands: change(reaction.commands) } : reaction

/** Removes the commands of a reaction that match a predicate. */
export const without = (reaction: Reaction<any>, isLeftOut: (command: any) => boolean): Reaction<any> =>
  mapCommands(reaction, (commands) => commands.filter((command) => !isLeftOut(command)))

/** A process that handles its timers but never sets them again, so it tries once instead of until it succeeds. */
export const tryingOnce = {
  timers: (original) => without(original(), ({ _tag }) => _tag === "SetTimer"),
} satisfies Change

/** A process that handles its messages, but sends nothing in response. */
export const mute = { receive: (original) => without(original(), ({ _tag }) => _tag === "Send") } satisfies Change

/** The processes that break a rule, and how. */
export interface SeededChange {
  /** The name of a process, or a prefix: `s` selects `s1`, `s2`, …. Default: `everybody`, which selects all. */
  readonly target?: string
  /** The change. For more than a {@link Change} can express, give a function of the process, its name and all names. */
  readonly change?: Change | ((process: AnyProcess, name: string, all: ReadonlyArray<string>) => Partial<AnyProcess>)
}

/** The function that seeds a bug in the selected ones of these processes. */
const seeding = (processes: Processes, { change = {}, target = "everybody" }: SeededChange) => {
  const all = processes.map(({ name }) => name)
  const isSelected = (name: string) => target === "everybody" || name === target || name.replace(/\d+$/, "") === target
  if (!all.some(isSelected)) {
    throw new InvalidDefinition({ reason: `there is no process ${target} to seed a bug in` })
  }
  return (process: AnyProcess, name: string): AnyProcess => {
    if (!isSelected(name)) return process
    return typeof change === "function" ? { ...process, ...change(process, name, all) } : changed(process, change)
  }
}

/** The same processes with a seeded bug, if one is given. */
export const withBug = <L extends Processes>(processes: L, bug: SeededChange | undefined): L => {
  if (bug === undefined) return processes
  const seed = seeding(processes, bug)
  return processes.map(({ name, process }) =>
    named(name, derivedProcess([process], ([one]) => seed(one, name)))
  ) as Processes as L
}

/** A seeded bug, and the property that it violates. */
export interface Sabotage extends SeededChange {
  /** The violated property, which is the only one that is checked. */
  readonly property: string
}

/**
 * Builds the model of a system with a seeded bug.
 *
 * @param claims - the properties of the system.
 * @throws {@link InvalidDefinition} if the process, a handler or field that the change names, or the property does not
 *   exist.
 */
export const sabotage = <
  L extends Processes,
  N extends AnyNetwork,
  C extends Clock | undefined,
  R extends Recording | undefined,
  G extends Ghosts,
>(
  { definition }: Pick<System<L, N, C, R, G>, "definition">,
  bug: Sabotage,
  claims: (system: System<L, N, C, R, G>) => Properties,
): AnyModel => {
  const broken = sabotaged({ definition }, "sabotaged", seeding(definition.processes, bug))
  return showing(broken, claims(broken), bug.property)
}

/**
 * Replaces the processes of a system.
 *
 * @param change - given a process and its name, returns its replacement, or the process itself.
 */
export const sabotaged = <
  L extends Processes,
  N extends AnyNetwork,
  C extends Clock | undefined,
  R extends Recording | undefined,
  G extends Ghosts,
>(
  { definition }: Pick<System<L, N, C, R, G>, "definition">,
  name: string,
  change: (process: AnyProcess, name: string) => AnyProcess,
): System<L, N, C, R, G> => {
  const processes: Processes = definition.processes.map(({ name, process }) =>
    named(name, derivedProcess([process], ([one]) => change(one, name)))
  )
  const isChanged = (name: string) =>
    definition.processes.some((one, index) => one.name === name && one.process !== processes[index]?.process)
  // Processes are no longer symmetric if only some of them are changed.
  const symmetric = (definition.symmetric ?? []).filter((list) => list.every(isChanged) || !list.some(isChanged))
  return system({ ...definition, name: `${definition.name}, ${name}`, processes: processes as L, symmetric })
}

/**
 * Extends every step of a process with a further update. Use it to reset counters that only grow: a process that runs
 * forever then has finitely many states, and behaves the same if the old values cannot be observed.
 */
export const afterEachStep = (then: (state: any) => Reaction<any>) => (process: AnyProcess): AnyProcess => {
  const andAfterIt: HandlerOverride = (original) => andThen(original(), then)
  return changed(process, { receive: andAfterIt, timers: andAfterIt, inputs: andAfterIt })
}

/** A process whose predecessor of the same name has left a message in flight, and so will get the response to it. */
export const afterPredecessorSent = (
  to: string,
  message: { readonly _tag: string; readonly [field: string]: unknown },
): Change => ({
  start: (original) => andThen(original(), (state) => next(state, send(to, message))),
})

/** A process that may hold its lock forever. */
export const neverReleasing = (process: AnyProcess): AnyProcess => ({
  ...process,
  inputs: { ...process.inputs, release: { ...process.inputs["release"], isDue: false } },
})

/**
 * Builds the model of a system with only one of its properties, typically the one that a seeded bug violates.
 *
 * @throws {@link InvalidDefinition} if the property does not exist.
 */
export const showing = <S extends { readonly model: (properties: Properties) => AnyModel }>(
  system: S,
  properties: Properties,
  property: string,
): AnyModel => monitoredModel(system, Object.fromEntries(known(properties, [property], "there is no property")))
