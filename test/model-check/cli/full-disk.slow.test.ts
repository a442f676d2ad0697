import { expect, it } from "vitest"
import { run } from "./in-process.ts"

it("says that a graph cannot be written to a full disk", async () => {
  expect(await run("check", "consensus/3-values", "--dot", "/dev/full")).toMatchObject({
    status: 2,
    stderr: "touchstone: /dev/full cannot be written: no space left on device\n",
  })
})
