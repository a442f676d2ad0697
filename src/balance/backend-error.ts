/**
 * The validation of a list of backends.
 *
 * @module
 */

/** The reason why the backends are invalid, if they are. */
export const backendError = (
  backends: ReadonlyArray<{ readonly name: string; readonly weight: number }>,
): string | undefined => {
  const names = new Set<string>()
  for (const { name, weight } of backends) {
    if (!Number.isSafeInteger(weight) || weight < 0) {
      return `the weight of ${name} is ${weight}; give a whole number from 0`
    }
    if (names.has(name)) return `${name} is given twice; give each backend once`
    names.add(name)
  }
  return undefined
}
