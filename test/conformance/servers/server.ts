/**
 * Runs a real server for a test, on a free port of 127.0.0.1 and with its data in a temporary folder. Both are cleaned
 * up afterwards, even if the test fails or is killed.
 *
 * @module
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { chownSync, closeSync, mkdtempSync, openSync, readFileSync } from "node:fs"
import { connect, type Socket } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import type { Server as ServerUnderTest } from "../../../model-check/experiment/index.ts"
import { freePorts } from "../../src/runtime/free-ports.ts"
import { program } from "./debian.ts"

/** A server for fault injection, which is stopped when it is disposed of. */
export interface Server extends ServerUnderTest, AsyncDisposable {}

/** A server's port and working directory. */
interface ServerLocation {
  readonly port: number
  readonly folder: string
}

export interface StartOptions {
  readonly name: string
  /** The program's path in Debian, such as `usr/sbin/nginx`. */
  readonly path: string
  readonly args: (location: ServerLocation) => ReadonlyArray<string>
  /** Setup before the start, such as writing a configuration file or initialising a database. */
  readonly prepare?: (place: ServerLocation) => unknown
  /** The log line that signals readiness, if the server listens before it is ready. */
  readonly answers?: RegExp
  /** The user ID to run as; the test's by default. */
  readonly user?: number | undefined
  /** The signal for immediate shutdown. Use `QUIT` if `KILL` would leak resources. */
  readonly end?: "KILL" | "QUIT"
}

const listens = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1")
    const finish = (listening: boolean): void => {
      socket.destroy()
      resolve(listening)
    }
    socket.once("connect", () => finish(true)).once("error", () => finish(false))
  })

/** A watchdog script. It reads the server's PID, and cleans up when the test closes its input or is killed. */
const WATCHDOG = `read pid; cat
if [ -n "$pid" ]; then
  kill -s "$1" $pid; kill -s CONT $pid
  for moment in $(seq 250); do kill -s 0 $pid || break; sleep 0.02; done
  kill -s KILL $pid
fi
rm -rf "$2"`

/** In milliseconds; generous, since the machine may be busy. */
const STARTS_WITHIN = 60_000

/**
 * Starts a server, and waits until it is ready.
 *
 * @throws an error with the end of the server's log, if it exits or is not ready within a minute.
 */
export const start = async (
  { answers = /(?:)/, args, end = "KILL", name, path, prepare, user }: StartOptions,
): Promise<Server> => {
  const { env, path: file } = await program(path)
  const folder = mkdtempSync(join(tmpdir(), `touchstone-${name}-`))
  if (user !== undefined) chownSync(folder, user, user)
  // The watchdog has its own process group, so that it outlives an interrupted test.
  const watchdog = spawn("sh", ["-c", WATCHDOG, "keeper", end, folder], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  })
  watchdog.unref()
  ;(watchdog.stdin as Socket).unref()
  const gone = once(watchdog, "exit")
  const stop = async (): Promise<void> => {
    watchdog.ref()
    watchdog.stdin.end()
    await gone
  }
  try {
    const [port] = await freePorts(1) as [number]
    const location = { port, folder }
    await prepare?.(location)
    const log = join(folder, "log")
    const output = openSync(log, "a")
    const server = spawn(file, args(location), {
      cwd: folder,
      env,
      stdio: ["ignore", output, output],
      ...(user !== undefined && { uid: user, gid: user }),
    })
    closeSync(output)
    server.unref()
    await once(server, "spawn")
    const pid = server.pid as number
    watchdog.stdin.write(`${pid}\n`)
    for (const latest = Date.now() + STARTS_WITHIN;; await setTimeout(20)) {
      const logText = readFileSync(log, "utf8")
      if (server.exitCode !== null || server.signalCode !== null || Date.now() > latest) {
        throw new Error(`${name} does not start: ${logText.trim().split("\n").slice(-5).join("\n")}`)
      }
      if (answers.test(logText) && await listens(port)) break
    }
    return { name, pid, port, [Symbol.asyncDispose]: stop }
  } catch (error) {
    await stop()
    throw error
  }
}
