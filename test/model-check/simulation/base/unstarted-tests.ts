/**
 * A test file for any runner, in which exactly the tests named "forgets …" should fail.
 *
 * @module
 */

/** Its body. The file must define `assertion`, which makes a new one that holds, and the functions of the runner. */
export const UNSTARTED_TESTS = `
const [early, unused] = [assertion(), assertion()]
test("forgets await", async () => { assertion() })
test("forgets one of two", async () => { await [assertion(), assertion().pipe((effect) => effect)][0] })
test("awaits", async () => { await assertion() })
test("returns it", () => assertion().then(() => {}))
test("runs it later", async () => {
  const later = assertion()
  await new Promise((resolve) => setTimeout(resolve, 1))
  await later
})
test("runs one of the file", async () => { await early })
test.skip("is skipped", async () => { await unused })
describe("a suite", () => {
  let [ofBody, ofAll, ofEach] = [assertion()]
  beforeAll(() => { ofAll = assertion() })
  beforeEach(() => { ofEach = assertion() })
  test("needs none of them", () => {})
  test("forgets it in a suite", () => { assertion() })
  test.skip("is skipped too", async () => { await Promise.all([ofBody, ofAll, ofEach]) })
})
`

/** The tests that should fail. */
export const FORGETFUL = ["forgets await", "forgets one of two", "forgets it in a suite"]
