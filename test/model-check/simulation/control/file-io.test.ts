import fs from "node:fs"
import { join } from "node:path"
import sqlite from "node:sqlite"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import v8 from "node:v8"
import { expect, it, onTestFinished, vi } from "vitest"
import { simulate } from "../../../../model-check/simulation/index.ts"
import { project } from "../project.ts"
import { ADDS, DESTROYS, populate, type Target, targetIn } from "./file-functions.ts"

const savedReadFile = promisify(fs.readFile)
const savedAppendFile = promisify(fs.appendFile)

const newFolder = (): string => {
  const folder = fileURLToPath(new URL("files", project({ "empty.txt": "" })))
  populate(folder)
  return folder
}

/** `lchmod` exists only on macOS, and `FileWriteStream` is another name of `WriteStream`. */
const HARMLESS = new Set(
  `access close constructor createReadStream datasync Dir Dirent exists fdatasync FileReadStream FileWriteStream fstat
  fsync getAsyncId glob lchmod lstat openAsBlob opendir read readableWebStream readdir readFile readLines readlink
  ReadStream readv realpath stat statfs Stats sync unwatchFile watch watchFile _toUnixTimestamp`.split(/\s+/),
)

it("knows every function of node:fs", async () => {
  await using handle = await fs.promises.open(import.meta.filename)
  const holders = { fs, promises: fs.promises, handle: Object.getPrototypeOf(handle) }
  const unknown = Object.entries(holders).flatMap(([prefix, holder]) =>
    Object.getOwnPropertyNames(holder)
      .filter((name) => name !== "fd" && typeof holder[name] === "function" && !HARMLESS.has(name.replace(/Sync$/, "")))
      .map((name) => `${prefix}.${name}`)
  ).filter((name) => !(name in DESTROYS || name in ADDS))
  expect(unknown, "Add each to file-functions.ts if it changes a file, and otherwise to HARMLESS").toEqual([])
})

const stateOf = (folder: string): unknown =>
  fs.readdirSync(folder).map((name) => {
    const { ctimeNs, mode, mtimeNs, size } = fs.statSync(join(folder, name), { bigint: true })
    return { name, ctimeNs, mode, mtimeNs, size }
  })

it.each(Object.entries<(target: Target) => unknown>({
  ...DESTROYS,
  ...ADDS,
  "backup of node:sqlite": ({ data }) => sqlite.backup(new sqlite.DatabaseSync(":memory:"), `${data}2`),
  "v8.writeHeapSnapshot": ({ data }) => v8.writeHeapSnapshot(data),
  "process.report": ({ data }) => process.report.writeReport(data),
}))("refuses %s in a process, before it has any effect", async (_, change) => {
  const target = await targetIn(newFolder())
  const before = stateOf(target.folder)
  const result = simulate((world) => world.process("a", () => change(target)))
  await expect(result.finally(() => target.handle.close())).rejects.toMatchObject({
    reason: "escaped",
    message: expect.stringMatching(/^a does real I\/O \(/),
  })
  expect(stateOf(target.folder)).toEqual(before)
})

it.each<[string, (folder: string) => Promise<unknown>]>([
  ["promises.readFile", (folder) => fs.promises.readFile(join(folder, "data"))],
  ["a saved readFile", (folder) => savedReadFile(join(folder, "data"))],
  ["readFile of a large file", (folder) => savedReadFile(join(folder, "large"))],
  ["readFile of a missing file", (folder) => fs.promises.readFile(join(folder, "missing")).catch(() => {})],
  ["a recursive readdir", (folder) => fs.promises.readdir(folder, { recursive: true })],
  ["openAsBlob", async (folder) => (await fs.openAsBlob(join(folder, "data"))).text()],
  ["promises.appendFile to a log", (folder) => fs.promises.appendFile(join(folder, "app.log"), "line")],
  ["a saved appendFile to a log", (folder) => savedAppendFile(join(folder, "app.log"), "line")],
])("makes %s one step", async (_, use) => {
  const folder = newFolder()
  fs.writeFileSync(join(folder, "large"), Buffer.alloc(1_200_000))
  expect(await simulate((world) => world.process("a", () => use(folder)))).toMatchObject({ verdict: "holds", steps: 2 })
})

it("leaves a Buffer distinguishable from a URL", async () => {
  const { verdict } = await simulate((world) => {
    world.process("a", () => expect("href" in Buffer.from("a")).toBe(false))
  })
  expect(verdict).toBe("holds")
})

it("refuses a job that a later Node adds, before it runs", async () => {
  const binding = Reflect.get(process, "binding")("fs")
  const run = vi.fn<() => void>()
  binding.ShredJob = class {
    ondone(): void {}
    run(): void {
      run()
      this.ondone()
    }
  }
  onTestFinished(() => void delete binding.ShredJob)
  await expect(simulate((world) => world.process("a", () => new binding.ShredJob("data").run())))
    .rejects.toThrow("a does real I/O (ShredJob)")
  expect(run).not.toHaveBeenCalled()
})

it("refuses a saved readFile of a log that a step has written", async () => {
  const log = join(newFolder(), "app.log")
  const result = simulate((world) => world.process("a", () => savedAppendFile(log, "a").then(() => savedReadFile(log))))
  await expect(result).rejects.toThrow("a does real I/O (readFile)")
})
