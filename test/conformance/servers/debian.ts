/**
 * Unpacks Debian's packages of real servers into a folder, without installing them or needing privileges. They are used
 * even if the machine has its own servers, so that every machine tests the same ones.
 *
 * `TOUCHSTONE_SERVERS` may list folders of other builds, as `PATH` does. A program that is in one of them is taken from
 * there. Under root, the user `nobody` must be able to run PostgreSQL's.
 *
 * `node test/conformance/servers/debian.ts` unpacks them ahead of the tests.
 *
 * @module
 */
import { execFile, spawnSync } from "node:child_process"
import { createHash } from "node:crypto"
import { existsSync, globSync } from "node:fs"
import { chmod, mkdir, mkdtemp, readdir, rename, rm } from "node:fs/promises"
import { basename, delimiter, dirname, join, resolve } from "node:path"
import { promisify } from "node:util"

const run = promisify(execFile)

/** Packages that are unpacked together, and those of their dependencies that they use. */
interface Selection {
  readonly packages: ReadonlyArray<string>
  readonly dependencies: RegExp
}

/** With programs and libraries, but no system setup scripts. */
const SERVERS: Selection = {
  packages: ["etcd-server", "haproxy", "nginx", "pgbouncer", "postgresql", "redis-server", "socat", "tini"],
  dependencies: /^(?:lib|redis-tools$|postgresql-\d|postgresql-client-\d)/,
}

/** The Go compiler, and the sources of etcd's and HashiCorp's Raft libraries. */
const GO: Selection = {
  packages: [
    "golang-go",
    "golang-etcd-server-dev",
    "golang-github-hashicorp-raft-dev",
    "golang-github-hashicorp-raft-boltdb-dev",
  ],
  dependencies: /^golang-(?:\d|.*protobuf|github-(?:armon|boltdb|fatih|hashicorp|mattn)-|golang-x-sys)/,
}

/** Base libraries that every Debian has, and LLVM, whose JIT compilation takes longer than our PostgreSQL queries. */
const UNUSED = /^(?:libc6|libgcc-s1|libstdc\+\+6|libperl|libllvm)/

/** PostgreSQL cannot run as root, so under root the cache must be readable by other users. */
const CACHE = process.getuid?.() === 0
  ? "/var/cache/touchstone-servers"
  : join(import.meta.dirname, "../../../node_modules/.cache/touchstone-servers")

const folderOf = ({ dependencies, packages }: Selection): string =>
  join(CACHE, createHash("sha256").update([...packages, dependencies, UNUSED].join()).digest("hex").slice(0, 12))

/** The servers are unavailable. The message explains how to get them. */
export class ServersMissing extends Error {
  override readonly name = "ServersMissing"
}

const apt = (folder: string): ReadonlyArray<string> => [
  "-qq",
  `--option=Dir::State=${folder}/state`,
  "--option=Dir::State::status=/var/lib/dpkg/status",
  `--option=Dir::Cache=${folder}/cache`,
]

/** The selected packages and those that they use, from lines such as `redis-server` and, below it, `  Depends: redis-tools`. */
const used = (selection: Selection, listing: string): ReadonlyArray<string> => {
  const dependencies = new Map<string, Array<string>>()
  let last: Array<string> = []
  for (const line of listing.split("\n")) {
    const dependency = /^ [ |](?:Pre)?Depends: (\S+)$/.exec(line)?.[1]
    if (dependency !== undefined) last.push(dependency)
    else if (/^\S/.test(line)) dependencies.set(line, last = [])
  }
  const found = new Set(selection.packages)
  for (const name of found) {
    for (const dependency of dependencies.get(name) ?? []) {
      if (selection.dependencies.test(dependency) && !UNUSED.test(dependency)) found.add(dependency)
    }
  }
  return [...found]
}

const unpack = async (selection: Selection, folder: string): Promise<void> => {
  const lists = join(folder, "lists")
  await mkdir(join(lists, "state/lists/partial"), { recursive: true })
  await mkdir(join(lists, "cache/archives/partial"), { recursive: true })
  await run("apt-get", [...apt(lists), "update"])
  const listing = await run(
    "apt-cache",
    [...apt(lists), "depends", "--recurse", "--important", ...selection.packages],
    {
      maxBuffer: 2 ** 26,
    },
  )
  await run("apt-get", [...apt(lists), "download", ...used(selection, listing.stdout)], { cwd: lists })
  for (const name of await readdir(lists)) {
    if (name.endsWith(".deb")) await run("dpkg-deb", ["--extract", join(lists, name), folder])
  }
  await rm(lists, { recursive: true })
}

const unpacked = async (selection: Selection): Promise<string> => {
  const target = folderOf(selection)
  if (existsSync(target)) return target
  if (spawnSync("apt-get", ["--version"]).status !== 0 || spawnSync("dpkg-deb", ["--version"]).status !== 0) {
    throw new ServersMissing(
      "the conformance tests use servers from Debian's packages, and there is no apt-get here: run them on Debian or Ubuntu, or in a container of these",
    )
  }
  let folder: string | undefined
  try {
    await mkdir(CACHE, { recursive: true })
    folder = await mkdtemp(`${target}-`)
    await unpack(selection, folder)
    await chmod(folder, 0o755)
    // A concurrent process may have unpacked them first.
    await rename(folder, target).catch((error: unknown) => {
      if (!existsSync(target)) throw error
    })
    return target
  } catch (error) {
    const reason = (error as { readonly stderr?: string }).stderr?.trim().split("\n").at(-1) ?? String(error)
    throw new ServersMissing(
      `the packages ${
        selection.packages.join(", ")
      } cannot be unpacked from Debian's: ${reason}. See whether "apt-get update" works here`,
      { cause: error },
    )
  } finally {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true })
  }
}

/** The program of that name in the folders of `TOUCHSTONE_SERVERS`. A misspelled folder would test Debian's unnoticed. */
const otherBuildOf = (name: string): string | undefined => {
  const folders = process.env["TOUCHSTONE_SERVERS"]?.split(delimiter).filter(Boolean) ?? []
  const missing = folders.find((folder) => !existsSync(folder))
  if (missing !== undefined) throw new ServersMissing(`TOUCHSTONE_SERVERS names ${missing}, which does not exist`)
  return folders.map((folder) => resolve(folder, name)).find(existsSync)
}

let once: Promise<string> | undefined

/**
 * Locates a program in these packages, with the environment that it needs to find its libraries. The first call
 * downloads the packages, which takes a few seconds.
 *
 * @param path - its path in Debian, such as `usr/sbin/nginx`; `*` stands for a version.
 * @throws ServersMissing if the packages are unavailable.
 */
export const program = async (
  path: string,
): Promise<{ readonly path: string; readonly env: Readonly<Record<string, string>> }> => {
  const other = otherBuildOf(basename(path))
  if (other !== undefined) return { path: other, env: { LC_ALL: "C", PATH: "/usr/bin:/bin" } }
  const folder = await (once ??= unpacked(SERVERS))
  const found = globSync(path, { cwd: folder })[0]
  if (found === undefined) {
    throw new ServersMissing(`there is no ${path} in ${folder}: remove that folder, and try again`)
  }
  const libraries = new Set(globSync("{,usr/}lib/*-linux-*/*.so*", { cwd: folder }).map(dirname))
  return {
    path: join(folder, found),
    env: {
      LC_ALL: "C",
      PATH: "/usr/bin:/bin",
      LD_LIBRARY_PATH: [...libraries].map((name) => join(folder, name)).join(":"),
    },
  }
}

/**
 * Compiles a Go file, which may import these Raft libraries.
 *
 * @throws ServersMissing if the packages are unavailable.
 */
export const compileGo = async (source: string, executable: string): Promise<void> => {
  const folder = await unpacked(GO)
  const GOROOT = join(folder, globSync("usr/lib/go-*", { cwd: folder })[0])
  const paths = { GOROOT, GOPATH: join(folder, "usr/share/gocode"), GOCACHE: join(folder, "cache") }
  await run(join(GOROOT, "bin/go"), ["build", "-o", executable, source], {
    env: { ...paths, GO111MODULE: "off", CGO_ENABLED: "0" },
  })
}

if (import.meta.main) {
  try {
    const folder = folderOf(SERVERS)
    if (!existsSync(folder)) console.log(`unpacking ${SERVERS.packages.join(", ")} into ${folder}`)
    await program("usr/bin/redis-server")
  } catch (error) {
    console.error(error instanceof ServersMissing ? error.message : error)
    process.exitCode = 1
  }
}
