/**
 * Code that drops promises outside the file of a final check.
 *
 * @module
 */

type Test = (name: string) => Promise<boolean>

/** A faulty helper of a test. */
// oxlint-disable-next-line typescript/no-misused-promises -- the mistake under test
export const everyOf = (names: ReadonlyArray<string>, test: Test): boolean => names.every(async (name) => test(name))

const cache = async (value: boolean): Promise<boolean> => value

/** An application that need not wait for its cache. */
export const lookUpAndCache = async (test: Test): Promise<void> => void cache(await test("a"))
