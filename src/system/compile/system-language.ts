/**
 * The constructors from which the actions of a system are built.
 *
 * @module
 */
import type { Action, AnyState, Arguments, Each, Parameters } from "../../model/actions/action.ts"
import type { Update } from "../../model/actions/update.ts"

/** A `Language` whose updates are not checked against its variables, which depend on the fault model. */
export interface SystemLanguage {
  readonly each: <A>(variable: string) => Each<A>
  readonly action: {
    (run: (s: AnyState) => Update | false): Action<any>
    <const P extends Parameters>(parameters: P, run: (s: AnyState, args: Arguments<P>) => Update | false): Action<any>
  }
}
