/**
 * Rendezvous hashing: only the keys of who comes or goes move; and ways to break it.
 *
 * @module
 */
import { chosenWell, nobodyStarves } from "../../../spec/balance/fairness.ts"
import { everybodyHasKeys, highestScore, onlyItsKeysMove } from "../../../spec/balance/hashing.ts"
import { backends, hashOf, mixed, rendezvous } from "../../../src/balance/index.ts"
import { names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { balancing, weighted } from "./balancing.ts"
import { rendezvousPage } from "./rendezvous/page.ts"

const constants = { backends: atLeast(1, "backends"), keys: atLeast(1, "different keys") }

type Constants = ConstantsOf<typeof constants>

const { claiming, violating } = balancing(
  ({ backends, keys }: Constants) => ({
    balancer: rendezvous,
    backends: weighted(backends),
    keys: names("k", keys),
    inFlight: 1,
    events: ["fail", "die", "join"],
  }),
  [chosenWell, { onlyItsKeysMove, everybodyHasKeys, highestScore }],
)

const anything = claiming({}, chosenWell, { onlyItsKeysMove, everybodyHasKeys, highestScore })

const base = { backends: 3, keys: 12 }

/** The suite `rendezvous`. */
export const rendezvousSuite: Suite = suite({
  name: "balance/rendezvous",
  page: rendezvousPage,
  aliases: ["rendezvous"],
  description: "Rendezvous hashing among backends that come and go, get sick and die",
  source: "Thaler and Ravishankar, Using name-based mappings to increase hit rates (1998)",
  constants,
  configurations: [
    holds("anything-3", base, anything, 332, 3733, 9),
    holds("anything-4", { backends: 4, keys: 16 }, anything, 3230, 44861, 12),
    // In the end everybody gets requests who has a key, if each key is asked for again and again.
    holds("all-keys-asked", base, claiming({ events: [] }, { nobodyStarves }), 4, 16, 2),
    // The remainder of the hash says who serves a key: almost all keys move with each change.
    violating("sabotage-remainder", base, "onlyItsKeysMove", 1, {
      change: {
        choose: (state, { candidates, key }) => ({
          state,
          backend: candidates[hashOf(key) % candidates.length]?.name ?? null,
        }),
      },
    }),
    // The scores are those of places in the list, not of names: who is gone makes all others somebody else.
    violating("sabotage-by-place", base, "onlyItsKeysMove", 1, {
      change: {
        choose: (state, request) => {
          const places = backends(Object.fromEntries(request.candidates.map((_, place) => [`place ${place}`, 1])))
          const { backend } = rendezvous.choose(rendezvous.start(places), { ...request, candidates: places }, null)
          return { state, backend: request.candidates[Number(backend?.split(" ")[1])]?.name ?? null }
        },
      },
    }),
    // The score is that of the backend alone: one of them has all keys.
    violating("sabotage-keyless", base, "everybodyHasKeys", 0, {
      change: { choose: (state, request) => rendezvous.choose(state, { ...request, key: "k" }, null) },
    }),
    // The lowest score wins. Keys move as little as with the highest, but whoever takes that goes elsewhere.
    violating("sabotage-lowest", base, "highestScore", 0, {
      change: {
        choose: (state, { candidates, key }) => ({
          state,
          backend: candidates.map(({ name }) =>
            name
          ).toSorted((one, other) => mixed(hashOf(key) ^ hashOf(one)) - mixed(hashOf(key) ^ hashOf(other)))[0] ?? null,
        }),
      },
    }),
    // Whoever has the highest score of all members is chosen, healthy or not.
    violating("sabotage-blind", base, "onlyHealthy", 2, {
      change: {
        choose: (state, request) => {
          const all = backends(Object.fromEntries(state.members.map((name) => [name, 1])))
          return rendezvous.choose(state, { ...request, candidates: all }, null)
        },
      },
    }),
    // If the backend with the highest score is not healthy, the request is refused.
    violating("sabotage-refusing", base, "served", 2, {
      change: {
        choose: (state, request) => {
          const all = backends(Object.fromEntries(state.members.map((name) => [name, 1])))
          const { backend } = rendezvous.choose(state, { ...request, candidates: all }, null)
          return { state, backend: request.candidates.some(({ name }) => name === backend) ? backend : null }
        },
      },
    }),
  ],
})
