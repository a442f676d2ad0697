/**
 * The text of the specification page for the dining philosophers.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

const hungryOnes = ({ hungry }: any): string => Object.keys(hungry).filter((p) => hungry[p]).join(", ") || "nobody"

/** The page for the dining philosophers. */
export const diningPhilosophersPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "The Chandy–Misra solution of the dining philosophers problem: neighbours share exclusive resources without deadlock or starvation.",
  idea:
    "Each philosopher needs the forks on both sides to eat. Eating makes them dirty, and a philosopher hands a dirty fork to its neighbour.",
  surprise: "One bit per fork, clean or dirty, prevents starvation.",
  promises: "Neighbours never eat at the same time. A hungry philosopher eventually eats.",
  assumes: "Every philosopher's steps are weakly fair. The initial wait-for graph is acyclic.",
  doesNotPromise: "If a philosopher crashes, its forks are never released.",
  good: {
    configuration: "5-philosophers",
    title: "Neighbours eat in turn",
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
  claims: {
    ExclusiveAccess: "neighbours never eat at the same time",
    NobodyStarves: "every philosopher eats infinitely often",
  },
  configurations: {
    "sabotage-clean-forks": {
      story: {
        id: "one-eats-all",
        title: "One philosopher eats forever, and the others starve",
        why: "It keeps its forks after eating, because nothing records that its neighbours have priority.",
        end: "Philosopher 2 eats infinitely often, and the others never eat.",
        rule: "After using a resource, yield it to a waiting neighbour.",
        troubles: ["Starvation"],
      },
    },
  },
  next: {
    "lock/ricart-agrawala": "mutual exclusion for a single resource",
    "tla/simple-allocator": "resources that any client can request",
  },
}
