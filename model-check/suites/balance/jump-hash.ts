/**
 * Jump hash: only the keys of who comes last, goes last or gets sick move; and what happens where somebody goes from the middle.
 *
 * @module
 */
import { Schema } from "effect"
import { chosenWell, nobodyStarves } from "../../../spec/balance/fairness.ts"
import { everybodyHasKeys, onlyItsKeysMove } from "../../../spec/balance/hashing.ts"
import { type LoadBalancingVariables } from "../../../spec/balance/load-balancing.ts"
import { hashOf, jumpHash, jumpHashing } from "../../../src/balance/index.ts"
import { type Model, names, type State, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Row, type Suite, suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { balancing, weighted } from "./balancing.ts"
import { jumpHashPage } from "./jump-hash/page.ts"

const constants = {
  backends: atLeast(1, "backends"),
  keys: atLeast(1, "different keys"),
  leave: Schema.Literals(["last", "any"]).annotate({ description: "who may leave: the last member, or any" }),
}

type Constants = ConstantsOf<typeof constants>

/** Whoever leaves is the last, as the paper assumes it; unless anybody may. */
const leaving = (model: Model<any>, { leave }: Constants): Model<any> =>
  leave === "any" ? model : variant(model, model.name, () => ({
    actions: Object.fromEntries(
      Object.entries(model.actions).filter(([name]) => name === "leave").map(([name, leave]) => [
        name,
        {
          ...leave,
          run: (s: State<LoadBalancingVariables>, args: { readonly backend: string }) =>
            s.balancer.members.at(-1) === args.backend && leave.run(s, args),
        },
      ]),
    ),
  }))

const { claiming, violating } = balancing(
  ({ backends, keys }: Constants) => ({
    balancer: jumpHashing,
    backends: weighted(backends),
    keys: names("k", keys),
    inFlight: 1,
    events: ["fail", "die", "join"],
  }),
  [chosenWell, { onlyItsKeysMove, everybodyHasKeys }],
)

const lastLeaves = ({ model, ...row }: Row<Constants>): Row<Constants> => ({
  ...row,
  model: (constants) => leaving(model(constants), constants),
})

const base = { backends: 3, keys: 16, leave: "last" } as const

/** The suite `jump-hash`. */
export const jumpHashSuite: Suite = suite({
  name: "balance/jump-hash",
  page: jumpHashPage,
  aliases: ["jump-hash"],
  description: "Jump hash among backends that come last and go last, get sick and die",
  source: "Lamping and Veach, A fast, minimal memory, consistent hash algorithm (2014)",
  constants,
  configurations: [
    holds(
      "sick-4",
      { ...base, backends: 4 },
      claiming({ events: ["fail", "die"] }, chosenWell, { onlyItsKeysMove, everybodyHasKeys }),
      81,
      853,
      6,
    ),
    // In the end everybody gets requests who has a key, if each key is asked for again and again.
    holds("all-keys-asked", base, claiming({ events: [] }, { nobodyStarves }), 4, 20, 2),
    lastLeaves(
      holds("anything-3", base, claiming({}, chosenWell, { onlyItsKeysMove, everybodyHasKeys }), 332, 3615, 11),
    ),
    // A backend leaves from the middle: those behind it move up, and take keys with them that have nothing to do with it.
    violating("from-the-middle", { ...base, leave: "any" }, "onlyItsKeysMove", 1, { events: ["join"] }),
    // The remainder of the hash is the bucket: almost all keys move with each change.
    lastLeaves(violating("sabotage-remainder", base, "onlyItsKeysMove", 1, {
      change: {
        choose: (state, { candidates, key }) => ({
          state,
          backend: candidates[hashOf(key) % candidates.length]?.name ?? null,
        }),
      },
    })),
    // Only the healthy are buckets: who is sick leaves from the middle.
    lastLeaves(violating("sabotage-healthy-only", base, "onlyItsKeysMove", 1, {
      change: {
        choose: (state, request) => ({
          state,
          backend: jumpHashing.choose({ members: request.candidates.map(({ name }) => name) }, request, null).backend,
        }),
      },
    })),
    // The bucket is chosen whoever it is, healthy or not.
    lastLeaves(violating("sabotage-blind", base, "onlyHealthy", 2, {
      change: {
        choose: (state, { candidates, key }) => ({
          state,
          backend: candidates.length === 0
            ? null
            : state.members[jumpHash(BigInt(hashOf(key)), state.members.length)] as string,
        }),
      },
    })),
    // Where the bucket is sick, the request is refused.
    lastLeaves(violating("sabotage-refusing", base, "served", 2, {
      change: {
        choose: (state, { candidates, key }) => {
          const bucket = state.members.length === 0
            ? null
            : state.members[jumpHash(BigInt(hashOf(key)), state.members.length)]
          return { state, backend: candidates.find(({ name }) => name === bucket)?.name ?? null }
        },
      },
    })),
    // Each key is hashed as if it were the same.
    lastLeaves(violating("sabotage-keyless", base, "everybodyHasKeys", 0, {
      change: { choose: (state, request) => jumpHashing.choose(state, { ...request, key: "k" }, null) },
    })),
  ],
})
