/**
 * Runs an example of a guide as a program of its own.
 *
 * @module
 */
import { execFile } from "node:child_process"
import { promisify } from "node:util"

const SOURCES = new URL("../../../model-check", import.meta.url)

/** Runs a script or a test file against the sources, with further environment variables, and returns its output. */
export const outputOf = (code: string, variables: Record<string, string>): Promise<string> => {
  const source = code.replaceAll(/touchstone\/(\w+)/g, `${SOURCES.href}/$1/index.ts`)
  return promisify(execFile)(
    process.execPath,
    ["--input-type=module-typescript", "--test-reporter=tap", "-e", source],
    { cwd: import.meta.dirname, env: { ...process.env, ...variables } },
  ).catch((error) => error).then(({ stderr, stdout }) => stdout + stderr)
}
