/**
 * What the page of health checks says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook } from "../balancer-look.ts"

const isAble = (s: any, backend: string): boolean => s.health[backend].healthy && !s.ejections.ejected.includes(backend)

/** The page of health checks. */
export const healthCheckPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose: "A balancer finds out which servers are sick, and sends them no requests.",
  idea:
    "It probes each server again and again. After several failures in a row, probes or requests, a server gets nothing for a while.",
  surprise: "If too many servers are sick, the sick get requests again, on purpose.",
  promises:
    "What is believed of a server changes after so many results in a row, and not before. With panic, no request is ever refused.",
  assumes: "Nothing. A probe may fail by chance, and succeed by chance.",
  doesNotPromise:
    "That a dead server gets nothing: it does until enough probes have failed. Nor that only healthy servers are chosen in a panic.",
  costs: "A request to each server, again and again, from each balancer.",
  good: {
    configuration: "two",
    title: "A server gets sick, and the other one serves",
    reaches: (s) => !isAble(s, "b1") && s.load.b2 === 1,
  },
  look: (s, backend) => isAble(s, backend) ? s.load[backend] > 0 ? "waits" : "free" : "undone",
  looks: { waits: "at work", undone: "believed to be sick" },
  state: {
    "is believed": (s, backend) => isAble(s, backend) ? "well" : "sick",
    "has to do": ({ load }, backend) => String(load[backend]),
  },
  words: {
    ...balancerLook.words,
    probe: ({ after, args: { backend, succeeded }, before }) =>
      isAble(before, backend) === isAble(after, backend)
        ? `The probe of ${backend} ${succeeded ? "succeeds" : "fails"}.`
        : isAble(after, backend)
        ? `${backend} passes its probe, and counts as well.`
        : `${backend} fails its probe, and counts as sick.`,
    answer: ({ args: { backend, succeeded } }) => `${backend} ${succeeded ? "has answered" : "answers with an error"}.`,
    readmit: ({ args }) => `${args["backend"]} may try again.`,
  },
  claims: {
    patient: "one result is not enough",
    prompt: "enough results are enough",
    floor: "not too many are taken out",
    forCause: "no server is taken out without a reason",
    ejectedAtOnce: "a server that fails often enough is taken out",
    onlyAble: "the sick get nothing",
    neverRefused: "no request is refused",
  },
  configurations: {
    two: { fails: "Any results, two servers" },
    three: { fails: "Any results, three servers" },
    calm: { fails: "Any results, and the balancer never panics" },
    "sick-chosen": {
      fails: "Two of three are sick, and the balancer panics",
      story: {
        id: "panic",
        title: "Two of three are sick, and get requests",
        why: "The last one alone would break down too. And if most seem sick, the probes may be wrong.",
        end: "b1 counts as sick, and gets a request.",
        helps: "This is meant so. If you do not want it, set the panic threshold to 0.",
        troubles: ["Requests go to servers that are down"],
      },
    },
    "nobody-left": {
      fails: "All are sick, and the balancer never panics",
      story: {
        id: "nobody-left",
        title: "All count as sick: every request is refused",
        why:
          "Perhaps only the network between balancer and servers was slow. But without panic, no server may be chosen.",
        end: "The request is refused, and perhaps all servers were well.",
        helps: "Let the balancer panic: below a threshold it sends requests to all.",
        troubles: ["Requests are refused although servers are up"],
      },
    },
    "sabotage-hasty": {
      story: {
        id: "hasty",
        title: "One probe fails, and a server is out",
        why: "A probe may fail by chance. If one is enough, servers come and go all the time.",
        end: "b1 counts as sick after one failure.",
        rule: "Wait for several failures in a row.",
        troubles: ["Requests are refused although servers are up"],
      },
    },
  },
  next: {
    "balance/envoy-health-check": "takes some answers at their word",
    "balance/failing-fast": "what a broken server does to a balancer",
  },
}
