/**
 * A source of random choices for tests that cannot know how many they will need.
 *
 * @module
 */
import * as fc from "fast-check"

/** Iterators that never end, so that `next().value` is always a value. */
export const endless = <A>(arbitrary: fc.Arbitrary<A>): fc.Arbitrary<Iterator<A, never>> =>
  fc.iterator(arbitrary, { minLength: Infinity }) as fc.Arbitrary<Iterator<A, never>>
