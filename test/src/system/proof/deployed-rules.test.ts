import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { majority, multiPaxosServer } from "../../../../src/consensus/index.ts"
import { named, register } from "../../../../src/index.ts"
import { proof } from "../../../../src/system/proof/proof.ts"

it("a finite instance runs the rules that a system's model turns off under duplication", () => {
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
  expect(Effect.runSync(check(unpaced.model(2), { maxStates: 100 })).verdict).toBe("violated")
})
