import { execFile } from "node:child_process"
import { readFileSync, rmSync } from "node:fs"
import { promisify } from "node:util"
import { expect, it } from "vitest"
import { debianCommand } from "./debian-command.ts"

const guide = readFileSync(new URL("../../../docs/real-clusters.md", import.meta.url), "utf8")
const ENTRY_POINT = new URL("../../../model-check/experiment/index.ts", import.meta.url).href

it("the guide's example finds etcd's stale reads, and reports them in the form that the guide shows", async () => {
  const source = /^```ts\n([^]*?)^```/m.exec(guide)![1]
    .replace("touchstone/experiment", ENTRY_POINT)
    .replace(`"etcd"`, `...${JSON.stringify(await debianCommand("usr/bin/etcd"))}`)
  const { stderr } = await promisify(execFile)(process.execPath, ["--input-type=module-typescript", "-e", source])
    .catch((error) => error)
  const report =
    /violated: the store is not linearizable\.\nThe faults and .*\n(?: +[\d,]+ ms {2}.*\n)+ {2}diagram: .*\n {2}logs: (.*)/
  expect(guide).toMatch(report)
  expect(stderr).toMatch(report)
  rmSync(report.exec(stderr)![1], { recursive: true })
})
