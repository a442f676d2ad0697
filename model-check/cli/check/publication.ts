/**
 * What the thread that checks publishes, and what it is given.
 *
 * @module
 */
import type { RenderedOutcome, RenderedReport } from "../../report/rendered.ts"
import type { WholeSuite } from "../load/selection.ts"

/** What a worker is given. */
export interface Assignment {
  /** Configurations that need not be checked: a worker before this one has come to them. */
  readonly skip: number
  /**
   * Which of the model's functions is being called, as {@link Publication | `Named`} numbers them, or 0 for none; and how many calls there
   * have been.
   */
  readonly called: Int32Array
}

/** How outcomes are to be shown. */
export interface Shown {
  /** In words; as JSON, each as soon as it is there; as JUnit XML; or in words with annotations for GitHub. */
  readonly reporter: "text" | "json" | "junit" | "github"
  /** In words with all that is known of them, those among it that are as expected. */
  readonly verbose: boolean
  /** In words without cutting lines. */
  readonly full: boolean
  /** The file of a page that shows them too. */
  readonly html?: string
  /** Again, whenever a file changes that they depend on. */
  readonly watch: boolean
}

/** What a worker publishes, in this order. The outcomes are rendered in words, or as JSON if that was asked for. */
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
