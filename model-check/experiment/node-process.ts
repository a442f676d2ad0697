/**
 * The OS processes of one node of a cluster, from their start until they are killed.
 *
 * @module
 */
import { type ChildProcess, spawn } from "node:child_process"
import { closeSync, openSync } from "node:fs"
import type { Socket } from "node:net"
import { setTimeout as sleep } from "node:timers/promises"
import { killTrees } from "./process-tree.ts"
import { socketsOf } from "./sockets.ts"

/** A shell command that lists the children of the process `$1`. A slim Linux image has neither `ps` nor `pgrep`. */
const CHILDREN = process.platform === "linux"
  ? `grep -ls "^PPid:.$1\\$" /proc/[0-9]*/status | cut -d / -f 3`
  : `pgrep -P "$1"`

/**
 * Starts a watchdog, and then becomes the server. The watchdog kills its own process group when it reads a line from
 * descriptor 3. If that closes instead, as it does however the test ends, it first kills the server's descendants, which
 * may have left the group. It starts first, so no server is ever unwatched, and it is no descendant of the server, so
 * it keeps running during a pause.
 */
const LAUNCHER = `kill_tree() {
  kill -s STOP "$1" && for child in $(${CHILDREN}); do kill_tree "$child"; done
  kill -s KILL "$1"
}
( (read line <&3 || kill_tree $$; kill -s KILL 0) & )
exec "$@" 3<&-`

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

  /** Whether the processes have been killed. They may not yet have released their ports. */
  get isKilled(): boolean {
    return this.#isKilled
  }

  /** Kills the processes of these nodes immediately, and all at the same moment. Resolves once their ports are free. */
  static async kill(nodes: ReadonlyArray<NodeProcess>): Promise<void> {
    // The ID of a process that has exited may belong to another.
    const running = nodes.filter((node) => node.#child.exitCode === null && node.#child.signalCode === null)
    // A descendant may have left the group, and a member of the group may have lost its parent.
    const pids = killTrees(...running.map(({ pid }) => pid))
    for (const node of nodes) {
      node.#isKilled = true
      const watchdog = node.#child.stdio[3] as Socket | undefined
      watchdog?.on("error", () => {}).resume().end("\n")
    }
    await Promise.all(nodes.map((node) => node.#closed))
    while (socketsOf(pids).length > 0) await sleep(10)
  }
}
