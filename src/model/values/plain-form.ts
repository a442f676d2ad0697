/**
 * The plain data that stands for a class instance.
 *
 * @module
 */

/** The plain representation of an instance. */
export interface PlainForm {
  /** A name for its class that is unique among the declarations. */
  readonly of: string
  /** Plain data, which may contain other instances. */
  readonly plain: unknown
  /** Rebuilds an instance from such data. */
  readonly revive: (plain: unknown) => object
  /** Whether an earlier declaration accepted the instance, but failed the round trip. */
  readonly isFallback?: boolean
}
