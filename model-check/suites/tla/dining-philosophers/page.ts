/**
 * What the page of the dining philosophers says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const hungryOnes = ({ hungry }: any): string => Object.keys(hungry).filter((p) => hungry[p]).join(", ") || "nobody"

/** The page of the dining philosophers. */
export const diningPhilosophersPage: ProtocolPage = {
  group: "specifications",
  purpose: "Neighbours share things that only one can use at a time, and nobody starves.",
  idea:
    "There is a fork between each two philosophers, and each needs both to eat. A philosopher that has eaten has dirty forks. It hands them on when a neighbour wants them.",
  surprise: "Everybody eats in the end, if forks get dirty.",
  promises: "Neighbours never eat at the same time. A hungry philosopher eats in the end.",
  assumes:
    "A philosopher that can go on does so at some time. At first, philosophers do not wait for each other in a circle.",
  doesNotPromise: "Anything if a philosopher dies: its forks lie there for ever.",
  good: {
    configuration: "5-philosophers",
    title: "Neighbours eat one after the other",
    reaches: ({ pc }) => pc[3] === "Eat",
  },
  state: {
    forks: ({ forks }) =>
      Object.keys(forks).map((fork) => `${fork} with ${forks[fork].holder}${forks[fork].clean ? "" : " (dirty)"}`).join(
        ", ",
      ),
    hungry: hungryOnes,
  },
  words: {
    start: "All are hungry. All forks are dirty.",
    Loop: ({ after, args: { p }, before }) => {
      if (after.pc[p] === "Eat") return `Philosopher ${p} has two clean forks, and eats.`
      const fork = Object.keys(after.forks).find((fork) => after.forks[fork].holder !== before.forks[fork].holder)
      const given = fork === undefined ? undefined : after.forks[fork].holder
      if (after.pc[p] === "Think") {
        return `Philosopher ${p} ${given === undefined ? "" : `hands a fork to ${given}, and `}thinks.`
      }
      return given === undefined ? `Philosopher ${p} waits.` : `Philosopher ${p} hands a clean fork to ${given}.`
    },
    Eat: ({ after, args: { p } }) =>
      `Philosopher ${p} has eaten${after.forks[p].clean ? ", and keeps its forks" : ". Its forks are dirty"}.`,
    Think: ({ args: { p } }) => `Philosopher ${p} is hungry again.`,
  },
  claims: { ExclusiveAccess: "neighbours never eat at once", NobodyStarves: "everybody eats again and again" },
  configurations: {
    "5-philosophers": { fails: "Five philosophers, who are hungry again and again" },
    "sabotage-clean-forks": {
      fails: "Forks stay clean, so no philosopher hands them on",
      story: {
        id: "one-eats-all",
        title: "One eats again and again, the others starve",
        why: "It keeps its forks when it has eaten. Nothing tells it that it is the turn of its neighbours.",
        end: "Philosopher 2 eats for ever. The others never do.",
        rule: "When you have used a thing, hand it on to a neighbour that waits for it.",
        troubles: ["Somebody is never served: starvation"],
      },
    },
  },
  next: {
    "lock/ricart-agrawala": "one thing for all, and no forks",
    "tla/simple-allocator": "things that anybody may want",
  },
}
