/**
 * What is asked of a process that checks mutants, and what it answers.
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

/** How much of a configuration is looked at. */
export type Effort = Pick<CheckOptions, "maxStates" | "maxSeconds" | "search" | "walks" | "depth">

/** What is asked. */
export type Question =
  /** Which configurations a file of suites has. */
  | { readonly _tag: "List"; readonly suite: string }
  /** What a configuration gives with some changes, or none. */
  | {
    readonly _tag: "Check"
    readonly changes: ReadonlyArray<Change>
    readonly suite: string
    /** `suite/configuration`. */
    readonly configuration: string
    readonly effort: Effort
  }
  /** Which unit test fails with a change, or without one. */
  | { readonly _tag: "Test"; readonly tests: ReadonlyArray<string>; readonly change?: Change | undefined }

/** What is answered. */
export type Answer =
  /** The process is there, or the search or the tests go on. */
  | { readonly _tag: "Alive" }
  | {
    readonly _tag: "Listed"
    readonly configurations: ReadonlyArray<{
      readonly name: string
      readonly expected: Expected
      /** What its suite says that none can put to the test. */
      readonly unreachable: Suite["unreachable"]
    }>
  }
  | {
    readonly _tag: "Checked"
    readonly observed: Observed
    /** Of the mutants that were evaluated beside the original, those that came to something else: their files and names. */
    readonly differing: ReadonlyArray<string>
  }
  /** The first that fails, if one does. */
  | { readonly _tag: "Tested"; readonly failing?: string | undefined }
