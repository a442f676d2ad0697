/**
 * Unpacks Debian's packages of real servers into a folder, without installing them or needing privileges. They are used
 * even if the machine has its own servers, so that every machine tests the same ones.
 *
 * `node test/conformance/servers/debian.ts` unpacks them ahead of the tests.
 *
 * @module
 */
import { execFile, spawnSync } from "node:child_process"
import { createHash } from "node:crypto"
import { existsSync, globSync } from "node:fs"
import { chmod, mkdir, mkdtemp, readdir, rename, rm } from "node:fs/promises"
import { dirname, join } from "node:path"
import { promisify } from "node:util"

const run = promisify(execFile)

const SERVERS = ["etcd-server", "haproxy", "nginx", "postgresql", "redis-server"]

/** The dependencies to unpack: programs and libraries, but no system setup scripts. */
const USED = /^(?:lib|redis-tools$|postgresql-\d|postgresql-client-\d)/

/** Base libraries that every Debian has, and LLVM, whose JIT compilation takes longer than our PostgreSQL queries. */
const UNUSED = /^(?:libc6|libgcc-s1|libstdc\+\+6|libperl|libllvm)/

/** PostgreSQL cannot run as root, so under root the cache must be readable by other users. */
const CACHE = process.getuid?.() === 0
  ? "/var/cache/touchstone-servers"
  : join(import.meta.dirname, "../../../node_modules/.cache/touchstone-servers")

/** Keyed by the selection of packages. */
const FOLDER = join(CACHE, createHash("sha256").update([...SERVERS, USED, UNUSED].join()).digest("hex").slice(0, 12))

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

/** The servers' packages and those that they use, from lines such as `redis-server` and, below it, `  Depends: redis-tools`. */
const used = (listing: string): ReadonlyArray<string> => {
  const dependencies = new Map<string, Array<string>>()
  let last: Array<string> = []
  for (const line of listing.split("\n")) {
    const dependency = /^ [ |](?:Pre)?Depends: (\S+)$/.exec(line)?.[1]
    if (dependency !== undefined) last.push(dependency)
    else if (/^\S/.test(line)) dependencies.set(line, last = [])
  }
  const found = new Set(SERVERS)
  for (const name of found) {
    for (const dependency of dependencies.get(name) ?? []) {
      if (USED.test(dependency) && !UNUSED.test(dependency)) found.add(dependency)
    }
  }
  return [...found]
}

const unpack = async (folder: string): Promise<void> => {
  const lists = join(folder, "lists")
  await mkdir(join(lists, "state/lists/partial"), { recursive: true })
  await mkdir(join(lists, "cache/archives/partial"), { recursive: true })
  await run("apt-get", [...apt(lists), "update"])
  const listing = await run("apt-cache", [...apt(lists), "depends", "--recurse", "--important", ...SERVERS], {
    maxBuffer: 2 ** 26,
  })
  await run("apt-get", [...apt(lists), "download", ...used(listing.stdout)], { cwd: lists })
  for (const name of await readdir(lists)) {
    if (name.endsWith(".deb")) await run("dpkg-deb", ["--extract", join(lists, name), folder])
  }
  await rm(lists, { recursive: true })
}

const unpacked = async (): Promise<string> => {
  if (existsSync(FOLDER)) return FOLDER
  if (spawnSync("apt-get", ["--version"]).status !== 0 || spawnSync("dpkg-deb", ["--version"]).status !== 0) {
    throw new ServersMissing(
      "the conformance tests use servers from Debian's packages, and there is no apt-get here: run them on Debian or Ubuntu, or in a container of these",
    )
  }
  let folder: string | undefined
  try {
    await mkdir(CACHE, { recursive: true })
    folder = await mkdtemp(`${FOLDER}-`)
    await unpack(folder)
    await chmod(folder, 0o755)
    // A concurrent process may have unpacked them first.
    await rename(folder, FOLDER).catch((error: unknown) => {
      if (!existsSync(FOLDER)) throw error
    })
    return FOLDER
  } catch (error) {
    const reason = (error as { readonly stderr?: string }).stderr?.trim().split("\n").at(-1) ?? String(error)
    throw new ServersMissing(
      `the packages ${
        SERVERS.join(", ")
      } cannot be unpacked from Debian's: ${reason}. See whether "apt-get update" works here`,
      { cause: error },
    )
  } finally {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true })
  }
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
  const folder = await (once ??= unpacked())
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

if (import.meta.main) {
  try {
    if (!existsSync(FOLDER)) console.log(`unpacking ${SERVERS.join(", ")} into ${FOLDER}`)
    await program("usr/bin/redis-server")
  } catch (error) {
    console.error(error instanceof ServersMissing ? error.message : error)
    process.exitCode = 1
  }
}
