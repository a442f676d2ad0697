/**
 * Measures `touchstone check` on a model of the corpus, in a project that has a built checkout as its package.
 *
 * @module
 */
import { build } from "esbuild"
import { mkdirSync, mkdtempSync, symlinkSync } from "node:fs"
import { join, resolve } from "node:path"
import { commandOf } from "./builds.ts"
import type { Entry } from "./corpus.ts"
import { type Run, timed } from "./timed.ts"

/** One run of the command. */
export interface Measurement extends Run {
  /** The peak memory that the search has accounted for. */
  readonly bytes: number
  readonly userCalls: number
}

/** Writes the model as JavaScript that imports the package. Splitting keeps the other models from being loaded. */
const writeModel = (project: string, contents: string): Promise<unknown> =>
  build({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    splitting: true,
    format: "esm",
    packages: "external",
    outdir: project,
    entryNames: "model",
    outExtension: { ".js": ".mjs" },
    plugins: [{
      name: "package",
      setup: (bundler) =>
        bundler.onResolve({ filter: /^\.\.\/\.\.\// }, ({ path }) => ({
          path: path.replace("../..", "touchstone").replace(/(\/src)?\/index\.ts$/, ""),
          external: true,
        })),
    }],
  })

/**
 * Prepares a project below `folder` that has `checkout` as its package, and returns its path.
 *
 * @param source - a module of this folder, which becomes the project's `model.mjs`.
 */
export const projectOf = async (folder: string, checkout: string, source?: string): Promise<string> => {
  const project = mkdtempSync(join(folder, "project-"))
  mkdirSync(join(project, "node_modules"))
  symlinkSync(resolve(checkout), join(project, "node_modules/touchstone"))
  symlinkSync(resolve(checkout, "node_modules/effect"), join(project, "node_modules/effect"))
  if (source !== undefined) await writeModel(project, source)
  return project
}

/** Prepares a project below `folder`, and returns a function that runs the command of `checkout` there. */
export const command = async (folder: string, checkout: string, entry: Entry): Promise<() => Measurement> => {
  const source = `import { corpus } from "./corpus.ts"
    export const model = (await corpus.find(({ name }) => name === ${JSON.stringify(entry.name)}).load())()`
  const project = await projectOf(folder, checkout, entry.load && source)
  const target = entry.load === undefined ? entry.name : "./model.mjs"
  const words = ["check", target, "--json", "--threads", "1", entry.symmetry ? "--symmetry" : "--no-symmetry"]
  return () => {
    const { output, seconds } = timed(project, process.execPath, commandOf(checkout), ...words)
    const { distinct, outside = 0, peakMemoryBytes: bytes, userCalls } = JSON.parse(output)
    // TLC does not count the states outside a constraint.
    return { distinct: distinct - outside, seconds, bytes, userCalls }
  }
}
