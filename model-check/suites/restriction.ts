/**
 * Restricts a model to some of its steps, under a stated assumption.
 *
 * @module
 */
import { type AnyModel, variant } from "../../src/index.ts"
import type { AnyState } from "../../src/model/actions/action.ts"

/** Additional guards, by action name. */
interface Guards {
  readonly [action: string]: (s: any, args: any) => boolean
}

/** The actions that `guards` names, each with its guard added. A name that the model lacks is ignored. */
export const guardedActions = ({ actions }: AnyModel, guards: Guards): AnyModel["actions"] =>
  Object.fromEntries(
    Object.entries(actions).filter(([name]) => Object.hasOwn(guards, name)).map(([name, action]) => {
      const { [name]: guard } = guards
      return [name, { ...action, run: (s: AnyState, args: any) => guard(s, args) && action.run(s, args) }]
    }),
  )

/**
 * Adds guards to some actions of a model.
 *
 * @param why - a few words that are appended to the model's name.
 * @param assumption - the guards in words, for reports.
 */
export const stepsWhen = (model: AnyModel, why: string, assumption: string, guards: Guards): AnyModel =>
  variant(model, `${model.name}, ${why}`, () => ({ assumption, actions: guardedActions(model, guards) }))

/** Removes each enabled step that `allows` rejects. Reports state the `assumption`. */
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

/** The model of a system with FIFO channels, in which some channels drop their messages instead of delivering them. */
export const dropping = (
  model: AnyModel,
  assumption: string,
  isPartitioned: (s: any, channel: { readonly from: string; readonly to: string }) => boolean,
): AnyModel => {
  const deliver = model.actions["deliver"]
  const run = (s: any, args: any) => {
    if (!isPartitioned(s, args.channel)) return deliver.run(s, args)
    const name = `${args.channel.from} → ${args.channel.to}`
    return s.channels[name].length > 0 && { channels: { [name]: [] } }
  }
  return variant(model, model.name, () => ({ assumption, actions: { deliver: { ...deliver, run } } }))
}
