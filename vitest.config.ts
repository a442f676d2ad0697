import { globSync, readFileSync } from "node:fs"
import { defineConfig } from "vitest/config"
import { BaseSequencer, type TestSpecification } from "vitest/node"
import { exampleModules } from "./test/docs/examples.ts"
import { doors } from "./test/doors.ts"

const source = (path: string): string => new URL(path, import.meta.url).pathname

/** What takes longest begins first, so that no core waits for the other one at the end. */
const LONG = ["docs/documents", "model-check/cli/cli", "model-check/suites"].map((name) =>
  source(`test/${name}.test.ts`)
)

class LongestFirst extends BaseSequencer {
  override async sort(files: Array<TestSpecification>): Promise<Array<TestSpecification>> {
    const isLong = ({ moduleId }: TestSpecification): boolean => LONG.includes(moduleId)
    // oxlint-disable-next-line unicorn/no-array-sort -- this is the sequencer's method
    const sorted = await super.sort(files)
    const long = sorted.filter(isLong).toSorted((one, other) =>
      LONG.indexOf(one.moduleId) - LONG.indexOf(other.moduleId)
    )
    return [...long, ...sorted.filter((file) => !isLong(file))]
  }
}

/** What is published, put to the test as people install it: by `npm run test:package`. It takes a registry, and matters before a release. */
const PACKAGE = "test/packed-package.test.ts"

/** Real servers, which `npm run test:conformance` gets first. */
const CONFORMANCE = "test/conformance/**/*.test.ts"

/** Node runs the tests as they are, in a third less time than Vite does. But Vite alone can put something in the place of a module, and
 * vitest has Node take the sources of a package that keeps them for its own development: that one cannot be loaded so. */
const OF_VITE = globSync("test/**/*.test.ts", { cwd: import.meta.dirname, exclude: [CONFORMANCE] })
  .filter((name) => /\bvi\.mock\(|import\(`example:|"@arethetypeswrong\/core"/.test(readFileSync(source(name), "utf8")))

export default defineConfig({
  plugins: [exampleModules],
  // The examples import the package by its name.
  resolve: {
    alias: Array.from(doors, ([name, file]) => ({ find: new RegExp(`^${name}$`), replacement: source(file) })),
  },
  test: {
    projects: [
      {
        extends: true,
        test: {
          name: "node",
          include: ["test/**/*.test.ts"],
          exclude: [...OF_VITE, PACKAGE, CONFORMANCE],
          experimental: { viteModuleRunner: false, nodeLoader: false },
        },
      },
      { extends: true, test: { name: "vite", include: OF_VITE.filter((name) => name !== PACKAGE) } },
      { extends: true, test: { name: "package", include: [PACKAGE] } },
      {
        extends: true,
        test: {
          name: "conformance",
          include: [CONFORMANCE],
          experimental: { viteModuleRunner: false, nodeLoader: false },
        },
      },
    ],
    setupFiles: ["test/replay.ts", "test/globals.ts"],
    testTimeout: 600_000,
    hookTimeout: 600_000,
    maxConcurrency: 3,
    maxWorkers: 2,
    sequence: { sequencer: LongestFirst },
    // No test changes a module that others use, and to load them all anew for each file takes a third of the time.
    isolate: false,
  },
})
