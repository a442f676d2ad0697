/**
 * The client of a child process that checks mutants. It sends requests, and kills the process if it hangs.
 *
 * @module
 */
import { type ChildProcess, fork } from "node:child_process"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import type { CheckerRequest, CheckerResponse } from "./checker-protocol.ts"

const PROGRAM = new URL("checking-process.ts", import.meta.url)

/** Milliseconds of CPU time without a message, after which a process counts as hanging. */
const TIMEOUT = 10_000
/** A process that uses less than this fraction of the elapsed time is blocked, even on a busy machine. */
const IDLE = 1 / 100
/** Linux counts processor time in hundredths of a second. */
const TICK = 10
/** The timeout multiplier for tests, which load all their modules before the first one finishes. */
const TEST_TIMEOUT_FACTOR = 6
/** Modules are never unloaded, so a process is replaced once it has more resident 4 KiB pages than this. */
const MAX_PAGES = 2 ** 19

/** The result of a request. */
export type RequestResult<Q extends CheckerRequest = CheckerRequest> =
  | Extract<CheckerResponse, { readonly _tag: `${Q["_tag"]}ed` }>
  /** A function of the mutant does not return. */
  | { readonly _tag: "Silent" }
  | { readonly _tag: "Died"; readonly reason: string }

/** Starts a process and waits, without a timeout, until it has loaded. */
const started = async (): Promise<ChildProcess> => {
  const child = fork(PROGRAM, [], { stdio: ["ignore", "ignore", "pipe", "ipc"] })
  const first = await new Promise<unknown>((resolve) => child.once("message", resolve).once("exit", resolve))
  if (!child.connected) throw new Error(`${fileURLToPath(PROGRAM)} cannot be started (${String(first)})`)
  return child
}

/**
 * The CPU time of a process in milliseconds, which keeps verdicts independent of machine load. Falls back to wall-clock
 * time without `/proc`.
 */
const spent = (pid: number | undefined): number => {
  try {
    // The second field is a name in brackets, which may have spaces.
    const [, user, system] = /\) (?:\S+ ){11}(\d+) (\d+)/.exec(readFileSync(`/proc/${pid}/stat`, "utf8")) ?? []
    return (Number(user) + Number(system)) * TICK
  } catch {
    return Date.now()
  }
}

/** Whether a process uses too much memory; false without `/proc`. */
const isFull = (pid: number | undefined): boolean => {
  try {
    return Number(readFileSync(`/proc/${pid}/statm`, "utf8").split(" ")[1]) > MAX_PAGES
  } catch {
    return false
  }
}

/** Runs requests sequentially in one child process, replacing it as needed. */
export class Checker {
  readonly #timeout: number
  #child: ChildProcess | undefined

  constructor(timeout: number = TIMEOUT) {
    this.#timeout = timeout
    // A hanging mutant would otherwise outlive this process.
    process.once("exit", () => this.end())
  }

  /** Sends a request and waits for its result. */
  async request<const Q extends CheckerRequest>(request: Q): Promise<RequestResult<Q>> {
    if (this.#child?.connected === false || isFull(this.#child?.pid)) this.end()
    this.#child ??= await started()
    const child = this.#child
    return new Promise((resolve) => {
      let stderr = ""
      const end = (result: RequestResult<Q>): void => {
        clearInterval(timer)
        child.removeAllListeners()
        child.stderr?.removeAllListeners()
        if (result._tag === "Silent" || result._tag === "Died") this.end()
        resolve(result)
      }
      const timeout = this.#timeout * (request._tag === "Test" ? TEST_TIMEOUT_FACTOR : 1)
      let lastHeartbeat = { at: Date.now(), spent: spent(child.pid) }
      const timer = setInterval(() => {
        const [took, passed] = [spent(child.pid) - lastHeartbeat.spent, Date.now() - lastHeartbeat.at]
        if (took >= timeout || (passed >= timeout && took < IDLE * passed)) end({ _tag: "Silent" })
      }, timeout / 4)
      child.stderr?.on("data", (text) => stderr = `${stderr}${text}`.slice(-2000))
      child.on("message", (response: CheckerResponse) => {
        if (response._tag === "Alive") lastHeartbeat = { at: Date.now(), spent: spent(child.pid) }
        else end(response as RequestResult<Q>)
      })
      child.on("exit", (status, signal) => {
        const last = stderr.split("\n").find((line) => /error|fatal/i.test(line)) ?? ""
        end({ _tag: "Died", reason: `the process ended (${signal ?? status}) ${last}`.trim() })
      })
      child.send(request)
    })
  }

  /** Kills the child process. The next request starts a new one. */
  end(): void {
    this.#child?.kill("SIGKILL")
    this.#child = undefined
  }
}
