/**
 * Shortens the diagram of a long execution. Drawing takes quadratic time, and a client that polls until it violates
 * `progress` takes thousands of steps.
 *
 * @module
 */
import type { SpaceTime } from "../../report/diagram/space-time.ts"
import { counted } from "../../report/text/count.ts"

/** Keeps `margin` rows at each end of a simulation's diagram, and replaces the rest with one. */
export const excerptOf = (diagram: SpaceTime, margin = 600): SpaceTime => {
  const { messages, rows } = diagram
  const omitted = rows.length - 2 * margin
  if (omitted <= 1) return diagram
  const rowOf = (row: number): number => row < margin ? row : Math.max(margin, row - omitted + 1)
  const gap = {
    ...rows[margin + omitted - 1],
    says: `… ${counted(omitted, "step")}`,
    changes: [],
    lanes: [],
    isFault: false,
  }
  return {
    ...diagram,
    rows: rows.toSpliced(margin, omitted, gap),
    messages: messages.map((message) => ({ ...message, sentAt: rowOf(message.sentAt), endsAt: rowOf(message.endsAt!) }))
      .filter(({ endsAt, sentAt }) => sentAt !== margin || endsAt !== margin),
  }
}
