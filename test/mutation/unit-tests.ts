/**
 * Runs unit tests against a mutant, which may kill one that survives the suites.
 *
 * @module
 */
import { basename } from "node:path"
import { BaseSequencer, createVitest, type TestModule, type TestSpecification, type Vitest } from "vitest/node"
import type { Change } from "./checker-protocol.ts"
import { ROOT } from "./root.ts"

/** The current mutation. */
let change: Change | undefined
/** Called after each test. */
let onTestEnd = (): void => {}
/** The first test that failed. */
let failing: string | undefined

/** The test that is named after the changed file comes first: it is the one most likely to fail. */
class OwnTestFirst extends BaseSequencer {
  override async sort(files: Array<TestSpecification>): Promise<Array<TestSpecification>> {
    const ownTest = change && basename(change.file).replace(/\.ts$/, ".test.ts")
    const isOther = ({ moduleId }: TestSpecification): number => Number(basename(moduleId) !== ownTest)
    return files.toSorted((one, other) => isOther(one) - isOther(other) || (one.moduleId < other.moduleId ? -1 : 1))
  }
}

/** Starts Vitest. The instance is reused, since startup takes longer than most tests. */
const started = async (): Promise<Vitest> => {
  const fails = (name: string): void => {
    failing ??= name
    // One failure is enough.
    void vitest.cancelCurrentRun("test-failure")
  }
  // The command `vitest` sets this, but `createVitest` does not.
  process.env["NODE_ENV"] ??= "test"
  const vitest: Vitest = await createVitest("test", {
    root: ROOT,
    watch: false,
    maxWorkers: 1,
    // Threads end with this process, even if a mutant hangs.
    pool: "threads",
    // Nothing in these modules changes, so files of tests can share them.
    isolate: false,
    // This cache is keyed by the file on disk, not by the mutated source.
    fsModuleCache: false,
    sequence: { sequencer: OwnTestFirst },
    reporters: [{
      onTestCaseResult: (test) => {
        onTestEnd()
        if (test.result().state === "failed") fails(test.fullName.replaceAll(" > ", " "))
      },
      onTestModuleEnd: (module: TestModule) => {
        if (module.errors().length > 0) fails("the tests cannot be run")
      },
    }],
  }, {
    plugins: [{
      name: "change",
      enforce: "pre",
      load: (id) => change !== undefined && id === ROOT + change.file ? change.text : undefined,
    }],
  })
  return vitest
}

let running: Promise<Vitest> | undefined

/**
 * Runs tests.
 *
 * @param files - the files of tests.
 * @param onTest - called whenever a test has ended.
 * @returns the first that fails with the change; `undefined` if none does.
 */
export const failingTest = async (
  files: ReadonlyArray<string>,
  changed: Change | undefined,
  onTest: () => void = () => {},
): Promise<string | undefined> => {
  const vitest = await (running ??= started())
  const before = change
  change = changed
  onTestEnd = onTest
  failing = undefined
  for (const one of [before, changed]) if (one !== undefined) vitest.invalidateFile(ROOT + one.file)
  const tests = files.map((file) => vitest.getRootProject().createSpecification(ROOT + file))
  await vitest.runTestSpecifications(tests)
  return failing
}
