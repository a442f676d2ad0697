/**
 * Plants a bug as edits of the rules' source text, and loads the suites again with them.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { isSuite, type Suite } from "../../model-check/suite-definition/suite.ts"
import { companionsOf } from "../../model-check/suites/core-selection.ts"
import type { PreliminaryCheck } from "../../model-check/suites/size-plan.ts"
import { load } from "../mutation/changed-modules.ts"
import type { Change } from "../mutation/checker-protocol.ts"
import { ROOT } from "../mutation/root.ts"
import { checksOf } from "./core-checks.ts"

/** Replaces a text that occurs once in a source file. */
export interface Edit {
  readonly file: string
  readonly from: string
  readonly to: string
}

/** An edit of a module, given by its path below `src`. */
export const edit = (module: string, from: string, to: string): Edit => ({ file: `src/${module}.ts`, from, to })

const sourceOf = (file: string): string => readFileSync(ROOT + file, "utf8")

/** Whether the text of an edit no longer has exactly one place in its file. */
export const isStale = ({ file, from }: Edit): boolean => sourceOf(file).split(from).length !== 2

const changesOf = (edits: ReadonlyArray<Edit>): ReadonlyArray<Change> =>
  Array.from(Map.groupBy(edits, ({ file }) => file), ([file, own]) => ({
    file,
    text: own.reduce((text, { from, to }) => text.replace(from, () => to), sourceOf(file)),
  }))

/** A suite, with the edits in its rules. */
export const editedSuite = async (suite: string, edits: ReadonlyArray<Edit>): Promise<Suite> =>
  Object.values(await load(`model-check/suites/${suite}.ts`, changesOf(edits))).find(isSuite)!

/** The configurations of a suite's `--core` that should hold, with the edits in their rules. */
export const editedCoreRows = async (
  suite: string,
  edits: ReadonlyArray<Edit>,
): Promise<ReadonlyArray<PreliminaryCheck>> => {
  const [changed, ...companions] = await Promise.all(
    [suite, ...companionsOf(suite)].map((one) => editedSuite(one, edits)),
  )
  return checksOf(changed, companions).shared
}
