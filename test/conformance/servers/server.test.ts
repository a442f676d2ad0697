import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test, vi } from "vitest"
import { program } from "./debian.ts"
import { redisServer } from "./redis.ts"

const runs = (pid: number): boolean => {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

test("disposing of a server kills it, even if it is suspended", async () => {
  let pid: number
  {
    await using redis = await redisServer()
    pid = redis.pid
    process.kill(pid, "SIGSTOP")
    expect(runs(pid)).toBe(true)
  }
  expect(runs(pid)).toBe(false)
})

test("a server and its folder are cleaned up if the test process is killed", async () => {
  const killed = spawn(process.execPath, [
    "--input-type=module-typescript",
    "--eval",
    `import { readlinkSync } from "node:fs"
import { redisServer } from ${JSON.stringify(import.meta.resolve("./redis.ts"))}
const { pid } = await redisServer()
console.log(JSON.stringify({ pid, folder: readlinkSync(\`/proc/\${pid}/cwd\`) }))
setInterval(() => {}, 1_000)`,
  ], { stdio: ["ignore", "pipe", "inherit"] })
  const [line] = await once(killed.stdout, "data") as [Buffer]
  const { folder, pid } = JSON.parse(String(line)) as { readonly folder: string; readonly pid: number }
  expect([runs(pid), existsSync(folder)]).toEqual([true, true])
  killed.kill("SIGKILL")
  await vi.waitFor(() => expect([runs(pid), existsSync(folder)]).toEqual([false, false]), { timeout: 60_000 })
})

test("a program is taken from the folders of TOUCHSTONE_SERVERS, which must exist", async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv("TOUCHSTONE_SERVERS", import.meta.dirname)
  expect((await program("usr/bin/redis.ts")).path).toBe(join(import.meta.dirname, "redis.ts"))
  vi.stubEnv("TOUCHSTONE_SERVERS", "misspelled")
  await expect(redisServer()).rejects.toThrow("TOUCHSTONE_SERVERS names misspelled, which does not exist")
})

test("a failed start reports the server's error", async () => {
  await expect(redisServer({ settings: { nonsense: 1 } })).rejects.toThrow(/redis does not start: .*nonsense/s)
})
