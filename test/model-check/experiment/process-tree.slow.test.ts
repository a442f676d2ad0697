import { execFileSync, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { killTrees, treeOf } from "../../../model-check/experiment/process-tree.ts"

it("on macOS, lists the processes twice to kill a tree, however large it is", async () => {
  const server = spawn("sh", ["-c", "for worker in $(seq 20); do sleep 600 & done; echo; wait"])
  await once(server.stdout, "data")
  const pids = treeOf(server.pid!)
  expect(pids).toHaveLength(21)

  const folder = mkdtempSync(join(tmpdir(), "touchstone-ps-"))
  const ps = execFileSync("sh", ["-c", "command -v ps"], { encoding: "utf8" }).trim()
  writeFileSync(join(folder, "ps"), `#!/bin/sh\necho listed >> "$0.calls"\nexec ${ps} "$@"`, { mode: 0o700 })
  const { platform } = process
  Object.defineProperty(process, "platform", { value: "darwin" })
  vi.stubEnv("PATH", folder)
  onTestFinished(() => {
    Object.defineProperty(process, "platform", { value: platform })
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  })
  expect(new Set(killTrees(server.pid!))).toEqual(new Set(pids))
  // Each worker holds the pipe open.
  await once(server, "close")
  expect(readFileSync(join(folder, "ps.calls"), "utf8")).toBe("listed\nlisted\n")
})

it("signals no process that was not started here", () => {
  const kill = vi.spyOn(process, "kill").mockReturnValue(true)
  onTestFinished(() => kill.mockRestore())
  expect(killTrees(process.pid, process.ppid, NaN)).toEqual([])
  expect(kill).not.toHaveBeenCalled()
})
