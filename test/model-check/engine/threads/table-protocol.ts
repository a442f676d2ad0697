/**
 * A model of the concurrent hash table in `model-check/engine/threads/shared-set.ts`, with one action per access to
 * shared memory. The threads must agree on which of them inserted a state first.
 *
 * The two lanes of a fingerprint are written separately. A resize removes and reinserts all entries, so it must exclude
 * look-ups.
 *
 * @module
 */
import { type AnyModel, range, record, struct, variables } from "../../../../src/index.ts"

/** The seeded bugs. */
export type TableBug =
  | "none"
  /** A thread checks for a resize before it registers as a user of the table. */
  | "looks before it enters"
  /** An unwritten second lane is treated as a mismatch. */
  | "does not wait for the second lane"
  /** A cell is claimed without checking that it is still free. */
  | "takes a place without compare-and-swap"

/** The fingerprint of each thread. The first two are equal, and the third shares their first lane. */
const FINGERPRINTS = [[1, 1], [1, 1], [1, 2]] as const

/** Threads that insert one fingerprint each, and one that resizes the table. */
export const tableProtocol = (mistake: TableBug = "none"): AnyModel => {
  const threads = range(0, FINGERPRINTS.length - 1)
  const places = range(0, FINGERPRINTS.length - 1)
  const lane = [0, 1, 2]
  const lanes = struct({ first: lane, second: lane })
  const { action, always, deadlockFree, model, reachable } = variables({
    table: record(places, lanes),
    inside: range(0, threads.length),
    growing: [false, true],
    /** The entries that are removed during a resize. */
    out: record(places, lanes),
    grower: ["waits", "asks", "empties", "fills", "done"],
    thread: record(
      threads,
      struct({
        does: ["enters", "looks", "probes", "takes", "writes", "leaves", "done"],
        at: range(0, places.length),
        says: ["nothing", "fresh", "known"],
      }),
    ),
  })
  const isCareless = mistake === "looks before it enters"
  return model({
    name: "the table of threads that search together",
    initial: {
      table: () => ({ first: 0, second: 0 }),
      inside: 0,
      growing: false,
      out: () => ({ first: 0, second: 0 }),
      grower: "waits",
      thread: () => ({ does: isCareless ? "looks" : "enters", at: 0, says: "nothing" }),
    },
    actions: {
      enter: action({ t: threads }, (s, { t }) =>
        s.thread[t].does === "enters" && {
          inside: s.inside + 1,
          thread: { [t]: { does: isCareless ? "probes" : "looks" } },
        }),
      /** A thread that enters during a resize backs off. */
      look: action({ t: threads }, (s, { t }) =>
        s.thread[t].does === "looks" && (isCareless
          ? !s.growing && { thread: { [t]: { does: "enters" } } }
          : { thread: { [t]: { does: s.growing ? "leaves" : "probes" } } })),
      probe: action({ t: threads }, (s, { t }) => {
        const { at, does } = s.thread[t]
        if (does !== "probes" || at === places.length) return false
        const [first, second] = FINGERPRINTS[t] as readonly [number, number]
        const there = s.table[at as 0]
        if (there.first === 0) {
          return mistake === "takes a place without compare-and-swap"
            ? { thread: { [t]: { does: "takes" } } }
            : { table: { [at]: { first } }, thread: { [t]: { does: "writes" } } }
        }
        if (there.first === first && there.second === 0 && mistake !== "does not wait for the second lane") return false
        return there.first === first && there.second === second
          ? { thread: { [t]: { does: "leaves", says: "known" } } }
          : { thread: { [t]: { at: at + 1 } } }
      }),
      take: action({ t: threads }, (s, { t }) =>
        s.thread[t].does === "takes" && {
          table: { [s.thread[t].at]: { first: FINGERPRINTS[t]?.[0] } },
          thread: { [t]: { does: "writes" } },
        }),
      write: action({ t: threads }, (s, { t }) =>
        s.thread[t].does === "writes" && {
          table: { [s.thread[t].at]: { second: FINGERPRINTS[t]?.[1] } },
          thread: { [t]: { does: "leaves", says: "fresh" } },
        }),
      leave: action({ t: threads }, (s, { t }) =>
        s.thread[t].does === "leaves" && {
          inside: s.inside - 1,
          thread: { [t]: { does: s.thread[t].says === "nothing" ? "enters" : "done", at: 0 } },
        }),

      grow: action((s) => s.grower === "waits" && { grower: "asks", growing: true }),
      /** The resize waits until no thread is using the table. */
      empty: action((s) =>
        s.grower === "asks" && s.inside === 0 && {
          grower: "empties",
          out: Object.fromEntries(places.map((place) => [place, s.table[place]])),
        }
      ),
      move: action((s) =>
        s.grower === "empties" && {
          grower: "fills",
          table: Object.fromEntries(places.map((place) => [place, { first: 0, second: 0 }])),
        }
      ),
      fill: action((s) =>
        s.grower === "fills" && {
          grower: "done",
          table: Object.fromEntries(places.map((place) => [place, s.out[place]])),
          growing: false,
        }
      ),
    },
    properties: {
      /** Exactly one of two equal fingerprints is new, and so is the one that shares only their first lane. */
      once: always((s) =>
        threads.some((t) => s.thread[t].does !== "done") ||
        (s.thread[2].says === "fresh" && [0, 1].filter((t) => s.thread[t as 0].says === "fresh").length === 1)
      ),
      ends: deadlockFree((s) => s.grower === "done" && threads.every((t) => s.thread[t].does === "done")),
      growsAmongThem: reachable((s) =>
        s.grower === "done" && s.thread[0].does === "done" && s.thread[1].does !== "done"
      ),
    },
  })
}
