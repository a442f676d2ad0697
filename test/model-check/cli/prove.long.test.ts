import { spawn } from "node:child_process"
import { once } from "node:events"
import { join } from "node:path"
import { expect, it } from "vitest"
import { env, root } from "../touchstone.ts"

it("Ctrl-C ends prove with the results so far and status 2", async () => {
  const targets = ["lock/pessimistic-lock", "consensus/single-decree-paxos"]
  const child = spawn(process.execPath, [join(root, "model-check/main.ts"), "prove", ...targets], { env })
  let output = ""
  child.stdout.on("data", (text) => output += text).once("data", () => child.kill("SIGINT"))
  expect(await once(child, "close")).toEqual([2, null])
  expect(output).toMatch(/proved {2}onlyTheOwnerReleases.*1 of 2 proved; interrupted/s)
})
