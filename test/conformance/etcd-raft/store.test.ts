/** The store kit on a Go program that uses etcd's Raft library, with and without mistakes in the integration. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, expect, it } from "vitest"
import { checkReplicatedStore, type NodeKitOptions, withProgram } from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"
import { compileGo } from "../servers/debian.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-etcd-raft-"))
const executable = join(folder, "store")
beforeAll(() => compileGo(join(import.meta.dirname, "store.go"), executable))
afterAll(() => rmSync(folder, { recursive: true }))

const check = (bug: string, options?: NodeKitOptions) =>
  withProgram([executable, bug], (node) => checkReplicatedStore({ node }, { atomicWrites: false, ...options }))

it("passes the correct store", async () => {
  expect(await check("none", { effort: all ? 1 : 0.2 })).toMatchObject({ verdict: "passed" })
})

it.each(["local-read", "early-acknowledgement", "unsaved-entries", "sends-before-saving", "unsaved-vote"])(
  "finds and replays %s",
  async (bug) => {
    const { property, replay } = await check(bug)
    // The library panics if it notices lost entries, which can happen before a client reads a stale value.
    expect(property).toMatch(/entries|saving/.test(bug) ? /linearizability|noUncaughtError/ : "linearizability")
    expect(await check(bug, { replay: replay! })).toMatchObject({ property })
  },
)
