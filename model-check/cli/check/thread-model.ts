/**
 * The model of a configuration, as the threads load it that help to check it.
 *
 * @module
 */
import { Effect } from "effect"
// It makes schemas faster.
import "effect/schema/SchemaJITCompiler/enable"
import type { Model } from "../../../src/model/model.ts"
import { withFiles } from "../load/found-files.ts"
import { suitesFor } from "../load/loaded-suites.ts"
import { loadedTexts } from "../load/module-loader.ts"
import { select } from "../load/selection.ts"
import { Refused } from "../refusal.ts"

/** Which one: what the command line asks for, and the position of the configuration among all that this means. */
export interface Position {
  readonly targets: ReadonlyArray<string>
  readonly set: { readonly [name: string]: string }
  readonly all: boolean
  readonly position: number
  /** What the user's files were when the thread that begins has loaded them. */
  readonly texts: typeof loadedTexts
}

/** Loads it. */
export const load = ({ all, position, set, targets, texts }: Position): Promise<Model<any> | undefined> =>
  Effect.runPromise(Effect.gen(function*() {
    const suites = yield* suitesFor(targets)
    const found = yield* withFiles(suites, targets)
    const { selected } = yield* select(suites, found.targets, set, all, found.unnamed)
    const [changed] = [...texts].find(([path, text]) => (loadedTexts.get(path) ?? text) !== text) ?? []
    if (changed !== undefined) return yield* new Refused(`${changed} has changed since the check started`)
    return selected[position]?.model
  }))
