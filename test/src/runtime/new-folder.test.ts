import { Effect } from "effect"
import fs from "node:fs"
import { syncBuiltinESMExports } from "node:module"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { sqliteStore, Store } from "../../../src/runtime/index.ts"

it("fsyncs the parent of each folder that it creates for a log", () => {
  const root = fs.mkdtempSync(join(tmpdir(), "touchstone-new-folder-"))
  const synced = new Set<number>()
  const fsync = vi.spyOn(fs, "fsyncSync").mockImplementation((file) => void synced.add(fs.fstatSync(file).ino))
  syncBuiltinESMExports()
  onTestFinished(() => {
    fsync.mockRestore()
    syncBuiltinESMExports()
    fs.rmSync(root, { recursive: true })
  })
  Effect.runSync(Effect.provide(Store.use(({ read }) => read("")), sqliteStore(join(root, "a/b/p1.sqlite"))))
  const isSynced = (folder: string): boolean => synced.has(fs.statSync(join(root, folder)).ino)
  expect(["..", ".", "a", "a/b"].filter(isSynced)).toEqual([".", "a", "a/b"])
})
