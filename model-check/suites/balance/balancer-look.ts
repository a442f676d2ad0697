/**
 * How the pages of load balancers tell a trace: each server has a lane, and each request goes to one of them.
 *
 * @module
 */
import type { ToldProtocol } from "../../suite-definition/protocol-page.ts"

/** The server to which a request goes in a step, if one does. */
export const chosenIn = ({ after, before }: { readonly after: any; readonly before: any }): string | undefined =>
  Object.keys(after.load).find((backend) => after.load[backend] > before.load[backend])

/** How many requests each server has had since the counting began. */
export const hasHad = ({ served }: any, backend: string): string => String(served[backend] ?? "–")

/** How a load balancer is told, whatever its algorithm. */
export const balancerLook = {
  parties: {
    names: ({ load }) => Object.keys(load),
    concerned: (happening) => [happening.args["backend"] ?? chosenIn(happening)].flatMap((backend) => backend ?? []),
  },
  look: ({ load, status }, backend) =>
    status?.[backend] === "absent"
      ? "down"
      : status?.[backend] === "unhealthy"
      ? "undone"
      : load[backend] > 0
      ? "waits"
      : "free",
  looks: { waits: "at work", undone: "sick" },
  state: { "has to do": ({ load }, backend) => String(load[backend]) },
  words: {
    start: "The servers are ready.",
    request: (happening) => {
      const chosen = chosenIn(happening)
      return chosen === undefined ? "A request comes, and is refused." : `A request comes, and goes to ${chosen}.`
    },
    release: ({ args }) => `${args["backend"]} has answered.`,
    leave: ({ args }) => `${args["backend"]} is taken out.`,
    join: ({ args }) => `${args["backend"]} comes back.`,
    fail: ({ args }) => `${args["backend"]} gets sick.`,
    recover: ({ args }) => `${args["backend"]} is well again.`,
    die: ({ args }) => `${args["backend"]} dies.`,
    begin: "We count from here.",
  },
  claims: {
    onlyHealthy: "the sick get nothing",
    served: "each request is served",
    nobodyStarves: "each gets requests again and again",
    evenly: "no one gets more than one request more than another",
    proportionally: "each is near its share",
    asLikelyAsWeighted: "each is as likely as it should be",
    accounted: "the balancer knows what each has to do",
    leastLoaded: "the server with least to do is chosen",
  },
} as const satisfies ToldProtocol & {
  readonly claims: { readonly [property: string]: string }
  readonly looks: { readonly [look: string]: string }
}
