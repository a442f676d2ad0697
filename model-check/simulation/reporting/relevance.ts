/**
 * Estimates which steps of a long schedule explain its violation. Shrinking has left only the faults that matter, so the
 * step that went wrong is usually near one: a node contradicts what it did before a crash, or changes its disk because
 * of a message that a fault has let through.
 *
 * @module
 */
import { receiverOf } from "../base/actor.ts"
import type { TracedStep } from "./trace.ts"

/** A summary omits the steps of the lowest rank first. */
export const RANK = {
  idle: 0,
  ordinary: 1,
  /** It writes to a disk, or carries a value that the violation quotes. */
  significant: 2,
  /** A message is lost or late, or a client's call succeeds. */
  notable: 3,
  /** It is a node's first write for a type of message since a fault. */
  consequence: 4,
  /** A partition, a restart, a note of the scenario, or a late message on which its receiver acts. */
  landmark: 5,
  /**
   * A crash; what a node did just before and after one of the last crashes; a result that the violation
   * quotes; or a message that makes a node adopt or announce such a value.
   */
  decisive: 6,
} as const

/** Earlier crashes than these have often survived shrinking only because they affect the timing of later faults. */
const LAST_CRASHES = 3

/** Whether a step is a timer or task. */
export const isTimer = ({ choice }: TracedStep): boolean =>
  choice.event?.kind === "timer" || choice.event?.kind === "task"

/** The name of the node or process whose code a step runs. */
const runnerOf = ({ choice: { action, event } }: TracedStep): string | undefined => {
  if (action !== "run" || ![undefined, "late", "duplicate"].includes(event.fate)) return undefined
  // An empty reply usually ends a one-way message, and its receiver does nothing.
  if (event.kind === "reply" && event.message.label() === "done") return undefined
  return receiverOf(event).name
}

const isLandmark = ({ choice, role }: TracedStep): boolean =>
  role !== "step" && choice.event?.message === undefined && choice.action !== "result"

/** Whether a step carries one of the values that the violation quotes. */
type Quotation = (step: TracedStep) => boolean

/** Raises the rank of the step at an index, if there is one. */
type Raise = (index: number, rank: number) => void

const ownRank = (step: TracedStep, isQuoted: boolean): number => {
  const { choice: { action, event }, hasWritten, role } = step
  if (isLandmark(step)) return action === "crash" || (role === "note" && isQuoted) ? RANK.decisive : RANK.landmark
  if (role === "fault") return hasWritten ? RANK.landmark : RANK.notable
  if (action === "result") return isQuoted ? RANK.notable : RANK.significant
  if (hasWritten) return RANK.significant
  if (isTimer(step) || event?.fate === "partitioned") return RANK.idle
  return isQuoted ? RANK.significant : RANK.ordinary
}

/** The index of the message on which a node acted by sending a request, broadcasting or returning a result; or -1. */
const causeOf = (steps: ReadonlyArray<TracedStep>, index: number): number => {
  const { action, event } = steps[index].choice
  if (event?.kind !== "request" && action !== "result" && action !== "partition") return -1
  let cause = event === undefined ? index : event.scheduledAt!
  // The lines without an event belong to the step before them.
  while (cause > 0 && steps[cause].choice.event === undefined && steps[cause - 1].time === steps[cause].time) cause--
  return steps[cause]?.choice.event?.message !== undefined && runnerOf(steps[cause]) !== undefined ? cause : -1
}

/** A value goes wrong where a node first adopts, announces or returns it, and a late message where a node acts on it. */
const raiseCauses = (steps: ReadonlyArray<TracedStep>, quotations: ReadonlyArray<Quotation>, raise: Raise): void => {
  for (const quotes of quotations) {
    const places = new Set<string | undefined>()
    for (const [index, step] of steps.entries()) {
      if (!quotes(step) || isLandmark(step) || places.has(step.place)) continue
      places.add(step.place)
      const cause = causeOf(steps, index)
      if (cause < 0 || quotes(steps[cause])) continue
      raise(cause, RANK.decisive)
      // If that message has completed a quorum, the one before it may be the one that should not count.
      const isSimilar = (other: TracedStep): boolean =>
        other.place === steps[cause].place && runnerOf(other) === runnerOf(steps[cause])
      raise(steps.slice(0, cause).findLastIndex(isSimilar), RANK.landmark)
    }
    const isResult = (step: TracedStep): boolean => step.choice.action === "result" && quotes(step)
    raise(steps.findIndex(isResult), RANK.decisive)
    raise(steps.findLastIndex(isResult), RANK.decisive)
  }
  for (const [index, { choice: { event } }] of steps.entries()) {
    const cause = causeOf(steps, index)
    if (steps[cause]?.role !== "fault") continue
    const { actor, kind } = steps[cause].choice.event!
    // A mere response is usually a rejection.
    if (kind !== "request" || event?.message?.remote.name !== actor.name) raise(cause, RANK.landmark)
  }
}

const raiseWritesAfterFaults = (steps: ReadonlyArray<TracedStep>, raise: Raise): void => {
  /** The writes since the last fault, by node and type. There are none before the first. */
  let seen: Set<string> | undefined
  for (const [index, step] of steps.entries()) {
    if (step.role === "fault" && isLandmark(step)) seen = new Set()
    if (!step.hasWritten) continue
    const message = step.choice.event?.message
    const key = `${runnerOf(step)} ${step.place} ${message?.label()}`
    if (message !== undefined && seen?.has(key) === false) raise(index, RANK.consequence)
    seen?.add(key)
  }
}

const raiseAroundCrashes = (steps: ReadonlyArray<TracedStep>, raise: Raise): void => {
  const crashes = [...steps.keys()].filter((index) => steps[index].choice.action === "crash")
  const raiseWithResponse = (index: number, rank: number): void => {
    if (index < 0) return
    const { actor } = steps[index].choice
    raise(index, rank)
    const response = steps.findIndex(({ choice: { event } }) =>
      event?.scheduledAt === index &&
      (event.kind === "reply" ? event.actor : event.message?.remote)?.name === actor!.name
    )
    if (response >= 0 && runnerOf(steps[response]) !== undefined) raise(response, rank)
  }
  for (const crash of crashes) {
    const { name } = steps[crash].choice.actor!
    const rank = crashes.slice(-LAST_CRASHES).includes(crash) ? RANK.decisive : RANK.consequence
    const isOwn = (step: TracedStep): boolean => runnerOf(step) === name && (step.hasWritten || !isTimer(step))
    raiseWithResponse(steps.findLastIndex((step, at) => at < crash && isOwn(step)), rank)
    raiseWithResponse(steps.findIndex((step, at) => at > crash && isOwn(step) && step.hasWritten), rank)
    raise(steps.findLastIndex((step, at) => at < crash && isOwn(step) && step.hasWritten), rank - 1)
    raise(steps.findIndex((step, at) => at > crash && isOwn(step)), RANK.consequence)
  }
}

/** The rank of each step. */
export const ranksOf = (steps: ReadonlyArray<TracedStep>, quotations: ReadonlyArray<Quotation>): Array<number> => {
  const ranks = steps.map((step) => ownRank(step, quotations.some((quotes) => quotes(step))))
  const raise: Raise = (index, rank) => void (index >= 0 && (ranks[index] = Math.max(ranks[index], rank)))
  raiseCauses(steps, quotations, raise)
  raiseWritesAfterFaults(steps, raise)
  raiseAroundCrashes(steps, raise)
  return ranks
}
