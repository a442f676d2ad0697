import { expect, it } from "vitest"
import { exploreInstance } from "../../../model-check/proof/checking/small-instances.ts"
import { proofsAt, relocated, sourceOf, written } from "./modules.ts"

const PROOF = "spec/replication/failover-proof.ts"

/** The files through which the proof imports the changed ones. */
const IMPORTERS = [
  PROOF,
  "spec/replication/failover/adapter.ts",
  "src/replication/failover.ts",
  "src/replication/failover/manager.ts",
  "src/replication/failover/reconfiguration.ts",
  "src/replication/failover/server.ts",
  "src/replication/primary-backup/server.ts",
]

// A trace shows that the claim itself is false, and takes seconds. The translation alone would take a minute.
it.each([
  {
    bug: "the manager responds to a Join with a view of the empty joiner alone",
    path: "src/replication/view-change.ts",
    right: "nextView(state.view, server, [server])",
    wrong: "{ number: state.view.number + 1, members: [server], complete: [server] }",
    claim: "primaryHasState",
    steps: 2,
  },
  {
    bug: "a retry of the latest request is not a duplicate",
    path: "src/replication/sessions.ts",
    right: "?? 0) >= sequence",
    wrong: "?? 0) > sequence",
    claim: "once",
    steps: 3,
  },
])("failover's claim $claim is violated if $bug", async ({ claim, path, right, steps, wrong }) => {
  expect(sourceOf(path)).toContain(right)
  const files = [...IMPORTERS, path]
  const textOf = (file: string) => file === path ? sourceOf(file).replace(right, wrong) : sourceOf(file)
  const folder = written(Object.fromEntries(files.map((file) => [file, relocated(file, textOf(file), files)])))
  const [proof] = await proofsAt(new URL(PROOF, folder))
  const { reachability, violated } = await exploreInstance(
    proof,
    { s: 2, c: 1, watched: 1 },
    { maxStates: 2_000 },
    claim,
  )
  expect([violated, reachability.trace?.length]).toEqual([claim, steps])
})
