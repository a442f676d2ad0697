/** Version 0.6.0 wrote these files for `systems.mjs` and `services.mjs`, whose protocols have since changed. */
import { Effect } from "effect"
import { spawnSync } from "node:child_process"
import { cpSync, mkdtempSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { gunzipSync } from "node:zlib"
import { describe, expect, it, onTestFinished } from "vitest"
import { SET_ASIDE } from "../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { Explorer } from "../../model-check/explorer/explorer.ts"
import { deployedModel } from "../../model-check/oracle/traces/logged-model.ts"
import { Oracle } from "../../model-check/oracle/traces/oracle.ts"
import { explainTrace } from "../../model-check/oracle/traces/trace-explanation.ts"
import { parsePath } from "../../model-check/report/trace/explorer-path.ts"
import { suites } from "../../model-check/suites/index.ts"
import { replay } from "../../model-check/testing/replay.ts"
import { check, type CheckOptions } from "../../model-check/touchstone.ts"
import type { AnyModel } from "../../src/index.ts"
import { earlierSettingsOf } from "../../src/model/system-parts.ts"
import { raftCluster } from "../../src/replication/index.ts"
import { run } from "../../src/runtime/index.ts"
import { env, root } from "../model-check/touchstone.ts"
import { freePorts } from "../src/runtime/free-ports.ts"
import { releasedProject } from "./project.ts"

const project = releasedProject("0.6.0")
const { failing, holding, systems } = await import(pathToFileURL(join(project, "systems.mjs")).href)
const services = await import(pathToFileURL(join(project, "services.mjs")).href)

const rowsOf = (file: string): ReadonlyArray<any> => {
  const bytes = readFileSync(join(project, file))
  return String(file.endsWith(".gz") ? gunzipSync(bytes) : bytes).trim().split("\n").map((line) => JSON.parse(line))
}

const copyOf = (name: string): string => {
  const folder = mkdtempSync(join(project, "copy-"))
  cpSync(join(project, "checkpoints", name), folder, { recursive: true })
  return folder
}

/** Each search reserves address space for its memory limit, and too much of that keeps this process from forking. */
const checked = (model: AnyModel, options: CheckOptions) =>
  Effect.runPromise(check(model, { memory: process.memoryUsage.rss() + 2 ** 28, ...options }))

const eventsOf = ({ steps }: any) =>
  steps.slice(1).map(({ action, parameters, state: { state } }: any) => ({ action, parameters, state: { state } }))

describe.each(["walks.jsonl.gz", "service-walks.jsonl.gz"].flatMap(rowsOf))(
  "a run of $name",
  ({ name, path, trace }) => {
    const model: AnyModel = holding[name] ?? services.holding[name]

    it("replays with the same states", () => {
      expect(replay(model, trace).difference).toBeUndefined()
    })

    it("is consistent", () => {
      expect(new Oracle(model).judge(eventsOf(trace)).verdict).toBe("consistent")
    })

    it("opens in the explorer", () => {
      expect(new Explorer(model).sceneAt(parsePath(path)).steps).toBe(trace.steps.length - 1)
    })
  },
)

it("a chosen profile is read as 0.6.0 defined it, unless the new rules are explicit too", () => {
  const events = eventsOf(rowsOf("walks.jsonl.gz").find(({ name }) => name === "raft-full").trace)
  expect(new Oracle(holding["raft-full"]).judge(events)).toMatchObject({
    release: "0.6.0",
    rules: [{ profile: "full" }],
  })
  const pinned = raftCluster({ ...systems["raft-full"].definition.options, emptyHeartbeats: true, leaderNoOp: true })
  expect(new Oracle(pinned.model()).judge(events).verdict).toBe("inconsistent")
})

const shippedModel = (suite: string, configuration: string): AnyModel => {
  const { configurations } = suites.find(({ name }) => name === suite)!
  const { constants, model } = configurations.find(({ name }) => name === configuration)!
  return model(constants)
}

it.each(rowsOf("configurations.jsonl.gz"))("a run of $name in $suite replays with the same states", (stored) => {
  expect(replay(shippedModel(stored.suite, stored.name), stored.trace).difference).toBeUndefined()
})

it.each(["configurations.jsonl.gz", "duelling-leaders.jsonl.gz"].flatMap(rowsOf))(
  "a run of $name in $suite is consistent, unless it lacks a safeguard",
  ({ name, suite, trace }) => {
    const model = shippedModel(suite, name)
    const verdict = new Oracle(model).judge(eventsOf(trace))
    const lacksSafeguard = suite === "lock/leader-election" && name === "crashes-2"
    expect(verdict.verdict).toBe(lacksSafeguard ? "inconsistent" : "consistent")
    expect(explainTrace(model, verdict).includes("drainsAfterRestart: false")).toBe(lacksSafeguard)
  },
)

it("trace validation tries a shipped configuration's earlier profile, even under unbounded duplication", () => {
  const model = deployedModel(shippedModel("replication/raft-cluster", "client-seeks"))
  expect(earlierSettingsOf(model).map(({ id }) => id)).toContain("0.6.0 with the default profile")
})

it.each(rowsOf("fuzzer-replays.jsonl"))("the fuzzer replays a counterexample of $name", async (stored) => {
  const { properties: [silent] } = await checked(failing[stored.name], { search: "walk", replay: stored.replay })
  expect(silent.trace?.steps).toHaveLength(stored.steps)
})

it.each(rowsOf("counts.jsonl"))("a checkpoint of $name resumes, twice", async ({ maxDepth, name, ...counts }) => {
  const folder = copyOf(name)
  await checked(holding[name], { maxDepth: maxDepth - 1, checkpoint: { folder } })
  const { distinct, generated } = await checked(holding[name], { maxDepth, checkpoint: { folder } })
  expect(readdirSync(folder)).not.toContain(SET_ASIDE)
  expect({ distinct, generated }).toEqual(counts)
})

it.each(["client-crashes", "nothing-fails-2-F0"])(
  "the shipped configuration %s finishes with its current counts",
  (name) => {
    const command = [join(root, "model-check/main.ts"), "resume", copyOf(name), "--json"]
    const { status, stdout } = spawnSync(process.execPath, command, { cwd: project, env, encoding: "utf8" })
    // Without `release`, the status also confirms the pinned counts.
    const { release, verdict } = JSON.parse(stdout)
    expect({ status, release, verdict }).toEqual({ status: 0, release: undefined, verdict: "holds" })
  },
)

// `durable` is what 0.6.0 itself recovers. The timers are too long to fire, and no peer runs.
it.each(rowsOf("recovered.jsonl"))("the log of $process in $name opens whole", async (stored) => {
  const { durable, milliseconds, name, process } = stored
  const names: ReadonlyArray<string> = systems[name].definition.processes.map(({ name }: any) => name)
  const ports = await freePorts(names.length)
  const peers = Object.fromEntries(names.map((peer, index) => [peer, `127.0.0.1:${ports[index]}`]))
  const node = await run(systems[name], { name: process, peers, directory: join(project, "logs", name), milliseconds })
  onTestFinished(node.close)
  expect(await node.state()).toMatchObject(durable)
})
