/**
 * `--typecheck`: runs the project's own TypeScript compiler on the user's files.
 *
 * @module
 */
import { Console, Effect } from "effect"
import { execFile } from "node:child_process"
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { dirname, join, relative, resolve } from "node:path"
import { settingsOf } from "../../project/type-settings.ts"
import { UsageError } from "../usage-error.ts"
import { fileIn } from "./argument.ts"
import { withExportHints } from "./missing-export.ts"
import { loadedFiles } from "./module-loader.ts"
import { condenseTypeErrors } from "./type-error.ts"

/**
 * The compiler installed in a file's project. Every TypeScript version has exactly one binary that starts with `tsc`.
 */
const compilerOf = (file: string): string | undefined => {
  try {
    const manifest = createRequire(file).resolve("typescript/package.json")
    const { bin } = JSON.parse(readFileSync(manifest, "utf8")) as { readonly bin: { readonly [name: string]: string } }
    const [command] = Object.entries(bin).find(([name]) => name.startsWith("tsc"))?.slice(1) ?? []
    return command === undefined ? undefined : join(dirname(manifest), command)
  } catch {
    return undefined
  }
}

/** The compiler's errors for a project, or an empty string. */
const compilerErrors = (compiler: string, project: string, signal: AbortSignal | undefined): Effect.Effect<string> =>
  Effect.callback((resume) => {
    const args = [compiler, "--noEmit", "--pretty", "false", "--project", project]
    const options = { signal, maxBuffer: Infinity }
    execFile(process.execPath, args, options, (error, stdout, stderr) => {
      resume(Effect.succeed(error === null ? "" : `${stdout}${stderr}`.trim() || error.message))
    })
  })

/**
 * Type-checks the projects of the given files, each with the nearest `tsconfig.json` that includes the file or
 * references a project that does.
 *
 * @param targets - the targets from the command line.
 * @param signal - ends the compiler.
 * @returns nothing. Fails if the compiler reports errors, or if there is no compiler, `tsconfig.json` or user file.
 */
export const typeCheck = Effect.fnUntraced(function*(targets: ReadonlyArray<string>, signal?: AbortSignal) {
  const files = targets.flatMap((target) => fileIn(target).path ?? [])
  if (files.length === 0) {
    return yield* new UsageError("--typecheck requires a model file to type-check; name one")
  }
  // Register the files now, so that --watch reruns once their type errors are fixed.
  for (const file of files) loadedFiles.add(resolve(file))
  const projects = new Map<string, string>()
  for (const file of files) {
    const compiler = compilerOf(resolve(file))
    if (compiler === undefined) {
      return yield* new UsageError(
        `--typecheck: TypeScript is not installed for ${file}; run npm install --save-dev typescript`,
      )
    }
    const settings = settingsOf(resolve(file))
    if (settings === undefined) {
      return yield* new UsageError(
        `--typecheck: no tsconfig.json includes ${file}; add it to one, or create one with npx tsc --init`,
      )
    }
    projects.set(settings.path, compiler)
  }
  for (const [project, compiler] of projects) {
    const errors = yield* compilerErrors(compiler, project, signal)
    if (errors === "") continue
    yield* Console.error(withExportHints(condenseTypeErrors(errors, (file) => readFileSync(file, "utf8"))))
    return yield* new UsageError(
      `nothing was checked, because TypeScript reported errors with ${relative("", project)}`,
    )
  }
})
