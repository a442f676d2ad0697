import { spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { join } from "node:path"
import { expect, it } from "vitest"
import { IMPORTS, nodeProof, written } from "../proof/modules.ts"
import { env, root } from "../touchstone.ts"

it("Ctrl-C ends prove with the results so far and status 2", async () => {
  const targets = ["lock/optimistic-lock", "consensus/single-decree-paxos"]
  const child = spawn(process.execPath, [join(root, "model-check/main.ts"), "prove", ...targets, "--workers", "1"], {
    env,
  })
  let output = ""
  child.stdout.on("data", (text) => output += text).once("data", () => child.kill("SIGINT"))
  expect(await once(child, "close")).toEqual([2, null])
  expect(output).toMatch(/proved {2}noUpdateOverwritten.*1 of 6 proved; interrupted/s)
})

it("an error in one proof does not end the others, and gives status 2", () => {
  const impure = nodeProof("a", "next({ ...s, b: import.meta.url.includes('?') })")
  const cwd = written({ "proofs.js": `${IMPORTS}\n${impure}${nodeProof("b", "next(s)")}` })
  const command = [join(root, "model-check/main.ts"), "prove", "./proofs.js", "--json"]
  const { status, stdout } = spawnSync(process.execPath, command, { cwd, env, encoding: "utf8" })
  expect(status).toBe(2)
  expect(JSON.parse(stdout)).toMatchObject({
    proofs: [{ name: "b", verdict: "proved" }],
    errors: [expect.stringContaining("a: the formulas disagree with the real code")],
  })
})
