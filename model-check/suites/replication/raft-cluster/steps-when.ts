/**
 * Steps that wait for their turn: a configuration that is about one course of events leaves out the others, and stays small.
 *
 * @module
 */
import { type Model, variant } from "../../../../src/index.ts"

/**
 * The model of a system of which some actions are not taken whenever they can be.
 *
 * @param why - when they are, in a few words.
 * @param assumption - the same in full, for reports.
 * @param may - by the names of these actions: whether one may be taken in a state, with these arguments.
 */
export const stepsWhen = (
  model: Model<any>,
  why: string,
  assumption: string,
  may: { readonly [action: string]: (s: any, args: any) => boolean },
): Model<any> =>
  variant(model, `${model.name}, ${why}`, () => ({
    assumption,
    actions: Object.fromEntries(
      Object.entries(model.actions).flatMap(([name, action]) => {
        const { [name]: mayBeTaken } = may
        if (mayBeTaken === undefined) return []
        return [[name, { ...action, run: (s: any, args: any) => mayBeTaken(s, args) && action.run(s, args) }]]
      }),
    ),
  }))
