/**
 * The property that a retrier repeats only calls that have failed, shared by the suite and the fault matrix.
 *
 * @module
 */
import { Schema } from "effect"
import { asLemma } from "../../../../spec/lemma.ts"
import { type Faults, ghost, type GhostStep, system } from "../../../../src/index.ts"
import type { AnyState } from "../../../../src/model/actions/action.ts"
import type { retriesInChain } from "../../../../src/service/index.ts"

/** For each call, how often `s1` has sent it, less how often it has received it or its failure. */
const surplus = ghost({
  of: ["s1"],
  schema: Schema.Record(Schema.String, Schema.Int),
  initial: {},
  next: (counts, { event, reaction: { commands } }: GhostStep<unknown>) => {
    const after: Record<string, number> = { ...counts }
    const count = ({ caller, id }: AnyState, change: number): void => {
      after[`${caller} ${id}`] = (after[`${caller} ${id}`] ?? 0) + change
    }
    if (event._tag === "Message" && ["Call", "Failed"].includes(event.message._tag)) count(event.message, -1)
    for (const command of commands) {
      if (command._tag === "Send" && command.message._tag === "Call") count(command.message, 1)
    }
    return after
  },
})

/** A chain of retriers with faults, and with the ghost that {@link onlyFailedRepeated} reads. */
export const countingSurplus = (
  { definition }: Pick<ReturnType<typeof retriesInChain>, "definition">,
  faults: Faults,
) => system({ ...definition, faults, ghosts: { surplus } })

/** The first retrier sends a call once, and once more for each failure. */
export const onlyFailedRepeated = ({ always }: ReturnType<typeof countingSurplus>) =>
  asLemma(always((s) => Object.values(s.surplus.s1).every((count) => count <= 0)))
