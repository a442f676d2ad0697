/**
 * Conduct: what a process owes to the others in each step, whatever state it is in. No state shows that: it is about what the process was told, and what it
 * says. So a ghost remembers which rules it has broken. While it breaks none, the ghost adds no states.
 *
 * @module
 */
import { Schema } from "effect"
import { ghost, type GhostStep, type Language, type Properties, type RecordOf } from "../../src/index.ts"

/** Rules for the steps of a process with the state `S`, by name: whether a step keeps each. */
export type Rules<S> = { readonly [rule: string]: (step: GhostStep<S>) => boolean }

const Broken = Schema.Array(Schema.String)

/** What is looked at: the rules that each process has broken. */
export type ConductVariables = { readonly conduct: RecordOf<string, typeof Broken> }

/** The ghost `conduct` of these processes. */
export const conduct = <S>(of: ReadonlyArray<string>, rules: Rules<S>) =>
  ghost({
    of,
    schema: Broken,
    initial: [],
    next: (broken, step: GhostStep<S>) =>
      Object.entries(rules).flatMap(([rule, isKept]) => broken.includes(rule) || !isKept(step) ? [rule] : []),
  })

/** A property for each rule, of a system that has the ghost {@link conduct}: nobody breaks it. */
export const keeping = <S>(
  { always }: Pick<Language<ConductVariables>, "always">,
  rules: Rules<S>,
): Properties =>
  Object.fromEntries(
    Object.keys(rules).map((rule) => [
      rule,
      always(({ conduct }) => Object.values(conduct).every((broken) => !broken.includes(rule))),
    ]),
  )

/** The message to which a step is the reaction, if it is one to a message. */
export const heardIn = <M>({ event }: GhostStep<unknown>): M | undefined =>
  event._tag === "Message" ? event.message as M : undefined

/** The messages that are sent in a step. */
export const saidIn = <M>({ reaction }: GhostStep<unknown>): ReadonlyArray<M> =>
  reaction.commands.flatMap((command) => command._tag === "Send" ? [command.message as M] : [])

/** The timers that are set in a step. */
export const setIn = ({ reaction }: GhostStep<unknown>): ReadonlyArray<string> =>
  reaction.commands.flatMap((command) => command._tag === "SetTimer" ? [command.timer] : [])
