/**
 * The package as it is published: packed, and installed into an empty folder.
 *
 * @module
 */
import { execFile } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, dirname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"

const root = fileURLToPath(new URL("../..", import.meta.url))
const run = promisify(execFile)

/** The folders that are not copied, since they are not sources. */
const NOT_COPIED = new Set(["node_modules", "dist", ".git", "site", "generated"])

/** Creates an empty temporary folder. */
export const emptyFolder = (): string => mkdtempSync(join(tmpdir(), "touchstone-"))

/** A package that was packed. */
interface Packed {
  /** The folder in which it was built. */
  readonly checkout: string
  readonly tarball: string
  readonly files: ReadonlyArray<string>
}

/** Reads the output of `npm pack --json`, which has left its tarball in `folder`. */
const packedIn = (checkout: string, folder: string, output: string): Packed => {
  const [packed] = Object.values(JSON.parse(output) as object) as ReadonlyArray<{
    readonly filename: string
    readonly files: ReadonlyArray<{ readonly path: string }>
  }>
  if (packed === undefined) throw new Error(`npm pack printed ${output}`)
  return { checkout, tarball: join(folder, packed.filename), files: packed.files.map(({ path }) => path) }
}

const packCopy = async (): Promise<Packed> => {
  const copy = emptyFolder()
  cpSync(root, copy, { recursive: true, filter: (path) => !NOT_COPIED.has(basename(path)) })
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"))
  // The scripts' own output would come before the JSON.
  await run("npm", ["run", "build"], { cwd: copy })
  const { stdout } = await run("npm", ["pack", "--json", "--ignore-scripts"], { cwd: copy })
  return packedIn(copy, copy, stdout)
}

let packed: Promise<Packed> | undefined

/**
 * Builds and packs the package in a copy of the checkout, once per process, so that it neither reads nor disturbs `dist`.
 * CI packs once instead, and names the output of `npm pack --json` in `TOUCHSTONE_PACKED`.
 *
 * @returns the path of the tarball, and the files in it.
 */
export const pack = async (): Promise<Packed> => {
  const output = process.env["TOUCHSTONE_PACKED"]
  return output ? packedIn(root, dirname(output), readFileSync(output, "utf8")) : await (packed ??= packCopy())
}

/**
 * Installs a tarball, or a package of the registry, into an empty folder of modules, and returns the folder.
 *
 * @param besides - other packages to install with it. A peer that is not among them is the latest that will do.
 */
export const install = async (tarball: string, ...besides: ReadonlyArray<string>): Promise<string> => {
  const folder = emptyFolder()
  writeFileSync(join(folder, "package.json"), JSON.stringify({ private: true, type: "module" }))
  await run("npm", ["install", "--no-audit", "--no-fund", tarball, ...besides], { cwd: folder })
  return folder
}
