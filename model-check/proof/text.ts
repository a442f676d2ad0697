/**
 * The result of a proof as text.
 *
 * @module
 */
import { Record } from "effect"
import { wrapAnsi } from "fast-wrap-ansi"
import { isAbsolute, relative } from "node:path"
import { isSameValue } from "../../src/model/values/encoding.ts"
import { showAction, showArguments, showValue } from "../report/text/value.ts"
import type { Counterexample, Occurrence, ProofResult, Reachability, Snapshot, SourceLine } from "./result.ts"

type Lines = ReadonlyArray<string>

const WIDTH = 114

const indented = (lines: Lines): Lines => lines.map((line) => `  ${line}`)

const paragraph = (text: string): Lines => wrapAnsi(text, WIDTH).split("\n")

const sourceLines = (source: SourceLine | undefined): Lines => {
  if (source === undefined) return []
  const near = relative(process.cwd(), source.file)
  return [`${near.startsWith("..") || isAbsolute(near) ? source.file : near}:${source.line}`, `  ${source.text}`]
}

/** The messages and timers of a state, which a step may remove. */
const pendingRows = ({ messages, timers }: Snapshot): Lines => [
  ...messages.map(({ from, message, to }) => `message ${from} → ${to}: ${showValue(message)}`),
  ...timers.map(({ process, timer }) => `timer of ${process}: ${timer}`),
]

/** A state as labelled rows, so that two states can be compared row by row. */
const rowsOf = (snapshot: Snapshot, isWhole: boolean): Lines => [
  ...Object.entries(snapshot.state).flatMap(([process, own]) => {
    const { clocks, ghosts } = snapshot
    const fields = Object.entries({ ...own, ...ghosts[process], ...(process in clocks && { now: clocks[process] }) })
    return isWhole
      ? [`${process}: ${fields.map(([name, value]) => `${name} = ${showValue(value)}`).join(", ")}`]
      : fields.map(([name, value]) => `${process}: ${name} = ${showValue(value)}`)
  }),
  ...pendingRows(snapshot),
]

const changeLines = (before: Snapshot, after: Snapshot): Lines => {
  const [old, now] = [rowsOf(before, false), rowsOf(after, false)]
  const gone = pendingRows(before).filter((row) => !now.includes(row))
  const changes = [...now.filter((row) => !old.includes(row)), ...gone.map((row) => `no ${row}`)]
  return changes.length === 0 ? ["nothing"] : changes
}

const stepText = ({ event, from, lost, process }: Occurrence): string => {
  switch (event._tag) {
    case "Message":
      return `${process} receives ${showValue(event.message)} from ${from}`
    case "Timer":
      return `the timer ${event.timer} of ${process} fires`
    case "Input":
      return `${process} gets the input ${showAction(event.input, event.args)}`
    case "Tick":
      return `the clock of ${process} advances to ${event.now}`
    default:
      return `${process} crashes${lost === undefined ? "" : `, loses ${lost.join(" and ")},`} and restarts`
  }
}

const instanceText = (values: Counterexample["values"]): string =>
  isSameValue(values, {}) ? "" : ` (${showArguments(values)})`

const exploredText = ({ states, values, verdict }: Reachability): string =>
  `${verdict === "holds" ? "all" : "the first"} ${states.toLocaleString("en-US")} states${instanceText(values)}`

/** One of several searches. Its tables and quorums are the defaults, and would bury the sizes. */
const sizesText = (one: Reachability): string =>
  exploredText({ ...one, values: Record.filter(one.values, (value) => typeof value === "number") })

const ADD_LEMMA = "If the state above is unreachable, add a lemma that excludes it."

const reachabilityLines = (statement: string, reachability: Reachability): Lines => {
  const { trace, values } = reachability
  if (trace !== undefined) {
    const count = `${trace.length} step${trace.length === 1 ? "" : "s"}`
    return [
      ...paragraph(`${statement} is false: the model checker violates it in ${count}${instanceText(values)}.`),
      ...indented(trace.map(({ action, parameters }, index) => `${index + 1}. ${showAction(action, parameters)}`)),
    ]
  }
  const further = reachability.verdict === "holds" ? "" : " To search further, raise --max-states."
  return paragraph(`The model checker finds no violation in ${exploredText(reachability)}. ${ADD_LEMMA}${further}`)
}

const CONTRADICTION =
  "The solver accepts the formulas, but the real code refutes them. Unless the cause is an impure " +
  "function, the delay of a timer, or something that the focus trusts, this is a bug in Touchstone; please report it."

/** A mutated state need not be reachable, so trusted code may fail in it although the claims are true. */
const contradictionLines = ({ before }: Counterexample): Lines =>
  paragraph(before === undefined ? CONTRADICTION : `${CONTRADICTION} ${ADD_LEMMA}`)

const counterexampleLines = (
  counterexample: Counterexample,
): Lines => {
  const { after, before, failure, handler, reachability, searchError, statement, step, values } = counterexample
  if (before === undefined && after === undefined && reachability !== undefined) {
    return [
      `not-inductive: ${statement} is false in a small instance`,
      ...indented(reachabilityLines(statement!, reachability)),
    ]
  }
  const where = handler === undefined
    ? (before === undefined ? "in the initial state" : "for a step that changes nothing")
    : `after "${handler}"`
  const failing = statement === undefined ? `"${handler}" fails` : `${statement} fails ${where}`
  const [title, state] = before === undefined
    ? ["The initial state", after]
    : ["A state in which all invariants hold", before]
  const isInterrupted = statement !== undefined && before !== undefined &&
    (reachability ?? searchError ?? counterexample.contradictsSolver) === undefined
  return [
    ...paragraph(
      `not-inductive: ${failure === undefined ? `${statement} is false ${where}` : `${failing}: ${failure.reason}`}`,
    ),
    ...indented([
      ...sourceLines(failure?.source),
      ...state === undefined ? [] : [`${title}${instanceText(values)}:`, ...indented(rowsOf(state, true))],
      ...step === undefined ? [] : [`The step: ${stepText(step)}.`],
      ...step && before && after ? ["It changes:", ...indented(changeLines(before, after))] : [],
      ...reachability === undefined ? [] : reachabilityLines(statement!, reachability),
      ...searchError === undefined ? [] : paragraph(`The model checker stops with an error: ${searchError}`),
      ...isInterrupted ? paragraph(`The search for a real violation was interrupted. ${ADD_LEMMA}`) : [],
    ]),
  ]
}

const obligationLines = (
  { failure, handler = "the start", statement }: Pick<Counterexample, "statement" | "handler" | "failure">,
): Lines =>
  statement !== undefined ? [`${statement} after "${handler}"`] : [
    ...paragraph(`the absence of a failure in "${handler}"${failure === undefined ? "" : `: ${failure.reason}`}`),
    ...indented(sourceLines(failure?.source)),
  ]

const verdictLines = (result: ProofResult): Lines => {
  switch (result.verdict) {
    case "proved": {
      const { checked, countingDistinct } = result
      const stopped = checked?.find(({ error }) => error !== undefined)
      const lemmas = result.statements.filter(({ kind }) => kind === "lemma").map(({ name }) => name)
      return [
        ...result.statements.filter(({ kind }) => kind !== "lemma").map(({ description, name }) =>
          `proved  ${name}: ${description}`
        ),
        ...lemmas.length === 0 ? [] : paragraph(`Lemmas: ${lemmas.join(", ")}.`),
        ...countingDistinct ? paragraph(`Equal messages count once in: ${countingDistinct.join(", ")}.`) : [],
        ...paragraph(result.scope),
        ...checked ? paragraph(`Also model-checked: ${checked.map(sizesText).join("; ")}.`) : [],
        ...stopped ? paragraph(`warning: the model check stopped after ${sizesText(stopped)}: ${stopped.error}`) : [],
        ...paragraph(`Trusted: ${result.trusted}`),
        ...paragraph(`Not covered: ${result.notCovered}`),
      ]
    }
    case "not-inductive":
      return [
        ...counterexampleLines(result.counterexample),
        ...result.counterexample.contradictsSolver ? indented(contradictionLines(result.counterexample)) : [],
      ]
    case "unknown":
      return [
        "unknown: the solver found neither a proof nor a counterexample for",
        ...indented(result.open.flatMap(obligationLines)),
        "Raise the effort, try another seed, or split the lemma into simpler ones. It may also be false, with more than 5 names.",
        "In a proof with hints, it may need an invariant that they do not name.",
      ]
    case "refused":
      return [result, ...result.more ?? []].flatMap(({ reason, source, within }) => [
        ...paragraph(`refused: ${reason}`),
        ...indented([...within === undefined ? [] : [`in "${within}"`], ...sourceLines(source)]),
      ])
  }
}

/**
 * The result of a proof, as `touchstone prove` prints it.
 *
 * @example
 * ```ts
 * import { proofText } from "touchstone/proof"
 * import { fencedLeaseProof } from "touchstone/spec/lock"
 *
 * const result = { name: "lock", ...fencedLeaseProof.summary(), verdict: "refused", reason: "an assignment" } as const
 * proofText(result) // => "lock\n  refused: an assignment"
 * ```
 *
 * @category Results
 */
export const proofText = (result: ProofResult): string => [result.name, ...indented(verdictLines(result))].join("\n")
