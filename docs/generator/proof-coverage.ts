/**
 * Which of a core protocol's main properties its proofs cover. A proof may state one under another name, or only in part.
 *
 * @module
 */
import { CORE_PROTOCOLS } from "../../model-check/suites/core-protocols.ts"
import { ALL } from "./markup.ts"
import { provedOf, type Subject } from "./subject.ts"

const EITHER = new Intl.ListFormat("en-GB", { type: "disjunction" })

/**
 * The proved claims that stand for a property, and the page's sentence on what they leave out.
 *
 * @throws if the page names a claim that no proof has.
 */
const coverageOf = (subject: Subject, property: string) => {
  const { by, limit } = subject.suite?.page?.proved?.[property] ?? {}
  const proved = provedOf(subject)
  const claims = (by ?? [property]).flatMap((name) => proved.filter((claim) => claim.name === name))
  if (subject.proofs !== undefined && claims.length < (by?.length ?? 0)) {
    throw new Error(`the page of ${subject.name} names ${by} under proved; its proofs lack one of these claims`)
  }
  return { claims, limit }
}

/** How far a main property is proved, as sentences of Markdown. */
export const coverageWords = (subject: Subject, property: string): string => {
  const { claims, limit } = coverageOf(subject, property)
  if (claims.length === 0) return `Not proved. ${limit ?? ""}`.trimEnd()
  const isRenamed = claims.some(({ name }) => name !== property)
  const as = isRenamed ? `, as ${ALL.format(claims.map(({ name }) => `\`${name}\``))}` : ""
  const label = `[Proved for any size](#proof)${limit === undefined ? "" : ", in part"}${as}.`
  const only = CORE_PROTOCOLS[subject.name]?.provedOnly
  const scope = limit ?? (only && `The proof has a limited scope: ${only}.`)
  return scope === undefined ? label : `${label} ${scope}`
}

/** The main properties that the proofs cover, and those that they do not, as sentences of Markdown. */
export const coverageSummary = (subject: Subject): string => {
  const main = CORE_PROTOCOLS[subject.name].properties.map((name) => ({ name, ...coverageOf(subject, name) }))
  // A partial one comes last, so that "part of" cannot be read as applying to the others.
  const covered = main.filter(({ claims }) => claims.length > 0)
    .toSorted((one, other) => Number(one.limit !== undefined) - Number(other.limit !== undefined))
    .map(({ limit, name }) => `${limit === undefined ? "" : "part of "}\`${name}\``)
  const others = main.filter(({ claims }) => claims.length === 0).map(({ name }) => `\`${name}\``)
  return covered.length === 0
    ? "The proof covers no main property."
    : `The proof covers ${ALL.format(covered)}${others.length === 0 ? "" : `, but not ${EITHER.format(others)}`}.`
}
