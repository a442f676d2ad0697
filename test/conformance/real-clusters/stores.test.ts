import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { replay } from "../../support/replay.ts"
import { STORES } from "./stores.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-real-stores-"))
afterAll(() => rmSync(folder, { recursive: true }))

it.for(STORES)("$name: $verdict", async ({ prepare, verdict: expected }, { signal }) => {
  const check = await prepare(folder)
  const { faults, logs, report, verdict, warnings, without } = await check({ seed: replay.seed, signal })
  expect(verdict === expected ? verdict : report).toBe(expected)
  expect(warnings).toEqual([])
  if (logs !== undefined) return rmSync(logs, { recursive: true })
  const deposing = faults.filter(({ leader }) => leader?.before !== leader?.after).map(({ kind }) => kind)
  const injected = (["partition", "pause", "crash"] as const).filter((kind) => !without.includes(kind))
  expect(deposing).toEqual(expect.arrayContaining(injected))
})
