/**
 * Runs tests in a temporary copy of the repository, in which one file is changed. A change in memory would not reach the
 * threads and processes that a test starts.
 *
 * @module
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import type { JsonTestResults } from "vitest/node"
import type { Change } from "./checker-protocol.ts"
import { ROOT } from "./root.ts"

const COPIED = ["src", "spec", "model-check", "test", "docs", "package.json", "tsconfig.json", "vitest.config.ts"]
const LEFT_OUT = new Set(["node_modules", "site"])

/** A run with a change is stopped after this multiple of the time without it, plus the margin in milliseconds. */
const TIMEOUT_FACTOR = 3
const MARGIN = 30_000

/** A copy of the repository, which is deleted when this process exits. */
export class ScratchCopy {
  readonly #folder = mkdtempSync(join(tmpdir(), "touchstone-mutant-"))
  /** The milliseconds that each test file takes without a change. */
  readonly #durations = new Map<string, number>()
  /** The process group of the current run. */
  #group: number | undefined

  constructor() {
    process.once("exit", () => {
      this.#kill()
      rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 })
    })
    const filter = (path: string): boolean => !LEFT_OUT.has(basename(path))
    for (const name of COPIED) cpSync(ROOT + name, join(this.#folder, name), { recursive: true, filter })
    symlinkSync(`${ROOT}node_modules`, join(this.#folder, "node_modules"), "junction")
  }

  /**
   * The name of the first test of a file that fails with a change; `undefined` if all pass.
   *
   * @throws if the file also fails without the change, and so would notice every mutant.
   */
  async failure(test: string, { file, text }: Change): Promise<string | undefined> {
    const limit = Math.ceil(TIMEOUT_FACTOR * await this.#duration(test)) + MARGIN
    const path = join(this.#folder, file)
    const original = readFileSync(path)
    writeFileSync(path, text)
    try {
      return await this.#run(test, limit)
    } finally {
      writeFileSync(path, original)
    }
  }

  async #duration(test: string): Promise<number> {
    if (!this.#durations.has(test)) {
      const start = performance.now()
      const failure = await this.#run(test)
      if (failure !== undefined) throw new Error(`${test} fails without a change: ${failure}`)
      this.#durations.set(test, performance.now() - start)
    }
    return this.#durations.get(test)!
  }

  async #run(test: string, limit?: number): Promise<string | undefined> {
    const results = join(this.#folder, "results.json")
    rmSync(results, { force: true })
    const flags = ["--bail=1", "--maxWorkers=1", "--no-cache", "--reporter=json", `--outputFile=${results}`]
    const child = spawn(process.execPath, ["node_modules/vitest/vitest.mjs", "run", ...flags, test], {
      cwd: this.#folder,
      // A failing case need not be minimal. A killed test leaves its temporary files in the copy.
      env: { ...process.env, TOUCHSTONE_SHRINK: "no", TMPDIR: this.#folder },
      stdio: "ignore",
      detached: true,
      timeout: limit,
      killSignal: "SIGKILL",
    })
    this.#group = child.pid
    const [status] = await once(child, "exit") as [number | null]
    this.#kill()
    if (status === 0) return undefined
    if (child.killed) return "it never returns"
    const files = existsSync(results) ? (JSON.parse(readFileSync(results, "utf8")) as JsonTestResults).testResults : []
    const failed = files.flatMap((file) => file.assertionResults).find(({ status }) => status === "failed")
    return failed?.fullName ?? "an error outside the tests"
  }

  /** Kills the run's remaining processes, since a mutant may hang. */
  #kill(): void {
    try {
      if (this.#group !== undefined) process.kill(-this.#group, "SIGKILL")
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error
    }
    this.#group = undefined
  }
}
