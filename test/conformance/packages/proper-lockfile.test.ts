import { fork } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterEach, beforeEach, describe, expect, it } from "vitest"
import { ownersOf } from "./owners.ts"
import type { Command } from "./proper-lockfile-process.ts"

let folder: string
let processes: DisposableStack
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "touchstone-proper-lockfile-"))
  writeFileSync(join(folder, "file"), "")
  processes = new DisposableStack()
})
afterEach(() => {
  processes.dispose()
  rmSync(folder, { recursive: true })
})

/** Starts a process that uses the same file as the others. */
const start = () => {
  const child = fork(join(import.meta.dirname, "proper-lockfile-process.ts"), [join(folder, "file")], { execArgv: [] })
  processes.defer(() => child.kill("SIGKILL"))
  return {
    child,
    told: async (command: Command): Promise<void> => {
      child.send(command)
      await once(child, "message")
    },
    /** Whether the operating system has stopped it. */
    isStopped: () => /^State:\s+T/m.test(readFileSync(`/proc/${child.pid}/status`, "utf8")),
  }
}

describe("proper-lockfile", () => {
  it("grants a crashed owner's lock to two waiters", async () => {
    const dead = start()
    await dead.told("lock")
    dead.child.kill("SIGKILL")
    await once(dead.child, "exit")
    // As if it had died a minute ago.
    const before = new Date(Date.now() - 60_000)
    utimesSync(join(folder, "file.lock"), before, before)

    const [ann, bob] = [start(), start()]
    const owners = ownersOf({
      ann: () => ann.told("lock, and stop before removing a stale lock"),
      bob: () => bob.told("lock"),
    })
    const late = owners.acquire("ann")
    await expect.poll(ann.isStopped, { timeout: 60_000 }).toBe(true)
    await owners.acquire("bob")
    ann.child.kill("SIGCONT")
    await late
    expect(owners.verdict()).toBe("inconsistent")
    // Both now refresh the same lock. The first to notice the other's refresh reports it as compromised.
    const notice = await Promise.race([ann, bob].map(({ child }) => once(child, "message")))
    expect(notice[0]).toBe("compromised")
  })

  it("lets an expired owner release its successor's lock", async () => {
    const [slow, ann, bob] = [start(), start(), start()]
    await slow.told("lock")
    const released = slow.told("be busy for too long, and release")
    const owners = ownersOf({ ann: () => ann.told("lock"), bob: () => bob.told("lock") })
    await owners.acquire("ann")
    writeFileSync(join(folder, "file.next"), "")
    await released
    expect(existsSync(join(folder, "file.lock"))).toBe(false)
    await owners.acquire("bob")
    expect(owners.verdict()).toBe("inconsistent")
  })
})
