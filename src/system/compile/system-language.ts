/**
 * The constructors from which the actions of a system are built.
 *
 * @module
 */
import type { Action, AnyState, Arguments, Parameters } from "../../model/actions/action.ts"
import type { Update } from "../../model/actions/update.ts"
import type { Language } from "../../model/language.ts"

/** A {@link Language} whose updates are not checked against its variables, which depend on the fault model. */
export interface SystemLanguage extends Pick<Language<any>, "each"> {
  readonly action: {
    (run: (s: AnyState) => Update | false): Action<any>
    <const P extends Parameters>(parameters: P, run: (s: AnyState, args: Arguments<P>) => Update | false): Action<any>
  }
}
