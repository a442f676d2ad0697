/**
 * Estimates which steps of a long schedule explain its violation. Shrinking has left only the faults that matter, so the
 * step that went wrong is usually near one: a node contradicts what it did before a crash, or changes its disk because
 * of a message that a fault has let through.
 *
 * @module
 */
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
  /** A partition, a restart, or a note of the scenario. */
  landmark: 5,
  /** A crash, and what its node did last before it and first after it; or a result that the violation quotes. */
  decisive: 6,
} as const

/** Whether a step is a timer or task. */
export const isTimer = ({ choice }: TracedStep): boolean =>
  choice.event?.kind === "timer" || choice.event?.kind === "task"

/** The name of the node or process whose code a step runs. */
const runnerOf = ({ choice: { action, event } }: TracedStep): string | undefined => {
  if (action !== "run" || ![undefined, "late", "duplicate"].includes(event.fate)) return undefined
  // An empty reply usually ends a one-way message, and its receiver does nothing.
  if (event.kind === "reply" && event.message!.label() === "done") return undefined
  return (event.kind === "request" ? event.message!.remote : event.actor).name
}

const isLandmark = ({ choice, role }: TracedStep): boolean =>
  role !== "step" && choice.event?.message === undefined && choice.action !== "result"

/**
 * The rank of each step.
 *
 * @param quotations - for each value that the violation quotes, whether a step carries it.
 */
export const ranksOf = (
  steps: ReadonlyArray<TracedStep>,
  quotations: ReadonlyArray<(step: TracedStep) => boolean>,
): Array<number> => {
  const isQuoted = (step: TracedStep): boolean => quotations.some((quotes) => quotes(step))
  const ranks = steps.map((step): number => {
    if (isLandmark(step)) {
      return step.choice.action === "crash" || (step.role === "note" && isQuoted(step))
        ? RANK.decisive
        : RANK.landmark
    }
    if (step.role === "fault") return step.hasWritten ? RANK.landmark : RANK.notable
    if (step.choice.action === "result") return isQuoted(step) ? RANK.notable : RANK.significant
    if (step.hasWritten) return RANK.significant
    if (isTimer(step) || step.choice.event?.fate === "partitioned") return RANK.idle
    return isQuoted(step) ? RANK.significant : RANK.ordinary
  })
  const raise = (index: number, rank: number): void =>
    void (index >= 0 && (ranks[index] = Math.max(ranks[index], rank)))
  const raiseWithResponse = (index: number): void => {
    if (index < 0) return
    const { actor } = steps[index].choice
    raise(index, RANK.decisive)
    const response = steps.findIndex(({ choice: { event } }) =>
      event?.scheduledAt === index &&
      (event.kind === "reply" ? event.actor : event.message?.remote)?.name === actor!.name
    )
    if (response >= 0 && runnerOf(steps[response]) !== undefined) raise(response, RANK.decisive)
  }

  for (const quotes of quotations) {
    const isResult = (step: TracedStep): boolean => step.choice.action === "result" && quotes(step)
    raise(steps.findIndex(isResult), RANK.decisive)
    raise(steps.findLastIndex(isResult), RANK.decisive)
  }

  /** The writes since the last fault, by node and type. There are none before the first. */
  let seen: Set<string> | undefined
  for (const [index, step] of steps.entries()) {
    const { action, actor, event } = step.choice
    if (step.role === "fault" && isLandmark(step)) seen = new Set()
    const key = `${runnerOf(step)} ${step.place} ${event?.message?.label()}`
    if (step.hasWritten && event?.message !== undefined && seen?.has(key) === false) raise(index, RANK.consequence)
    if (step.hasWritten) seen?.add(key)
    if (action !== "crash") continue
    const isOwn = (other: TracedStep): boolean =>
      runnerOf(other) === actor.name && (other.hasWritten || !isTimer(other))
    raiseWithResponse(steps.findLastIndex((other, at) => at < index && isOwn(other)))
    raiseWithResponse(steps.findIndex((other, at) => at > index && isOwn(other) && other.hasWritten))
    raise(steps.findLastIndex((other, at) => at < index && isOwn(other) && other.hasWritten), RANK.landmark)
    raise(steps.findIndex((other, at) => at > index && isOwn(other)), RANK.consequence)
  }
  return ranks
}
