/**
 * How threads that search together write a checkpoint, each its part, while the process may be killed at any moment: `model-check/engine/threads/checkpoint-writer.ts` writes, and
 * `checkpoint.ts` reads.
 *
 * Each thread writes its part of a level before it expands anything there, into two files in turn. So nobody rests, and the level is not over, before all parts are written. The first
 * thread names those who search with it. A part is there at once, since its file is put in the place of the one before when it is done.
 *
 * @module
 */
import { type Model, range, record, struct, variables } from "../../../../src/index.ts"

/** What can be done wrong. */
export type CheckpointMistake =
  | "none"
  /** A thread has one file. */
  | "has one file"
  /** Who comes late has nothing to write, and so writes nothing. */
  | "writes nothing when it comes late"
  /** The first thread forgets those who have joined it. */
  | "names itself alone"

/** A value for each file of a thread. */
interface Files<A> {
  readonly even: A
  readonly odd: A
}

/** What is on the disk. */
interface Disk {
  readonly part: { readonly [thread: number]: Files<number> }
  readonly named: Files<{ readonly [thread: number]: boolean }>
}

/** @param threads - the first one searches from the beginning, and the others come at any time. */
export const checkpointProtocol = (
  { levels, mistake = "none", threads }: {
    readonly threads: number
    readonly levels: number
    readonly mistake?: CheckpointMistake
  },
): Model<any> => {
  const all = range(0, threads - 1)
  const numbers = range(0, levels)
  const one = record(all, [false, true])
  const { action, always, model, reachable } = variables({
    level: numbers,
    does: record(all, ["nothing", "waits", "writes", "expands", "rests"]),
    /** Who has found states of this level: those who searched in the one before. */
    finders: one,
    // On the disk, in two files each: the number of the level, and whom the first thread has named.
    part: record(all, struct({ even: numbers, odd: numbers })),
    named: struct({ even: one, odd: one }),
  })
  const fileOf = (level: number): "even" | "odd" => mistake !== "has one file" && level % 2 === 1 ? "odd" : "even"
  /** The level from which another process would go on; 0 if it would begin anew. */
  const lastWhole = (s: Disk): number =>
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
        // Who waits is let in.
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
      survives: always((s) => lastWhole(s) >= s.level - 1),
      /** Who has found states of a level is asked for his part. */
      whole: always((s) => lastWhole(s) < s.level || all.every((w) => !s.finders[w] || s.named[fileOf(s.level)][w])),
      together: reachable((s) => lastWhole(s) === levels && all.every((w) => s.finders[w])),
    },
  })
}
