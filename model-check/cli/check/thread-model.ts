/**
 * The module from which search threads load the model of a configuration.
 *
 * @module
 */
import { Effect } from "effect"
// Speeds up schemas.
import "effect/schema/SchemaJITCompiler/enable"
import type { AnyModel } from "../../../src/model/model.ts"
import { withoutProperties } from "../../suite-definition/witness.ts"
import { withFiles } from "../load/found-files.ts"
import { suitesFor } from "../load/loaded-suites.ts"
import { loadedTexts } from "../load/module-loader.ts"
import { built } from "../load/selection.ts"
import { planAt } from "../load/sized-selection.ts"
import { UsageError } from "../usage-error.ts"
import { type FormerNames, modelNamed } from "./former-names.ts"

/** Identifies a configuration by the command-line selection and its index in that selection. */
export interface Position {
  readonly targets: ReadonlyArray<string>
  readonly set: { readonly [name: string]: string }
  readonly all: boolean
  readonly size?: number | undefined
  readonly isResumed?: boolean
  readonly position: number
  /** The names that properties have in the checkpoint that is resumed. */
  readonly names?: FormerNames
  /** The properties that are left out, because the checkpoint that is resumed does not have them. */
  readonly omitted?: ReadonlyArray<string>
  /** The digests of the user's files when the main search thread loaded them. */
  readonly texts: typeof loadedTexts
}

/** Loads the model at a position. */
export const load = (
  { all, isResumed, names = {}, omitted = [], position, set, size, targets, texts }: Position,
): Promise<AnyModel | undefined> =>
  Effect.runPromise(Effect.gen(function*() {
    const suites = yield* suitesFor(targets)
    const found = yield* withFiles(suites, targets)
    const { planned } = yield* planAt(size, suites, found.targets, set, all, found.unnamed, isResumed)
    const [changed] = [...texts].find(([path, text]) => (loadedTexts.get(path) ?? text) !== text) ?? []
    if (changed !== undefined) return yield* new UsageError(`${changed} has changed since the check started`)
    const one = planned[position]
    return one && withoutProperties(modelNamed((yield* built(one)).model, names), omitted)
  }))
