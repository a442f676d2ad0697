/**
 * The worker's side of the supervisor protocol: publishes results, and stops on request.
 *
 * @module
 */
import { Console } from "effect"
import { parentPort, workerData } from "node:worker_threads"
import type { Asked } from "../../../src/model/errors.ts"
import type { CheckOptions } from "../../check/check.ts"
import type { PropertyResult, Report } from "../../engine/report.ts"
import { ExitStatus } from "../../report/exit-status.ts"
import { type Expressions, withShown } from "../../report/expression.ts"
import { type Outcome, statusOf } from "../../report/judgement.ts"
import { errorText } from "../../report/outcome-text.ts"
import { bottleneckAdvice } from "../../report/profile.ts"
import { type RenderedProperty, type Renderer, renderOutcome, renderProperty } from "../../report/rendered.ts"
import { legible } from "../../report/string.ts"
import { count, nameOf } from "../../report/text.ts"
import type { Assignment, Publication } from "./publication.ts"

const assignment = workerData as Assignment | null

/** The number of configurations to skip. */
export const skip = assignment?.skip ?? 0

/** Sends a message to the supervisor. */
export const publish = (publication: Publication): void => parentPort?.postMessage(publication)

/** Aborted when the supervisor wants this thread to end. */
export const stopping = ((): AbortSignal => {
  const controller = new AbortController()
  // That somebody may say so is no reason to stay.
  parentPort?.on("message", () => controller.abort()).unref()
  return controller.signal
})()

/** What gives a terminal its colours. */
// oxlint-disable-next-line no-control-regex -- that begins with a control character
const COLOURS = /(\u001b\[[\d;]*m)/

const print = (to: "stdout" | "stderr") => (...said: ReadonlyArray<unknown>): void => {
  const text = said.join(" ").split(COLOURS).map((part, at) => at % 2 === 0 ? legible(part) : part).join("")
  if (parentPort === null) process[to].write(`${text}\n`)
  else publish({ _tag: "Print", to, text: `${text}\n` })
}

/**
 * A console that escapes control characters. Its output goes through the supervisor, if there is one, to keep it in
 * order.
 */
export const console: Console.Console = Object.assign(Object.create(globalThis.console) as Console.Console, {
  log: print("stdout"),
  error: print("stderr"),
})

/** Notes, where the supervisor can see it, which of the model's functions is called: it may never return. */
const caller = (): (asked: Asked) => () => void => {
  const numbers = new Map<string, Map<string, number>>()
  let named = 0
  const note = (number: number) => {
    if (assignment !== null) assignment.called[0] = number
  }
  const over = () => note(0)
  return ({ kind, name }) => {
    // This runs before every call, so it builds no string.
    let ofKind = numbers.get(kind)
    if (ofKind === undefined) numbers.set(kind, ofKind = new Map())
    let number = ofKind.get(name)
    if (number === undefined) {
      ofKind.set(name, number = ++named)
      publish({ _tag: "Named", number, name: `${kind} ${name}` })
    }
    note(number)
    if (assignment !== null) (assignment.called[1] as number)++
    return over
  }
}

/** Publishes the progress and outcome of one check. */
export class Publisher {
  readonly #renderer: Renderer<unknown, unknown>
  readonly #about: Omit<Outcome, "report" | "error">
  /** Rendered properties, by the trace that decides them. */
  readonly #rendered = new WeakMap<object, RenderedProperty<unknown, unknown>>()
  readonly #published = new WeakSet<object>()
  #hasAdvised = false

  /** @param expressions - what is shown along traces. */
  constructor(
    about: Omit<Outcome, "report" | "error">,
    renderer: Renderer<unknown, unknown>,
    expressions: Expressions,
  ) {
    this.#about = about
    this.#renderer = {
      ...renderer,
      trace: (model, trace) => renderer.trace(model, withShown(model, trace, expressions)),
    }
  }

  /** What a check has to call. */
  get options(): Pick<CheckOptions, "onProgress" | "onCall"> {
    return { onCall: caller(), onProgress: (_, report) => this.#found(report) }
  }

  /** The check begins; this is its report if nothing is ever heard of it again. */
  begun(report: Report): void {
    publish({ _tag: "Begun", outcome: this.#render({ ...this.#about, report }) })
  }

  /** The check is over. */
  checked(outcome: Outcome): void {
    const error = statusOf(outcome) === ExitStatus.notCarriedOut ? errorText(outcome) : undefined
    publish({ _tag: "Checked", outcome: this.#render(outcome), error })
  }

  #found(report: () => Report): void {
    const { properties, ...rest } = report()
    if (rest.bottleneck !== undefined && !this.#hasAdvised) {
      this.#hasAdvised = true
      console.error(`touchstone: ${nameOf(this.#about)}: ${bottleneckAdvice(rest.bottleneck, count)}`)
    }
    const told = this.#renderer.texts?.(rest) ?? rest
    publish({ _tag: "Found", report: { ...told, properties: properties.map((result) => this.#new(result)) } })
  }

  #render(outcome: Outcome) {
    return renderOutcome(outcome, this.#renderer, (result) => this.#property(result))
  }

  #property(result: PropertyResult): RenderedProperty<unknown, unknown> {
    const { trace } = result
    const rendered = trace && this.#rendered.get(trace) || renderProperty(result, this.#about.model, this.#renderer)
    if (trace !== undefined) this.#rendered.set(trace, rendered)
    return rendered
  }

  /** What is new of a result. */
  #new(result: PropertyResult): RenderedProperty<unknown, unknown> {
    const { trace, ...rest } = this.#property(result)
    if (result.trace === undefined || this.#published.has(result.trace)) return rest
    this.#published.add(result.trace)
    return { ...rest, ...(trace !== undefined && { trace }) }
  }
}
