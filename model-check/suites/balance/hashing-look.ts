/**
 * How the pages of balancers that hash tell a trace: what matters is which keys each server has, and which of them move.
 *
 * @module
 */
import { type Balancer, hashOf } from "../../../src/balance/index.ts"
import { names } from "../../../src/index.ts"
import type { Happening, Story, ToldProtocol } from "../../suite-definition/protocol-page.ts"
import { balancerLook, chosenIn } from "./balancer-look.ts"

/** Who chooses in a trace. */
type Choosing = Pick<Balancer<any, null>, "choose">

/** The keys that are shown: more than there are in a model, for few of them say little of how many move. */
const KEYS = names("k", 24)

/** How a balancer that hashes is told. */
export const hashingLook = ({ choose }: Choosing) => {
  const homeOf = ({ balancer, status }: any, key: string): string | null => {
    const healthy = Object.keys(status).filter((name) => status[name] === "healthy")
    if (healthy.length === 0) return null
    return choose(balancer, { key, candidates: healthy.map((name) => ({ name, weight: 1 })) }, null).backend
  }
  const moving = (what: string) => ({ after, args: { backend }, before }: Happening): string => {
    const moved = KEYS.filter((key) => homeOf(before, key) !== homeOf(after, key))
    const own = moved.filter((key) => homeOf(before, key) === backend || homeOf(after, key) === backend)
    return moved.length === own.length
      ? `${backend} ${what}. Only its ${own.length} keys move.`
      : `${backend} ${what}. ${moved.length} keys move, not only its ${own.length}.`
  }
  return {
    ...balancerLook,
    state: {
      "has the keys": (s, backend) =>
        KEYS.filter((key) => homeOf(s, key) === backend).map((key) => key.slice(1)).join(", ") || "–",
    },
    words: {
      ...balancerLook.words,
      request: (happening) => {
        const chosen = chosenIn(happening)
        const { key } = happening.args
        return chosen === undefined
          ? `A request for ${key} comes, and is refused.`
          : `A request for ${key} comes, and goes to ${chosen}.`
      },
      fail: moving("gets sick"),
      die: moving("dies"),
      leave: moving("leaves"),
      recover: moving("is well again"),
      join: moving("comes"),
    },
    claims: {
      ...balancerLook.claims,
      onlyItsKeysMove: "only the keys of a server that comes or goes move",
      everybodyHasKeys: "each has some of the keys",
    },
  } as const satisfies ToldProtocol & { readonly claims: { readonly [property: string]: string } }
}

/** The trouble of all balancers whose keys move. */
export const CACHES_ARE_EMPTY = "A server leaves, and caches are empty"

/** What everybody does first, and why there are other ways: without the rule that is missing. */
export const remainderStory: Story = {
  id: "remainder",
  title: "One server leaves, and most keys move",
  why: "The hash modulo the number of servers names the server. With ten servers, nine of ten keys move.",
  end: "Keys have moved that b1 never had: their caches are of no use.",
  troubles: [CACHES_ARE_EMPTY],
  telling: hashingLook({
    choose: (state, { candidates, key }) => ({
      state,
      backend: candidates[hashOf(key) % candidates.length]?.name ?? null,
    }),
  }),
}

/** Where the server of a key is sick, and nobody takes its place: without the reason, and the rule that is missing. */
export const refusedStory = {
  id: "refused",
  title: "A server is sick: its keys are refused",
  end: "Two servers are well, and the request is refused.",
  troubles: ["Requests are refused although servers are up"],
  telling: {
    state: balancerLook.state,
    words: { ...hashingLook({ choose: (state) => ({ state, backend: null }) }).words, fail: balancerLook.words.fail },
  },
} satisfies Partial<Story>
