import { Effect } from "effect"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import { afterAll, afterEach, expect, it, vi } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { releaseReservedMemory } from "./reserved-memory.ts"

const root = fs.mkdtempSync(join(tmpdir(), "touchstone-folder-"))
afterAll(releaseReservedMemory)
afterAll(() => fs.rmSync(root, { recursive: true }))
afterEach(() => void vi.restoreAllMocks())

const checked = (folder: string, maxDepth = 4) =>
  Effect.runPromise(check(TwoPhase({ rms: 2 }), { checkpoint: { folder }, maxDepth }))

const below = (folder: string) => fs.readdirSync(folder, { recursive: true, encoding: "utf8" }).toSorted()

it("creates parent folders, and lets only the owner read", async () => {
  const folder = join(root, "a/b/c")
  await checked(folder)
  const modes = ["", ...below(folder)].map((name) => [name, (fs.statSync(join(folder, name)).mode & 0o777).toString(8)])
  expect(Object.fromEntries(modes)).toEqual({
    "": "700",
    "run-1": "700",
    "run-1/0.0": "600",
    "run-1/0.1": "600",
    "run-1/0.states": "600",
    "search.json": "600",
  })
})

it("accepts a fresh volume, but rejects a folder with other files", async () => {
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
  expect(events.slice(0, 9)).toEqual([
    `sync ${basename(root)}`,
    ...["sync search.json.unfinished", "rename to search.json", "sync synced"],
    "sync synced",
    ...["sync 0.states", "sync 0.unfinished", "rename to 0.1", "sync run-1"],
  ])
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
