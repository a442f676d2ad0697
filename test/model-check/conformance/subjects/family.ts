/**
 * A correct implementation and its seeded bugs, for the tests and the benchmark of the kits.
 *
 * @module
 */
import type { KitOptions, KitResult } from "../../../../model-check/conformance/index.ts"

export interface Family {
  readonly name: string
  /** The property that each bug violates. */
  readonly bugs: { readonly [bug: string]: string }
  /** Runs the kit on the implementation with a bug, or on the correct one. */
  check(bug: string | undefined, options?: KitOptions): Promise<KitResult>
}

/** Infers the names of the bugs, so that a misspelled one does not compile. */
export const family = <Bug extends string>(
  name: string,
  bugs: Record<Bug, string>,
  check: (bug: NoInfer<Bug> | undefined, options?: KitOptions) => Promise<KitResult>,
): Family => ({ name, bugs, check })
