import { spawnSync } from "node:child_process"
import { join } from "node:path"
import { expect, it } from "vitest"
import { scratchFolder } from "../../../support/scratch-folder.ts"
import { env, root } from "../../touchstone.ts"

const judged = (args: ReadonlyArray<string>, input: string, cwd = root) =>
  spawnSync(process.execPath, ["--max-old-space-size=64", join(root, "model-check/main.ts"), "judge", ...args], {
    cwd,
    encoding: "utf8",
    env,
    input,
  })

const REGISTER = ["--as", "register", "--format", "jepsen-log"]
const WRITE = "0 :invoke :write 1\n0 :ok :write 1\n"
const WRONG_READ = "0 :invoke :read nil\n0 :ok :read 2\n"

it("exits with 2 if a history exceeds the heap", () => {
  const { status, stderr } = judged(["-", ...REGISTER], WRITE.repeat(1_000_000))
  expect(status).toBe(2)
  expect(stderr).toContain("touchstone: the JavaScript heap is full")
})

it("reads standard input, and expands a pattern that the shell has not", () => {
  const folder = scratchFolder({ "a.log": WRITE, "b.log": WRITE, "[a].txt": WRITE, "a.txt": WRONG_READ })
  const { status, stdout } = judged(["*.log", "[a].txt", "-", ...REGISTER], WRITE + WRONG_READ, folder)
  expect(stdout).toContain("4 histories: 3 are linearizable as a register, 1 not")
  expect(status).toBe(1)
})

it("exits with 2 if the model's file ends the process", () => {
  const { status, stderr } = judged(["-", "--as", "./quits.mjs"], "", scratchFolder({ "quits.mjs": "process.exit(0)" }))
  expect(status).toBe(2)
  expect(stderr).toContain("the process exited before the check finished")
})
