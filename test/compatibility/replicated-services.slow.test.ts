/**
 * Version 0.5.0 wrote `counts.json` and `traces.jsonl` for the systems of `services.mjs`. Each trace is a random walk
 * that ends with its first step that the profile `full` does not allow.
 */
import { Effect } from "effect"
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { describe, expect, it } from "vitest"
import { Oracle } from "../../model-check/oracle/traces/oracle.ts"
import { changed, sabotaged } from "../../model-check/suites/sabotage.ts"
import { check } from "../../model-check/touchstone.ts"
import { fifo, register } from "../../src/index.ts"
import { raftCluster } from "../../src/replication/index.ts"
import { releasedProject } from "./project.ts"

const project = releasedProject("0.5.0")
const read = (file: string) => readFileSync(join(project, file), "utf8").trim()
// The upgrade steps of 0.19.0.
const upgraded = read("services.mjs").replace(", obsolete: true", "")
  .replaceAll(/(?<=const (?:shared|paxos) = \{)/g, ` ...requests !== "unbounded" && { profile: "core" },`)
writeFileSync(join(project, "services.mjs"), upgraded)
const { services } = await import(pathToFileURL(join(project, "services.mjs")).href)
const [bounded, deployed] = [services(2), services("unbounded")]
const traces = read("traces.jsonl").split("\n").map((line) => JSON.parse(line))

it.each<any>(JSON.parse(read("counts.json")))("a bounded $name has its counts", async ({ counts, maxDepth, name }) => {
  const { always, model } = bounded[name]
  expect(await Effect.runPromise(check(model({ ok: always(() => true) }), { maxDepth }))).toMatchObject(counts)
})

describe.each(traces)("a trace of $name", ({ events, name }) => {
  const oracle = new Oracle(deployed[name].model())

  it("is consistent, as a whole and online", () => {
    expect(oracle.judge(events).verdict).toBe("consistent")
    oracle.begin()
    for (const event of events) expect(oracle.record(event).verdict).toBe("consistent")
    oracle.judge(events.slice(0, -1))
    expect(oracle.record(events.at(-1)).verdict).toBe("consistent")
  })

  it("is rejected at a wrong event", () => {
    const verdict = oracle.judge([...events, { state: { status: { s1: "up", c1: "down" } } }])
    expect(verdict).toMatchObject({ verdict: "inconsistent", explained: events.length })
  })

  it("names the release, also in a system with seeded bugs", () => {
    const seeded = sabotaged(deployed[name], "changed", (process) => changed(process, {}))
    for (const one of [oracle, new Oracle(seeded.model())]) {
      expect(one.judge(events)).toMatchObject({ verdict: "consistent", release: "0.5.0" })
    }
  })
})

it("validates a long online trace that reaches an earlier rule late", () => {
  const [{ events, name }] = traces
  const oracle = new Oracle(deployed[name].model())
  oracle.recordAll([events[0], ...Array.from({ length: 10_000 }, () => ({ state: { status: { c1: "up" } } }))])
  expect(oracle.recordAll(events.slice(1)).verdict).toBe("consistent")
})

it("rejects an unknown profile", () => {
  const definition = { object: register(0), servers: ["s1"], clients: [], network: fifo() }
  // @ts-expect-error
  expect(() => raftCluster({ ...definition, profile: "all" })).toThrow(`expected "full", "core" or "legacy"`)
})
