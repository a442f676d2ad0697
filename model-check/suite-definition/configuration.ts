/**
 * Configurations: the finite instances of a protocol that its suite checks.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import type { ConstantSchemas, ConstantsOf } from "./constant.ts"
import type { Expected } from "./expected.ts"

/**
 * A model with values for its constants, and its expected result.
 *
 * @category Suites
 */
export interface Configuration<C extends ConstantSchemas = ConstantSchemas> {
  readonly name: string
  readonly constants: ConstantsOf<C>
  /** Builds the model. */
  readonly model: (constants: ConstantsOf<C>) => AnyModel
  readonly expected: Expected
  /** Marks a slow configuration, which is checked only if it is named explicitly or `--all` is given. */
  readonly long?: boolean
  /**
   * Combinations of features and fault kinds that occur together in one run, such as `"reads + loss + crashRecovery"`.
   * Each becomes a `reachable` property of that name, and covers all its pairs: see {@link Pairwise}. Like pinned
   * counts, these properties apply only to the configuration's own constants.
   */
  readonly covers?: ReadonlyArray<string>
}
