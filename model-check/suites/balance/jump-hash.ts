/**
 * The suite for jump hash. Only the keys of an appended, last-removed or unhealthy backend move, but removal from the
 * middle moves more.
 *
 * @module
 */
import { Schema } from "effect"
import { balancerProperties, noBackendStarves } from "../../../spec/balance/fairness.ts"
import { everyBackendHasKeys, minimalDisruption } from "../../../spec/balance/hashing.ts"
import { hashOf, jumpHash, jumpHashing } from "../../../src/balance/index.ts"
import { type AnyModel, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Row, Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { guardedActions } from "../restriction.ts"
import { holds } from "../rows.ts"
import { backendEvents, balancing, offByOne, weighted } from "./balancing.ts"
import { jumpHashPage } from "./jump-hash.page.ts"

const constants = {
  backends: atLeast(1, "backends"),
  keys: atLeast(1, "distinct keys"),
  leave: Schema.Literals(["last", "any"]).annotate({ description: "the members that may leave: the last, or any" }),
}

type Constants = ConstantsOf<typeof constants>

/** Lets only the last member leave, as the paper assumes, unless `leave` is `any`. */
const leaving = (model: AnyModel, { leave }: Constants): AnyModel =>
  leave === "any" ? model : variant(model, model.name, () => ({
    actions: guardedActions(model, { leave: ({ balancer }, { backend }) => balancer.members.at(-1) === backend }),
  }))

const { modelWith, violating } = balancing(
  ({ backends, keys }: Constants) => ({
    balancer: jumpHashing,
    backends: weighted(backends),
    keys: names("k", keys),
    inFlight: 1,
    events: ["fail", "die", "join"],
  }),
  [balancerProperties, {
    minimalDisruption,
    everyBackendHasKeys,
    noBackendStarves,
  }],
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
  description: "Jump hash, while backends join and leave at the end, become unhealthy and crash",
  source: "Lamping and Veach, A fast, minimal memory, consistent hash algorithm (2014)",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("sick-4", "Servers become unhealthy and crash", {
      constants: { ...base, backends: 4 },
      model: modelWith({ events: ["fail", "die"] }, balancerProperties, {
        minimalDisruption,
        everyBackendHasKeys,
      }),
    }),
    // Every backend that owns a key eventually receives requests, if every key is requested infinitely often.
    holds("all-keys-asked", "No faults", {
      constants: base, model: modelWith({ events: [] }, { noBackendStarves }),
    }),
    lastLeaves(
      holds("anything-3", "The last server leaves and rejoins; any becomes unhealthy or crashes", {
        constants: base, covers: ["unhealthy + removed"],
        model: modelWith({}, balancerProperties, {
          minimalDisruption,
          everyBackendHasKeys,
        }),
      }),
    ),
    // A backend leaves from the middle, so the later ones are renumbered and unrelated keys move.
    violating("from-the-middle", "The first server leaves", {
      constants: { ...base, leave: "any" }, scenario: { events: ["join"] }, violates: "minimalDisruption", steps: 1,
    }),
    lastLeaves(
      violating(
        "sabotage-remainder",
        "The hash modulo the backend count selects the bucket, so almost all keys move on each change",
        {
          constants: base, violates: "minimalDisruption", steps: 1,
          scenario: {
            change: {
              choose: (state, { candidates, key }) => ({
                state,
                backend: candidates[hashOf(key) % candidates.length]?.name ?? null,
              }),
            },
          },
        },
      ),
    ),
    lastLeaves(
      violating(
        "sabotage-healthy-only",
        "Only healthy backends are buckets, so an unhealthy one leaves from the middle",
        {
          constants: base, violates: "minimalDisruption", steps: 1,
          scenario: {
            change: {
              choose: (state, request) => ({
                state,
                backend: jumpHashing.choose(
                  { members: request.candidates.map(({ name }) => name) },
                  request,
                  null,
                ).backend,
              }),
            },
          },
        },
      ),
    ),
    lastLeaves(
      violating("sabotage-blind", "The key's bucket is selected even if it is unhealthy", {
        constants: base, violates: "onlyHealthy", steps: 2,
        scenario: {
          change: {
            choose: (state, { candidates, key }) => ({
              state,
              backend: candidates.length === 0
                ? null
                : state.members[jumpHash(BigInt(hashOf(key)), state.members.length)],
            }),
          },
        },
      }),
    ),
    lastLeaves(
      violating("sabotage-refusing", "The request is rejected if the key's bucket is unhealthy", {
        constants: base, violates: "served", steps: 2,
        scenario: {
          change: {
            choose: (state, { candidates, key }) => {
              const bucket = state.members.length === 0
                ? null
                : state.members[jumpHash(BigInt(hashOf(key)), state.members.length)]
              return {
                state,
                backend: candidates.find(({ name }) => name === bucket)?.name ?? null,
              }
            },
          },
        },
      }),
    ),
    lastLeaves(
      violating("sabotage-keyless", "All keys get the same hash", {
        constants: base, violates: "everyBackendHasKeys", steps: 0,
        scenario: { change: { choose: (state, request) => jumpHashing.choose(state, { ...request, key: "k" }, null) } },
      }),
    ),
    violating("sabotage-off-by-one", "The last backend is never considered", {
      constants: base, scenario: { events: [], change: offByOne }, violates: "noBackendStarves", steps: 4,
    }),
  ],
})
