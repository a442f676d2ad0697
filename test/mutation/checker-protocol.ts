/**
 * The requests and responses of the process that checks mutants.
 *
 * @module
 */
import type { CheckOptions } from "../../model-check/check/check.ts"
import type { Expected } from "../../model-check/suite-definition/expected.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import type { Observed } from "./kill.ts"

/** The file that is changed, and its text. */
export interface Change {
  readonly file: string
  readonly text: string
}

/** The search strategy and limits for a configuration. */
export type Effort = Pick<CheckOptions, "maxStates" | "maxSeconds" | "search" | "walks" | "depth">

/** A request to the process. */
export type CheckerRequest =
  /** Lists the configurations of a suite file. */
  | { readonly _tag: "List"; readonly suite: string }
  /** Checks a configuration, with zero or more changes applied. */
  | {
    readonly _tag: "Check"
    readonly changes: ReadonlyArray<Change>
    readonly suite: string
    /** `suite/configuration`. */
    readonly configuration: string
    readonly effort: Effort
  }
  /** Runs unit tests, optionally with a change. */
  | { readonly _tag: "Test"; readonly tests: ReadonlyArray<string>; readonly change?: Change | undefined }

/** A message from the process. */
export type CheckerResponse =
  /** A heartbeat, sent after loading and during a search or test run. */
  | { readonly _tag: "Alive" }
  | {
    readonly _tag: "Listed"
    readonly configurations: ReadonlyArray<{
      readonly name: string
      readonly expected: Expected
      /** The names that its suite declares unreachable. */
      readonly unreachable: Suite["unreachable"]
    }>
  }
  | {
    readonly _tag: "Checked"
    readonly observed: Observed
    /** The files and names of the weak mutants that evaluated differently from the original. */
    readonly differing: ReadonlyArray<string>
  }
  /** The first failing test, if any. */
  | { readonly _tag: "Tested"; readonly failing?: string | undefined }
