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
import type { Server as ServerUnderTest } from "../../../model-check/testing/experiment/index.ts"
import { freePorts } from "../../src/runtime/free-ports.ts"
import { program } from "./debian.ts"

/** A server for fault injection, which is stopped when it is disposed of. */
export interface Server extends ServerUnderTest, AsyncDisposable {}

/** A server's port and working directory. */
export interface Place {
  readonly port: number
  readonly folder: string
}

export interface Start {
  readonly name: string
  /** The program's path in Debian, such as `usr/sbin/nginx`. */
  readonly path: string
  readonly args: (place: Place) => ReadonlyArray<string>
  /** Setup before the start, such as writing a configuration file or initialising a database. */
  readonly prepare?: (place: Place) => unknown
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
    const say = (listening: boolean): void => {
      socket.destroy()
      resolve(listening)
    }
    socket.once("connect", () => say(true)).once("error", () => say(false))
  })

/** A watchdog script. It reads the server's PID, and cleans up when the test closes its input or is killed. */
const KEEPER = `read pid; cat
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
  { answers = /(?:)/, args, end = "KILL", name, path, prepare, user }: Start,
): Promise<Server> => {
  const { env, path: file } = await program(path)
  const folder = mkdtempSync(join(tmpdir(), `touchstone-${name}-`))
  if (user !== undefined) chownSync(folder, user, user)
  // The watchdog has its own process group, so that it outlives an interrupted test.
  const keeper = spawn("sh", ["-c", KEEPER, "keeper", end, folder], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  })
  keeper.unref()
  ;(keeper.stdin as Socket).unref()
  const gone = once(keeper, "exit")
  const stop = async (): Promise<void> => {
    keeper.ref()
    keeper.stdin.end()
    await gone
  }
  try {
    const [port] = await freePorts(1) as [number]
    const place = { port, folder }
    await prepare?.(place)
    const log = join(folder, "log")
    const output = openSync(log, "a")
    const server = spawn(file, args(place), {
      cwd: folder,
      env,
      stdio: ["ignore", output, output],
      ...(user !== undefined && { uid: user, gid: user }),
    })
    closeSync(output)
    server.unref()
    await once(server, "spawn")
    const pid = server.pid as number
    keeper.stdin.write(`${pid}\n`)
    for (const latest = Date.now() + STARTS_WITHIN;; await setTimeout(20)) {
      const said = readFileSync(log, "utf8")
      if (server.exitCode !== null || server.signalCode !== null || Date.now() > latest) {
        throw new Error(`${name} does not start: ${said.trim().split("\n").slice(-5).join("\n")}`)
      }
      if (answers.test(said) && await listens(port)) break
    }
    return { name, pid, port, [Symbol.asyncDispose]: stop }
  } catch (error) {
    await stop()
    throw error
  }
}
