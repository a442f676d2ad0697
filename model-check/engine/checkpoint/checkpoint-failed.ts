/**
 * The error type of checkpoints. It has its own module, so that the public types do not import the engine's internals.
 *
 * @module
 */

/**
 * A search cannot write a checkpoint, or cannot resume from one.
 *
 * @category Errors
 */
export class CheckpointFailed extends Error {
  readonly _tag = "CheckpointFailed"
  readonly folder: string
  readonly reason: string

  constructor(folder: string, reason: string) {
    super(`the checkpoint in ${folder} ${reason}`)
    this.name = "CheckpointFailed"
    this.folder = folder
    this.reason = reason
  }
}

/** The checkpoint is intact, but belongs to another search. */
export class DifferentSearch extends CheckpointFailed {}
