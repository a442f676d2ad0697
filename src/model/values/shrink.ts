/**
 * Shrinks a list by delta debugging (Zeller and Hildebrandt, *Simplifying and Isolating Failure-Inducing Input*, IEEE
 * TSE 28(2), 2002).
 *
 * @module
 */

/**
 * Shrinks a list to a 1-minimal sublist: one from which no single item can be removed. It need not be the shortest.
 *
 * The generator yields candidates. If a candidate still fails, the caller passes back the part of it that was needed;
 * otherwise undefined. So the caller may test candidates asynchronously.
 *
 * @param list - a failing list.
 */
export function* shrinkTrials<A>(
  list: ReadonlyArray<A>,
): Generator<ReadonlyArray<A>, ReadonlyArray<A>, ReadonlyArray<A> | undefined> {
  let smallest = list
  for (let size = Math.ceil(smallest.length / 2); size > 0;) {
    let isShorter = false
    for (let at = 0; at < smallest.length;) {
      const failing = yield [...smallest.slice(0, at), ...smallest.slice(at + size)]
      if (failing === undefined) at += size
      else {
        smallest = failing
        isShorter = true
      }
    }
    // A removal may make other items removable, so repeat at size 1 until nothing changes.
    if (size > 1) size = Math.ceil(size / 2)
    else if (!isShorter) size = 0
  }
  return smallest
}

/**
 * Shrinks a list to a 1-minimal sublist, yielding after each trial.
 *
 * @param list - a failing list.
 * @param needed - the needed part of a candidate that still fails, or undefined.
 */
export function* shrinkList<A>(
  list: ReadonlyArray<A>,
  needed: (part: ReadonlyArray<A>) => ReadonlyArray<A> | undefined,
): Generator<void, ReadonlyArray<A>> {
  const trials = shrinkTrials(list)
  let trial = trials.next()
  while (trial.done !== true) {
    const failing = needed(trial.value)
    yield
    trial = trials.next(failing)
  }
  return trial.value
}
