/**
 * Counts of `s.sent`. The formulas keep the messages as a set, so a message that is sent twice counts once. That is safe
 * in a claim that needs many messages, and wrong in one that allows only a few.
 *
 * To tell them apart, each test "at least k messages" is translated as "at least k distinct ones, or R", with a new
 * symbol R for "repetitions make up the rest". If R occurs only positively, no repetition can falsify the claim.
 *
 * @module
 */
import { apply, type Formula } from "../logic/formula.ts"
import { occursWithPolarity } from "../logic/polarity.ts"
import { activeRun } from "../symbolic/paths.ts"
import { Refusal } from "../symbolic/refusal.ts"
import type { Repeats } from "../symbolic/value.ts"
import type { Role } from "./role.ts"

const refusalFor = ({ name, sort }: Role, tag: string): Refusal =>
  new Refusal(
    `this count of ${tag} messages cannot be proved, because s.sent lists equal messages once, however often they ` +
      `were sent; count the sends in a ghost of the system, and read it with s.ghost(process, "sends"): ` +
      `ghosts: { sends: ghost({ of: ${sort === undefined ? JSON.stringify([name]) : "senders"}, schema: Schema.Int, ` +
      `initial: 0, next: (n, { reaction }) => n + reaction.commands.filter((c) => c._tag === "Send" && ` +
      `c.message._tag === ${JSON.stringify(tag)}).length }) }. A ghost does not see start, so add its sends to initial`,
  )

/** The counts of messages in one statement. */
export class MessageCounts {
  /** The refusal for each symbol R, with the line of its comparison. */
  readonly #refusals = new Map<string, Refusal>()

  get isEmpty(): boolean {
    return this.#refusals.size === 0
  }

  /** The repetitions among the messages of one sender and tag. */
  repeatsOf(sender: Role, tag: string): Repeats {
    return {
      refusal: () => refusalFor(sender, tag),
      suffice: (comparison) => {
        // Each comparison on a path needs its own symbol, and the same one when the path is run again.
        const { known } = activeRun()
        let symbol = `#repeats${JSON.stringify([tag, known.length, comparison.text])}`
        // An earlier comparison inside a quantifier may have had a path of the same length.
        while (known.some(({ key }) => key.includes(symbol))) symbol += "'"
        if (!this.#refusals.has(symbol)) this.#refusals.set(symbol, refusalFor(sender, tag))
        return apply(symbol)
      },
    }
  }

  /** Throws if repeating a message could make the formula false. */
  rejectUpperBounds(claim: Formula): void {
    for (const [symbol, refusal] of this.#refusals) {
      if (occursWithPolarity(new Set([symbol]), claim, false)) throw refusal
    }
  }
}
