/**
 * The deciders that work on any subset of a history's results, without the general search.
 *
 * @module
 */
import { isBuiltIn } from "../../../../src/history/built-in.ts"
import type { Transitions } from "../../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../../src/history/witness.ts"
import { concatenated } from "../../../../src/model/values/lookup.ts"
import { CONSISTENCIES, type Criterion, type Threads } from "../consistency.ts"
import { byVersionsInProgramOrder, byVersionsInTime, hasVersions } from "./by-versions.ts"
import { checkCausalRegisters } from "./causal-registers.ts"
import { isCounter } from "./counters.ts"
import { anyObject, appliesTo, type FastPath, PROGRAM_ORDER, type View } from "./decider.ts"
import { checkDeliveries, isAtLeastOnceQueue } from "./deliveries.ts"
import { countOutOfBounds, isBank, wrongTotal } from "./impossible-results.ts"
import { checkLockHistory } from "./lock-linearizability.ts"
import { impossibleSession } from "./own-session.ts"
import { inRecordedTimes, keepsProgramOrder, type Listing, listingsOf, withoutTies } from "./program-order.ts"
import { checkQueueHistory, unmatchedDequeues } from "./queue-linearizability.ts"
import { checkIds, isIdGenerator } from "./repeated-ids.ts"
import { runWhile } from "./run-while.ts"
import type { ZoneVerdict } from "./zones.ts"

type Entries = Threads["threads"][number]

/** The base step limit for trying real-time order when the consistency model does not require it. */
const REAL_TIME_STEPS = 20_000

/** Whether each entry has the same interval as its predecessor in program order, as in a batch such as a queue drain. */
const followingIn = (threads: Threads["threads"]): ReadonlyArray<boolean> =>
  concatenated(
    threads.map((thread) =>
      thread.map(({ invoked, returned }, at) =>
        at > 0 && thread[at - 1].invoked === invoked && thread[at - 1].returned === returned
      )
    ),
  )

/**
 * The verdict of a check that has compared only times, unless its order breaks a tie against program order. The check is then
 * repeated with stricter times, which can only confirm the history, never refute it.
 */
export const inProgramOrder = (
  threads: Threads,
  found: ZoneVerdict | undefined,
  listings: () => ReadonlyArray<Listing>,
  check: (untied: Threads["threads"][number]) => ZoneVerdict | undefined,
): ZoneVerdict | undefined => {
  const isWitness = (verdict: ZoneVerdict | undefined): boolean =>
    verdict !== undefined && "order" in verdict && keepsProgramOrder(threads.threads, verdict.order)
  if (found === undefined || "wrong" in found || isWitness(found)) return found
  for (const listing of listings()) {
    const untied = withoutTies(threads, listing)
    const stricter = untied && check(untied)
    if (isWitness(stricter)) return stricter
  }
  return undefined
}

/**
 * Runs a check that orders operations by time alone, which suits only criteria that are checked per partition.
 *
 * @param keepsBatches - whether the check keeps a batch in order, given the entries that follow their predecessors in one.
 */
const byTimes = (
  { criterion, listings, threads }: View,
  check: (entries: Entries, follows: (entry: number) => boolean) => ZoneVerdict | undefined,
  keepsBatches = false,
): ZoneVerdict | undefined => {
  if (!criterion.byPart) return undefined
  const entries = concatenated(threads.threads)
  const following = followingIn(threads.threads)
  // Equal intervals without a duration are mere ties.
  const hasBatches = entries.some(({ invoked, returned }, entry) => following[entry] && returned > invoked)
  if (hasBatches && !keepsBatches) return undefined
  const found = check(entries, (entry) => following[entry])
  return inProgramOrder(threads, found, hasBatches ? () => [] : listings, (untied) => check(untied, () => false))
}

/** A read of a bank has the wrong total. */
export const bankTotal: FastPath = {
  levels: CONSISTENCIES,
  objects: isBank,
  can: "refute",
  skipsFew: true,
  check: ({ criterion, threads }) => wrongTotal(criterion.object, concatenated(threads.threads)),
}

/** A count is higher or lower than the updates around it allow. */
export const counterBounds: FastPath = {
  levels: CONSISTENCIES,
  objects: isCounter,
  can: "refute",
  skipsFew: true,
  check: ({ criterion, threads }) => countOutOfBounds(criterion.object, concatenated(threads.threads)),
}

/** A value is dequeued more often than it was enqueued. */
export const queueContents: FastPath = {
  levels: CONSISTENCIES.filter((level) => level !== "linearizable"),
  objects: (object) => "queued" in object,
  can: "refute",
  check: ({ criterion: { isCausal, object }, threads }) => {
    const wrong = "apply" in object ? unmatchedDequeues(object, threads.threads, !isCausal) : undefined
    return wrong && { wrong }
  },
}

/** The results of one process conflict by themselves. A user's object might not survive the repeated updates. */
export const ownSession: FastPath = {
  levels: PROGRAM_ORDER,
  objects: isBuiltIn,
  can: "refute",
  skipsFew: true,
  check: ({ criterion, mayContinue, threads }) => impossibleSession(criterion.object, threads, mayContinue),
}

/** The results name versions, which are sorted by their times. */
export const versionsInTime: FastPath = {
  levels: ["linearizable", "monotonic-reads", "read-your-writes", "convergent"],
  objects: hasVersions,
  can: "both",
  check: (view) => byTimes(view, (entries) => byVersionsInTime(view.criterion.object, entries)),
}

/** The results name versions, which are sorted in program order. */
export const versionsInProgramOrder: FastPath = {
  levels: PROGRAM_ORDER,
  objects: hasVersions,
  can: "both",
  skipsFew: true,
  check: ({ criterion: { isCausal, object }, mayContinue, threads }) =>
    byVersionsInProgramOrder(object, threads, isCausal, mayContinue),
}

/** A queue with the wrong contents, or one in which no value is enqueued twice. */
export const distinctQueue: FastPath = {
  levels: ["linearizable"],
  objects: (object) => "queued" in object,
  can: "both",
  check: (view) => {
    const { object } = view.criterion
    if (!("apply" in object)) return undefined
    return queueContents.check(view) ??
      byTimes(view, (entries, follows) => checkQueueHistory(object, entries, follows), true)
  },
}

/** An at-least-once queue in which no value is enqueued twice. */
export const deliveries: FastPath = {
  levels: ["linearizable"],
  objects: isAtLeastOnceQueue,
  can: "both",
  check: (view) => byTimes(view, checkDeliveries, true),
}

/** A generator of IDs. */
export const distinctIds: FastPath = {
  levels: ["linearizable", "sequential"],
  objects: isIdGenerator,
  can: "both",
  check: ({ threads }) => checkIds(concatenated(threads.threads)),
}

/** A lock whose owners each run their operations sequentially. */
export const lockZones: FastPath = {
  levels: ["linearizable"],
  objects: (object) => "locked" in object,
  can: "both",
  check: (view) => {
    const { object } = view.criterion
    return "apply" in object ? undefined : byTimes(view, (entries) => checkLockHistory(object, entries))
  },
}

/** Registers in which each read identifies its write. It takes a vector clock for each write. */
export const causalRegisters: FastPath = {
  levels: ["causal"],
  objects: (object) => "overwrites" in object,
  can: "both",
  check: ({ criterion: { object }, mayContinue, threads }) =>
    "apply" in object ? checkCausalRegisters(object, threads.threads, mayContinue) : undefined,
}

/** A brief search for a witness in real-time order, since most systems behave better than they guarantee. */
export const realTimeOrder: FastPath = {
  levels: PROGRAM_ORDER,
  objects: anyObject,
  can: "confirm",
  check: ({ mayContinue, threads, transitions }) => {
    const search = new WitnessSearch(transitions, inRecordedTimes(threads))
    runWhile(search, REAL_TIME_STEPS + 4 * threads.recorded.length, mayContinue)
    return search.ending === "found" ? { order: search.order } : undefined
  },
}

/** The fast paths that are cheap enough to repeat, for each of many subsets or stricter criteria. */
export const REPEATABLE: ReadonlyArray<FastPath> = [
  bankTotal,
  counterBounds,
  queueContents,
  versionsInTime,
  versionsInProgramOrder,
  distinctQueue,
  deliveries,
  distinctIds,
  lockZones,
  causalRegisters,
  realTimeOrder,
]

/** The verdict of the first of those that gives one. */
export const quickVerdict = (
  criterion: Criterion,
  transitions: Transitions,
  threads: Threads,
  mayContinue = (): boolean => true,
): ZoneVerdict | undefined => {
  const view = { criterion, threads, transitions, mayContinue, listings: () => listingsOf(threads.operations) }
  for (const path of REPEATABLE) {
    const found = appliesTo(path, criterion) ? path.check(view) : undefined
    if (found !== undefined) return found
  }
  return undefined
}
