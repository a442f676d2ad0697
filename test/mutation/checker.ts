/**
 * A process that checks mutants, as seen from outside: asked a question, it answers, or is ended.
 *
 * @module
 */
import { type ChildProcess, fork } from "node:child_process"
import { readFileSync } from "node:fs"
import type { Answer, Question } from "./question.ts"

const PROGRAM = new URL("checking-process.ts", import.meta.url)

/** Milliseconds of processor time without a word after which a process is taken for one that never returns. */
const PATIENCE = 10_000
/** One that takes less than this part of the time does nothing, however busy the machine is. */
const IDLE = 1 / 100
/** Linux counts processor time in hundredths of a second. */
const TICK = 10
/** Tests have so many times as long: all that they use is loaded before the first one ends. */
const FOR_TESTS = 6
/** Modules that are loaded stay: a process that holds more pages of 4 KiB than this is followed by another one. */
const MOST_PAGES = 2 ** 19

/** What became of a question. */
export type Said<Q extends Question = Question> =
  | Extract<Answer, { readonly _tag: `${Q["_tag"]}ed` }>
  /** A function of the mutant does not return. */
  | { readonly _tag: "Silent" }
  | { readonly _tag: "Died"; readonly reason: string }

/** Starts a process. It says that it is there when all is loaded, however long that takes. */
const started = async (): Promise<ChildProcess> => {
  const child = fork(PROGRAM, [], { stdio: ["ignore", "ignore", "pipe", "ipc"] })
  const first = await new Promise<unknown>((resolve) => child.once("message", resolve).once("exit", resolve))
  if (!child.connected) throw new Error(`${PROGRAM.pathname} cannot be started (${String(first)})`)
  return child
}

/**
 * Milliseconds of processor time that a process has taken, so that no verdict depends on what else the machine does. Where the system does not say it,
 * those of the clock.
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

/** Whether a process holds too much; it is not known where the system does not say it. */
const isFull = (pid: number | undefined): boolean => {
  try {
    return Number(readFileSync(`/proc/${pid}/statm`, "utf8").split(" ")[1]) > MOST_PAGES
  } catch {
    return false
  }
}

/** Answers questions, one at a time, with a process at a time. */
export class Checker {
  readonly #patience: number
  #child: ChildProcess | undefined

  constructor(patience: number = PATIENCE) {
    this.#patience = patience
    // A mutant that never returns does not notice that nobody waits for it any more.
    process.once("exit", () => this.end())
  }

  /** Asks a question. */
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

  /** Ends its process. It can be asked again. */
  end(): void {
    this.#child?.kill("SIGKILL")
    this.#child = undefined
  }
}
