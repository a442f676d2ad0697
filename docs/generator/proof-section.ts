/**
 * The proofs on a protocol's page. The conditions that all of them share are stated once.
 *
 * @module
 */
import { proofsOfSuite } from "../../model-check/suites/proofs.ts"
import { instantiate } from "../../src/system/proof/instance.ts"
import { conditionsOf } from "../../src/system/proof/summary.ts"
import { blocks, collapsed, headed, labelled, list, literal, literalWithCode } from "./markdown.ts"
import { ALL, counted, type Definition, folded, inline, proseMarkup, textOf } from "./markup.ts"
import { PROOF_LIMITS } from "./proof-limits.ts"
import { unknownWords } from "./proof-unknowns.ts"
import { type NamedSummary, provedOf, type Subject } from "./subject.ts"

const EITHER = new Intl.ListFormat("en-GB", { type: "disjunction" })

/** Defines a word of other conditions. It replaces the list of tracked fields, which has the proof's own names. */
const UNTRACKED = "A value is untracked if the proof lets it be arbitrary; the prover's report lists the tracked ones."

/** The statements and the conditions of a suite's proofs. */
export const summariesOf = (suite: string): ReadonlyArray<NamedSummary> =>
  proofsOfSuite(suite).map(({ define, name, summary }) => {
    const instance = instantiate(define, {})
    const { tracked, ...conditions } = conditionsOf(instance)
    const trusted = [...conditions.trusted, ...tracked.length === 0 ? [] : [UNTRACKED]]
    const unknowns = unknownWords(instance)
    return { name, statements: summary().statements, conditions: { ...conditions, trusted, unknowns } }
  })

/** The conditions that proofs may share. Their unknowns and fixed options always stand beside their properties. */
type Kind = Exclude<keyof NamedSummary["conditions"], "unknowns" | "fixed">

const itemsOf = ({ conditions }: NamedSummary, kind: Kind): ReadonlyArray<string> => [conditions[kind]].flat()

/** The items of a list of conditions, as Markdown. */
const conditionItems = (select: (kind: Kind) => ReadonlyArray<string>) => {
  const excluded = select("excluded")
  return {
    faults: labelled("Faults", select("faults").map((faults) => `Runs may have ${faults}.`).join("")),
    assumptions: labelled("Assumptions", literal([...select("assumptions"), ...select("omissions")].join(" "))),
    trusted: labelled("Trusted", literal(select("trusted").join(" "))),
    excluded: labelled(
      "Not covered",
      excluded.length === 0 ? "" : `The proof says nothing about ${literal(EITHER.format(excluded))}.`,
    ),
  }
}

/** The descriptions of a proof's properties, as items of a list. */
const propertyItems = (proof: NamedSummary): ReadonlyArray<string> =>
  provedOf({ proofs: [proof] }).map(({ description, name }) => labelled(`\`${name}\``, literalWithCode(description)))

/** The properties of a proof by name. Those of the previous proof are not repeated, if it has them all. */
const provesWords = (proof: NamedSummary, previous: NamedSummary | undefined): string => {
  const [items, before] = [propertyItems(proof), previous === undefined ? [] : propertyItems(previous)]
  const isExtension = before.length > 1 && before.every((item) => items.includes(item))
  const names = provedOf({ proofs: [proof] }).map(({ name }) => name)
  const added = names.filter((_, at) => !before.includes(items[at]))
  const proves = PROOF_LIMITS[proof.name].gap ? "Partly proves" : "Proves"
  if (!isExtension) return `${proves} ${ALL.format(names)}.`
  return `${proves} the same as the previous proof${added.length === 0 ? "" : `, and also ${ALL.format(added)}`}.`
}

const PREMISES = "Assumptions and trusted code"

/** The shared conditions, and for each proof its properties and its own conditions. All are Markdown. */
const partsOf = (proofs: ReadonlyArray<NamedSummary>) => {
  const isShared = (kind: Kind, item: string): boolean => proofs.every((proof) => itemsOf(proof, kind).includes(item))
  const common = conditionItems((kind) => itemsOf(proofs[0], kind).filter((item) => isShared(kind, item)))
  const shared = blocks(
    proofs.length === 1 ? "The proof has this scope:" : `The ${proofs.length} proofs share this scope:`,
    list([common.faults, common.excluded]),
  )
  const premises = list([common.assumptions, common.trusted])
  const each = proofs.map((proof, at) => {
    const { fixed, unknowns } = proof.conditions
    const described = new Set(proofs.slice(0, at).flatMap(propertyItems))
    const own = conditionItems((kind) => itemsOf(proof, kind).filter((item) => !isShared(kind, item)))
    const text = blocks(
      [
        ...unknowns.length === 0 ? [] : [`This proof holds for ${literal(ALL.format(unknowns))}.`],
        ...fixed.length === 0 ? [] : [`It fixes ${ALL.format(fixed.map((option) => `\`${option}\``))}.`],
      ].join(" "),
      Object.values(PROOF_LIMITS[proof.name]).join(" "),
      list(propertyItems(proof).filter((item) => !described.has(item))),
      headed("It has further conditions:", list(Object.values(own))),
    )
    return { proof, proves: provesWords(proof, proofs[at - 1]), text }
  })
  return { each, premises, shared }
}

/** The proofs on a Markdown page. Each is collapsed under its name and its properties. */
export const markdownProofs = ({ proofs = [] }: Subject): string => {
  if (proofs.length === 0) return ""
  const { each, premises, shared } = partsOf(proofs)
  const all = each.map(({ proof, proves, text }) => collapsed(`${proof.name}. ${proves}`, text))
  return blocks("### Proof", shared, collapsed(PREMISES, premises), ...all)
}

/** The lemmas of a proof on the site, each with its description as HTML too. */
export const lemmasOf = ({ name: proof, statements }: NamedSummary): ReadonlyArray<Definition & { markup: string }> =>
  statements.filter(({ kind }) => kind === "lemma").map(({ description, name }) => {
    const markup = inline(literalWithCode(description))
    return { id: `${proof}/${name}`, name, markup, text: textOf(markup) }
  })

const lemmasMarkup = (proof: NamedSummary): string => {
  const lemmas = lemmasOf(proof)
  const entries = lemmas.map(({ id, markup, name }) =>
    `<div id="${id}"><dt><code>${name}</code></dt><dd>${markup}</dd></div>`
  )
  return lemmas.length === 0 ? "" : folded(
    counted(lemmas.length, "lemma"),
    "Together with the proved properties, they form an inductive invariant.",
    `<dl class="properties">${entries.join("\n")}</dl>`,
  )
}

/** The proofs on the site, with their lemmas. */
export const proofsMarkup = ({ name, proofs = [] }: Subject): string => {
  if (proofs.length === 0) return ""
  const { each, premises, shared } = partsOf(proofs)
  const prose = (markdown: string): string => `<div class="prose">${proseMarkup(markdown)}</div>`
  const all = each.map(({ proof, proves, text }) => folded(proof.name, proves, prose(text) + lemmasMarkup(proof)))
  return `<h3 id="proof">Proof</h3>
<p>Rerun the <a href="../guides/proofs.html">proof</a> with <code>npx touchstone prove ${name}</code>.</p>
${[prose(shared), folded(PREMISES, "", prose(premises)), ...all].join("\n")}`
}
