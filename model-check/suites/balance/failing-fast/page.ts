/**
 * What the page of the server that fails fast says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook, chosenIn } from "../balancer-look.ts"

/** The broken server is the last one. */
const brokenOf = ({ load }: any): string => Object.keys(load).at(-1) ?? ""

/** The page of the server that fails fast. */
export const failingFastPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose:
    "One of several servers is broken, and answers each request at once, with an error. Which server gets the requests?",
  idea:
    "A balancer that looks for the server with least to do takes the broken one for the best: it never has anything to do.",
  surprise: "A broken server answers at once, looks idle, and so gets every request.",
  promises: "If a server is taken out after two failures in a row, no more than two requests in a row fail.",
  assumes: "The sender of a request sees whether it fails.",
  doesNotPromise: "Anything to a balancer that only counts what servers have to do: all its requests may fail.",
  good: {
    configuration: "ejected",
    title: "b3 fails twice, and gets nothing more",
    reaches: (s) => s.ejections.ejected.length === 1 && s.load.b1 === 1,
  },
  parties: {
    names: balancerLook.parties.names,
    concerned: (happening) =>
      happening.after === happening.before
        ? []
        : [happening.args["backend"] ?? chosenIn(happening) ?? brokenOf(happening.after)],
  },
  look: (s, backend) => s.ejections.ejected.includes(backend) ? "undone" : s.load[backend] > 0 ? "waits" : "free",
  looks: { waits: "at work", undone: "taken out" },
  state: {
    "has to do": ({ load }, backend) => String(load[backend]),
    "failed in a row": (s, backend) => backend === brokenOf(s) ? String(s.failed) : "–",
  },
  words: {
    start: ({ after }) => `${brokenOf(after)} is broken, and answers at once.`,
    request: (happening) => {
      const [chosen, broken] = [chosenIn(happening), brokenOf(happening.after)]
      return chosen === undefined
        ? `${broken} gets a request, and fails at once.`
        : `${chosen} gets a request, and works.`
    },
    release: balancerLook.words.release,
  },
  claims: { fewFail: "only few requests in a row fail" },
  configurations: {
    "round-robin": { fails: "The servers take turns" },
    ejected: { fails: "A server that fails twice in a row is taken out" },
    "black-hole": {
      fails: "The server with least to do is chosen",
      story: {
        id: "black-hole",
        title: "The broken server gets every request",
        why: "It fails at once, and so it never has anything to do. The balancer takes that for speed.",
        end: "Six requests have failed, and two good servers have nothing to do.",
        helps:
          "Take out a server that fails several times in a row, or let the servers take [turns](balance/round-robin).",
        troubles: ["One server gets all the requests", "Requests go to servers that are down"],
      },
    },
    "ejected-late": {
      fails: "A server that fails three times in a row is taken out",
      story: {
        id: "taken-out-late",
        title: "It is taken out, but three have failed",
        why: "The balancer waits for three failures in a row. Until then the broken server gets everything.",
        end: "b3 is out, and three requests have failed.",
        helps: "Fewer failures may be enough. But then chance takes good servers out, too.",
      },
    },
  },
  next: {
    "balance/health-check": "finds out which servers are sick",
    "balance/least-connections": "the balancer that is deceived here",
  },
}
