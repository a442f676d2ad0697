import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { exploreInstance } from "../../../../model-check/proof/checking/small-instances.ts"
import { majority, multiPaxosServer } from "../../../../src/consensus/index.ts"
import { named, register } from "../../../../src/index.ts"
import { proof } from "../../../../src/system/proof/proof.ts"

/** Its claim is true only without `pacedRetransmission`, which a system's model turns off under duplication. */
const unpaced = proof({ name: "unpaced", module: import.meta.url }, (any) => {
  const servers = any.names("s")
  const [quorums, object] = [majority(servers), register(0)]
  const { always } = any.system({
    processes: servers.map((self) => named(self, multiPaxosServer({ self, quorums, object }))),
  })
  return {
    unmarked: always("No heartbeat has a mark.", (s) => s.sent("Heartbeat").every(({ mark }) => mark === undefined)),
  }
})

const LIMITS = { maxStates: 100 }

it("the prover's finite instances run every rule of a deployment", async () => {
  expect(await exploreInstance(unpaced, 2, LIMITS)).toMatchObject({ violated: "unmarked" })
})

it("a proof's public model runs them too", () => {
  expect(Effect.runSync(check(unpaced.model(2), LIMITS)).verdict).toBe("violated")
})
