/**
 * In `0.4.0/raft-trace` a client overwrites and adds keys between snapshots. That version logged these writes only
 * in `recentWrites`, and left the earlier values in `sessions.object`.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, it } from "vitest"
import { judgeTrace } from "../../model-check/testing/trace-assertion.ts"
import { releasedProject } from "./project.ts"

const project = releasedProject("0.4.0")

it.each<readonly [string, string, (server: any) => unknown]>([
  ["as recorded", "consistent", () => {}],
  ["with a wrong value in the store", "inconsistent", ({ sessions }) => sessions.object.c = "wrong"],
  ["with a wrong recent write", "inconsistent", ({ recentWrites }) => recentWrites[51].a = ["wrong"]],
])("a Raft trace of 0.4.0 %s is %s", async (_, verdict, change) => {
  const { store } = await import(pathToFileURL(join(project, "small-store.mjs")).href)
  const logs = ["s1", "c1"].map((name) =>
    readFileSync(join(project, `raft-trace/${name}.jsonl`), "utf8").trim().split("\n").map((line) => JSON.parse(line))
  )
  change(logs[0].map(({ state }) => state?.state.s1).find((server) => server?.recentWrites !== undefined))
  expect(judgeTrace(store.model(), logs).verdict.verdict).toBe(verdict)
})
