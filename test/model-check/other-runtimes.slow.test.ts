/** The differences of Bun, Deno and Jest from plain Node that affect a check, reproduced on Node. */
import { Effect, Schema } from "effect"
import fs from "node:fs"
import { Session } from "node:inspector"
import { tmpdir } from "node:os"
import { join } from "node:path"
import v8 from "node:v8"
import { createContext } from "node:vm"
import { MessageChannel, moveMessagePortToContext, receiveMessageOnPort } from "node:worker_threads"
import { afterAll, expect, it, onTestFinished, vi } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { isHeapFull } from "../../model-check/check/process-memory.ts"
import { builtInAmong } from "../../model-check/engine/transfer/built-in.ts"
import { identityOf } from "../../model-check/engine/transfer/identity.ts"
import { Consensus } from "../../spec/tla/index.ts"
import { implies, type Property, variables } from "../../src/index.ts"
import { releaseReservedMemory } from "./engine/checkpoint/reserved-memory.ts"

afterAll(releaseReservedMemory)

const temporaryFolder = (): string => {
  const folder = fs.mkdtempSync(join(tmpdir(), "touchstone-runtimes-"))
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  return folder
}

it("ignores the heap limit that Bun reports, which its heap may exceed", () => {
  expect(isHeapFull(0)).toBe(true)
  process.versions["bun"] = "1.5.0"
  try {
    expect(isHeapFull(0)).toBe(false)
  } finally {
    delete process.versions["bun"]
  }
})

it("counts all functions as the user's if the inspector does not respond synchronously", () => {
  const post = vi.spyOn(Session.prototype, "post").mockImplementation(() => {})
  try {
    expect(builtInAmong([isHeapFull])).toEqual(new Set())
  } finally {
    post.mockRestore()
  }
  expect(builtInAmong([isHeapFull])).toEqual(new Set([isHeapFull]))
})

it("recognises built-in functions from a context with its own global object, as under Jest", () => {
  const main = globalThis
  Reflect.set(main, "globalThis", { process })
  let found: ReadonlySet<Function>
  try {
    found = builtInAmong([isHeapFull])
  } finally {
    Reflect.set(main, "globalThis", main)
  }
  expect(found).toEqual(new Set([isHeapFull]))
})

it("resumes a checkpoint that Node deserialises in another realm, as under Jest", async () => {
  const folder = temporaryFolder()
  const { action, model } = variables({ n: [0, 1, 2, 3], last: Schema.Unknown })
  const lastOf = (n: number) => ({ list: [{ n }], set: new Set([{ n }]), map: new Map([[n, new Date(n)]]) })
  const actions = { up: action({ to: [1, 2, 3] }, ({ n }, { to }) => to === n + 1 && { n: to, last: lastOf(to) }) }
  const counter = model({ name: "counter", initial: { n: 0, last: lastOf(0) }, actions })
  await Effect.runPromise(check(counter, { checkpoint: { folder }, maxDepth: 2 }))
  const { deserialize } = v8
  const context = createContext()
  const { port1, port2 } = new MessageChannel()
  const moved = moveMessagePortToContext(port2, context)
  const spy = vi.spyOn(v8, "deserialize").mockImplementation((bytes) => {
    port1.postMessage(deserialize(bytes))
    return receiveMessageOnPort(moved)!.message
  })
  onTestFinished(() => {
    spy.mockRestore()
    port1.close()
  })
  expect(await Effect.runPromise(check(counter, { checkpoint: { folder } }))).toMatchObject({ distinct: 4 })
  expect(spy.mock.results[0].value instanceof Object).toBe(false)
})

it("resumes a checkpoint with the source text of a built-in function, as 0.9.0 wrote it under Jest", async () => {
  const folder = temporaryFolder()
  const { action, always, model } = variables({ n: [0, 1, 2] })
  const checked = (property: Property, maxDepth = Infinity) => {
    const actions = { up: action(({ n }) => ({ n: n === 0 ? 1 : 2 })) }
    const counter = model({ name: "counter", initial: { n: 0 }, actions, properties: { safe: property } })
    return Effect.runPromise(check(counter, { checkpoint: { folder }, maxDepth }))
  }
  const builtIn = always(implies(({ n }) => n > 1, ({ n }) => n === 2))
  const post = vi.spyOn(Session.prototype, "post").mockImplementation(() => {})
  await checked(builtIn, 1).finally(() => post.mockRestore())
  await expect(checked(always(({ n }) => n < 2))).rejects.toThrow("the property safe has changed")
  expect(await checked(builtIn)).toMatchObject({ verdict: "holds", distinct: 3 })
})

it("identifies a search without findPackageJSON, which Bun lacks", () => {
  const builtIn = vi.spyOn(process, "getBuiltinModule").mockReturnValue({})
  try {
    expect(identityOf(Consensus({ values: 1 }), {})).toMatchObject({ "the model": "Consensus" })
  } finally {
    builtIn.mockRestore()
  }
})
