/**
 * Quiescence: in every terminal state, each process has finished its work and left nothing behind. Safety does not
 * depend on it, but the next run inherits whatever one run leaves.
 *
 * @module
 */
import { type CommonVariables, type DeadlockFree, encode, type Language, type Processes } from "../src/index.ts"
import { asLemma } from "./lemma.ts"

/** The property constructors that {@link endsIn} needs. */
export type QuiescenceLanguage = Pick<Language<Pick<CommonVariables<Processes>, "state" | "status">>, "deadlockFree">

/**
 * In every terminal state, each of these processes that is up has these field values. It holds vacuously if there is no
 * terminal state.
 */
export const endsIn = (
  { deadlockFree }: QuiescenceLanguage,
  names: ReadonlyArray<string>,
  fields: { readonly [field: string]: unknown },
): DeadlockFree =>
  asLemma(deadlockFree((s) =>
    names.every((name) => {
      const local = s.state[name] as { readonly [field: string]: unknown }
      return s.status[name] !== "up" ||
        Object.entries(fields).every(([field, value]) => encode(local[field]) === encode(value))
    })
  ))
