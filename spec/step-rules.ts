/**
 * Step rules: obligations that relate the event of a step to its effects. No state shows these, so a ghost
 * variable records the rules that each process has broken. While none is broken, the ghost adds no states.
 *
 * @module
 */
import { Record, Schema } from "effect"
import { ghost, type GhostStep, type Language, type Properties, type RecordOf } from "../src/index.ts"
import type { AnyState } from "../src/model/actions/action.ts"
import { ownState } from "./monitor.ts"

/** Named predicates on the steps of a process with state `S`. */
export type Rules<S> = { readonly [rule: string]: (step: GhostStep<S>) => boolean }

const Broken = Schema.Array(Schema.String)

/** The variable that these properties read: the rules that each process has broken. */
export type StepRuleVariables = { readonly conduct: RecordOf<string, typeof Broken> }

/** A step without the record of a monitor, which a rule would take for a change of the state. */
const ownStep = ({ before, event, reaction }: GhostStep<any>): GhostStep<any> => ({
  before: ownState(before),
  event,
  reaction: { ...reaction, state: ownState(reaction.state) },
})

/** A ghost that records the rules that each of these processes has violated. It must be registered as `conduct`. */
export const ruleViolations = <S>(of: ReadonlyArray<string>, rules: Rules<S>) =>
  ghost({
    of,
    schema: Broken,
    initial: [],
    next: (broken, given: GhostStep<S>) => {
      const step: GhostStep<S> = ownStep(given)
      if (Object.values(rules).every((holds) => holds(step))) return broken
      const after = Object.keys(rules).filter((rule) => broken.includes(rule) || !rules[rule](step))
      return after.length === broken.length ? broken : after
    },
  })

/** One invariant per rule, for a system with the ghost {@link ruleViolations}: no process has broken it. */
export const ruleInvariants = <S>(
  { always }: Pick<Language<StepRuleVariables>, "always">,
  rules: Rules<S>,
): Properties =>
  Object.fromEntries(
    Object.keys(rules).map((rule) => [
      rule,
      always(({ conduct }) => Object.values(conduct).every((broken) => !broken.includes(rule))),
    ]),
  )

/** {@link ruleInvariants} for rules that only describe a handler, so that a report calls them duties. */
export const ruleDuties = <S>(language: Pick<Language<StepRuleVariables>, "always">, rules: Rules<S>): Properties =>
  Record.map(ruleInvariants(language, rules), (invariant, rule) => ({
    ...invariant,
    isDuty: true,
    breachOf: ({ conduct }: AnyState, process: string): string | undefined =>
      conduct[process]?.includes(rule) ? "violated this duty in the last step" : undefined,
  }))

/** The arguments of the input that a step handles, if it has this name. */
export const argumentsOf = ({ event }: GhostStep<unknown>, input: string) =>
  event._tag === "Input" && event.input === input ? event.args : undefined

/** The message that a step handles, if any. */
export const receivedIn = <M>({ event }: GhostStep<unknown>): M | undefined =>
  event._tag === "Message" ? event.message as M : undefined

/** The messages that are sent in a step. */
export const sentIn = <M>({ reaction }: GhostStep<unknown>): ReadonlyArray<M> =>
  reaction.commands.filter((command) => command._tag === "Send").map(({ message }) => message as M)

/** The timers that are set in a step. */
export const timersSetIn = ({ reaction }: GhostStep<unknown>): ReadonlyArray<string> =>
  reaction.commands.filter((command) => command._tag === "SetTimer").map(({ timer }) => timer)
