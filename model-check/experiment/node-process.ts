/**
 * The OS processes of one node of a cluster, from their start until they are killed.
 *
 * @module
 */
import { type ChildProcess, spawn } from "node:child_process"
import { closeSync, openSync } from "node:fs"
import type { Socket } from "node:net"
import { setTimeout as sleep } from "node:timers/promises"
import { killTree, treeOf } from "./process-tree.ts"
import { socketsOf } from "./sockets.ts"

/**
 * Starts a watchdog, and then becomes the server. The watchdog kills its own process group when descriptor 3 closes, as
 * it does however the test ends. It starts first, so no server is ever unwatched, and it is no descendant of the
 * server, so it keeps running during a pause.
 */
const LAUNCHER = `( (read line <&3; kill -s KILL 0) & ); exec "$@" 3<&-`

/** A command that runs in a process group of its own. */
export class NodeProcess {
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown>
  #isKilled = false

  /**
   * @param log - the file to which its output is appended.
   * @param onExit - called with the status or the signal, if it exits without being killed here.
   */
  constructor(command: ReadonlyArray<string>, cwd: string, log: string, onExit: (cause: string) => void) {
    const output = openSync(log, "a")
    // Standard input stays open, since some servers exit at its end.
    this.#child = spawn("sh", ["-c", LAUNCHER, "touchstone", ...command], {
      cwd,
      stdio: ["pipe", output, output, "pipe"],
      detached: true,
    })
    closeSync(output)
    const report = (cause: string) => this.#isKilled || onExit(cause)
    this.#child.on("error", ({ message }) => report(message))
    this.#child.on("exit", (code, signal) => report(signal ?? `status ${code}`))
    // This includes descriptor 3, so it also waits for the watchdog.
    this.#closed = new Promise((resolve) => this.#child.on("close", resolve))
  }

  get pid(): number {
    return this.#child.pid ?? NaN
  }

  /** Kills the processes immediately. Resolves once their ports are free. */
  async kill(): Promise<void> {
    this.#isKilled = true
    // The ID of a process that has exited may belong to another.
    const isRunning = this.#child.exitCode === null && this.#child.signalCode === null
    const pids = isRunning ? treeOf(this.pid) : []
    // A descendant may have left the group, and a member of the group may have lost its parent.
    if (isRunning) killTree(this.pid)
    const watchdog = this.#child.stdio[3] as Socket | undefined
    watchdog?.on("error", () => {}).resume().end()
    await this.#closed
    while (socketsOf(pids).length > 0) await sleep(10)
  }
}
