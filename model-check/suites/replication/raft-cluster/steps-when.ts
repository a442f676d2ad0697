/**
 * Guards that restrict a configuration to one scenario, and so keep it small.
 *
 * @module
 */
import { type AnyModel, variant } from "../../../../src/index.ts"

/**
 * Adds guards to some actions of a model.
 *
 * @param why - a few words that are appended to the model's name.
 * @param assumption - the guards in words, for reports.
 * @param may - the guards, by action name.
 */
export const stepsWhen = (
  model: AnyModel,
  why: string,
  assumption: string,
  may: { readonly [action: string]: (s: any, args: any) => boolean },
): AnyModel =>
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
