/**
 * A model of the level barrier in `model-check/engine/threads/level-barrier.ts`, with one action per access to shared
 * memory.
 *
 * A *piece* is a unit of work, whose expansion may produce pieces for the next level. A worker without pieces goes
 * idle, and a worker with spare pieces gives it half. The last worker to go idle ends the level while the others are
 * blocked: it decides whether there is another level, wakes them, and admits late workers.
 *
 * @module
 */
import { type AnyModel, range, record, struct, variables } from "../../../../src/index.ts"

/** The seeded bugs. */
export type BarrierBug =
  | "none"
  /** The sender decrements the idle count only after handing over the pieces. */
  | "counts too late"
  /** A worker's idle status does not include its level. */
  | "rests in any level"
  /** The idle count is reset only after all workers are woken. */
  | "wakes too early"
  /** Each woken worker reads the violation flag itself, although another may have set it in the next level. */
  | "decides alone"
  /** A worker goes idle before it publishes its violation. */
  | "tells too late"
  /** The last idle worker treats a suspended level without new pieces as the final level. */
  | "overlooks a suspension"

/** A worker's status word in shared memory. A positive value means idle in that level. */
const [BUSY, CLAIMED, FED, WAITS, AWAY] = [0, -1, -2, -3, -4]

/**
 * @param workers - the number of workers at the start.
 * @param late - the number of workers that may join at any time.
 * @param pieces - the total number of pieces.
 * @param maySuspend - whether the search may be suspended: workers then go idle although they have pieces left.
 */
export const levelProtocol = (
  { late = 0, maySuspend = false, mistake = "none", pieces, workers }: {
    readonly workers: number
    readonly late?: number
    readonly pieces: number
    readonly maySuspend?: boolean
    readonly mistake?: BarrierBug
  },
): AnyModel => {
  const all = range(0, workers + late - 1)
  const few = range(0, pieces)
  const levels = range(1, pieces + 1)
  const { action, always, deadlockFree, model, reachable } = variables({
    // In shared memory.
    word: record(all, [BUSY, CLAIMED, FED, WAITS, AWAY, ...levels]),
    /** The pieces that are given to a worker. */
    transfer: record(all, few),
    level: levels,
    resting: range(-all.length, all.length),
    members: range(1, all.length),
    /** Pieces for the next level. */
    found: few,
    isWrong: [false, true],
    isSuspending: [false, true],
    over: ["no", "violated", "explored", "suspended"],
    // Thread-local state.
    worker: record(
      all,
      struct({
        does: ["works", "rests", "counts", "sleeps", "discounts", "sends", "decides", "wakes", "tells", "nothing"],
        level: levels,
        now: few,
        next: few,
        /** The worker that it is about to feed or wake. */
        other: range(0, all.length),
        hasFoundWrong: [false, true],
      }),
    ),
    /** Ghost variables: the number of undiscovered pieces, and the first level with a violation. */
    left: few,
    wrongIn: range(0, pieces + 1),
  })
  return model({
    name: "levels of a search by several threads",
    initial: {
      word: (w) => (w < workers ? BUSY : AWAY),
      transfer: () => 0,
      level: 1,
      resting: 0,
      members: workers,
      found: 0,
      isWrong: false,
      isSuspending: false,
      over: "no",
      worker: (w) => ({
        does: w < workers ? "works" : "nothing",
        level: 1,
        now: w === 0 ? 1 : 0,
        next: 0,
        other: 0,
        hasFoundWrong: false,
      }),
      left: pieces - 1,
      wrongIn: 0,
    },
    actions: {
      expand: action({ w: all, finds: [0, 1, 2], isWrong: [false, true] }, (s, { finds, isWrong, w }) => {
        const { does, hasFoundWrong, level, next, now } = s.worker[w]
        return does === "works" && now > 0 && finds <= s.left && !(isWrong && s.wrongIn > 0) && {
          worker: { [w]: { now: now - 1, next: next + finds, hasFoundWrong: hasFoundWrong || isWrong } },
          left: s.left - finds,
          found: s.found + finds,
          ...(isWrong && { wrongIn: level }),
        }
      }),

      suspend: action(() => maySuspend && { isSuspending: true }),

      // A worker with spare pieces claims one that is idle in the same level.
      claim: action({ w: all, other: all }, (s, { other, w }) => {
        const { does, level, now } = s.worker[w]
        const rests = mistake === "rests in any level" ? s.word[other] > 0 : s.word[other] === level
        return does === "works" && now > 1 && rests && {
          word: { [other]: CLAIMED },
          worker: { [w]: { does: mistake === "counts too late" ? "sends" : "discounts", other } },
        }
      }),
      discount: action({ w: all }, (s, { w }) =>
        s.worker[w].does === "discounts" && {
          resting: s.resting - 1,
          worker: { [w]: { does: mistake === "counts too late" ? "works" : "sends" } },
        }),
      send: action({ w: all }, (s, { w }) => {
        const { does, now, other } = s.worker[w]
        const half = Math.floor(now / 2)
        return does === "sends" && {
          transfer: { [other]: half },
          word: { [other]: FED },
          worker: { [w]: { does: mistake === "counts too late" ? "discounts" : "works", now: now - half } },
        }
      }),

      // A worker without pieces publishes any violation before it goes idle.
      tell: action({ w: all }, (s, { w }) => {
        const { does, hasFoundWrong, now } = s.worker[w]
        return does === "works" && (now === 0 || s.isSuspending) && {
          ...(mistake !== "tells too late" && { isWrong: s.isWrong || hasFoundWrong }),
          worker: { [w]: { does: "rests" } },
        }
      }),
      rest: action(
        { w: all },
        (s, { w }) =>
          s.worker[w].does === "rests" && { word: { [w]: s.worker[w].level }, worker: { [w]: { does: "counts" } } },
      ),
      count: action({ w: all }, (s, { w }) =>
        s.worker[w].does === "counts" && {
          resting: s.resting + 1,
          worker: {
            [w]: {
              does: s.resting + 1 === s.members ? "decides" : mistake === "tells too late" ? "tells" : "sleeps",
            },
          },
        }),
      tellLate: action({ w: all }, (s, { w }) =>
        s.worker[w].does === "tells" && {
          isWrong: s.isWrong || s.worker[w].hasFoundWrong,
          worker: { [w]: { does: "sleeps" } },
        }),

      // The last worker to go idle decides, and then wakes each worker in turn, including itself.
      decide: action({ w: all }, (s, { w }) =>
        s.worker[w].does === "decides" && {
          over: s.isSuspending && mistake !== "overlooks a suspension"
            ? "suspended"
            : s.found === 0
            ? "explored"
            : s.isWrong
            ? "violated"
            : "no",
          found: 0,
          ...(mistake !== "wakes too early" && { resting: 0 }),
          level: s.level + 1,
          worker: { [w]: { does: "wakes", other: 0 } },
        }),
      wake: action({ w: all }, (s, { w }) => {
        const { does, level, other } = s.worker[w]
        if (does !== "wakes") return false
        if (other === all.length) {
          return { worker: { [w]: { does: "sleeps" } }, ...(mistake === "wakes too early" && { resting: 0 }) }
        }
        const isAdmitted = s.word[other] === WAITS && s.over === "no"
        return {
          worker: { [w]: { other: other + 1 } },
          ...(isAdmitted && { members: s.members + 1 }),
          ...((isAdmitted || s.word[other] === level) && { word: { [other]: BUSY } }),
        }
      }),

      // An idle worker wakes with new pieces, for the next level, or because the search is over.
      eat: action({ w: all }, (s, { w }) =>
        s.worker[w].does === "sleeps" && s.word[w] === FED && {
          word: { [w]: BUSY },
          transfer: { [w]: 0 },
          worker: { [w]: { does: "works", now: s.worker[w].now + s.transfer[w] } },
        }),
      goOn: action({ w: all }, (s, { w }) => {
        const { does, next } = s.worker[w]
        const isOver = mistake === "decides alone" ? s.isWrong || s.over === "explored" : s.over !== "no"
        return does === "sleeps" && s.word[w] === BUSY && {
          worker: { [w]: isOver ? { does: "nothing" } : { does: "works", level: s.level, now: next, next: 0 } },
        }
      }),

      // A late worker has no pieces, and waits for the end of a level or of the search.
      come: action(
        { w: all },
        (s, { w }) => s.word[w] === AWAY && { word: { [w]: WAITS }, worker: { [w]: { does: "sleeps" } } },
      ),
      leave: action(
        { w: all },
        (s, { w }) =>
          s.word[w] === WAITS && s.over !== "no" && { word: { [w]: BUSY }, worker: { [w]: { does: "nothing" } } },
      ),
    },
    properties: {
      // No worker expands a piece while one of a lower level remains.
      barrier: always((s) =>
        all.every((w) =>
          s.worker[w].now === 0 ||
          all.every((v) => s.worker[v].level >= s.worker[w].level || s.worker[v].now + s.transfer[v] === 0)
        )
      ),
      // No worker expands beyond the first level with a violation.
      together: always((s) =>
        s.wrongIn === 0 || all.every((w) => s.worker[w].now === 0 || s.worker[w].level <= s.wrongIn)
      ),
      // No piece is forgotten.
      complete: always((s) =>
        s.over !== "explored" || all.every((w) => s.worker[w].now + s.worker[w].next + s.transfer[w] === 0)
      ),
      // A checkpoint has every piece: none is in transit, and no worker is still busy.
      still: always((s) =>
        s.over !== "suspended" || all.every((w) => s.transfer[w] === 0 && s.worker[w].does !== "works")
      ),
      // Termination: the state graph is acyclic, so it suffices that all workers are done in every final state.
      ends: deadlockFree((s) => s.over !== "no" && all.every((w) => s.worker[w].does === "nothing")),
      feeds: reachable((s) => all.some((w) => s.transfer[w] > 0)),
    },
  })
}
