/**
 * Runs each process of a system as an OS process, and kills, pauses and partitions them.
 *
 * All run on 127.0.0.1 and connect through proxies in this process. None survives closing the cluster, or the exit of
 * this process.
 *
 * @module
 */
import { Effect, Exit, Scope } from "effect"
import { build } from "esbuild"
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { type Link, openLink } from "../../model-check/experiment/link.ts"
import { pauseTree } from "../../model-check/experiment/process-tree.ts"
import { freePorts } from "../../test/src/runtime/free-ports.ts"
import type { Deployment } from "./deployment.ts"
import { deploymentOf, type Settings, type SystemChoice } from "./settings.ts"

/** Bundles a program into one file and returns its path, so that a killed process restarts quickly. */
export const bundled = async (program: string, folder: string): Promise<string> => {
  const outfile = join(folder, "process.mjs")
  await build({
    entryPoints: [program],
    bundle: true,
    platform: "node",
    format: "esm",
    outfile,
    logLevel: "error",
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url)" },
  })
  return outfile
}

/** The proxy through which one process connects to another. */
interface Route {
  readonly from: string
  readonly to: string
  readonly link: Link
}

/** A running system. */
export class Cluster implements AsyncDisposable {
  readonly deployment: Deployment
  /** The file into which the clients record. */
  readonly history: string
  /** The error output of processes that exited unexpectedly. */
  readonly failures: Array<string> = []
  readonly #folder: string
  readonly #program: string
  /** The settings that a process starts with. */
  readonly settings: (name: string) => Omit<Settings, "life">
  readonly #links: ReadonlyArray<Route>
  readonly #scope: Scope.Closeable
  readonly #children = new Map<string, ChildProcess>()
  readonly #incarnations = new Map<string, number>()
  #isClosed = false

  private constructor(
    deployment: Deployment,
    folder: string,
    program: string,
    settings: (name: string) => Omit<Settings, "life">,
    links: ReadonlyArray<Route>,
    scope: Scope.Closeable,
  ) {
    this.deployment = deployment
    this.history = join(folder, "history.jsonl")
    this.#folder = folder
    this.#program = program
    this.settings = settings
    this.#links = links
    this.#scope = scope
  }

  /**
   * Starts the processes of a system.
   *
   * @param options - `isLinked`: whether they connect through proxies, and so can be partitioned. `hasClients`:
   *   whether to start the clients too. Both are true by default.
   */
  static async start(
    chosen: SystemChoice,
    seed: number,
    { hasClients = true, isLinked = true }: { readonly isLinked?: boolean; readonly hasClients?: boolean } = {},
  ): Promise<Cluster> {
    const deployment = deploymentOf(chosen)
    const { clients, servers, steady = [] } = deployment
    const names = [...servers, ...steady, ...clients]
    const folder = mkdtempSync(join(tmpdir(), "touchstone-whole-"))
    const scope = Scope.makeUnsafe()
    const [program, ports] = await Promise.all([
      bundled(join(import.meta.dirname, "process.ts"), folder),
      freePorts(names.length),
    ])
    const portOf = (name: string) => ports[names.indexOf(name)]
    // Clients need no links to each other.
    const pairs = names.flatMap((from) =>
      names.filter((to) => to !== from && !(clients.includes(from) && clients.includes(to)))
        .map((to) => ({ from, to }))
    )
    const links = await Promise.all(
      (isLinked ? pairs : []).map(async (pair) => ({
        ...pair,
        ...await Effect.runPromise(Scope.provide(openLink(portOf(pair.to)), scope)),
      })),
    )
    const settings = (name: string): Omit<Settings, "life"> => ({
      chosen,
      name,
      seed: seed + names.indexOf(name) * 1_000,
      directory: join(folder, "data"),
      history: join(folder, "history.jsonl"),
      peers: Object.fromEntries([
        ...names.map((name) => [name, `127.0.0.1:${portOf(name)}`]),
        ...links.flatMap(({ from, port, to }) => from === name ? [[to, `127.0.0.1:${port}`]] : []),
      ]),
    })
    writeFileSync(join(folder, "history.jsonl"), "")
    const cluster = new Cluster(deployment, folder, program, settings, links, scope)
    await Promise.all((hasClients ? names : [...servers, ...steady]).map((name) => cluster.launch(name)))
    return cluster
  }

  /** The names of the running processes. */
  get running(): ReadonlyArray<string> {
    return [...this.#children.keys()]
  }

  /** Starts a process that is not running. It recovers from its disk if it has run before. */
  async launch(name: string, acceptDataLoss = false): Promise<void> {
    if (this.#isClosed || this.#children.has(name)) return
    const life = (this.#incarnations.get(name) ?? 0) + 1
    this.#incarnations.set(name, life)
    const settings: Settings = { ...this.settings(name), life, acceptDataLoss }
    const child = fork(this.#program, [JSON.stringify(settings)], {
      execArgv: [],
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    })
    this.#children.set(name, child)
    let stderr = ""
    child.stderr?.on("data", (text) => stderr = `${stderr}${text}`.slice(-2_000))
    const ended = once(child, "exit").then(() => {
      if (this.#children.get(name) !== child) return
      this.#children.delete(name)
      this.failures.push(`${name} exited: ${stderr}`)
    })
    await Promise.race([once(child, "message"), ended])
  }

  /** Kills a process with `SIGKILL`. */
  async kill(name: string): Promise<void> {
    const child = this.#children.get(name)
    if (child === undefined) return
    this.#children.delete(name)
    const ended = child.exitCode !== null || child.signalCode !== null ? undefined : once(child, "exit")
    child.kill("SIGKILL")
    await ended
  }

  /** Deletes the disk of a process that is not running. */
  wipe(name: string): void {
    for (const end of ["", "-wal", "-marker"]) {
      rmSync(join(this.#folder, "data", `${encodeURIComponent(name)}.sqlite${end}`), { force: true })
    }
  }

  /** Pauses a process for a while. */
  async pause(name: string, milliseconds: number): Promise<void> {
    const pid = this.#children.get(name)?.pid
    if (pid === undefined) return
    const resume = pauseTree(pid)
    await pause(milliseconds)
    resume()
  }

  /** Partitions a process from all others for a while. */
  async partition(name: string, milliseconds: number): Promise<void> {
    const own = this.#links.filter(({ from, to }) => from === name || to === name)
    const heal = own.map(({ link }) => link.begin({ _tag: "Cut" }))
    await pause(milliseconds)
    for (const end of heal) end()
  }

  /** Stops all processes, and deletes their files. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.running.map((name) => this.kill(name)))
    await Effect.runPromise(Scope.close(this.#scope, Exit.void))
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
