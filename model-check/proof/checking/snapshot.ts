/**
 * Steps between snapshots, the concrete states of a finite instance, taken by the real handlers.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import { effectsOf } from "../../../src/system/compile/effects.ts"
import type { Envelope } from "../../../src/system/environment/network.ts"
import type { Command } from "../../../src/system/process/process.ts"
import { react } from "../../../src/system/process/reaction.ts"
import type { ProofInstance } from "../../../src/system/proof/instance.ts"
import { afterCrash } from "../../../src/system/proof/model.ts"
import { type ConcreteState, statementHolds, viewsOf } from "../../../src/system/proof/view.ts"
import type { Occurrence, Snapshot } from "../result.ts"

/** The distinct elements, in a canonical order. */
export const asSet = <A>(elements: ReadonlyArray<A>): ReadonlyArray<A> => {
  const byText = new Map(elements.map((element) => [encode(element), element]))
  return [...byText].toSorted(([one], [other]) => one < other ? -1 : 1).map(([, element]) => element)
}

const processesOf = ({ system }: ProofInstance) => new Map(system.processes.map(({ name, process }) => [name, process]))

const withCommands = (
  instance: ProofInstance,
  before: Snapshot,
  process: string,
  commands: ReadonlyArray<Command>,
): Snapshot => {
  const { sent, timers } = effectsOf(processesOf(instance), process, commands)
  return {
    ...before,
    messages: asSet([...before.messages, ...sent]),
    timers: [
      ...before.timers.filter((timer) => timer.process !== process || !timers.has(timer.timer)),
      ...[...timers].filter(([, after]) => after !== null).map(([timer]) => ({ process, timer, isDue: false })),
    ],
  }
}

/** The state in which all processes have started. */
export const initialSnapshot = (instance: ProofInstance): Snapshot => {
  const { clock = false, ghosts = {}, processes } = instance.system
  const byProcess = <A>(value: (entry: (typeof processes)[number]) => A) =>
    Object.fromEntries(processes.map((entry) => [entry.name, value(entry)]))
  const silent: Snapshot = {
    state: byProcess(({ process }) => process.start.state),
    ghosts: byProcess(({ name }) =>
      Object.fromEntries(
        Object.entries(ghosts).filter(([, { of }]) => of.includes(name)).map((
          [ghost, { initial }],
        ) => [ghost, initial]),
      )
    ),
    messages: [],
    timers: [],
    clocks: clock ? byProcess(() => 0) : {},
  }
  return processes.reduce(
    (snapshot, { name, process }) => withCommands(instance, snapshot, name, process.start.commands),
    silent,
  )
}

/**
 * The state after a step.
 *
 * @throws whatever the handler throws.
 */
export const advance = (instance: ProofInstance, snapshot: Snapshot, occurrence: Occurrence): Snapshot => {
  const { event, from, lost = [], process: name } = occurrence
  if (event._tag === "Tick") return { ...snapshot, clocks: { ...snapshot.clocks, [name]: event.now } }
  const { duplication = true, ghosts = {} } = instance.system
  const process = processesOf(instance).get(name)!
  const isRestart = event._tag === "Restart"
  const before = isRestart ? afterCrash(process, snapshot.state[name], lost) : snapshot.state[name]
  const reaction = react(name, process, before, event, {
    now: snapshot.clocks[name] ?? 0,
    isDue: (timer) =>
      !isRestart && snapshot.timers.some((set) => set.process === name && set.timer === timer && set.isDue),
    ...(from !== undefined && { from }),
  })
  const isConsumed = (envelope: Envelope): boolean =>
    !duplication && event._tag === "Message" && reaction._tag !== "Deferred" &&
    encode(envelope) === encode({ _tag: "Envelope", from, to: name, message: event.message })
  const isUsedUp = ({ process, timer }: Snapshot["timers"][number]): boolean =>
    process === name && (isRestart || (event._tag === "Timer" && event.timer === timer))
  const after = {
    ...snapshot,
    state: { ...snapshot.state, [name]: reaction._tag === "Next" ? reaction.state : before },
    messages: snapshot.messages.filter((envelope) => !isConsumed(envelope)),
    timers: snapshot.timers.filter((timer) => !isUsedUp(timer)),
  }
  if (reaction._tag !== "Next") return after
  const own = Object.entries(snapshot.ghosts[name]).map((
    [ghost, value],
  ) => [ghost, ghosts[ghost].next(value, { before, event, reaction })])
  const withGhosts = { ...after, ghosts: { ...snapshot.ghosts, [name]: Object.fromEntries(own) } }
  return withCommands(instance, withGhosts, name, reaction.commands)
}

/** A snapshot as statements read it. */
export const concreteOf = ({ clocks, ghosts, messages, state, timers }: Snapshot): ConcreteState => ({
  state: (process) => state[process],
  ghost: (process, ghost) => ghosts[process][ghost],
  envelopes: (tag) => messages.filter(({ message }) => message._tag === tag),
  isArmed: (process, timer) => timers.some((set) => set.process === process && set.timer === timer),
  now: (process) => clocks[process],
})

/** Evaluates the statements of an instance on snapshots, by running their predicates as they are. */
export const evaluatorOf = (instance: ProofInstance): (name: string, before: Snapshot, after?: Snapshot) => boolean => {
  const views = viewsOf(instance.system)
  const view = (snapshot: Snapshot) => views(concreteOf(snapshot))
  return (name, before, after = before) => statementHolds(name, instance.statements[name], view(before), view(after))
}
