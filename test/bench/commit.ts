/**
 * Memory, log size and restart time of two-phase commit over many transactions: three nodes in one program, with TCP on
 * loopback and logs on the disk.
 *
 * `npm run bench -- commit [count] [keeping]`. With `keeping`, `presumedAbort` runs in place of
 * `forgetfulPresumedAbort`, for comparison.
 *
 * @module
 */
import { cpSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { forgetfulPresumedAbort, presumedAbort } from "../../src/commit/index.ts"
import { unordered } from "../../src/index.ts"
import { run, type RunnableSystem, type RunningNode } from "../../src/runtime/index.ts"
import { freePorts } from "../src/runtime/free-ports.ts"

const [count = "100000", variant] = process.argv.slice(2)
const [ROWS, CLIENTS] = [5, 100]
const perRow = Number(count) / ROWS
if (!Number.isInteger(perRow) || perRow < 1 || ![undefined, "keeping"].includes(variant)) {
  throw new Error(`give a multiple of ${ROWS} transactions, and then "keeping" or nothing`)
}
const isKeeping = variant === "keeping"
const system: RunnableSystem = (isKeeping ? presumedAbort : forgetfulPresumedAbort)({
  participants: 2,
  maxDecisionRequests: "unbounded",
  maxAnnouncements: "unbounded",
  network: unordered({ loss: "unbounded", duplication: "unbounded" }),
  faults: { crashRecovery: "unbounded" },
})
const names = ["coordinator", "p1", "p2"]
const root = mkdtempSync(join(tmpdir(), "touchstone-transactions-"))
const waiting = new Map<string, (outcome: string) => void>()

const startAll = async (directory: string): Promise<ReadonlyArray<RunningNode>> => {
  const ports = await freePorts(names.length)
  const peers = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]))
  return Promise.all(names.map((name) =>
    run(system, {
      name,
      peers,
      directory,
      trace: false,
      milliseconds: 30_000,
      inputs: {
        // One transaction in ten aborts.
        ...name !== "coordinator" &&
          { vote: (id: string) => ({ vote: name === "p2" && id.endsWith("0") ? "no" : "yes" }) },
        ...!isKeeping && { forget: () => ({}) },
      },
      reply: (id, outcome) => waiting.get(id)?.(outcome),
    })
  ))
}

const live = join(root, "live")
const nodes = await startAll(live)
const [coordinator, ...participants] = nodes as [RunningNode, ...Array<RunningNode>]

let started = 0
const client = async (until: number): Promise<void> => {
  while (started < until) {
    const id = `transaction ${++started}`
    const outcome = new Promise<string>((resolve) => waiting.set(id, resolve))
    await Promise.all(participants.map((participant) => participant.begin(id)))
    await coordinator.begin(id)
    if (await outcome !== (id.endsWith("0") ? "aborted" : "committed")) throw new Error(`${id} is ${await outcome}`)
    waiting.delete(id)
  }
}

/** Restarts copies of the files, as a kill would leave them. Restarting the nodes themselves would hide a leak. */
const restartTime = async (): Promise<number> => {
  const copy = join(root, "copy")
  cpSync(live, copy, { recursive: true })
  const before = performance.now()
  const restarted = await startAll(copy)
  const milliseconds = performance.now() - before
  await Promise.all(restarted.map((node) => node.close()))
  rmSync(copy, { recursive: true })
  return milliseconds
}

const kibibytes = (ending: string): number =>
  readdirSync(live).filter((file) => file.endsWith(ending)).reduce(
    (sum, file) => sum + statSync(join(live, file)).size,
    0,
  ) / 1024
const whole = (number: number): string => Math.round(number).toLocaleString("en")

console.log(
  "| transactions | per second | heap, MiB | `.sqlite`, KiB | `-wal`, KiB | restart, ms |\n|--:|--:|--:|--:|--:|--:|",
)
for (let row = 1; row <= ROWS; row++) {
  const before = performance.now()
  await Promise.all(Array.from({ length: CLIENTS }, () => client(row * perRow)))
  const rate = perRow / (performance.now() - before) * 1_000
  // The last acknowledgements are still in flight.
  await pause(1_000)
  globalThis.gc?.()
  const heap = (process.memoryUsage().heapUsed / 2 ** 20).toFixed(1)
  const sizes = [kibibytes(".sqlite"), kibibytes("-wal"), await restartTime()].map(whole)
  console.log(`| ${[whole(started), whole(rate), heap, ...sizes].join(" | ")} |`)
}
await Promise.all(nodes.map((node) => node.close()))
rmSync(root, { recursive: true })
