/**
 * The supervisor: runs the command in a worker thread, and prints what the worker publishes.
 *
 * A model's functions are user code and may never return, which blocks the calling thread. The supervisor calls none of
 * them, so it can always handle a signal or a time limit: it asks the worker to stop, terminates it if it does not, and
 * reports the last published results. It imports little, so that it starts quickly.
 *
 * @module
 */
import { writeFile } from "node:fs/promises"
import { inspect, styleText } from "node:util"
import { Worker } from "node:worker_threads"
import type { Stopped } from "../../engine/report.ts"
import { ExitStatus } from "../../report/exit-status.ts"
import { annotations, inert } from "../../report/github.ts"
import { isAsExpected, statusOf } from "../../report/judgement.ts"
import { junit, type Reported } from "../../report/junit.ts"
import type { RenderedOutcome, RenderedReport } from "../../report/rendered.ts"
import { jsonPieces, type OutcomeAsJson, renderedResult } from "../../report/result.ts"
import { legible } from "../../report/string.ts"
import { summaryText } from "../../report/summary.ts"
import {
  type OutcomeInWords,
  type Paint,
  progressLine,
  renderedErrorText,
  renderedText,
  renderedWarnings,
  showPlace,
} from "../../report/text.ts"
import { unreachableText, untested } from "../../report/untested.ts"
import type { WholeSuite } from "../load/selection.ts"
import { becameDifferent, changed } from "../load/watching.ts"
import { LiveLine } from "./live-line.ts"
import type { Assignment, Publication, Shown } from "./publication.ts"

/** Milliseconds that a worker has to end by itself, once it should. */
const GRACE = 300

/** A function that has not returned for so many milliseconds, once the worker should have ended, hangs. */
const HANGING = 50

/**
 * With checkpoints a worker has ten minutes, to load one or to write the last one. It is ended sooner only if one call
 * of a function takes two seconds.
 */
const [SUSPENDING, HANGING_WHILE_SUSPENDING] = [600_000, 2_000]

/** Node itself looks whether standard output takes colours, at NO_COLOR and at FORCE_COLOR. */
const paint: Paint = (style, text) => styleText(style, text)

/** Milliseconds from one line of progress to the next: on a terminal it is rewritten, elsewhere all of them stay. */
const [OFTEN, SELDOM] = [100, 10_000]

/** The columns of a terminal that does not know its size, and of what is none. */
const [UNKNOWN, ELSEWHERE] = [80, 100]

/** A line of a trace may take so many lines of the terminal. */
const FOLDED = 3

/** Milliseconds that loading what is to be checked may take beyond the time limit. */
const LOADING = 10_000

/** How a worker ended: as it should, or not, and why. */
type Ending =
  | { readonly _tag: "Ended"; readonly status: number }
  | { readonly _tag: "Stopped"; readonly why: Stopped; readonly said: string }

/** What is known of one run of the command line. */
class Supervisor {
  readonly #live: LiveLine | undefined
  readonly #fitted: Fitted
  /** What came of the configurations until now. */
  readonly outcomes: Array<RenderedOutcome<unknown, unknown>> = []
  readonly #names = new Map<number, string>()
  #called = new Int32Array(new SharedArrayBuffer(8))
  #shown: Shown = { reporter: "text", verbose: false, full: false, watch: false }
  #maxSeconds = Infinity
  #hasCheckpoints = false
  /** How many configurations were chosen, if that is known. */
  #count: number | undefined
  /** The configurations that are not checked, since they take long. */
  #leftOut: ReadonlyArray<string> = []
  /** The suites of which the rest is checked. */
  #whole: ReadonlyArray<WholeSuite> = []
  /** The user's own files that all of this depends on. */
  #files: ReadonlyArray<string> = []
  /** What is known of the configuration that is being checked. */
  #current: RenderedOutcome<unknown, unknown> | undefined
  #isInterrupted = false
  #isFinished = false
  /** Whether a function of the model had been called, and did not return, when the worker was ended. */
  #isHanging = false
  #worker: Worker | undefined
  #end: (ending: Ending) => void = () => {}
  #timer: NodeJS.Timeout | undefined
  /** Tells again and again where the run stands. */
  #ticks: NodeJS.Timeout | undefined
  /** What was said of checks that were not carried out. */
  readonly #errors = new Map<RenderedOutcome<unknown, unknown>, string>()

  /** The files whose changes are waited for, now that the run is over; nothing if none are. */
  get watched(): ReadonlyArray<string> | undefined {
    return this.#shown.watch && !this.#isInterrupted && this.#files.length > 0 ? this.#files : undefined
  }

  constructor(live: LiveLine | undefined, fitted: Fitted) {
    this.#live = live
    this.#fitted = fitted
  }

  /** @returns the exit status. */
  async run(): Promise<number> {
    const interrupt = (): void => {
      // The second signal ends the process at once.
      if (this.#isInterrupted) process.exit(ExitStatus.notCarriedOut)
      this.#isInterrupted = true
      this.#worker?.postMessage("stop")
      if (this.#isSuspendable) {
        this.#live?.clear()
        this.#write("stderr", "touchstone: writing a checkpoint; press Ctrl-C again to quit without it\n")
      }
      this.#expire(GRACE, "interrupted", "interrupted before the check started")
    }
    process.on("SIGINT", interrupt).on("SIGTERM", interrupt)
    let status = 0
    for (let goesOn = true; goesOn;) {
      const ending = await this.#work()
      clearTimeout(this.#timer)
      this.#live?.clear()
      goesOn = false
      if (ending._tag === "Ended") status = ending.status
      else if (this.#current === undefined) {
        status = ExitStatus.notCarriedOut
        this.#write("stderr", `touchstone: ${legible(ending.said)}\n`)
      } else {
        this.#conclude(this.#current, ending)
        this.#isFinished = this.outcomes.length === this.#count
        // Those that are left have done nothing wrong.
        goesOn = !this.#isFinished && ["max-seconds", "memory"].includes(ending.why) && !this.#isInterrupted
      }
    }
    clearInterval(this.#ticks)
    process.off("SIGINT", interrupt).off("SIGTERM", interrupt)
    const whole = this.#wholeSuites()
    const left = whole.flatMap(({ reports, suite }) =>
      untested(suite, reports, suite.isPart).map((said) => `${suite.name}: ${said}`)
    )
    await this.#report(left)
    if (this.#leftOut.length > 0) {
      this.#write(
        "stderr",
        `skipped long-running configurations (--all includes them): ${legible(this.#leftOut.join(", "))}\n`,
      )
    }
    for (const said of left) this.#write("stderr", `touchstone: ${said}\n`)
    for (const { reports, suite } of whole) {
      const open = suite.isPart ? undefined : unreachableText(suite, reports)
      if (open !== undefined) {
        this.#write("stderr", `${suite.name}: if this is intended, give the reasons in the suite:\n${open}\n`)
      }
    }
    if (left.length > 0) status = Math.max(status, ExitStatus.notAsExpected)
    if (!this.#isInterrupted) return Math.max(status, ...this.outcomes.map(statusOf))
    if (this.#count !== undefined) {
      process.stderr.write(`interrupted: ${this.outcomes.length} of ${this.#count} configurations were started\n`)
    }
    return ExitStatus.notCarriedOut
  }

  /** Suites of which it is known what they leave out: where a configuration does not hold, or was not explored to its end, nobody knows. */
  #wholeSuites() {
    return this.#whole.flatMap((suite) => {
      const holding = this.outcomes.filter((outcome) =>
        outcome.suite === suite.name && outcome.expected.verdict === "holds"
      )
      const isKnown = this.#isFinished && holding.every((outcome) => isAsExpected(outcome))
      return isKnown ? [{ suite, reports: holding.map(({ report }) => report) }] : []
    })
  }

  /** Runs a worker to its end. */
  async #work(): Promise<Ending> {
    this.#called = new Int32Array(new SharedArrayBuffer(8))
    this.#names.clear()
    this.#isHanging = false
    this.#current = undefined
    const workerData: Assignment = { skip: this.outcomes.length, called: this.#called }
    const main = import.meta.url.endsWith(".ts") ? "../../main.ts" : "../../main.js"
    const worker = new Worker(new URL(main, import.meta.url), { workerData, argv: process.argv.slice(2) })
    this.#worker = worker
    if (this.#isInterrupted) worker.postMessage("stop")
    const ending = await new Promise<Ending>((resolve) => {
      this.#end = resolve
      worker
        .on("message", (publication: Publication) => {
          if (this.#worker === worker) this.#receive(publication)
        })
        .on("error", (error) => resolve(stoppedBy(error)))
        .on("exit", () => {
          resolve({ _tag: "Stopped", why: "error", said: "the process exited before the check finished" })
        })
    })
    this.#worker = undefined
    // Not awaited: it takes as long as a call that JavaScript cannot break off.
    void worker.terminate()
    return ending
  }

  /** Whether a search is running that writes a checkpoint before it stops. */
  get #isSuspendable(): boolean {
    return this.#hasCheckpoints && this.#current !== undefined
  }

  /** Ends the worker when so many milliseconds have passed. */
  #expire(milliseconds: number, why: Stopped, said: string): void {
    clearTimeout(this.#timer)
    // A timer of more takes them for none.
    if (milliseconds >= 2 ** 31) return
    const latest = performance.now() + milliseconds + SUSPENDING
    const look = (): void => {
      const calls = Atomics.load(this.#called, 1)
      const isSuspending = this.#isSuspendable && performance.now() < latest
      this.#timer = setTimeout(() => {
        this.#isHanging = Atomics.load(this.#called, 1) === calls
        if (isSuspending && !(this.#isHanging && Atomics.load(this.#called, 0) !== 0)) look()
        else this.#end({ _tag: "Stopped", why, said })
      }, isSuspending ? HANGING_WHILE_SUSPENDING : HANGING)
    }
    this.#timer = setTimeout(look, milliseconds)
  }

  /** Ends the worker if it has not ended by itself so many milliseconds after the time limit. */
  #limit(after: number, said: string): void {
    if (!this.#isInterrupted) this.#expire(1000 * this.#maxSeconds + after, "max-seconds", said)
  }

  #receive(publication: Publication): void {
    switch (publication._tag) {
      case "Print":
        this.#live?.clear()
        this.#write(publication.to, publication.text)
        break
      case "Understood":
        this.#shown = publication
        this.#maxSeconds = publication.maxSeconds
        this.#hasCheckpoints = publication.hasCheckpoints
        this.#limit(LOADING, "the time limit was reached before the check started")
        break
      case "Chosen":
        this.#count = publication.count
        this.#ticks ??= setInterval(() => this.#progress(), this.#live === undefined ? SELDOM : OFTEN)
        this.#leftOut = publication.leftOut
        this.#whole = publication.whole
        this.#files = publication.files
        break
      case "Begun":
        this.#current = publication.outcome
        this.#limit(GRACE, "")
        break
      case "Named":
        this.#names.set(publication.number, publication.name)
        break
      case "Found":
        this.#found(publication.report)
        break
      case "Checked":
        this.#live?.clear()
        this.#current = undefined
        this.#show(publication.outcome, publication.error)
        break
      case "Finished":
        this.#isFinished = true
        break
      case "Ended":
        this.#files = publication.files
        this.#end(publication)
    }
  }

  #found({ properties, ...report }: RenderedReport<unknown, unknown>): void {
    const current = this.#current
    if (current === undefined) return
    const known = new Map(current.report.properties.map((property) => [property.name, property]))
    const found = properties.map((property) => ({ ...known.get(property.name), ...property }))
    this.#current = { ...current, report: { ...report, properties: found } }
  }

  /** Says where the run stands. */
  #progress(): void {
    const [current, chosen] = [this.#current, this.#count]
    if (current === undefined || chosen === undefined) return
    const { length } = this.outcomes
    const run = {
      chosen,
      position: length + 1,
      notAsExpected: this.outcomes.filter((outcome) => !isAsExpected(outcome)).length,
      seconds: process.uptime(),
    }
    const line = (width?: number) =>
      progressLine(`${current.suite}/${current.configuration}`, current.report, run, width)
    if (this.#live === undefined) process.stderr.write(`${line()}\n`)
    // A terminal that does not know its size says 0.
    else this.#live.show(line((process.stderr.columns || UNKNOWN) - 1))
  }

  /** Reports what is known of a check that did not come to its end. */
  #conclude(
    current: RenderedOutcome<unknown, unknown>,
    { said, why }: Extract<Ending, { readonly _tag: "Stopped" }>,
  ): void {
    if (why === "error") this.#write("stderr", `touchstone: ${legible(said)}\n`)
    const outcome = { ...current, report: { ...current.report, stopped: why } }
    const called = this.#isHanging ? this.#names.get(Atomics.load(this.#called, 0)) : undefined
    const hung = called === undefined
      ? ""
      : `\n  last function called: ${legible(called, true)}`
    const text = `${renderedErrorText(outcome as OutcomeInWords)}${hung}`
    this.#show(outcome, text)
  }

  /** A check is over: what is as expected needs no more than its line of the summary, and what is not stands below that. */
  #show(outcome: RenderedOutcome<unknown, unknown>, error: string | undefined): void {
    this.outcomes.push(outcome)
    if (error !== undefined) this.#errors.set(outcome, error)
    const { reporter, verbose } = this.#shown
    if (reporter === "junit") return
    if (reporter === "json" || this.#count === 1 || (verbose && isAsExpected(outcome))) this.#tell(outcome)
  }

  /** Tells all that is known of an outcome. */
  #tell(outcome: RenderedOutcome<unknown, unknown>): void {
    const { full, reporter, verbose } = this.#shown
    const telling = { detailed: verbose || this.#count === 1, longest: full ? Infinity : FOLDED * width() }
    const pieces = reporter === "json"
      ? jsonPieces(renderedResult(outcome as OutcomeAsJson))
      : [this.#fitted(renderedText(outcome as OutcomeInWords, paint, telling))]
    for (const chunk of chunks(pieces)) this.#write("stdout", chunk)
    process.stdout.write("\n")
    const error = this.#errors.get(outcome)
    if (error !== undefined) this.#write("stderr", `${error}\n`)
  }

  /** Tells what can be told when all is over, in the way that was asked for. */
  async #report(untested: ReadonlyArray<string>): Promise<void> {
    const { html, reporter } = this.#shown
    const reported = this.outcomes.map((outcome): Reported => {
      const error = this.#errors.get(outcome)
      return { outcome: outcome as OutcomeInWords, ...(error !== undefined && { error }) }
    })
    if (reporter === "junit") process.stdout.write(junit(reported, untested))
    if (["text", "github"].includes(reporter) && this.#count !== 1 && this.outcomes.length > 0) this.#sumUp()
    if (reporter === "github") process.stdout.write(annotations(reported, untested))
    if (html !== undefined) {
      const { page } = await import("../../report/page.ts")
      await writeFile(html, page(reported, untested))
    }
  }

  /** Writes what is to be read, and not to be obeyed by who keeps it. */
  #write(to: "stdout" | "stderr", text: string): void {
    process[to].write(this.#shown.reporter === "github" ? inert(text) : text)
  }

  /** A summary, and then whatever somebody has to look at. */
  #sumUp(): void {
    const isNew = (outcome: RenderedOutcome<unknown, unknown>) => isAsExpected(outcome) && !this.#shown.verbose
    // What the configurations of a whole suite leave out is judged for all of them together.
    const judged = new Set(this.#whole.map(({ name }) => name))
    const warnings = this.outcomes.filter((outcome) => isNew(outcome) && !judged.has(outcome.suite))
      .flatMap((outcome) => renderedWarnings(outcome as OutcomeInWords, paint) ?? [])
    const wrong = this.outcomes.filter((outcome) => !isAsExpected(outcome))
    this.#write("stdout", `${summaryText(this.outcomes, width())}\n`)
    if (warnings.length + wrong.length > 0) process.stdout.write("\n")
    for (const text of warnings) this.#write("stdout", `${this.#fitted(text)}\n`)
    for (const outcome of wrong) this.#tell(outcome)
  }
}

/** How many characters a line of standard output may have. */
const width = (): number => process.stdout.isTTY ? process.stdout.columns || UNKNOWN : ELSEWHERE

/** Makes a text fit where it is shown. */
type Fitted = (text: string) => string

/** Long lines are folded for a terminal; what reads them elsewhere wants them as they are, and need not wait for what folds them. */
const fitting = async (): Promise<Fitted> => {
  if (!process.stdout.isTTY) return (text) => text
  const { folded } = await import("../../report/folded.ts")
  return (text) => folded(text, width())
}

/** Characters that are written at once. */
const CHUNK = 2 ** 16

/** Small pieces together, since each write costs. */
function* chunks(pieces: Iterable<string>): Generator<string> {
  let chunk = ""
  for (const piece of pieces) {
    chunk += piece
    if (chunk.length < CHUNK) continue
    yield chunk
    chunk = ""
  }
  yield chunk
}

/**
 * Classifies the error that ended a worker: an uncaught exception, or an exhausted JavaScript heap. The error is a
 * structured clone, and may have lost its prototype.
 */
export const stoppedBy = async (error: unknown): Promise<Ending> => {
  if (error instanceof Error && "code" in error && error.code === "ERR_WORKER_OUT_OF_MEMORY") {
    return { _tag: "Stopped", why: "memory", said: "out of memory before the check started" }
  }
  // It brings Effect, which takes longer to load than all the rest, and is needed only here.
  const { placeOf } = await import("../../../src/model/user-code.ts")
  const place = placeOf(error)
  const thrown = place === undefined ? "" : `\n  thrown in ${showPlace(place)}`
  const said = error instanceof Error ? error.message : inspect(error)
  return { _tag: "Stopped", why: "error", said: `uncaught exception: ${said}${thrown}` }
}

/** Runs the command in a worker and prints the results. With `--watch`, reruns it whenever a file changes. */
export const supervise = async (): Promise<number> => {
  const live = process.stderr.isTTY ? new LiveLine(process.stderr) : undefined
  const fitted = await fitting()
  for (let before: Supervisor | undefined;;) {
    const [began, supervisor] = [Date.now(), new Supervisor(live, fitted)]
    const status = await supervisor.run()
    // Of a file that cannot be loaded nothing is known: what comes next is compared with what was before it.
    const isKnown = supervisor.outcomes.length > 0
    if (before !== undefined && isKnown) {
      const different = becameDifferent(before.outcomes, supervisor.outcomes)
      process.stderr.write(`${different.length === 0 ? "results are unchanged" : different.join("\n")}\n`)
    }
    const { watched } = supervisor
    if (watched === undefined) return status
    process.stderr.write("waiting for changes; press Ctrl-C to stop\n")
    if (!await changed(watched, began)) return status
    if (isKnown) before = supervisor
  }
}
