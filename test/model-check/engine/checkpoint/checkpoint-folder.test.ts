import { Effect } from "effect"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import v8 from "node:v8"
import { afterAll, afterEach, expect, it, vi } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { RECORD } from "../../../../model-check/engine/checkpoint/checkpoint.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { withSlashes } from "../../../support/slashes.ts"
import { slow } from "../../../support/slow.ts"
import { releaseReservedMemory } from "./reserved-memory.ts"

/** Windows has no permission bits, and cannot sync a folder. */
const IS_WINDOWS = process.platform === "win32"

const root = fs.mkdtempSync(join(tmpdir(), "touchstone-folder-"))
afterAll(releaseReservedMemory)
afterAll(() => fs.rmSync(root, { recursive: true }))
afterEach(() => void vi.restoreAllMocks())

const checked = (folder: string, maxDepth = 4) =>
  Effect.runPromise(check(TwoPhase({ rms: 2 }), { checkpoint: { folder }, maxDepth }))

const below = (folder: string) => fs.readdirSync(folder, { recursive: true, encoding: "utf8" }).toSorted()

slow("creates parent folders, and lets only the owner read", async () => {
  const folder = join(root, "a/b/c")
  await checked(folder)
  const names = ["", ...below(folder)]
  expect(names.map(withSlashes)).toEqual(["", "run-1", "run-1/0.0", "run-1/0.1", "run-1/0.states", "search.json"])
  const modes = names.map((name) => (fs.statSync(join(folder, name)).mode & 0o777).toString(8))
  expect(modes).toEqual(IS_WINDOWS ? names.map(() => "666") : ["700", "700", "600", "600", "600", "600"])
})

slow("accepts a fresh volume, but rejects a folder with other files", async () => {
  fs.mkdirSync(join(root, "volume/lost+found"), { recursive: true })
  expect(await checked(join(root, "volume"), Infinity)).toMatchObject({ verdict: "holds" })
  fs.mkdirSync(join(root, "used/photos"), { recursive: true })
  await expect(checked(join(root, "used"))).rejects.toThrow("needs its own folder")
})

it("syncs each file before it is renamed, and its folder afterwards", async () => {
  const { openSync, renameSync } = fs
  const names = new Map<number, string>()
  const events: Array<string> = []
  vi.spyOn(fs, "openSync").mockImplementation((path, ...rest) => {
    const descriptor = openSync(path, ...rest)
    names.set(descriptor, basename(String(path)))
    return descriptor
  })
  vi.spyOn(fs, "fsyncSync").mockImplementation((descriptor) => void events.push(`sync ${names.get(descriptor)}`))
  vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
    events.push(`rename to ${basename(String(to))}`)
    renameSync(from, to)
  })
  await checked(join(root, "synced"))
  const folders = (...names: ReadonlyArray<string>) => IS_WINDOWS ? [] : names.map((name) => `sync ${name}`)
  const expected = [
    ...folders(basename(root)),
    ...["sync search.json.unfinished", "rename to search.json", ...folders("synced", "synced")],
    ...["sync 0.states", "sync 0.unfinished", "rename to 0.1", ...folders("run-1")],
  ]
  expect(events.slice(0, expected.length)).toEqual(expected)
})

it.each([
  [
    "both checkpoints are torn",
    (run: string) => ["0.0", "0.1"].forEach((name) => fs.truncateSync(join(run, name), 99)),
  ],
  ["the only checkpoint is torn", (run: string) => {
    fs.rmSync(join(run, "0.0"), { force: true })
    fs.truncateSync(join(run, "0.1"), 0)
  }],
  ["the states are gone", (run: string) => fs.rmSync(join(run, "0.states"))],
])("neither starts over nor deletes anything if %s", async (name, damage) => {
  const folder = join(root, name)
  await checked(folder)
  damage(join(folder, "run-1"))
  const before = below(folder)
  await expect(checked(folder)).rejects.toThrow(`the checkpoint in ${folder} is damaged; delete it to start over`)
  expect(below(folder)).toEqual(before)
})

it("resumes from the previous checkpoint if the last one is torn", async () => {
  const folder = join(root, "one torn")
  await checked(folder)
  fs.truncateSync(join(folder, "run-1/0.0"), 99)
  expect(await checked(folder, Infinity)).toMatchObject({ verdict: "holds", distinct: 56, generated: 154 })
})

it("detects a changed journal", async () => {
  const [intact, changed] = [join(root, "intact journal"), join(root, "changed journal")]
  for (const folder of [intact, changed]) await checked(folder)
  const journal = fs.readFileSync(join(changed, "run-1/0.states"))
  journal[4 * RECORD] ^= 1
  fs.writeFileSync(join(changed, "run-1/0.states"), journal)
  expect(await checked(intact, Infinity)).toMatchObject({ verdict: "holds", distinct: 56 })
  await expect(checked(changed)).rejects.toThrow("is damaged")
})

it("resumes a journal whose stored checksum is 0, unless it is truncated", async () => {
  const { serialize } = v8
  // The journal's checksum is the only number that is stored by itself.
  const writer = vi.spyOn(v8, "serialize").mockImplementation((value) =>
    serialize(typeof value === "number" ? 0 : value)
  )
  const [whole, truncated] = [join(root, "whole journal"), join(root, "truncated journal")]
  for (const folder of [whole, truncated]) await checked(folder)
  expect(writer).toHaveBeenCalledWith(expect.any(Number))
  writer.mockRestore()
  fs.truncateSync(join(truncated, "run-1/0.states"), 2 * 4 * RECORD)
  expect(await checked(whole, Infinity)).toMatchObject({ verdict: "holds", distinct: 56, generated: 154 })
  await expect(checked(truncated)).rejects.toThrow("is damaged")
})
