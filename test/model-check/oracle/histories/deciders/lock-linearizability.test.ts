import * as fc from "fast-check"
import { it } from "vitest"
import { checkLockHistory } from "../../../../../model-check/oracle/histories/deciders/lock-linearizability.ts"
import { mutex } from "../../../../../model-check/oracle/index.ts"
import type { Entry } from "../../../../../src/history/entry-table.ts"
import { Transitions } from "../../../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../../../src/history/witness.ts"
import { reaching } from "../../../../support/reaching.ts"

/** One operation of an owner, with the pause before it and its duration. Acquires and releases mostly alternate. */
const request = fc.record({
  what: fc.constantFrom("Lock", "Lock", "TryLock"),
  isOther: fc.nat(15).map((chance) => chance === 0),
  isRefused: fc.nat(15).map((chance) => chance === 0),
  isAnswered: fc.nat(15).map((chance) => chance > 0),
  /** Whether the result of an unlock omits `unlocked`. */
  isQuiet: fc.boolean(),
  pause: fc.nat(8),
  lasts: fc.nat(4),
})
const entries = fc.array(fc.array(request, { maxLength: 4 }), { maxLength: 3 }).map((owners): ReadonlyArray<Entry> =>
  owners.flatMap((all, place) => {
    const owner = `o${place}`
    let [time, isHeld] = [0, false]
    return all.map(({ isAnswered, isOther, isQuiet, isRefused, lasts, pause, what }) => {
      const _tag = isHeld === isOther ? what : "Unlock"
      if (!isRefused || _tag === "Lock") isHeld = _tag !== "Unlock"
      const isReported = _tag === "TryLock" || (_tag === "Unlock" && !isQuiet)
      const reported = isReported ? { [_tag === "Unlock" ? "unlocked" : "locked"]: !isRefused } : {}
      const invoked = time + 1 + pause
      time = invoked + lasts
      return {
        operation: { _tag, owner },
        answer: isAnswered ? { result: { _tag: `${_tag}Ok`, ...reported } } : undefined,
        invoked,
        returned: isAnswered ? time : Infinity,
      }
    })
  })
)

it("the lock fast path agrees with the search, and returns a linearization or a self-contained conflict", async () => {
  let [yes, no] = [0, 0]
  const hasWitness = (entries: ReadonlyArray<ReadonlyArray<Entry>>) => {
    const search = new WitnessSearch(new Transitions(mutex()), entries)
    search.run()
    return search.ending === "found"
  }
  await fc.assert(
    fc.property(entries, (entries) => {
      const found = checkLockHistory(mutex(), entries)
      if (found === undefined) return true
      const isLinearizable = hasWitness(entries.map((entry) => [entry]))
      if ("wrong" in found) {
        no++
        const known = entries.map((entry, index): Entry =>
          found.wrong.includes(index) ? entry : { ...entry, answer: undefined, returned: Infinity }
        )
        return !isLinearizable && !hasWitness(known.map((entry) => [entry]))
      }
      yes++
      // The order must respect real time, and be a valid sequential history.
      const inOrder = found.order.map((index) => entries[index])
      const inTime = inOrder.every((one, at) =>
        inOrder.slice(at + 1).every(({ answer, returned }) => answer === undefined || returned >= one.invoked)
      )
      const isComplete = entries.every(({ answer }, index) => answer === undefined || found.order.includes(index))
      return isLinearizable && inTime && isComplete &&
        hasWitness([inOrder.map((entry) => ({ ...entry, invoked: 0, returned: 0 }))])
    }),
    reaching(1_000, { yes: 50, no: 50 }, () => ({ yes, no })),
  )
})
