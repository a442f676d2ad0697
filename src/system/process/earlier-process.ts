/**
 * Shipped processes with the settings of an earlier release.
 *
 * @module
 */
import { Record } from "effect"
import type { Release } from "../../model/shipped-rules.ts"
import { defaultOf, type OptionsFor, rowsOf } from "../rules/settings.ts"
import { type AnyProcess, ignore } from "./process.ts"

/**
 * The options that give processes the settings of a release. An option that the program has passed keeps its value.
 * So does a chosen profile, unless `overridesProfile` is set: the process gets what that profile meant in the
 * release, or in 0.6.0, the first one that had profiles.
 */
export const optionsIn =
  (release: Release, overridesProfile: boolean): OptionsFor => ({ given, of, profile, rules }) => {
    const byDefault = release === "0.5.0" ? "legacy" : profile?.byDefault ?? "full"
    const name = profile?.isChosen === true && !overridesProfile ? profile.name : byDefault
    const since = release === "0.5.0" ? "0.6.0" : release
    const values = rowsOf(of).filter(([option]) => !given.includes(option))
      .map(([option, rule]) => ({ option, value: defaultOf(rule, name, since), today: defaultOf(rule, name) }))
    if (values.every(({ option, value }) => value === rules[option])) return undefined
    const needed = values.filter(({ option, today, value }) =>
      value !== (profile === undefined ? rules[option] : today)
    )
    return {
      ...profile !== undefined && { profile: name },
      ...Object.fromEntries(needed.map(({ option, value }) => [option, value])),
    }
  }

/** The parts of a process, besides its tables of handlers, that may depend on a rule. */
const PARTS = ["start", "startAgain", "restart", "closed", "exhausted", "durable", "unforced", "volatile"] as const

const inputHandlers = ({ inputs }: AnyProcess) => Record.map(inputs, ({ on }) => on)

/** Whether a process still has the handlers with which it was built. Some may have been removed. */
export const isUnchanged = (process: AnyProcess): boolean => {
  if (process.origin === undefined) return true
  const { isExact, process: built } = process.origin
  const isPartOf = (own: object, all: object) =>
    Object.entries(own).every(([name, handler]) => handler === Reflect.get(all, name))
  return isExact && process.restart === built.restart && isPartOf(process.receive, built.receive) &&
    isPartOf(process.timers, built.timers) && isPartOf(inputHandlers(process), inputHandlers(built))
}

/** The process with other options. A part that the program has replaced stays as it is. */
export const earlierProcess = (process: AnyProcess, optionsFor: OptionsFor): AnyProcess => {
  const { origin } = process
  if (origin === undefined || origin.settings.every((one) => optionsFor(one) === undefined)) return process
  const [built, earlier] = [origin.process, origin.rebuild(optionsFor)]
  // Newer events stay declared, so that both models have the same actions and coverage goals.
  const handlers = <H>(of: (process: AnyProcess) => { readonly [event: string]: H }) =>
    Record.map(of(process), (own, event) => own === of(built)[event] ? of(earlier)[event] ?? (() => ignore) : own)
  const inputs = handlers(inputHandlers)
  return {
    ...process,
    ...Object.fromEntries(PARTS.filter((part) => process[part] === built[part]).map((part) => [part, earlier[part]])),
    receive: handlers(({ receive }) => receive),
    timers: handlers(({ timers }) => timers),
    inputs: Record.map(process.inputs, (input, name) => ({ ...input, on: inputs[name] })),
    origin: earlier.origin,
  }
}
