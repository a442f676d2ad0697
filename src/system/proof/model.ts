/**
 * A finite instance of a proof as a model, with the statements as its properties.
 *
 * It takes the same steps as the proof. In particular a crash and the restart after it are one step, and a process that
 * is down is one that takes no step. A message that is lost, or that a crash keeps from being sent, is one that is
 * never delivered: no process can tell the difference, but a statement still sees it in `sent`.
 *
 * @module
 */
import { Record } from "effect"
import type { AnyState } from "../../model/actions/action.ts"
import type { AnyModel } from "../../model/model.ts"
import { range, subsets } from "../../model/variables/domain.ts"
import { named, type SystemDefinition } from "../blueprint.ts"
import { type Envelope, unordered } from "../environment/network.ts"
import type { Ghosts } from "../process/ghost.ts"
import { untyped } from "../process/machine.ts"
import { type AnyProcess, type Context, type Event, type Next, type Reaction, recovered } from "../process/process.ts"
import { SystemModels } from "../system-models.ts"
import type { ProofInstance } from "./instance.ts"
import type { ProofSystem } from "./language.ts"
import { holdsDespiteRepeats } from "./repeated-messages.ts"
import { type ConcreteState, statementHolds, viewsOf } from "./view.ts"

/** The input that stands for a crash and the restart after it. */
export const CRASH = "crashAndRestart"

/** Time must end for the instance to be finite; until then, a timer may be arbitrarily late. */
const CLOCK = { horizon: 4, late: 4 }

/** Lemmas may rely on this, and claims are tested with only a few repetitions, so each report states it. */
const SENT_IS_A_SET = {
  kind: "bound",
  description: "s.sent lists equal messages once, however often they were sent",
} as const

/** The state in which a process restarts, if a crash has reset the unforced fields `lost`. */
export const afterCrash = (process: AnyProcess, state: object, lost: ReadonlyArray<string>): object => ({
  ...recovered(process, state),
  ...Object.fromEntries(lost.map((field) => [field, process.start.state[field]])),
})

/** Every set of unforced fields that a crash may reset. */
export const lostWrites = (unforced: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> =>
  range(0, unforced.length).flatMap((size) => subsets(unforced, size))

/** The step of a crash, with the restart as ghosts must see it. */
interface Crash extends Next<object> {
  readonly restart: { readonly before: object; readonly event: Event; readonly reaction: Reaction<object> }
}

const withCrashInput = (process: AnyProcess): AnyProcess => {
  const on = (state: object, { lost = [] }: { readonly lost?: ReadonlyArray<string> }, context: Context): Crash => {
    const before = afterCrash(process, state, lost)
    const withoutTimers: Context = Object.create(context, { isDue: { value: () => false } })
    const reaction = process.restart(before, withoutTimers)
    const { commands, state: after } = reaction._tag === "Next" ? reaction : untyped.next(before)
    const cancelled = Object.keys(process.timers).map((timer) => untyped.cancelTimer(timer))
    return { ...untyped.next(after, cancelled, commands), restart: { before, event: { _tag: "Restart" }, reaction } }
  }
  const unforced = Object.keys(process.unforced)
  const parameters = unforced.length === 0 ? {} : { lost: lostWrites(unforced) }
  return { ...process, inputs: { ...process.inputs, [CRASH]: { parameters, on } } }
}

const seeingRestarts = (ghosts: Ghosts): Ghosts =>
  Record.map(ghosts, (ghost): Ghosts[string] => ({
    ...ghost,
    next: (value, step) => {
      if (!("restart" in step.reaction)) return ghost.next(value, step)
      const { reaction, ...restart } = (step.reaction as Crash).restart
      return reaction._tag === "Next" ? ghost.next(value, { ...restart, reaction }) : value
    },
  }))

/** The system of an instance, without crashes. No loss is declared: a lost message is one that is never delivered. */
export const definitionOf = (
  name: string,
  { clock = false, duplication = true, ghosts = {}, processes }: ProofSystem,
): SystemDefinition<ProofSystem["processes"]> => ({
  name,
  processes,
  network: unordered({ duplication: duplication ? "unbounded" : 0 }),
  ghosts,
  ...(clock && { clock: CLOCK }),
})

const concreteOf = (s: AnyState): ConcreteState => ({
  state: (process) => s.state[process],
  ghost: (process, ghost) => s[ghost][process],
  envelopes: (tag) => Array.from<Envelope>(s.network).filter(({ message }) => message._tag === tag),
  isArmed: (process, timer) => s.timers.some({ process, timer }),
  now: () => s.clock,
})

/** Evaluates a statement as the model does: on one state, or on the states before and after a step. */
export const statementTest = (
  name: string,
  { statements, system }: ProofInstance,
): (states: ReadonlyArray<ConcreteState>) => boolean => {
  const view = viewsOf(system)
  const statement = statements[name]
  const holdsIn = ([before, after = before]: ReadonlyArray<ConcreteState>): boolean =>
    statementHolds(name, statement, view(before), view(after))
  const seesRepeats = statement.kind !== "lemma" && system.duplication !== false
  return seesRepeats ? (states) => holdsDespiteRepeats(name, holdsIn, states) : holdsIn
}

/**
 * The model of an instance. It keeps the rules and inputs that the model of a system may omit, since the prover
 * translates the processes as they are deployed.
 */
export const instanceModel = (name: string, instance: ProofInstance): AnyModel => {
  const { statements, system: given } = instance
  const models = new SystemModels({
    ...definitionOf(name, given),
    ...(given.recovery !== false && {
      processes: given.processes.map(({ name, process }) => named(name, withCrashInput(process))),
      ghosts: seeingRestarts(given.ghosts ?? {}),
    }),
  }, true)
  const { always, step } = models.language
  const made = models.model(Record.map(statements, (statement, name) => {
    const test = statementTest(name, instance)
    const holds = (...states: ReadonlyArray<AnyState>): boolean => test(states.map(concreteOf))
    return statement.kind === "step"
      ? step((before: AnyState, after: AnyState) => holds(before, after))
      : always((s: AnyState) => holds(s))
  }))
  const ofSent = given.duplication === false ? [] : [SENT_IS_A_SET]
  if (given.recovery === false) return { ...made, assumptions: [...made.assumptions ?? [], ...ofSent] }
  // The system declares no faults, so its own account of its bounds would say that no process fails.
  const network = given.duplication === false ? "no duplication" : "unbounded duplication"
  const clock = given.clock === true ? `; clock with horizon ${CLOCK.horizon}` : ""
  const description =
    `unordered network with ${network}; any number of crashes, each in one step with its restart${clock}`
  return { ...made, assumptions: [{ kind: "bound", description }, ...ofSent] }
}
