/**
 * The fault matrices on a specification page, from their recorded results.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import { cellName, cellNamed, type RoleFault } from "../../test/fault-matrix/cells.ts"
import { WITNESS } from "../../test/fault-matrix/declaration.ts"
import { type CellRecord, type Evidence, type MatrixRecord, recordsOf } from "../../test/fault-matrix/records.ts"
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
  exhaustive: { mark: "●", meaning: "holds in every state" },
  mixed: { mark: "◐", meaning: "is safe in every state, and made progress in every random walk" },
  fuzzed: { mark: "○", meaning: "had no violation in random walks, which does not show that there is none" },
}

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

const matrixMarkup = ({ assumptions, cells, properties, title, walks }: MatrixRecord, index: number): string => {
  const all = Object.entries(cells).map(([name, [search, ...own]]) => {
    const { faults, network } = cellNamed(name)
    // Faults are optional, so a pair has the counterexamples of each of its faults, even if its walks missed them.
    const inherited = faults.map((fault) => cells[cellName({ network, faults: [fault] })])
      .flatMap(([, ...broken]) => broken)
    const record: CellRecord = [search, ...new Set(search === "exhaustive" ? own : [...own, ...inherited])]
    return { network, faults: faults.map(labelOf), record }
  })
  const networks = [...new Set(all.map(({ network }) => network))]
  const faults = [...new Set(all.flatMap(({ faults }) => faults))]
  const idOf = (assumption: number): string => `assumption-${index + 1}-${letterOf(assumption)}`
  const cell = (wanted: ReadonlyArray<string>, network?: string): string => {
    const found = all.find((one) =>
      one.network === (network ?? one.network) && one.faults.toSorted().join() === wanted.toSorted().join()
    )
    if (found === undefined) return ""
    const [search, ...broken] = found.record
    return broken.map((assumption) => `<a href="#${idOf(assumption)}">${letterOf(assumption)}</a>`).join("") ||
      `<span role="img" aria-label="${search}">${MARKS[search].mark}</span>`
  }
  const table = tableMarkup(
    ["Fault", ...networks.map((network) => `<code>${network}</code>`), ...faults.map((_, other) => `+${other + 1}`)],
    [
      ["none", ...networks.map((network) => cell([], network)), ...faults.map(() => "")],
      ...faults.map((fault, row) => [
        `${row + 1}. ${fault}`,
        ...networks.map((network) => cell([fault], network)),
        ...faults.map((other) => cell([fault, other])),
      ]),
    ],
    `Fault matrix ${index + 1}`,
  )
  const breaking = all.filter(({ record }) => record.length > 1).length
  return folded(
    inline(title),
    `${counted(all.length, "cell")}, with a broken assumption in ${breaking || "none"}.`,
    [
      `<p>Properties: ${properties.map(code).join(", ")}.</p>`,
      table,
      all.every(({ record: [search] }) => search === "exhaustive")
        ? ""
        : `<p class="quiet">A fuzzed cell had at least ${walks.single} walks with one fault, or ${walks.pair} with two.</p>`,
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
  const legend = Object.values(MARKS).map(({ mark, meaning }) => `${mark} ${meaning}`).join("; ")
  return records.length === 0 ? undefined : section(
    "fault-matrix",
    "Fault matrix",
    `<p class="quiet">Every fault of every role is <a href="../guides/protocols.html#fault-matrices">checked</a> alone on each network, and with a second fault: column +1 adds the fault of row 1. A cell with ${legend}. A letter names the assumption that the faults break, and an empty cell cannot occur.</p>`,
    ...records.map(matrixMarkup),
    `<p class="after">To check the cells again, run this in a checkout:</p>`,
    codeMarkup(`npm run fault-matrix -- ${name} --pairs`, "sh"),
  )
}
