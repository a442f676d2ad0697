/**
 * The narration that the pages of hashing balancers share: the keys that each server owns, and those that move.
 *
 * @module
 */
import { type Balancer, hashOf } from "../../../src/balance/index.ts"
import { names } from "../../../src/index.ts"
import type { ProtocolNarration, StepDetails, Story } from "../../suite-definition/protocol-page.ts"
import { balancerStyle, chosenIn } from "./balancer-style.ts"

/** The part of a balancer that maps a key to a backend. */
type KeyRouter = Pick<Balancer<any, null>, "choose">

/** The keys to display. The models have too few keys to show what fraction moves. */
const KEYS = names("k", 24)

/** The lanes, state columns and sentences for a hashing balancer. */
export const hashingStyle = ({ choose }: KeyRouter) => {
  const ownerOf = ({ balancer, status }: any, key: string): string | null => {
    const healthy = Object.keys(status).filter((name) => status[name] === "healthy")
    if (healthy.length === 0) return null
    return choose(balancer, { key, candidates: healthy.map((name) => ({ name, weight: 1 })) }, null).backend
  }
  const moving = (verb: string) => ({ after, args: { backend }, before }: StepDetails): string => {
    const moved = KEYS.filter((key) => ownerOf(before, key) !== ownerOf(after, key))
    const own = moved.filter((key) => ownerOf(before, key) === backend || ownerOf(after, key) === backend)
    return moved.length === own.length
      ? `${backend} ${verb}. Only its ${own.length} keys move.`
      : `${backend} ${verb}. ${moved.length} keys move, not only its ${own.length}.`
  }
  return {
    ...balancerStyle,
    state: {
      keys: (s, backend) =>
        KEYS.filter((key) => ownerOf(s, key) === backend).map((key) => key.slice(1)).join(", ") || "–",
    },
    words: {
      ...balancerStyle.words,
      request: (event) => {
        const chosen = chosenIn(event)
        const { key } = event.args
        return chosen === undefined
          ? `A request for ${key} is rejected.`
          : `A request for ${key} is routed to ${chosen}.`
      },
      fail: moving("becomes unhealthy"),
      die: moving("crashes"),
      leave: moving("leaves"),
      recover: moving("recovers"),
      join: moving("joins"),
    },
    claims: {
      ...balancerStyle.claims,
      minimalDisruption: "only the keys of an added or removed server move",
      everyBackendHasKeys: "every server owns some keys",
    },
  } as const satisfies ProtocolNarration & { readonly claims: { readonly [property: string]: string } }
}

/** The index key for stories in which keys move. */
export const CACHES_ARE_EMPTY = "Cache misses after a membership change"

/** The story of modulo hashing, which motivates the other algorithms. Each page adds its own broken rule. */
export const moduloStory: Story = {
  id: "remainder",
  title: "With modulo hashing, removing one server moves most keys",
  why: "The hash modulo the number of servers selects the server. With ten servers, nine of ten keys move.",
  end: "Keys have moved that never belonged to b1, and their cache entries are now useless.",
  troubles: [CACHES_ARE_EMPTY],
  telling: hashingStyle({
    choose: (state, { candidates, key }) => ({
      state,
      backend: candidates[hashOf(key) % candidates.length]?.name ?? null,
    }),
  }),
}

/**
 * The story in which a key's server is unhealthy and no other takes over. Each page adds the cause and the broken rule.
 */
export const rejectedKeysStory = {
  id: "refused",
  title: "An unhealthy server's keys are rejected",
  end: "Two servers are healthy, but the request is rejected.",
  troubles: ["Requests are rejected despite healthy backends"],
  telling: {
    state: balancerStyle.state,
    words: { ...hashingStyle({ choose: (state) => ({ state, backend: null }) }).words, fail: balancerStyle.words.fail },
  },
} satisfies Partial<Story>
