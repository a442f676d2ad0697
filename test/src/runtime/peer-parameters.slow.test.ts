import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { majority, paxosWithValues } from "../../../src/consensus/index.ts"
import { names, unordered } from "../../../src/index.ts"
import { type RunnableSystem, serve } from "../../../src/runtime/index.ts"
import { onTcp } from "./effect-programs.ts"

const paxos = (acceptors: ReadonlyArray<string>) =>
  paxosWithValues({ value: Schema.String, proposers: 2, quorums: majority(acceptors), network: unordered() })
const [before, grown] = [paxos(names("a", 3)), paxos(names("a", 5))]

/** Starts the nodes in order, with new logs. Returns the error, if there is one. */
const started = (...nodes: ReadonlyArray<readonly [RunnableSystem, string]>) =>
  onTcp(
    grown,
    (storeOf) =>
      Effect.forEach(nodes, ([runnable, name]) => serve(runnable, { name, milliseconds: 1_000, store: storeOf(name) }))
        .pipe(Effect.match({ onFailure: String, onSuccess: () => undefined })),
  )

describe("a node with a new log", () => {
  it("does not run beside a peer with other quorums, whichever starts first", async () => {
    expect(await started([before, "a3"], [grown, "p2"]))
      .toContain("p2 cannot start, since a3 runs with quorums: any 2 of {a1, a2, a3} (here any 3 of")
    expect(await started([grown, "p2"], [before, "a3"])).toContain("a3 cannot start, since p2 runs with quorums")
  })

  it("runs beside a peer whose quorums are only written differently", async () => {
    expect(await started([before, "a3"], [paxos(["a3", "a2", "a1"]), "p2"])).toBeUndefined()
  })
})
