/**
 * Obligations: checks of other models on which a verdict rests, such as the refinement that lets a specification
 * replace a part of a system.
 *
 * @module
 */
import type { Model } from "./model.ts"

/** A check on which a model's verdict rests. `check` runs it before it reports `holds`. */
export interface Obligation {
  /** The model whose properties must all hold. */
  readonly model: Model<any>
  /** Where those come from, for the report: a suite and its configuration. */
  readonly source: string
  /** The remark that reports contain until the obligation is discharged, and the one that replaces it then. */
  readonly assumed: string
  readonly checked: string
}
