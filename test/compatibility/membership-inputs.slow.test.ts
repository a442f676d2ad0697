/**
 * Up to version 0.19.0, Raft's default model lacked `addServer` and `removeServer`. That version wrote checkpoints of
 * `membership.mjs` at depth 4.
 */
import { Effect, Record } from "effect"
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, expect, it } from "vitest"
import { rulesOf } from "../../model-check/check/checkpoint-rules.ts"
import { SET_ASIDE } from "../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { CURRENT, SEARCHED_AGAIN } from "../../model-check/engine/checkpoint/stored-rules.ts"
import { Oracle } from "../../model-check/oracle/traces/oracle.ts"
import { sabotaged } from "../../model-check/suites/sabotage.ts"
import { check } from "../../model-check/touchstone.ts"
import { fifo, register } from "../../src/index.ts"
import { raftCluster } from "../../src/replication/index.ts"
import { releaseReservedMemory } from "../model-check/engine/checkpoint/reserved-memory.ts"
import { runnersInMemory } from "../model-check/engine/cluster/runners-in-memory.ts"
import { releasedProject } from "./project.ts"

afterAll(releaseReservedMemory)

const project = releasedProject("0.19.0")
/** A copy that no test resumes. */
const releasedFiles = releasedProject("0.19.0")
const models = await import(pathToFileURL(join(project, "membership.mjs")).href)

const optionsFor = (name: string, root = project) => ({
  checkpoint: { folder: join(root, "checkpoints", name) },
  memory: process.memoryUsage.rss() + 2 ** 28,
})

it("a default check finds a change of the members that bypasses the input change", async () => {
  const { always, model } = sabotaged(
    raftCluster({
      ...{ object: register(0), servers: ["s1", "s2"], members: ["s1"], terms: { s1: 1, s2: 0 }, clients: [] },
      ...{ changes: 1, network: fifo() },
    }),
    "frozen",
    (process) => ({ ...process, inputs: Record.remove(process.inputs, "change") }),
  )
  const frozen = always((s: any) => s.state.s1.log.every(({ members }: any) => members === null))
  const [{ trace }] = (await Effect.runPromise(check(model({ frozen }), { maxDepth: 16 }))).properties
  expect(trace?.steps.map(({ action }) => action)).toContain("s1.addServer")
})

it.each(["change", "addServer"])("a trace with %s is consistent", (input) => {
  const events = [{ action: "timeout" }, { action: `s1.${input}`, parameters: { server: "s2" } }]
  expect(new Oracle(models.changing).judge(events).verdict).toBe("consistent")
})

it("a checkpoint without the two inputs is searched again, and keeps its files", async () => {
  const options = optionsFor("changing")
  const journalIn = (folder: string) => readFileSync(join(options.checkpoint.folder, folder, "run-1/0.states"))
  const journal = journalIn(".")
  const { distinct, generated } = await Effect.runPromise(check(models.changing, { maxDepth: 6 }))
  const resumed = await Effect.runPromise(check(models.changing, { ...options, maxDepth: 6 }))
  expect(resumed).toMatchObject({ distinct, generated })
  expect(journalIn(SET_ASIDE)).toEqual(journal)
})

it("a checkpoint of a Raft with fixed members keeps its progress", async () => {
  const options = optionsFor("fixed")
  expect(await Effect.runPromise(check(models.fixed, { ...options, maxDepth: 1 }))).toMatchObject({ depth: 4 })
  expect(readdirSync(options.checkpoint.folder)).not.toContain(SET_ASIDE)
})

it.each([["changing", SEARCHED_AGAIN], ["fixed", CURRENT]])(
  "a runner, which has no audit, chooses the same for the checkpoint %s",
  (name, rules) => {
    const [cluster] = runnersInMemory(2)
    expect(rulesOf(models[name], { ...optionsFor(name, releasedFiles), cluster })).toBe(rules)
  },
)
