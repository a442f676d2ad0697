/**
 * The messages between the supervisor and the worker thread that runs the checks.
 *
 * @module
 */
import type { RenderedOutcome, RenderedReport } from "../../report/rendered.ts"
import type { WholeSuite } from "../load/selection.ts"

/** The data passed to a worker. */
export interface Assignment {
  /** The number of configurations to skip, because a previous worker has already handled them. */
  readonly skip: number
  /**
   * Shared memory: the number (see `Named` in {@link Publication}) of the model function that is running, or 0; and the
   * total number of calls.
   */
  readonly called: Int32Array
}

/** The output options. */
export interface Shown {
  /** Text; JSON, streamed per configuration; JUnit XML; or text with GitHub annotations. */
  readonly reporter: "text" | "json" | "junit" | "github"
  /** Whether to print the full text report of expected outcomes too. */
  readonly verbose: boolean
  /** Whether to print long lines without truncation. */
  readonly full: boolean
  /** The file for an additional HTML report. */
  readonly html?: string
  /** Whether to rerun when a loaded file changes. */
  readonly watch: boolean
}

/** The messages that a worker sends, in this order. Outcomes are rendered as text, or as JSON with `--json`. */
export type Publication =
  /** To be written. */
  | { readonly _tag: "Print"; readonly to: "stdout" | "stderr"; readonly text: string }
  /** The command line is understood. */
  | ({ readonly _tag: "Understood"; readonly maxSeconds: number; readonly hasCheckpoints: boolean } & Shown)
  /** So many configurations are to be checked; these are left out, since they take long; and of these suites nothing else is. */
  | {
    readonly _tag: "Chosen"
    readonly count: number
    readonly leftOut: ReadonlyArray<string>
    readonly whole: ReadonlyArray<WholeSuite>
    /** The user's own files among what was loaded. */
    readonly files: ReadonlyArray<string>
  }
  | { readonly _tag: "Begun"; readonly outcome: RenderedOutcome<unknown, unknown> }
  /** A function of the model that is called for the first time. */
  | { readonly _tag: "Named"; readonly number: number; readonly name: string }
  /** What was found until now. Of a trace that was published before nothing is said. */
  | { readonly _tag: "Found"; readonly report: RenderedReport<unknown, unknown> }
  /** A check is over; the text is that of `errorText`, unless it was carried out. */
  | {
    readonly _tag: "Checked"
    readonly outcome: RenderedOutcome<unknown, unknown>
    readonly error: string | undefined
  }
  /** All that was chosen is checked. */
  | { readonly _tag: "Finished" }
  /** The worker has come to its end, with this exit status. */
  | { readonly _tag: "Ended"; readonly status: number; readonly files: ReadonlyArray<string> }
