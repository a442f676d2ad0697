import { Effect, Schema } from "effect"
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { withFiles } from "../../../../model-check/cli/load/found-files.ts"
import { suitesFor } from "../../../../model-check/cli/load/loaded-suites.ts"
import { select, suitesNamed } from "../../../../model-check/cli/load/selection.ts"
import { suiteNamed } from "../../../../model-check/cli/load/suite-names.ts"
import { suite } from "../../../../model-check/suite-definition/suite.ts"
import { suites } from "../../../../model-check/suites/index.ts"
import { variables } from "../../../../src/index.ts"
import { slow } from "../../../support/slow.ts"
import { run } from "../in-process.ts"

const model = variables({ on: Schema.Boolean }).model({ name: "lamp", initial: { on: false }, actions: {} })
const named = (name: string) =>
  suite({
    name,
    description: "",
    source: "",
    constants: {},
    configurations: [{ name: "small", constants: {}, model: () => model, expected: { verdict: "holds" } }],
  })
const mine = [
  named("a/lock"),
  named("b/lock"),
  named("tla/queue"),
  named("b/queue"),
  named("b/store"),
  named("replication/raft-cluster"),
]

const resolved = (target: string): Promise<string> =>
  Effect.runPromise(
    Effect.match(select(mine, [target], {}, false), {
      onSuccess: ({ selected }) => selected.map(({ configuration, suite }) => `${suite}/${configuration}`).join(),
      onFailure: ({ message }) => message,
    }),
  )

describe("the last part of a suite's name", () => {
  it.each([
    ["store", "b/store/small"],
    ["store/small", "b/store/small"],
    ["store/smal", "unknown configuration store/smal; did you mean store/small?"],
    ["stor", "unknown suite stor; did you mean store?"],
    ["queue/small", "b/queue/small"],
    ["raft/small", "replication/raft-cluster/small"],
    ["a/lock", "a/lock/small"],
    ["lock", "the suite name lock is ambiguous; write a/lock or b/lock"],
    ["lock/small", "the suite name lock is ambiguous; write a/lock/small or b/lock/small"],
  ])("resolves %s", async (target, expected) => {
    expect(await resolved(target)).toBe(expected)
  })

  it("is rejected by list too if it is ambiguous", async () => {
    await expect(Effect.runPromise(suitesNamed(mine, ["lock"]))).rejects.toThrow("write a/lock or b/lock")
  })

  slow("names every built-in suite, unless it is also the name of a reference implementation", async () => {
    for (const { name } of suites) {
      const short = name.split("/").at(-1)!
      const [found] = suiteNamed(await Effect.runPromise(suitesFor([short])), short) ?? []
      const mayBeHidden = name === "replication/raft" || /^(tla|tutorials)\//.test(name)
      expect(found?.name).toEqual(mayBeHidden ? expect.stringContaining(short) : name)
    }
  })

  it("works on the command line", async () => {
    expect((await run("list", "raft-cluster/crash")).stdout).toMatch(/^replication\/raft-cluster /)
    const { stderr } = await run("judge", "nowhere.jsonl", "--as", "raft-cluster/crash")
    expect(stderr).toBe("touchstone: nowhere.jsonl: no such file\n")
  })

  it("does not hide a folder of that name, which only a full or common name does", async () => {
    const [before, project] = [process.cwd(), mkdtempSync(join(tmpdir(), "touchstone-"))]
    for (const folder of ["store", "raft"]) {
      mkdirSync(join(project, folder))
      writeFileSync(join(project, folder, "model.ts"), `import "touchstone"\nexport const model = {}\n`)
    }
    process.chdir(project)
    try {
      expect((await Effect.runPromise(withFiles(mine, ["store", "raft"]))).targets).toEqual([
        "store/model.ts",
        "raft",
      ])
      expect(suiteNamed(mine, "store/model.ts")).toBeUndefined()
    } finally {
      process.chdir(before)
      rmSync(project, { recursive: true })
    }
  })
})
