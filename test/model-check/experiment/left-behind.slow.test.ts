import { fork } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { experiment } from "../../../model-check/experiment/index.ts"
import { register } from "../../../src/index.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-left-behind-"))
afterAll(() => rmSync(folder, { recursive: true }))

const pidFile = join(folder, "pid")
/** A client that writes its process ID and then spins forever. */
const endless = join(folder, "endless.mjs")
writeFileSync(
  endless,
  `import { writeFileSync } from "node:fs"
export default () => {
  writeFileSync(${JSON.stringify(pidFile)}, String(process.pid))
  for (;;);
}`,
)

const isRunning = (pid: number): boolean => {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

/** Waits for the client to start, and returns its process ID. */
const clientOf = async (): Promise<number> => {
  await expect.poll(() => existsSync(pidFile) && readFileSync(pidFile, "utf8") !== "", { timeout: 60_000 }).toBe(true)
  const pid = Number(readFileSync(pidFile, "utf8"))
  rmSync(pidFile)
  expect(isRunning(pid)).toBe(true)
  return pid
}

it("an aborted experiment leaves no process behind", async () => {
  const end = new AbortController()
  const clients = { file: endless, count: 1 }
  const run = experiment({ object: register(0), clients, signal: end.signal }).then(() => "over", () => "broken off")
  const pid = await clientOf()
  end.abort()
  expect(await run).toBe("broken off")
  expect(isRunning(pid)).toBe(false)
})

it("an experiment whose own process is killed leaves no process behind", async () => {
  const script = join(folder, "experiment.mts")
  const [entryPoint, objects] = ["model-check/experiment/index.ts", "src/index.ts"].map((file) =>
    JSON.stringify(join(import.meta.dirname, "../../..", file))
  )
  writeFileSync(
    script,
    `import { experiment } from ${entryPoint}
import { register } from ${objects}
await experiment({ object: register(0), clients: { file: ${JSON.stringify(endless)}, count: 1 } })`,
  )
  const own = fork(script, { execArgv: [] })
  const pid = await clientOf()
  const exit = once(own, "exit")
  own.kill("SIGKILL")
  await exit
  await expect.poll(() => isRunning(pid), { timeout: 60_000 }).toBe(false)
})
