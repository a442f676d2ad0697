/**
 * Restricts a model to some of its steps, under a stated assumption.
 *
 * @module
 */
import { type AnyModel, variant } from "../../src/index.ts"
import type { AnyState } from "../../src/model/actions/action.ts"

/** A model restricted to the steps that `allows` accepts. Reports state the `assumption`. */
export const restricted =
  (assumption: string, allows: (action: string, s: AnyState, args: any) => boolean) => (model: AnyModel): AnyModel =>
    variant(model, `${model.name}, restricted`, () => ({
      assumption,
      actions: Object.fromEntries(
        Object.entries(model.actions).map(([name, action]) => [name, {
          ...action,
          run: (s: AnyState, args: any) => {
            const update = action.run(s, args)
            return update && allows(name, s, args) && update
          },
        }]),
      ),
    }))
