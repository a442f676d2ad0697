import { Effect } from "effect"
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { afterEach, expect, it } from "vitest"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import { recordedTrace, sqliteStore } from "../../../src/runtime/index.ts"
import { models } from "../../support/replay.ts"
import { seededRandom } from "../balance/seeded-random.ts"
import { freePorts } from "./free-ports.ts"
import { transfer } from "./transfer.ts"

const names = ["coordinator", "p1", "p2"] as const
const transactions = Array.from({ length: models(4) }, (_, index) => `t${index + 1}`)
const children = new Map<string, ChildProcess>()
const directory = mkdtempSync(join(tmpdir(), "touchstone-processes-"))

const end = async (name: string): Promise<void> => {
  const child = children.get(name)
  children.delete(name)
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return
  child.kill("SIGKILL")
  await once(child, "exit")
}

afterEach(async () => {
  await Promise.all([...children.keys()].map(end))
  rmSync(directory, { recursive: true, force: true })
})

it("three OS processes run two-phase commit, and conform to the model despite random kills", async () => {
  const ports = await freePorts(names.length)
  const peers = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]))
  const outcomes = new Map<string, Set<string>>()
  const started: Array<string> = []
  const ready = new Map<string, Promise<unknown>>()
  const over = Promise.withResolvers<void>()

  const spawn = (name: string): void => {
    const child = fork(join(import.meta.dirname, "committing.ts"), [JSON.stringify([name, directory, peers])])
    children.set(name, child)
    ready.set(name, once(child, "message"))
    child.on("message", (message: "ready" | "changed" | { readonly transaction: string; readonly outcome: string }) => {
      if (message === "changed") changes++
      else if (message !== "ready") {
        outcomes.set(message.transaction, (outcomes.get(message.transaction) ?? new Set()).add(message.outcome))
        if (outcomes.size === transactions.length) over.resolve()
      } else if (name === "coordinator") {
        // The coordinator may have been killed before it started these. Starting one twice has no effect.
        for (const transaction of started) child.send(transaction)
      }
    })
  }
  /** The number of state changes reported during the current transaction. */
  let changes = 0
  names.forEach(spawn)

  const random = seededRandom(42)
  for (const transaction of transactions) {
    await Promise.all(ready.values())
    started.push(transaction)
    children.get("coordinator")?.send(transaction)
    changes = 0
    // A transaction without faults has eight changes. One that lost a message may have fewer, so the wait is bounded.
    const killAfter = Math.floor(random() * 8)
    const isKillDue = () => changes >= killAfter
    for (let waited = 0; waited < 500 && !isKillDue(); waited++) await pause(1)
    const name = names[Math.floor(random() * names.length)] as string
    await end(name)
    spawn(name)
  }
  await over.promise
  await Promise.all(names.map(end))

  // Repeated replies report the same outcome.
  expect([...outcomes.values()].filter(({ size }) => size !== 1)).toEqual([])
  for (const transaction of transactions) {
    const logs = await Promise.all(
      names.map((name) =>
        Effect.runPromise(Effect.provide(recordedTrace(transaction), sqliteStore(join(directory, `${name}.sqlite`))))
      ),
    )
    expect(judgeTrace(transfer.model(), logs)).toMatchObject({ verdict: { verdict: "consistent" } })
  }
})
