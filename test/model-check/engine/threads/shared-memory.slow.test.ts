import { spawnSync } from "node:child_process"
import { totalmem } from "node:os"
import { expect, it } from "vitest"
import { createSharedMemory } from "../../../../model-check/engine/threads/shared-memory.ts"
import { THREAD_SIZES } from "../../../../model-check/engine/thresholds.ts"

it("lets a child process start while the tables of several searches reserve more than the machine's memory", () => {
  const sizes = { ...THREAD_SIZES, transfer: 0 }
  const tables: Array<SharedArrayBuffer> = []
  // Only Linux is affected, and Windows would count the reservations against its commit limit.
  const total = process.platform === "linux" ? 4 * totalmem() : 1
  for (let reserved = 0; reserved < total; reserved += tables.at(-1)!.byteLength) {
    tables.push(createSharedMemory(2, sizes, Infinity, totalmem() / 2).table)
  }
  expect(spawnSync(process.execPath, ["--version"])).toMatchObject({ status: 0 })
  expect(tables.at(-1)!.byteLength).toBe(tables[0].byteLength)
})
