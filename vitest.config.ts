import { globSync, readFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config"
import { BaseSequencer, type TestSpecification } from "vitest/node"

// Inherited by the workers and by every process that a test starts. Node validates each entry against its source.
process.env["NODE_COMPILE_CACHE"] ??= join(tmpdir(), "touchstone-compile-cache")

const source = (path: string): string => new URL(path, import.meta.url).pathname
const textOf = (name: string): string => readFileSync(source(name), "utf8")

/** The longest files start first, so that no core is idle at the end. */
const LONGEST = [
  "docs/documents.slow",
  "model-check/engine/threads/parallel-search",
  "model-check/cli/cli.slow",
  "model-check/suites",
].map((name) => source(`test/${name}.test.ts`))

/** These read the suites' reports, which CI computes while the other tests run. */
const LAST = new Set(
  ["docs/specification-page.slow", "docs/pages-in-browser.slow", "model-check/suites.slow"]
    .map((name) => source(`test/${name}.test.ts`)),
)

class LongestFirst extends BaseSequencer {
  override async sort(files: Array<TestSpecification>): Promise<Array<TestSpecification>> {
    const rank = ({ moduleId }: TestSpecification): number =>
      LONGEST.includes(moduleId) ? LONGEST.indexOf(moduleId) : LONGEST.length + Number(LAST.has(moduleId))
    // oxlint-disable-next-line unicorn/no-array-sort -- this is the sequencer's method
    return (await super.sort(files)).toSorted((one, other) => rank(one) - rank(other))
  }
}

/** The package as users install it, which needs a registry, and as they bundle it. */
const PACKAGE = ["test/packed-package.test.ts", "test/bundle.test.ts"]

/** Real servers, which `npm run test:conformance` fetches first. */
const CONFORMANCE = "test/conformance/**/*.test.ts"

/** Slow tests that only `npm run test:long` runs. */
const LONG = process.env["TOUCHSTONE_ALL"] === "true" ? [] : ["test/**/*.long.test.ts"]

const files = globSync("test/**/*.test.ts", { cwd: import.meta.dirname, exclude: [CONFORMANCE, ...PACKAGE, ...LONG] })
const isSlow = (name: string): boolean => /\.(slow|long)\.test\.ts$/.test(name)
/** Files in both tiers: the quick one runs a slice of their random tests (`test/replay.ts`), and none of `test/slow.ts`. */
const isInBoth = (name: string): boolean => /\b(models|everyKind|slow)\(/.test(textOf(name))

/** Node runs the tests as they are, in a third less time than Vite does. Only Vite can replace a module. */
const needsVite = (name: string): boolean => /\bvi\.mock\(/.test(textOf(name))
const NATIVE = { experimental: { viteModuleRunner: false, nodeLoader: false } }

/**
 * The compiler, the solver and the site's generator stay in the heap of a worker, and every major garbage collection
 * marks them again. So the files that load them have workers of their own.
 */
const loadsTools = (name: string): boolean =>
  /from "(typescript|happy-dom|.*\/(compiler\.ts|docs\/generator\/.*|model-check\/proof\/.*))"/.test(textOf(name))
const slowFiles = files.filter((name) => isSlow(name) || isInBoth(name))

/** The two projects of a tier: `NAME` and `NAME-vite`. */
const tier = (name: string, include: Array<string>, env = {}): Array<TestProjectInlineConfiguration> => [
  { extends: true, test: { name, env, include: include.filter((file) => !needsVite(file)), ...NATIVE } },
  { extends: true, test: { name: `${name}-vite`, env, include: include.filter(needsVite) } },
]

export default defineConfig({
  test: {
    projects: [
      ...tier("quick", files.filter((name) => !isSlow(name)), { TOUCHSTONE_SLICE: "true", TOUCHSTONE_RESULTS: "" }),
      ...tier("slow", slowFiles.filter((name) => !loadsTools(name))),
      ...tier("slow-tools", slowFiles.filter(loadsTools)),
      { extends: true, test: { name: "package", include: PACKAGE } },
      { extends: true, test: { name: "conformance", include: [CONFORMANCE], ...NATIVE } },
    ],
    setupFiles: ["test/replay.ts", "test/globals.ts"],
    testTimeout: 600_000,
    hookTimeout: 600_000,
    maxConcurrency: 3,
    maxWorkers: 2,
    sequence: { sequencer: LongestFirst },
    // No test changes a module that others use, and reloading all modules for each file takes a third of the time.
    isolate: false,
  },
})
