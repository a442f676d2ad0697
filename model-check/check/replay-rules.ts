/**
 * Chooses the settings under which a fuzzer's walk is replayed. Its numbers select among the enabled steps, so under
 * other settings they describe another walk.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import { earlierSettingsOf } from "../../src/model/system-parts.ts"
import { modelUnder } from "../engine/checkpoint/stored-rules.ts"
import { WalkSearch } from "../engine/walk/walk-search.ts"
import type { CheckOptions } from "./options.ts"

/** Whether the walk violates a property; `undefined` if it ends in an error, which the check itself reports. */
const violates = (model: AnyModel, options: CheckOptions): boolean | undefined => {
  try {
    const search = new WalkSearch(model, options)
    while (!search.run(Infinity));
    return search.report().verdict === "violated"
  } catch {
    return undefined
  }
}

/** The model with the settings of an earlier release, if the replayed walk is a counterexample only under those. */
export const modelForReplay = (model: AnyModel, options: CheckOptions): AnyModel => {
  const earlier = options.replay === undefined ? [] : earlierSettingsOf(model)
  if (earlier.length === 0 || violates(model, options) !== false) return model
  return earlier.values().map(({ id }) => modelUnder(model, id)).find((one) => violates(one, options)) ?? model
}
