import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, expect, it } from "vitest"
import { freePorts } from "../src/runtime/free-ports.ts"
import { models } from "../support/replay.ts"
import { env, start, touchstone } from "./touchstone.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-survival-"))
afterAll(() => rmSync(folder, { recursive: true }))

/** Searches in a child process, which is killed after `milliseconds`. Returns its result if it finished first. */
const searched = async (checkpoint: string, threads: number, milliseconds = 2 ** 30) => {
  const script = fileURLToPath(new URL("fixtures/checkpointed-search.ts", import.meta.url))
  const child = spawn(process.execPath, [script, checkpoint, String(threads)], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  })
  let [output, startedAt] = ["", 0]
  child.stdout.setEncoding("utf8").on("data", (text) => {
    output += text
    if (startedAt > 0) return
    startedAt = performance.now()
    setTimeout(() => child.kill("SIGKILL"), milliseconds).unref()
  })
  const [, signal] = await once(child, "close") as [number, string | null]
  return {
    found: signal === null ? JSON.parse(output.slice("begun\n".length)) as unknown : undefined,
    took: performance.now() - startedAt,
  }
}

const kills = models(2)

it(`gives the same result after ${kills} kills at arbitrary moments`, async () => {
  const whole = await searched(join(folder, "whole"), 1)
  const found: Array<unknown> = []
  for (let killed = 0, duration = whole.took; killed < kills;) {
    const checkpoint = join(folder, String(found.length))
    const isFresh = !existsSync(checkpoint)
    // The golden ratio spreads the moments.
    const { found: one, took } = await searched(checkpoint, 1 + (killed % 2), duration * ((killed * 0.618 + 0.5) % 1))
    if (one === undefined) killed++
    else {
      found.push(one)
      // Searches have become faster than the first one, so a kill at this moment would always come too late.
      if (isFresh) duration = took
    }
  }
  found.push((await searched(join(folder, String(found.length)), 1)).found)
  expect(found).toEqual(found.map(() => whole.found))
}, 7_200_000)

/** Resolves once a search has written its first checkpoint. */
const firstCheckpoint = (checkpoint: string) =>
  expect.poll(() => existsSync(join(checkpoint, "run-1/0.1")), { timeout: 300_000, interval: 10 }).toBe(true)

const SEVEN = { verdict: "holds", distinct: 296_448, generated: 2_744_706, depth: 23 }

it("resumes after SIGKILL, but not while the owner is only suspended", async () => {
  const checkpoint = join(folder, "command")
  const { child, run } = start("check", "two-phase/3-rms", "--set", "rms=7", "--checkpoint", checkpoint)
  await firstCheckpoint(checkpoint)
  child.kill("SIGSTOP")
  const second = await touchstone("resume", checkpoint).finally(() => child.kill("SIGKILL"))
  expect(second).toMatchObject({ status: 2, stderr: expect.stringContaining(`is in use by process ${child.pid}`) })
  await run
  const { status, stdout } = await touchstone("resume", checkpoint, "--json")
  expect(status).toBe(0)
  expect(JSON.parse(stdout)).toMatchObject({
    suite: "tla/two-phase",
    configuration: "3-rms",
    constants: { rms: 7 },
    ...SEVEN,
  })
})

it("checkpoints all discovered states on an interrupt", async () => {
  const checkpoint = join(folder, "interrupted")
  const { child, run } = start(
    "check",
    "two-phase/3-rms",
    "--set",
    "rms=12",
    "--threads",
    "1",
    "--json",
    "--checkpoint",
    checkpoint,
  )
  await firstCheckpoint(checkpoint)
  child.kill("SIGINT")
  const { distinct, stopped } = JSON.parse((await run).stdout)
  const loaded = JSON.parse((await touchstone("resume", checkpoint, "--json", "--max-depth", "1")).stdout)
  expect([stopped, loaded.distinct]).toEqual(["interrupted", distinct])
  const further = JSON.parse((await touchstone("resume", checkpoint, "--json", "--max-seconds", "0.3")).stdout)
  expect(further.stopped).toBe("max-seconds")
  expect(further.distinct).toBeGreaterThan(distinct)
})

it("completes in a cluster of three after a runner is killed and restarted", async () => {
  const runners = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const checkpointOf = (runner: number) => join(folder, `runner-${runner}`)
  const started = (runner: number) =>
    start(
      ...["cluster", "two-phase/3-rms", "--set", "rms=7", "--json", "--checkpoint", checkpointOf(runner)],
      ...["--runners", runners.join(), "--as", runners[runner]],
    )
  const [first, killed, third] = [started(0), started(1), started(2)]
  await firstCheckpoint(checkpointOf(1))
  killed.child.kill("SIGKILL")
  await killed.run
  const runs = await Promise.all([first, started(1), third].map(({ run }) => run))
  for (const { status, stdout } of runs) {
    expect({ status, ...JSON.parse(stdout) }).toMatchObject({ status: 0, ...SEVEN })
  }
  expect(runs[0]?.stderr).toContain("touchstone: a runner was replaced")
  expect((await touchstone("resume", checkpointOf(0))).stderr).toContain("holds the checkpoint of one cluster runner")
})
