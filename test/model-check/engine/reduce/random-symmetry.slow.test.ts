import * as fc from "fast-check"
import { expect, it } from "vitest"
import { isRejected } from "../../../support/orbits.ts"
import {
  type Description,
  nearlySymmetricDescription,
  overMembersDescription,
  processesOf,
  symmetricDescription,
  symmetricModel,
} from "../../../support/random-symmetry.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"

const order = fc.constantFrom("bfs" as const, "bfs" as const, "dfs" as const)

it("agrees with brute force on symmetric models, with one state per orbit", async () => {
  await fc.assert(
    fc.property(symmetricDescription, order, (description, order) => {
      const rejected = isRejected(symmetricModel(description), processesOf(description), order)
      fc.pre(rejected !== undefined)
      expect(rejected).toBe(false)
    }),
    { numRuns: models(100), ...replay },
  )
}, 7_200_000)

/** Whether a name is obviously special: in an initial state, or through an unguarded effect on it alone. */
const isPlainlySpecial = ({ rules, starts }: Description): boolean =>
  starts === "special" ||
  rules.some(({ effects: [effect, ...others], guard, over }) =>
    over === "nothing" && guard.length + others.length === 0 && effect?.kind === "see" &&
    ["first", "last"].includes(effect.who)
  )

it("rejects models that single out a name, unless that makes no difference", async () => {
  let rejected = 0
  await fc.assert(
    fc.property(nearlySymmetricDescription, order, (description, order) => {
      const isOdd = isRejected(symmetricModel(description), processesOf(description), order)
      fc.pre(isOdd !== undefined)
      expect(isOdd === true || !isPlainlySpecial(description)).toBe(true)
      if (isOdd === true) rejected++
    }),
    reaching(100, { rejected: 10 }, () => ({ rejected })),
  )
}, 7_200_000)

it("rejects parameters over the members of a set exactly if they single out a name", async () => {
  await fc.assert(
    fc.property(overMembersDescription, order, (description, order) => {
      const rejected = isRejected(symmetricModel(description), processesOf(description), order)
      fc.pre(rejected !== undefined)
      expect(rejected).toBe(!["inbox", "answer"].includes(description.rules[1]?.over))
    }),
    { numRuns: models(30), ...replay },
  )
}, 7_200_000)
