import { spawnSync } from "node:child_process"
import { closeSync, openSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, it } from "vitest"
import { scratchFolder } from "../../../support/scratch-folder.ts"
import { env, root } from "../../touchstone.ts"

const judged = (args: ReadonlyArray<string>, input: string | number, cwd = root) =>
  spawnSync(process.execPath, ["--max-old-space-size=64", join(root, "model-check/main.ts"), "judge", ...args], {
    cwd,
    encoding: "utf8",
    env,
    ...typeof input === "string" ? { input } : { stdio: [input, "pipe", "pipe"] },
  })

const REGISTER = ["--as", "register", "--format", "jepsen-log"]
const WRITE = "0 :invoke :write 1\n0 :ok :write 1\n"
const WRONG_READ = "0 :invoke :read nil\n0 :ok :read 2\n"

it("exits with 2 if a history exceeds the heap", () => {
  const { status, stderr } = judged(["-", ...REGISTER], WRITE.repeat(1_000_000))
  expect(status).toBe(2)
  expect(stderr).toContain("touchstone: the JavaScript heap is full")
})

it("exits with 2 if the heap is full and --as names a file", () => {
  const folder = scratchFolder({ "grows.mjs": "for (const rows = [];;) rows.push(Array(1000).fill(rows.length))" })
  const { status, stderr } = judged(["-", "--as", "./grows.mjs"], "", folder)
  expect(status).toBe(2)
  expect(stderr).toMatch(/touchstone: .*the JavaScript heap is full/)
})

// Windows has no handlers for this signal.
it.runIf(process.platform !== "win32")("passes a signal on to the handler in the model's file", () => {
  const folder = scratchFolder({
    "waits.mjs": `
      process.on("SIGTERM", () => process.exit(7)).kill(process.ppid, "SIGTERM")
      await new Promise((resolve) => setTimeout(resolve, 60_000))`,
  })
  expect(judged(["-", "--as", "./waits.mjs"], "", folder).status).toBe(7)
})

it.runIf(process.platform !== "win32")("reads an inherited file descriptor if --as names a file", () => {
  const specifications = pathToFileURL(join(root, "spec/tla/index.ts")).href
  const folder = scratchFolder({
    "trace.jsonl": `{"action":"tmAbort"}\n`,
    "model.mjs": `import { TwoPhase } from "${specifications}"\nexport default TwoPhase({ rms: 1 })`,
  })
  const file = openSync(join(folder, "trace.jsonl"), "r")
  const { status, stderr } = spawnSync(
    process.execPath,
    [join(root, "model-check/main.ts"), "judge", "/dev/fd/3", "--as", "./model.mjs"],
    { cwd: folder, encoding: "utf8", env, stdio: ["ignore", "ignore", "pipe", file] },
  )
  closeSync(file)
  expect([status, stderr]).toEqual([0, ""])
})

it("reads standard input, and expands a pattern that the shell has not", () => {
  const folder = scratchFolder({ "a.log": WRITE, "b.log": WRITE, "[a].txt": WRITE, "a.txt": WRONG_READ })
  const { status, stdout } = judged(["*.log", "[a].txt", "-", "--allow-empty", ...REGISTER], WRITE + WRONG_READ, folder)
  expect(stdout).toContain("4 histories: 3 are linearizable as a register, 1 not")
  expect(status).toBe(1)
})

it("exits with 2 if the model's file ends the process", () => {
  const { status, stderr } = judged(["-", "--as", "./quits.mjs"], "", scratchFolder({ "quits.mjs": "process.exit(0)" }))
  expect(status).toBe(2)
  expect(stderr).toContain("the process exited before the check finished")
})

it("exits with 2 if standard input cannot be read", () => {
  const writeOnly = openSync(join(scratchFolder({}), "input"), "w")
  const { status, stderr } = judged(["-", ...REGISTER], writeOnly)
  closeSync(writeOnly)
  expect(status).toBe(2)
  expect(stderr).toContain("touchstone: cannot read standard input")
})

it.each(["--as moves.mjs", "--as=moves.mjs"])("lets the file of %s change the working directory", (flag) => {
  const folder = scratchFolder({
    "traces/run.jsonl": `{"action":"set"}`,
    "moves.mjs": `
      import { set, variables } from "${new URL("../../../../src/index.ts", import.meta.url).href}"
      process.chdir("traces")
      const { action, model } = variables({ flags: set(["on"]) })
      const actions = { set: action(() => ({ flags: { add: ["on"] } })) }
      export default model({ name: "flag", initial: { flags: [] }, actions, properties: {} })`,
  })
  const { status, stderr } = judged(["run.jsonl", ...flag.split(" ")], "", folder)
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" })
})
