import { globSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, sep } from "node:path"
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config"
import { BaseSequencer, type TestSpecification } from "vitest/node"
import { dependsOnTier } from "./test/support/tier-dependence.ts"

// Inherited by the workers and by every process that a test starts. Node validates each entry against its source.
process.env["NODE_COMPILE_CACHE"] ??= join(tmpdir(), "touchstone-compile-cache")

/** Vitest's patterns and module ids have forward slashes, even on Windows. */
const withSlashes = (path: string): string => path.replaceAll(sep, "/")

const source = (path: string): string => withSlashes(join(import.meta.dirname, path))

/** The longest files start first, so that no core is idle at the end. */
const LONGEST = [
  "model-check/proof/raft-logs.slow",
  "model-check/proof/shipped-proofs.slow",
  "docs/documents.slow",
  "endurance/endurance.slow",
  "fault-matrix/matrices.slow",
  "model-check/engine/threads/parallel-search",
  "model-check/cli/cli.slow",
  "model-check/suites",
].map((name) => source(`test/${name}.test.ts`))

/** These read the suites' reports, which CI computes while the other tests run. */
const LAST = new Set(
  ["docs/specification-page.slow", "model-check/suites.slow"]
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
const PACKAGE = ["test/package/packed-package.test.ts", "test/package/bundle.test.ts"]

/** Real servers, which `npm run test:conformance` fetches first. */
const CONFORMANCE = "test/conformance/**/*.test.ts"

const isLongRun = process.env["TOUCHSTONE_ALL"] === "true"

/** Slow tests that only `npm run test:long` runs. */
const LONG = isLongRun ? [] : ["test/**/*.long.test.ts"]

const all = globSync("test/**/*.test.ts", { cwd: import.meta.dirname, exclude: [CONFORMANCE, ...PACKAGE, ...LONG] })
  .map(withSlashes)

/** These fail without Chromium, so they have a tier of their own. */
const needsBrowser = (name: string): boolean => name.includes(".browser.")
const mocks = (name: string): boolean => name.includes(".mocked.")
const files = all.filter((name) => !needsBrowser(name) && !mocks(name))

/** The quick tier leaves these out, and runs a slice of the other files. The slow tier runs every file in full. */
const isSlow = (name: string): boolean => /\.(slow|long)\.test\.ts$/.test(name)

/** After `npm test`, a quick file that is the same in both tiers need not run again. */
const slowFiles = process.env["TOUCHSTONE_AFTER_QUICK"] === "true"
  ? files.filter((name) => isSlow(name) || dependsOnTier(join(import.meta.dirname, name)))
  : files

/** Node runs the tests as they are, in a third less time than Vite does. */
const NATIVE = { experimental: { viteModuleRunner: false, nodeLoader: false } }

/** Node cannot replace a module that it has already loaded, so each file that mocks one has a process of its own. */
const MOCKING = { experimental: { viteModuleRunner: false, nodeLoader: true }, isolate: true }

/**
 * The compiler, the solver and the site's generator stay in the heap of a worker, and every major garbage collection
 * marks them again. So the folders that load them have workers of their own.
 */
const loadsTools = (name: string): boolean => /\b(docs|proof|report|mutation|package|spec|suites)\b/.test(name)

/** `suites.slow.test.ts` makes the same checks on every configuration. */
const QUICK_ONLY = "test/model-check/suites.test.ts"

/**
 * In the complete run, a shared worker grows to gigabytes, and then spends up to half its time on garbage collection.
 * So with `TOUCHSTONE_ALL`, each slow file has a process of its own.
 */
const isIsolated = (name: string): boolean => isLongRun && isSlow(name)
const sharingFiles = slowFiles.filter((name) => !isIsolated(name))

/** A worker runs many tests that allocate quickly, so a larger heap saves many collections. */
const HEAP = [
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "--initial-old-space-size=600",
  "--no-parallel-scavenge",
]

/**
 * A worker of the quick tier runs thousands of short tests, and loads each module once. So little code runs long enough
 * to repay its optimisation, and the compile cache costs more than it saves.
 */
const QUICK = {
  env: { TOUCHSTONE_SLICE: "true", TOUCHSTONE_RESULTS: "", NODE_DISABLE_COMPILE_CACHE: "1" },
  execArgv: [
    ...HEAP,
    "--no-flush-bytecode",
    "--invocation-count-for-maglev=2000",
    "--invocation-count-for-turbofan=30000",
  ],
}

const SLOW = { execArgv: HEAP }

const project = (name: string, include: Array<string>, options = {}): TestProjectInlineConfiguration => ({
  extends: true,
  test: { name, include, ...NATIVE, ...options },
})

export default defineConfig({
  test: {
    projects: [
      project("quick", files.filter((name) => !isSlow(name)), QUICK),
      project("slow", sharingFiles.filter((name) => !loadsTools(name)), SLOW),
      project("slow-tools", sharingFiles.filter((name) => loadsTools(name) && name !== QUICK_ONLY), SLOW),
      project("slow-isolated", slowFiles.filter(isIsolated), { ...SLOW, isolate: true }),
      project("slow-mocked", all.filter(mocks), { ...MOCKING, ...SLOW }),
      project("browser", all.filter(needsBrowser)),
      // Vitest resolves one of their tools to its TypeScript sources, which Node does not run.
      project("package", PACKAGE, { experimental: { viteModuleRunner: true } }),
      project("conformance", [CONFORMANCE]),
    ],
    setupFiles: ["test/support/setup.ts"],
    // Some tests of the complete run take many minutes on an idle core.
    testTimeout: isLongRun ? 1_800_000 : 600_000,
    hookTimeout: 600_000,
    maxConcurrency: 3,
    maxWorkers: 2,
    sequence: { sequencer: LongestFirst },
    // No test changes a module that others use, and reloading all modules for each file takes a third of the time.
    isolate: false,
  },
})
