/**
 * A model of parallel checkpointing, in which each thread writes its own part and the process may crash at any time.
 * `model-check/engine/checkpoint/checkpoint-writer.ts` writes the parts, and `checkpoint.ts` reads them.
 *
 * Each thread writes its part of a level before it expands any state in it, alternating between two files. So a level
 * cannot end before all parts are written. The main thread's part lists the participating threads. Writing a part is
 * atomic, because the finished file is renamed into place.
 *
 * @module
 */
import { type AnyModel, range, record, struct, variables } from "../../../../src/index.ts"

/** The seeded bugs. */
export type CheckpointBug =
  | "none"
  /** A thread overwrites one file instead of alternating between two. */
  | "has one file"
  /** A newly admitted thread skips its part, because it has no states yet. */
  | "writes nothing when it comes late"
  /** The main thread does not list the workers. */
  | "names itself alone"

/** A value for each file of a thread. */
interface Files<A> {
  readonly even: A
  readonly odd: A
}

/** The durable state. */
interface Disk {
  readonly part: { readonly [thread: number]: Files<number> }
  readonly named: Files<{ readonly [thread: number]: boolean }>
}

/** @param threads - the first searches from the start, and the others join at any time. */
export const checkpointProtocol = (
  { levels, mistake = "none", threads }: {
    readonly threads: number
    readonly levels: number
    readonly mistake?: CheckpointBug
  },
): AnyModel => {
  const all = range(0, threads - 1)
  const numbers = range(0, levels)
  const one = record(all, [false, true])
  const { action, always, model, reachable } = variables({
    level: numbers,
    does: record(all, ["nothing", "waits", "writes", "expands", "rests"]),
    /** The threads that found states of this level, by searching in the previous one. */
    finders: one,
    // On disk, in two files each: the level number, and the threads that the main thread has listed.
    part: record(all, struct({ even: numbers, odd: numbers })),
    named: struct({ even: one, odd: one }),
  })
  const fileOf = (level: number): "even" | "odd" => mistake !== "has one file" && level % 2 === 1 ? "odd" : "even"
  /** The level from which a new process would resume; 0 if it would start over. */
  const lastComplete = (s: Disk): number =>
    Math.max(
      0,
      ...(["even", "odd"] as const).map((file) => {
        const level = s.part[0]?.[file]
        return all.every((w) => s.named[file][w] !== true || s.part[w]?.[file] === level) ? level ?? 0 : 0
      }),
    )
  return model({
    name: "checkpoints of a search by several threads",
    initial: {
      level: 1,
      does: (w) => (w === 0 ? "writes" : "nothing"),
      finders: (w) => w === 0,
      part: () => ({ even: 0, odd: 0 }),
      named: { even: () => false, odd: () => false },
    },
    actions: {
      come: action({ w: all }, (s, { w }) => s.does[w] === "nothing" && { does: { [w]: "waits" } }),
      write: action({ w: all }, (s, { w }) => {
        const searches = (v: number) =>
          v === 0 || (mistake !== "names itself alone" && !["nothing", "waits"].includes(s.does[v]))
        return s.does[w] === "writes" && {
          does: { [w]: "expands" },
          part: { [w]: { [fileOf(s.level)]: s.level } },
          ...(w === 0 && { named: { [fileOf(s.level)]: Object.fromEntries(all.map((v) => [v, searches(v)])) } }),
        }
      }),
      rest: action({ w: all }, (s, { w }) => {
        if (s.does[w] !== "expands") return false
        const isLast = all.every((v) => v === w || ["nothing", "waits", "rests"].includes(s.does[v]))
        if (!isLast) return { does: { [w]: "rests" } }
        // Waiting threads are admitted.
        return s.level < levels && {
          level: s.level + 1,
          does: Object.fromEntries(
            all.filter((v) => s.does[v] !== "nothing").map((v) => [
              v,
              s.does[v] === "waits" && mistake === "writes nothing when it comes late" ? "expands" : "writes",
            ]),
          ),
          finders: Object.fromEntries(all.map((v) => [v, v === w || s.does[v] === "rests"])),
        }
      }),
    },
    properties: {
      /** Whenever the process is killed, no more than one level is lost. */
      survives: always((s) => lastComplete(s) >= s.level - 1),
      /** A complete checkpoint includes every thread that found states of its level. */
      whole: always((s) => lastComplete(s) < s.level || all.every((w) => !s.finders[w] || s.named[fileOf(s.level)][w])),
      together: reachable((s) => lastComplete(s) === levels && all.every((w) => s.finders[w])),
    },
  })
}
