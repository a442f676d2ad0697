/**
 * `fixtures/log-0.3.0` was written by release 0.3.0 (commit c0716b2e), running `transfer` with traces. All three
 * transactions committed. p1 had ended `ended`, and its files are as a kill left them, before it learned the outcome of
 * `in doubt 😀`. The other two processes were closed.
 */
import { cpSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it, vi } from "vitest"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import { run } from "../../../src/runtime/index.ts"
import { freePorts } from "./free-ports.ts"
import { capturedLog } from "./logged.ts"
import { transfer } from "./transfer.ts"

const root = mkdtempSync(join(tmpdir(), "touchstone-released-"))
afterAll(() => rmSync(root, { recursive: true, force: true }))

const names = ["coordinator", "p2", "p1"] as const
const ports = await freePorts(3)
const peers = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]))
const DOUBT = "in doubt 😀"

const restored = (): string => {
  const directory = mkdtempSync(join(root, "data-"))
  cpSync(join(import.meta.dirname, "fixtures/log-0.3.0"), directory, { recursive: true })
  return directory
}

it("logs of release 0.3.0 open with all their data, and an in-doubt transaction completes", async () => {
  const log = capturedLog()
  const options = { peers, directory: restored(), milliseconds: 100, trace: true }
  for (const decision of ["none", "committed"]) {
    const p1 = await run(transfer, { name: "p1", ...options })
    expect(await p1.state(DOUBT)).toMatchObject({ vote: "yes", decision })
    const p2 = await run(transfer, { name: "p2", ...options })
    const coordinator = await run(transfer, { name: "coordinator", ...options })
    await p1.begin("ended")
    expect(await p1.state("ended")).toBeUndefined()
    for (const name of ["committed", "ended", DOUBT]) {
      expect([await coordinator.state(name), await p2.state(name)])
        .toMatchObject([{ committed: true }, { vote: "yes", decision: "committed" }])
    }
    await vi.waitUntil(async () => (await p1.state(DOUBT))?.decision === "committed", { timeout: 300_000 })
    expect(await p1.state("committed")).toMatchObject({ vote: "yes", decision: "committed" })
    const traces = await Promise.all([coordinator, p1, p2].map((node) => node.trace("committed")))
    expect(traces[1]?.map(({ action }) => action)).toContain("p1.vote")
    expect(judgeTrace(transfer.model(), traces)).toMatchObject({ verdict: { verdict: "consistent" } })
    await Promise.all([coordinator, p1, p2].map((node) => node.close()))
  }
  // The processes start sequentially, so one may call a peer that is not listening yet.
  expect(log.filter((line) => !/WARN .* cannot reach /.test(line))).toEqual([])
})

it("the main file of such a log is rejected without its -wal", async () => {
  const directory = restored()
  rmSync(join(directory, "p1.sqlite-wal"))
  await expect(run(transfer, { name: "p1", peers, directory, milliseconds: 100 })).rejects.toThrow("holds no log")
})
