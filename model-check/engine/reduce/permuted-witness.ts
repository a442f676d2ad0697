/**
 * An example that is not the state which was explored, but one of those for which that stands.
 *
 * @module
 */

/** What is sought is true of the state that was asked about, once names are given out anew. Who has asked catches this. */
export class Renamed extends Error {
  /** Per name, the place of that which it becomes. */
  readonly renaming: ReadonlyArray<number>
  /** The arguments for which it is true then. */
  readonly parameters: { readonly [name: string]: unknown }

  constructor(renaming: Renamed["renaming"], parameters: Renamed["parameters"]) {
    super()
    this.renaming = renaming
    this.parameters = parameters
  }
}
