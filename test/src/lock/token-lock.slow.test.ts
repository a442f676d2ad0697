import { expect, it } from "vitest"
import { assertHolds } from "../../../model-check/testing/testing.ts"
import { fencingTokens, mutualExclusion, noDeadlock } from "../../../spec/lock/index.ts"
import { type Faults, unordered } from "../../../src/index.ts"
import { tokenLock } from "../../../src/lock/index.ts"

const lockWith = (faults: Faults, loss: number, duplication: number) =>
  tokenLock({
    clients: 2,
    lease: { term: 1, lease: 2 },
    requests: 2,
    network: unordered({ loss, duplication }),
    clock: {},
    faults,
  })

it.each(
  [
    ["loss and a crash", lockWith({ crashRecovery: 1 }, 1, 0), true],
    ["duplication", lockWith({}, 0, 1), true],
    ["a pause", lockWith({ pause: 1 }, 0, 0), false],
  ] as const,
)("the token lock gives its holders different tokens under %s", async (_, lock, isExclusive) => {
  const { exclusive, ...mayHold } = mutualExclusion(lock)
  const bothHold = lock.reachable(({ phase }) => phase["c1"] === "holding" && phase["c2"] === "holding")
  const tokensDiffer = lock.always(({ state: { c1, c2 } }) =>
    c1.phase !== "holding" || c2.phase !== "holding" || c1.token !== c2.token
  )
  const { tokensIncrease } = fencingTokens(lock)
  const properties = {
    ...mayHold,
    ...isExclusive ? { exclusive } : { bothHold, tokensDiffer },
    tokensIncrease,
    noDeadlock: noDeadlock(lock),
  }
  expect(await assertHolds(lock.model(properties))).toMatchObject({ verdict: "holds" })
})
