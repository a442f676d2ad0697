/**
 * Derives a model with the settings of an earlier release from any model of a system: see `earlier-process.ts`.
 *
 * A derived model, such as a variant, has functions that close over the system's own actions. They cannot be rebuilt,
 * so the system's actions are redirected to their earlier counterparts while one of these functions runs.
 *
 * @module
 */
import { Record } from "effect"
import type { Action, Actions, AnyState } from "../../model/actions/action.ts"
import type { AnyModel } from "../../model/model.ts"
import { isSameValue } from "../../model/values/encoding.ts"

/** The parts of a model, besides its actions, that depend on the rules of its processes. */
const RULE_DEPENDENT = [
  ...["boundOf", "goesOn", "fairnessRules", "timing"],
  ...["variables", "messaging", "obsolete", "warnings", "withLoggedClocks"],
] as const

/** Redirects the functions of one compiled system. */
export class Redirection {
  /** The earlier model, during a call of one of its derived actions. */
  #target: AnyModel | undefined

  /** Wraps the system's actions. */
  actions(own: Actions<any>): Actions<any> {
    return Record.map(own, (action, name): Action<any> => ({
      ...action,
      run: (s, args) => (this.#target?.actions[name] ?? action).run(s, args),
    }))
  }

  /** Wraps the test on which timing assumptions depend. */
  canDeliver(own: (s: AnyState) => boolean): (s: AnyState) => boolean {
    return (s) => (this.#target?.timing?.canDeliver ?? own)(s)
  }

  /**
   * Applies the changes that lead from `own` to `derived` to `earlier`.
   *
   * @param own - the system's model.
   * @param earlier - the same model, with the processes of `release`, or by default those of a deployment.
   */
  rebase(derived: AnyModel, own: AnyModel, earlier: AnyModel, release?: string): AnyModel {
    // These would lead back to the current rules.
    const { legacy: _, patient: __, withAliases: ___, withProperties: ____, ...kept } = derived
    const unchanged = RULE_DEPENDENT.filter((part) => part in earlier && derived[part] === own[part])
    const actions = derived.actions === own.actions ? earlier.actions : Record.map(
      derived.actions as Actions<any>,
      (action, name) => action === own.actions[name] ? earlier.actions[name] : this.#within(earlier, action),
    )
    const initial = isSameValue(derived.initial, own.initial) ? earlier.initial : derived.initial
    const shipped = release === undefined ? earlier.shipped! : { ...earlier.shipped!, earlier: [], release }
    return { ...kept, ...Object.fromEntries(unchanged.map((part) => [part, earlier[part]])), actions, initial, shipped }
  }

  #within(earlier: AnyModel, action: Action<any>): Action<any> {
    return {
      ...action,
      run: (s, args) => {
        const outer = this.#target
        this.#target = earlier
        try {
          return action.run(s, args)
        } finally {
          this.#target = outer
        }
      },
    }
  }
}
