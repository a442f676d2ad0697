/**
 * The client of a child process that checks mutants. It sends requests, and kills the process if it hangs.
 *
 * @module
 */
import { type ChildProcess, fork } from "node:child_process"
import { readFileSync } from "node:fs"
import type { Answer, Question } from "./question.ts"

const PROGRAM = new URL("checking-process.ts", import.meta.url)

/** Milliseconds of CPU time without a message, after which a process counts as hanging. */
const PATIENCE = 10_000
/** A process that uses less than this fraction of the elapsed time is blocked, even on a busy machine. */
const IDLE = 1 / 100
/** Linux counts processor time in hundredths of a second. */
const TICK = 10
/** The timeout multiplier for tests, which load all their modules before the first one finishes. */
const FOR_TESTS = 6
/** Modules are never unloaded, so a process is replaced once it has more resident 4 KiB pages than this. */
const MOST_PAGES = 2 ** 19

/** The result of a request. */
export type Said<Q extends Question = Question> =
  | Extract<Answer, { readonly _tag: `${Q["_tag"]}ed` }>
  /** A function of the mutant does not return. */
  | { readonly _tag: "Silent" }
  | { readonly _tag: "Died"; readonly reason: string }

/** Starts a process and waits, without a timeout, until it has loaded. */
const started = async (): Promise<ChildProcess> => {
  const child = fork(PROGRAM, [], { stdio: ["ignore", "ignore", "pipe", "ipc"] })
  const first = await new Promise<unknown>((resolve) => child.once("message", resolve).once("exit", resolve))
  if (!child.connected) throw new Error(`${PROGRAM.pathname} cannot be started (${String(first)})`)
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
    return Number(readFileSync(`/proc/${pid}/statm`, "utf8").split(" ")[1]) > MOST_PAGES
  } catch {
    return false
  }
}

/** Runs requests sequentially in one child process, replacing it as needed. */
export class Checker {
  readonly #patience: number
  #child: ChildProcess | undefined

  constructor(patience: number = PATIENCE) {
    this.#patience = patience
    // A hanging mutant would otherwise outlive this process.
    process.once("exit", () => this.end())
  }

  /** Sends a request and waits for its result. */
  async ask<const Q extends Question>(question: Q): Promise<Said<Q>> {
    if (this.#child?.connected === false || isFull(this.#child?.pid)) this.end()
    this.#child ??= await started()
    const child = this.#child
    return new Promise((resolve) => {
      let complaint = ""
      const end = (said: Said<Q>): void => {
        clearInterval(timer)
        child.removeAllListeners()
        child.stderr?.removeAllListeners()
        if (said._tag === "Silent" || said._tag === "Died") this.end()
        resolve(said)
      }
      const patience = this.#patience * (question._tag === "Test" ? FOR_TESTS : 1)
      let heard = { at: Date.now(), spent: spent(child.pid) }
      const timer = setInterval(() => {
        const [took, passed] = [spent(child.pid) - heard.spent, Date.now() - heard.at]
        if (took >= patience || (passed >= patience && took < IDLE * passed)) end({ _tag: "Silent" })
      }, patience / 4)
      child.stderr?.on("data", (text) => complaint = `${complaint}${text}`.slice(-2000))
      child.on("message", (answer: Answer) => {
        if (answer._tag === "Alive") heard = { at: Date.now(), spent: spent(child.pid) }
        else end(answer as Said<Q>)
      })
      child.on("exit", (status, signal) => {
        const last = complaint.split("\n").find((line) => /error|fatal/i.test(line)) ?? ""
        end({ _tag: "Died", reason: `the process ended (${signal ?? status}) ${last}`.trim() })
      })
      child.send(question)
    })
  }

  /** Kills the child process. The next request starts a new one. */
  end(): void {
    this.#child?.kill("SIGKILL")
    this.#child = undefined
  }
}
