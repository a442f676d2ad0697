import { globSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { Random } from "../../../model-check/engine/walk/random.ts"
import { Agreement } from "../../../model-check/proof/checking/agreement.ts"
import { randomSteps } from "../../../model-check/proof/checking/random-runs.ts"
import { raftClusterLogsProof } from "../../../spec/replication/index.ts"
import type { State } from "../../../src/replication/raft-cluster/state.ts"
import { instantiate } from "../../../src/system/proof/instance.ts"
import { all, replay } from "../../support/replay.ts"
import { long } from "../../support/slow.ts"
import { proofsAt, relocated, ROOT, sourceOf, translationOf, written } from "./modules.ts"
import { isPreserved, plainResultOf } from "./solver.ts"

const TIMEOUT = 3_600_000

it.each(all ? [0, 1, 2] : [0])("Raft's logs are proved with the solver seed %i", async (seed) => {
  expect(await plainResultOf(raftClusterLogsProof, { seed }))
    .toMatchObject({ verdict: "proved", scope: raftClusterLogsProof.summary().scope })
}, TIMEOUT)

// The prover's own walks are too short to commit an entry.
long("the formulas agree with the real handlers in runs that commit and truncate entries", async () => {
  const instance = instantiate(raftClusterLogsProof.define, { s: 3 })
  const agreement = new Agreement(await translationOf(raftClusterLogsProof), instance)
  const seen = { commits: 0, truncations: 0 }
  for (let seed = replay.seed; seen.commits < 20 || seen.truncations < 2; seed++) {
    for (const [before, step, after] of randomSteps(instance, new Random(seed))) {
      const [old, now] = [before, after].map(({ state }) => state[step.process] as Partial<State>)
      const isCommit = (now.commitIndex ?? 0) > (old.commitIndex ?? 0)
      const isTruncation = old.log?.some(({ term }, at) => now.log?.[at]?.term !== term) === true
      if (!isCommit && !isTruncation && old.log?.length === now.log?.length) continue
      expect(agreement.checkStep(before, step, after)[1].failure).toBeUndefined()
      expect(agreement.checkStatements(before, after)).toEqual([])
      seen.commits += Number(isCommit)
      seen.truncations += Number(isTruncation)
    }
  }
}, TIMEOUT)

describe("a seeded bug in Raft", () => {
  const PROOF = "spec/replication/raft-cluster/logs-proof.ts"
  const files = globSync("{src,spec}/replication/raft-cluster/*.ts", { cwd: fileURLToPath(ROOT) })
    .map((path) => path.replaceAll("\\", "/"))

  // dprint-ignore
  it.each([
    ["a leader commits an entry of an earlier term", "replication", "termAt(state, index) === currentTerm && ", "", "Appended", "commitsAreTrue"],
    ...all ? [
      ["a follower truncates without a conflict", "replication", "? log\n", "? entriesAfter(state, 0, prevLogIndex + entries.length)\n", "Batch", "heldIsKept"],
      ["a follower commits entries that it has not compared", "replication", "Math.min(leaderCommit, last)", "Math.min(leaderCommit, lastIndex(state))", "Batch", "commitsAreTrue"],
      ["a follower skips the consistency check", "replication", "!matches(prevLogIndex, prevLogTerm)", "prevLogIndex > lastIndex(state)", "Batch", "logsFollow"],
      ["a follower changes the operations", "replication", "entries.slice(conflict)", "entries.slice(conflict).map((entry) => ({ ...entry, request: entry.request && { ...entry.request, operation: log[0]?.request?.operation ?? entry.request.operation } }))", "Batch", "logsHaveAuthors"],
      ["a voter ignores the candidate's log", "election", "!isUpToDate(message, state) || ", "", "RequestVote", "candidatesAreComplete"],
    ] : [],
  ])("is rejected by the solver, if %s", async (_, file, right, wrong, message, lemma) => {
    const changed = `src/replication/raft-cluster/${file}.ts`
    expect(sourceOf(changed)).toContain(right)
    const textOf = (path: string) => path === changed ? sourceOf(path).replace(right, wrong) : sourceOf(path)
    const copy = written(Object.fromEntries(files.map((path) => [path, relocated(path, textOf(path), files)])))
    const [proof] = await proofsAt(new URL(PROOF, copy))
    expect(await isPreserved(proof, lemma, `s receives ${message}`)).toBe(false)
  }, TIMEOUT)
})
