/**
 * Shortens a schedule to the statements on which its requests conflict. Two statements conflict if different requests
 * send them, they name the same table or key, and one of them writes it.
 *
 * @module
 */
import type { Access } from "../base/actor.ts"
import { lineOf, omissionOf } from "./report.ts"
import type { TracedStep } from "./trace.ts"

/** The lines of the lowest rank are omitted first. */
const RANK = {
  /** A read of tables that nobody writes. It shows only if the whole schedule fits. */
  unrelated: -1,
  other: 0,
  write: 1,
  conflict: 2,
  /** A read that another request overwrites later, or that write. */
  overwritten: 3,
  /** A message between a client and a handler, or a call of a fake. */
  call: 4,
  /** Two requests send the same read, and each overwrites what the other has read: a lost update, or a write skew. */
  race: 5,
  /** A fault, a note, the step before one, or a statement that waits. */
  landmark: 6,
} as const

/** A step, with its reply if that came immediately. */
interface Line extends TracedStep {
  text: string
  rank: number
}

/** A request to a real server. */
interface Statement extends Access {
  readonly line: Line
  readonly position: number
  readonly sender: string
  /** Its text and values. */
  readonly subject: string
}

const isReal = ({ choice: { event } }: TracedStep): boolean => event?.message?.remote.isReal === true

const isCommit = (step: TracedStep | undefined): boolean => step?.choice.event?.commitRank !== undefined

const ownRank = (step: TracedStep, next: TracedStep | undefined): number => {
  if (step.role !== "step" || next === undefined || next.role === "fault") return RANK.landmark
  return step.choice.event?.message === undefined || isReal(step) ? RANK.other : RANK.call
}

const linesOf = (steps: ReadonlyArray<TracedStep>): Array<Line> => {
  const lines = steps.map((step, index): Line => ({ ...step, rank: ownRank(step, steps[index + 1]) }))
  const waiting = new Map<string, Line>()
  const kept = lines.filter((line) => {
    const { event } = line.choice
    if (event?.message === undefined || !isReal(line) || isCommit(line)) return true
    const call = `${event.actor.id} ${event.serial}`
    // The abort of a deadlock's victim is a second request of its call.
    if (event.kind === "request" && !waiting.has(call)) return waiting.set(call, line)
    if (event.kind === "request") return line.rank = RANK.landmark
    const request = waiting.get(call)
    if (request === undefined || line.role === "fault") return true
    waiting.delete(call)
    const isImmediate = lines[event.scheduledAt!] === request || isCommit(lines[event.scheduledAt!])
    if (isImmediate) request.text += ` ← ${event.message.label()}`
    else line.rank = RANK.landmark
    request.rank = Math.max(request.rank, line.rank)
    return !isImmediate
  })
  for (const request of waiting.values()) request.rank = RANK.landmark
  return kept
}

const statementsOf = (lines: ReadonlyArray<Line>): Array<Statement> =>
  lines.flatMap((line, position) => {
    const { event } = line.choice
    const access = event?.kind === "request" ? event.message.access : undefined
    if (access === undefined) return []
    const writes = [...access.writes, ...access.defines ?? []]
    return [{ ...access, writes, line, position, sender: line.sender!, subject: event!.describe("") }]
  })

const raise = ({ line }: Statement, rank: number): void => void (line.rank = Math.max(line.rank, rank))

/** Ranks the statements that name one table, and returns whether any of them conflict. */
const rankConflicts = (reads: ReadonlyArray<Statement>, writes: ReadonlyArray<Statement>): boolean => {
  const conflictsOf = ({ sender }: Statement): Array<Statement> => writes.filter((write) => write.sender !== sender)
  const overwritersOf = (read: Statement): Array<Statement> =>
    conflictsOf(read).filter(({ position }) => position > read.position)
  const conflicting = [...reads, ...writes].filter((statement) => conflictsOf(statement).length > 0)
  for (const statement of conflicting) {
    for (const one of [statement, ...conflictsOf(statement)]) raise(one, RANK.conflict)
  }
  const overwritten = reads.filter((read) => overwritersOf(read).length > 0)
  for (const same of Map.groupBy(overwritten, ({ subject }) => subject).values()) {
    // A request decides by the last of its repeated reads.
    const latest = new Map(same.map((read) => [read.sender, read]))
    for (const read of latest.values()) {
      for (const one of [read, ...overwritersOf(read)]) raise(one, latest.size > 1 ? RANK.race : RANK.overwritten)
    }
  }
  return conflicting.length > 0
}

/** The start and the end of a transaction rank just below its statements. */
const rankTransactions = (statements: ReadonlyArray<Statement>): void => {
  for (const own of Map.groupBy(statements, ({ sender }) => sender).values()) {
    for (const [end, { transaction }] of own.entries()) {
      const start = own.findLastIndex((other, index) => index < end && other.transaction !== undefined)
      if (transaction !== "end" || own[start]?.transaction !== "start") continue
      const rank = Math.max(...own.slice(start, end).map(({ line }) => line.rank))
      for (const bound of [own[start], own[end]]) raise(bound, rank - 0.5)
    }
  }
}

/** At most `maxLines` lines for a schedule, or nothing if no statements conflict. */
export const conflictLines = (steps: ReadonlyArray<TracedStep>, maxLines: number): Array<string> | undefined => {
  const lines = linesOf(steps)
  const statements = statementsOf(lines)
  const writers = statements.filter(({ writes }) => writes.length > 0)
  const written = new Set(writers.flatMap(({ writes }) => writes))
  const contested = [...written].filter((table) =>
    rankConflicts(
      statements.filter(({ reads, writes }) => reads.includes(table) && !writes.includes(table)),
      writers.filter(({ writes }) => writes.includes(table)),
    )
  )
  if (contested.length === 0) return undefined
  if (lines.length <= maxLines) return lines.map((line) => lineOf(line, steps))
  for (const writer of writers) raise(writer, RANK.write)
  for (const { line, reads } of statements) {
    const isUnrelated = reads.length > 0 && !reads.some((table) => written.has(table))
    if (isUnrelated && line.rank === RANK.other) line.rank = RANK.unrelated
  }
  rankTransactions(statements)
  // Among lines of one rank, the later ones are nearer to the violation.
  const ranked = lines.filter(({ rank }) => rank > RANK.unrelated).toSorted((one, other) => one.rank - other.rank)
  const kept = new Set(ranked.slice(1 - maxLines))
  const texts = lines.filter((line) => kept.has(line)).map((line) => lineOf(line, steps))
  return [...texts, ...omissionOf(lines.length - kept.size)]
}

/** The sentence about a statement that started before a split write had committed, if one did. */
export const unseenWriteLines = (steps: ReadonlyArray<TracedStep>): Array<string> => {
  const lines = steps.map((step): Line => ({ ...step, rank: 0 }))
  const statements = statementsOf(lines).filter(({ line }) => line.role === "step" && !line.isUnsent)
  const overlaps = lines.flatMap((commit, end) => {
    if (!isCommit(commit)) return []
    const { actor, serial } = commit.choice.event!
    const write = statements.find(({ line: { choice } }) => choice.actor === actor && choice.event!.serial === serial)
    if (write === undefined) return []
    return statements.filter(({ position }) => position > write.position && position < end).map((other) => {
      const shares = (tables: ReadonlyArray<string>): number => Number(tables.some((one) => write.writes.includes(one)))
      // The text does not show the tables of a function or a trigger, so any overlap may be the race.
      return { write, other, likelihood: 2 * shares(other.reads) + shares(other.writes) }
    })
  })
  return overlaps.toSorted((one, other) => other.likelihood - one.likelihood).slice(0, 1).map(({ other, write }) =>
    `  The statement of ${other.sender} could not yet see the write of ${write.sender}, which committed later.`
  )
}
