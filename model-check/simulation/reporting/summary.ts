/**
 * Shortens a long schedule. Each stage loses more detail than the one before, and runs only if the schedule is still
 * too long.
 *
 * @module
 */
import { isTimer, RANK, ranksOf } from "./relevance.ts"
import { lineOf, omissionOf } from "./report.ts"
import type { TracedStep } from "./trace.ts"

/** A step, and the later ones that are folded into it. */
interface Line extends TracedStep {
  text: string
  rank: number
  times: number
  until: number
}

/** The steps just before a violation are never folded. */
const LAST = 4

/** A reply that takes longer, in milliseconds, keeps its own line. */
const PROMPT = 5

/** A step is periodic if it occurs more often than this, apart from its numbers. */
const PERIODIC = 8

/** A violation names the values in conflict first. Those that follow are context. */
const QUOTED = 3

const joinReplies = (lines: ReadonlyArray<Line>): Array<Line> => {
  const requests = new Map<string, Line>()
  return lines.filter((line) => {
    const { event } = line.choice
    if (event?.message === undefined) return true
    const call = `${event.actor.id} ${event.serial}`
    if (event.kind === "request") return requests.set(call, line)
    const request = requests.get(call)
    if (request === undefined || line.role === "fault" || event.fate || line.time > request.time + PROMPT) return true
    if (event.message.label() !== "done") request.text += `: ${event.message.label()}`
    request.rank = Math.max(request.rank, line.rank)
    return !requests.delete(call)
  })
}

const joinRestarts = (lines: ReadonlyArray<Line>): Array<Line> => {
  const crashes = new Map<string, Line>()
  return lines.filter((line) => {
    const { action, actor } = line.choice
    if (action === "crash") crashes.set(actor.name, line)
    const crash = action === "restart" ? crashes.get(actor!.name) : undefined
    if (crash === undefined || line.time > crash.time + 1) return true
    crash.text += " and restarts"
    return false
  })
}

/** Folds each group of more than `threshold` lines with the same key into its first. */
const fold =
  (keyOf: (line: Line) => string | undefined, threshold: number) => (lines: ReadonlyArray<Line>): Array<Line> => {
    const folded = new Set<Line>()
    const foldable = lines.slice(0, -LAST).filter(({ rank, role }) =>
      rank < (role === "note" ? RANK.decisive : RANK.consequence)
    )
    for (const [key, [first, ...rest]] of Map.groupBy(foldable, keyOf)) {
      if (key === undefined || rest.length < threshold) continue
      for (const line of rest) {
        first.times += line.times
        first.until = Math.max(first.until, line.until)
        folded.add(line)
      }
    }
    return lines.filter((line) => !folded.has(line))
  }

const shapeOf = ({ place, text }: Line): string => `${text.replaceAll(/(?<=\b|'\w)\d+/g, "")} ${place}`

/** Timers repeat each other even if their delays differ, as those of an election do. */
const repetitionOf = (line: Line): string => isTimer(line) ? shapeOf(line) : `${line.text} ${line.place}`

const repeatsOf = ({ time, times, until }: Line): string =>
  times === 1 ? "" : ` (and ${times - 1} like it${until > time ? `, until ${until} ms` : ""})`

/**
 * At most `maxLines` lines for a schedule.
 *
 * @param message - the violation. Steps that carry a value which it quotes are kept longest.
 */
export const summaryLines = (steps: ReadonlyArray<TracedStep>, maxLines: number, message: string): Array<string> => {
  const values = new Set(Array.from(message.matchAll(/(['"])(\S{2,}?)\1/g), ([, , value]) => `'${value}'`))
  const quotations = [...values].slice(0, QUOTED).map((value) => ({ text }: TracedStep) => text.includes(value))
  const ranks = ranksOf(steps, quotations)
  const isRelevant = (line: Line): boolean => quotations.some((quotes) => quotes(line))
  const stages = [
    joinReplies,
    fold((line) => line.role === "step" ? repetitionOf(line) : undefined, 1),
    fold((line) => line.choice.action === "call" && !isRelevant(line) ? shapeOf(line) : undefined, 2),
    fold((line) => line.role === "fault" || isRelevant(line) ? undefined : shapeOf(line), PERIODIC),
    joinRestarts,
  ]
  let lines = steps.map((step, index): Line => ({ ...step, rank: ranks[index], times: 1, until: step.time }))
  for (const stage of stages) if (lines.length > maxLines) lines = stage(lines)

  const excess = lines.length > maxLines ? lines.length - maxLines + 1 : 0
  const omitted = new Set(
    lines.slice(0, -LAST).toSorted((one, other) => one.rank - other.rank).slice(0, excess),
  )
  const texts = lines.filter((line) => !omitted.has(line)).map((line) => lineOf(line, steps, repeatsOf(line)))
  return [...texts, ...omissionOf(excess)]
}
