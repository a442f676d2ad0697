/** Version 0.6.0 wrote a run and a checkpoint of `corrected.mjs`, in which an acceptor takes a wrong step. */
import { spawnSync } from "node:child_process"
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { hostname } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { describe, expect, it } from "vitest"
import { rulesOf } from "../../model-check/check/checkpoint-rules.ts"
import { SET_ASIDE } from "../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { SEARCHED_AGAIN } from "../../model-check/engine/checkpoint/stored-rules.ts"
import { Explorer } from "../../model-check/explorer/explorer.ts"
import { parsePath } from "../../model-check/report/trace/explorer-path.ts"
import { replay } from "../../model-check/testing/replay.ts"
import { judgeTrace } from "../../model-check/testing/trace-assertion.ts"
import { env, root } from "../model-check/touchstone.ts"
import { releasedProject } from "./project.ts"

const project = releasedProject("0.6.0")
const { proposals } = await import(pathToFileURL(join(project, "corrected.mjs")).href)
const { holding } = await import(pathToFileURL(join(project, "systems.mjs")).href)
const { path, trace } = JSON.parse(readFileSync(join(project, "wrong-step.json"), "utf8"))
const corrections = expect.arrayContaining([expect.objectContaining({ of: "paxosCommitAcceptor", after: "0.6.0" })])

describe("a run with a wrong step names the correction", () => {
  const model = { ...proposals, properties: {} }

  it("in trace validation", () => {
    const events = trace.steps.slice(1).map(({ action, state: { state } }: any) => ({ action, state: { state } }))
    const { message, verdict } = judgeTrace(model, events)
    expect(verdict).toMatchObject({ verdict: "inconsistent", corrections })
    expect(message).toContain("paxosCommitAcceptor was corrected after Touchstone 0.6.0: an acceptor")
    expect(judgeTrace(model, events.slice(0, 1)).verdict).not.toHaveProperty("corrections")
  })

  it("in a replay", () => {
    expect(replay(model, trace)).toMatchObject({ difference: { step: expect.any(Number) }, corrections })
  })

  it("in the explorer, if the path cannot continue after the corrected step", () => {
    const explorer = new Explorer(model)
    expect(explorer.sceneAt(parsePath(path)).state[0]).toContain("{ballot: 2, value: prepared}")
    expect(explorer.sceneAt(parsePath(`${path}/deliver(l1~a1)`))).toMatchObject({ lost: { step: 6 }, corrections })
  })
})

describe("a checkpoint of a corrected protocol", () => {
  const copyOf = (name: string): string => {
    const folder = mkdtempSync(join(project, "copy-"))
    cpSync(join(project, "checkpoints", name), folder, { recursive: true })
    return folder
  }
  const touchstone = (...args: ReadonlyArray<string>) => {
    const command = [join(root, "model-check/main.ts"), ...args, "--json"]
    return JSON.parse(spawnSync(process.execPath, command, { cwd: project, env, encoding: "utf8" }).stdout)
  }
  const expectKept = (folder: string): void => {
    for (const file of ["search.json", "run-1/0.states"]) {
      const original = readFileSync(join(project, "checkpoints/wrong-step", file))
      expect(readFileSync(join(folder, SET_ASIDE, file))).toEqual(original)
    }
  }
  const optionsFor = (folder: string) => ({ memory: 2 ** 28, checkpoint: { folder } })

  it("is searched again with its options, once, and its files are kept", () => {
    const folder = copyOf("wrong-step")
    expect(touchstone("resume", folder, "--max-depth", "1")).toMatchObject({ verdict: "incomplete", corrections })
    expect(touchstone("resume", folder)).toMatchObject({ verdict: "violated", corrections })
    const { search } = JSON.parse(readFileSync(join(folder, "search.json"), "utf8"))
    expect(search).toMatchObject({ "the seed": "5", "the option keepGoing": "true" })
    expectKept(folder)
  })

  it("completes a migration that a crash has interrupted", () => {
    const folder = copyOf("wrong-step")
    mkdirSync(join(folder, SET_ASIDE))
    renameSync(join(folder, "run-1"), join(folder, SET_ASIDE, "run-1"))
    expect(touchstone("resume", folder)).toMatchObject({ verdict: "violated" })
    expectKept(folder)
  })

  it("is left alone by a search with other options", () => {
    const folder = copyOf("wrong-step")
    const { error } = touchstone("check", "corrected.mjs/proposals", "--checkpoint", folder)
    expect(JSON.stringify(error)).toContain("the seed changed from 5 to 0")
    expect(existsSync(join(folder, SET_ASIDE))).toBe(false)
  })

  it("is left alone while another process uses it", () => {
    const folder = copyOf("paxos-commit")
    writeFileSync(join(folder, "lock"), JSON.stringify({ host: hostname(), pid: process.ppid }))
    expect(() => rulesOf(holding["paxos-commit"], optionsFor(folder))).toThrow("is in use")
  })

  it("resumes only if an audit of all its states finds no wrong step", () => {
    const options = optionsFor(copyOf("paxos-commit"))
    expect(rulesOf(holding["paxos-commit"], options)).not.toBe(SEARCHED_AGAIN)
    expect(rulesOf(holding["paxos-commit"], options, 1)).toBe(SEARCHED_AGAIN)
  })
})
