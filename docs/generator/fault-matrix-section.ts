/**
 * The fault matrices on a specification page, from their recorded results.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import { cellNamed, type RoleFault } from "../../test/fault-matrix/cells.ts"
import { LONG_RUN_WALKS, WITNESS } from "../../test/fault-matrix/declaration.ts"
import { type CellRecord, type Evidence, type MatrixRecord, recordsOf } from "../../test/fault-matrix/records.ts"
import { type CellLabel, LABELS, outcomeOf } from "./cell-outcome.ts"
import { code, codeMarkup, counted, folded, inline, type Section, section, tableMarkup } from "./markup.ts"
import type { Subject } from "./subject.ts"

const FAULT_LABELS: { readonly [kind in RoleFault["kind"]]: string } = {
  crashStop: "stops",
  crashRecovery: "restarts",
  replacement: "restarts in a new folder",
  pause: "pauses",
  loss: "message loss",
  duplication: "duplication",
  disconnects: "broken connection",
  partitions: "partition",
  links: "one-way partition",
  wrongSuspicions: "wrong suspicion",
  jumps: "clock jump",
  throws: "callback throws",
  deafness: "never receives",
}

const MARKS: { readonly [search in CellRecord[0]]: { readonly mark: string; readonly meaning: string } } = {
  exhaustive: { mark: "●", meaning: "searched exhaustively" },
  mixed: { mark: "◐", meaning: "searched exhaustively for safety and sampled for progress" },
  fuzzed: { mark: "○", meaning: "only sampled by random walks" },
}

const LEGEND = `${Object.values(MARKS).map(({ mark, meaning }) => `${mark} ${meaning}`).join("; ")}.
Column +1 adds the fault of row 1. A letter names the assumption that the faults break, and an empty cell cannot occur.`

/** A livelock repeats its steps up to a bound, so a longer counterexample is cut. */
const MAX_STEPS = 30

const labelOf = ({ kind, role = "" }: RoleFault): string => escaped(`${role} ${FAULT_LABELS[kind]}`.trim())

const letterOf = (assumption: number): string => String.fromCodePoint(65 + assumption)

const evidenceMarkup = ({ cell, kind, property, sentences }: Evidence): string => {
  const { faults, network } = cellNamed(cell)
  const where = `On <code>${network}</code> (${faults.map(labelOf).join("; ") || "no fault"})`
  const name = code(property)
  if (kind === "rejected") return `<p>${where}, the constructor rejects the system: ${escaped(sentences[0])}.</p>`
  if (kind === "unreached") {
    return `<p>${where}, no run ${property === WITNESS ? "completed any work afterwards" : `reached ${name}`}.</p>`
  }
  const steps = sentences.slice(0, MAX_STEPS).map((sentence) => `<li>${escaped(sentence)}</li>`).join("")
  const omitted = sentences.length - MAX_STEPS
  const rest = omitted > 0 ? `<p class="quiet">The counterexample has ${counted(omitted, "more step")}.</p>` : ""
  return `<details><summary><span>${where}, ${name} is violated.</span></summary><ol>${steps}</ol>${rest}</details>`
}

const wordMarkup = (word: string): string => `<b class="${word}">${word}</b>`

const matrixMarkup = (record: MatrixRecord, index: number): string => {
  const { assumptions, cells, properties, safety, title, walks } = record
  const all = Object.entries(cells).map(([name, [search]]) => {
    const { faults, network } = cellNamed(name)
    const { broken, outcome } = outcomeOf(record, name)
    return { network, faults: faults.map(labelOf), search, broken, label: LABELS[outcome][search] }
  })
  const networks = [...new Set(all.map(({ network }) => network))]
  const faults = [...new Set(all.flatMap(({ faults }) => faults))]
  const idOf = (assumption: number): string => `assumption-${index + 1}-${letterOf(assumption)}`
  const cell = (wanted: ReadonlyArray<string>, network?: string): string => {
    const found = all.find((one) =>
      one.network === (network ?? one.network) && one.faults.toSorted().join() === wanted.toSorted().join()
    )
    if (found === undefined) return ""
    const { broken, label, search } = found
    const letters = broken.map((assumption) => `<a href="#${idOf(assumption)}">${letterOf(assumption)}</a>`).join("")
    return `${wordMarkup(label.word)}<i role="img" aria-label="${search}">${MARKS[search].mark}</i>${letters}`
  }
  const alone = ["Fault", ...networks.map(code)]
  const table = tableMarkup(
    [...alone, ...faults.map((_, other) => `+${other + 1}`)],
    [
      ["none", ...networks.map((network) => cell([], network)), ...faults.map(() => "")],
      ...faults.map((fault, row) => [
        `${row + 1}. ${fault}`,
        ...networks.map((network) => cell([fault], network)),
        ...faults.map((other) => cell([fault, other])),
      ]),
    ],
    `Fault matrix ${index + 1}`,
    [...alone, ...faults.map((fault, other) => `+${other + 1} ${fault}`)],
  )
  const occurring = [...new Set(Object.values(LABELS).flatMap((bySearch) => Object.values(bySearch)))]
    .filter((label) => all.some((one) => one.label === label))
  const total = (word: string): string =>
    `${wordMarkup(word)}: ${all.filter(({ label }) => label.word === word).length}`
  const explained = (label: CellLabel): string => {
    const marks = Object.entries(MARKS)
      .filter(([search]) => all.some((one) => one.label === label && one.search === search)).map(([, { mark }]) => mark)
    return `<li>${wordMarkup(label.word)} ${marks.join(" ")}: ${label.meaning}</li>`
  }
  const searches = Object.entries(MARKS).flatMap(([name, { meaning }]) => {
    const { length } = all.filter(({ search }) => search === name)
    return length === 0 ? [] : `${length} ${meaning}`
  })
  const listed = (names: ReadonlyArray<string>): string => names.map(code).join(", ") || "none"
  return folded(
    inline(title),
    `${counted(all.length, "cell")}: ${searches.join("; ")}. ${
      Array.from(new Set(occurring.map(({ word }) => word)), total).join(", ")
    }.`,
    [
      `<p>Safety: ${listed(safety)}. Progress: ${listed(properties.filter((name) => !safety.includes(name)))}.</p>`,
      `<ul class="outcomes">${occurring.map(explained).join("")}</ul>`,
      `<p class="quiet">${LEGEND}</p>`,
      table,
      all.every(({ search }) => search === "exhaustive")
        ? ""
        : `<p class="quiet">A sampled cell had at least ${walks.single} walks with one fault, or ${walks.pair} with two. ` +
          "So few walks show that work can complete after the faults, but would miss most bugs. Only the long run " +
          `(<code>npm run test:long</code>) searches these cells for bugs, with ${LONG_RUN_WALKS} new walks for each single fault.</p>`,
      ...assumptions.flatMap(({ evidence, text }, assumption) => [
        `<p id="${idOf(assumption)}"><strong>Assumption ${letterOf(assumption)}.</strong> ${inline(text)}</p>`,
        ...evidence.map(evidenceMarkup),
      ]),
    ].join("\n"),
    ` class="matrix"`,
  )
}

/** The section on the fault matrices of a protocol, if it has any. */
export const faultMatrixSection = ({ name }: Pick<Subject, "name">): Section | undefined => {
  const records = recordsOf(name)
  return records.length === 0 ? undefined : section(
    "fault-matrix",
    "Fault matrix",
    `<p class="quiet">Every fault of every role is tried alone on each network, and with a second fault. For a cell to pass, the protocol
must also finish its work after the faults in at least one run.</p>`,
    ...records.map(matrixMarkup),
    `<p class="after">To check the cells again, run this in a checkout:</p>`,
    codeMarkup(`npm run fault-matrix -- ${name} --pairs`, "sh"),
  )
}
