/**
 * Shortens a long schedule. Each stage loses more detail than the one before, and runs only if the schedule is still
 * too long.
 *
 * @module
 */
import { count } from "./report.ts"
import type { TracedStep } from "./trace.ts"

/** A step, and the later ones that are folded into it. */
interface Line extends TracedStep {
  text: string
  times: number
  until: number
}

/** The steps just before a violation are never folded. */
const LAST = 4

/** A reply that takes longer, in milliseconds, keeps its own line. */
const PROMPT = 5

/** A step is periodic if it occurs more often than this, apart from its numbers. */
const PERIODIC = 8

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
    return !requests.delete(call)
  })
}

/** Folds each group of more than `least` lines with the same key into its first. */
const fold =
  (keyOf: (line: Line) => string | undefined, least: number) => (lines: ReadonlyArray<Line>): Array<Line> => {
    const folded = new Set<Line>()
    for (const [key, [first, ...rest]] of Map.groupBy(lines.slice(0, -LAST), keyOf)) {
      if (key === undefined || rest.length < least) continue
      for (const line of rest) {
        first!.times += line.times
        first!.until = Math.max(first!.until, line.until)
        folded.add(line)
      }
    }
    return lines.filter((line) => !folded.has(line))
  }

const shapeOf = ({ place, text }: Line): string => `${text.replaceAll(/(?<=\b|'\w)\d+/g, "")} ${place}`

/**
 * At most `maxLines` lines for a schedule.
 *
 * @param message - the violation. Steps that carry a value which it quotes are kept longest.
 */
export const summaryLines = (steps: ReadonlyArray<TracedStep>, maxLines: number, message: string): Array<string> => {
  const quoted = Array.from(message.matchAll(/(['"])(\S{2,}?)\1/g), ([, , value]) => `'${value}'`)
  const isRelevant = ({ text }: Line): boolean => quoted.some((value) => text.includes(value))
  const isTimer = ({ choice }: Line): boolean => choice.event?.kind === "timer" || choice.event?.kind === "task"
  const stages = [
    joinReplies,
    fold((line) => line.role !== "step" ? undefined : isTimer(line) ? shapeOf(line) : `${line.text} ${line.place}`, 1),
    fold((line) => line.choice.action === "call" && !isRelevant(line) ? shapeOf(line) : undefined, 2),
    fold((line) => line.role === "fault" || isRelevant(line) ? undefined : shapeOf(line), PERIODIC),
  ]
  let lines = steps.map((step): Line => ({ ...step, times: 1, until: step.time }))
  for (const stage of stages) if (lines.length > maxLines) lines = stage(lines)

  const importance = (line: Line): number => {
    if (line.role !== "step" && line.choice.event?.message === undefined) return isRelevant(line) ? 6 : 5
    if (line.role === "fault") return 3
    if (isTimer(line) || line.choice.event?.fate === "partitioned") return 0
    return isRelevant(line) ? 2 : 1
  }
  const excess = lines.length > maxLines ? lines.length - maxLines + 1 : 0
  const omitted = new Set(
    lines.slice(0, -LAST).toSorted((one, other) => importance(one) - importance(other)).slice(0, excess),
  )
  const width = String(steps.at(-1)?.time ?? 0).length
  const kept = lines.filter((line) => !omitted.has(line)).map(({ place, text, time, times, until }) => {
    const repeats = times === 1 ? "" : ` (and ${times - 1} like it${until > time ? `, until ${until} ms` : ""})`
    return `  ${String(time).padStart(width)} ms  ${text}${repeats}${place === undefined ? "" : `  ${place}`}`
  })
  return excess === 0 ? kept : [...kept, `  … and ${count(excess, "line")} in between, which the diagram shows`]
}
