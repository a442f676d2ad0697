/**
 * What a specification page says about a configuration, as plain text.
 *
 * @module
 */
import { FAILURE_KINDS, type FailureKind, kindOf } from "../../suite-definition/failure-kind.ts"
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import type { Configuration } from "../../suite-definition/suite.ts"
import { legible } from "./string.ts"

/** The description of a configuration. */
export interface Description {
  /** Why it is expected to violate a property. Absent if it is expected to hold. */
  readonly kind?: FailureKind
  /** The faults or the change that distinguish it. */
  readonly scenario?: string
  /** The headline of its counterexample. */
  readonly title?: string
  /** The rule that it breaks. */
  readonly rule?: string
}

/** Pages are written in Markdown. Code and emphasis read well as they are, but a link leads nowhere outside the site. */
export const pageText = (markdown: string): string =>
  legible(markdown.replaceAll(/(`[^`]*`)|\[([^\]]+)\]\([^)]+\)/g, "$1$2"), true)

/** Describes a configuration. Without a page, only its kind is known. */
export const descriptionOf = (
  page: ProtocolPage | undefined,
  { expected, name }: Pick<Configuration, "expected" | "name">,
): Description => {
  const { fails, story } = page?.configurations[name] ?? {}
  const isViolated = expected.verdict === "violated"
  const { rule, title } = isViolated && story?.reaches === undefined ? story ?? {} : {}
  return {
    ...isViolated && { kind: kindOf(page, name) },
    ...fails !== undefined && { scenario: pageText(fails) },
    ...title !== undefined && { title: pageText(title) },
    ...rule !== undefined && { rule: pageText(rule) },
  }
}

const withFullStop = (text: string): string => text.replace(/[^.?!]$/, "$&.")

/** The kind of a configuration and a sentence about it, as far as they are known. */
export const labelledText = (kind: FailureKind | undefined, text: string | undefined): string =>
  withFullStop([kind && FAILURE_KINDS[kind].label, text].filter((part) => part !== undefined).join(": "))

/** The lines that introduce a configuration's report. A title mostly restates its scenario, which is then left out. */
export const descriptionLines = (
  { kind, rule, scenario, title }: Description,
  verbose = false,
): ReadonlyArray<string> => {
  const headline = title ?? scenario
  const showsScenario = kind === undefined || (verbose && title !== undefined)
  return [
    ...kind !== undefined ? [labelledText(kind, headline)] : [],
    ...showsScenario && scenario !== undefined ? [`Scenario: ${withFullStop(scenario)}`] : [],
    ...rule === undefined ? [] : [`Broken rule: ${rule}`],
  ]
}
