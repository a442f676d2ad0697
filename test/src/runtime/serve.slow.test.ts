import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { freePorts } from "./free-ports.ts"

const kill = async (child: ChildProcess): Promise<void> => {
  if (child.kill("SIGKILL")) await once(child, "exit")
}

it.each([["vote", "aborted"], ["changed", "committed"]])(
  "a participant that is killed in %s applies the outcome %s after its restart",
  async (hangsIn, outcome) => {
    const ports = await freePorts(3)
    const peers = Object.fromEntries(["coordinator", "p1", "p2"].map((name, at) => [name, `127.0.0.1:${ports[at]}`]))
    const directory = mkdtempSync(join(tmpdir(), "touchstone-served-"))
    const children: Array<ChildProcess> = []
    onTestFinished(async () => {
      await Promise.all(children.map(kill))
      rmSync(directory, { recursive: true, force: true })
    })
    const spawn = (name: string, hangsIn?: string) => {
      const settings = JSON.stringify([name, directory, peers, hangsIn])
      const child = fork(join(import.meta.dirname, "applying.ts"), [settings], {
        stdio: ["ignore", "ignore", 2, "ipc"],
      })
      const messages: Array<unknown> = []
      children.push(child.on("message", (message) => messages.push(message)))
      return { child, says: (message: string) => vi.waitUntil(() => messages.includes(message), { timeout: 50_000 }) }
    }
    const stored = (name: string): string => readFileSync(join(directory, name, "t1"), "utf8")

    const [p1, p2] = [spawn("p1", hangsIn), spawn("p2")]
    await Promise.all([p1.says("ready"), p2.says("ready")])
    const coordinator = spawn("coordinator")
    await p1.says("hangs")
    await kill(p1.child)
    expect(stored("p1")).toBe("prepared")

    await Promise.all([spawn("p1").says("applied"), p2.says("applied"), coordinator.says(outcome)])
    expect([stored("p1"), stored("p2")]).toEqual([outcome, outcome])
  },
)
