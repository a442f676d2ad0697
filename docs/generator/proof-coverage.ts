/**
 * How far a protocol's proofs cover its properties. A proof may state one under another name, or only in part.
 *
 * @module
 */
import { CORE_PROTOCOLS } from "../../model-check/suites/core-protocols.ts"
import { ALL } from "./markup.ts"
import { PROOF_LIMITS } from "./proof-limits.ts"
import { provedOf, type Subject } from "./subject.ts"

const EITHER = new Intl.ListFormat("en-GB", { type: "disjunction" })

/**
 * The proved claims that stand for a property, whether they cover only part of it, and the sentences on their limits.
 *
 * @throws if the page names a claim that no proof has.
 */
export const coverageOf = (subject: Subject, property: string) => {
  const { by, limit } = subject.suite?.page?.proved?.[property] ?? {}
  const proved = provedOf(subject)
  const claims = (by ?? [property]).flatMap((name) => proved.filter((claim) => claim.name === name))
  if (subject.proofs !== undefined && claims.length < (by?.length ?? 0)) {
    throw new Error(`the page of ${subject.name} names ${by} under proved; its proofs lack one of these claims`)
  }
  const limits = [...new Set(claims.map(({ proof }) => PROOF_LIMITS[proof]))]
  const gaps = [...limits.map(({ gap }) => gap), limit].filter((gap) => gap !== undefined)
  const assumptions = limits.flatMap(({ assumption }) => assumption ?? [])
  return { claims, assumptions, isPartial: gaps.length > 0, limits: [...gaps, ...assumptions].join(" ") }
}

/** The label of a proved claim. */
export const provedLabel = (isPartial: boolean): string => isPartial ? "Proved in part" : "Proved for any size"

/**
 * How far a property is proved, as sentences of Markdown.
 *
 * @param lead - writes the start of the text from the label, and from the property's names in the proof if they differ.
 */
export const coverageWords = (
  subject: Subject,
  property: string,
  lead = (label: string, names?: string): string => `[${label}](#proof)${names ? `, as ${names}` : ""}.`,
): string => {
  const { claims, isPartial, limits } = coverageOf(subject, property)
  const isRenamed = claims.some(({ name }) => name !== property)
  const names = isRenamed ? ALL.format(claims.map(({ name }) => `\`${name}\``)) : undefined
  const start = claims.length === 0 ? "Not proved." : lead(provedLabel(isPartial), names)
  return `${start} ${limits}`.trimEnd()
}

/** The main properties that the proofs cover, and those that they do not, as sentences of Markdown. */
export const coverageSummary = (subject: Subject): string => {
  const main = CORE_PROTOCOLS[subject.name].properties.map((name) => ({ name, ...coverageOf(subject, name) }))
  // A partial one comes last, so that "part of" cannot be read as applying to the others.
  const covered = main.filter(({ claims }) => claims.length > 0)
    .toSorted((one, other) => Number(one.isPartial) - Number(other.isPartial))
    .map(({ isPartial, name }) => `${isPartial ? "part of " : ""}\`${name}\``)
  const others = main.filter(({ claims }) => claims.length === 0).map(({ name }) => `\`${name}\``)
  return covered.length === 0
    ? "The proof covers no main property."
    : `The proof covers ${ALL.format(covered)}${others.length === 0 ? "" : `, but not ${EITHER.format(others)}`}.`
}
