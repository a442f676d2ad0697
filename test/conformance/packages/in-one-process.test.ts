/**
 * Tests in-process semaphores, with random clients from fast-check that sometimes time out.
 *
 * @module
 */
import { Semaphore as AsyncSemaphore, withTimeout } from "async-mutex"
import { Effect, Semaphore } from "effect"
import * as fc from "fast-check"
import { setTimeout } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import {
  countingSemaphore,
  HistoryRecorder,
  type SemaphoreOperation,
  type SemaphoreResult,
} from "../../../model-check/oracle/index.ts"
import "../../../model-check/testing/vitest.ts"
import { models, replay } from "../../support/replay.ts"

const PERMITS = 2

/** One acquisition, with its initial delay, hold time and timeout in milliseconds. */
interface Turn {
  readonly permits: number
  readonly before: number
  readonly during: number
  readonly patience: number
}

const clients = fc.array(
  fc.array(
    fc.record({
      permits: fc.integer({ min: 1, max: PERMITS }),
      before: fc.nat(2),
      during: fc.nat(3),
      patience: fc.integer({ min: 1, max: 6 }),
    }),
    { maxLength: 3 },
  ),
  { minLength: 2, maxLength: 4 },
)

/** A fresh semaphore for one run. */
interface SemaphoreUnderTest {
  /** Acquires the turn's permits and runs the work, unless it times out. */
  readonly use: (turn: Turn, work: { readonly begin: () => void; readonly end: () => void }) => Promise<void>
  readonly allAreBack: () => boolean
}

const semaphores: ReadonlyArray<{ readonly name: string; readonly make: () => SemaphoreUnderTest }> = [
  {
    name: "async-mutex",
    make: () => {
      const semaphore = new AsyncSemaphore(PERMITS)
      return {
        use: ({ during, patience, permits }, { begin, end }) =>
          withTimeout(semaphore, patience).runExclusive(async () => {
            begin()
            await setTimeout(during)
            end()
          }, permits).catch(() => {}),
        allAreBack: () => semaphore.getValue() === PERMITS,
      }
    },
  },
  {
    name: "effect",
    make: () => {
      const semaphore = Semaphore.makeUnsafe(PERMITS)
      return {
        use: ({ during, patience, permits }, { begin, end }) => {
          const work = Effect.andThen(Effect.sync(begin), Effect.sleep(during)).pipe(Effect.ensuring(Effect.sync(end)))
          return Effect.runPromise(Effect.asVoid(Effect.timeoutOption(semaphore.withPermits(permits)(work), patience)))
        },
        allAreBack: () => Effect.runSync(semaphore.takeIfAvailable(PERMITS)),
      }
    },
  },
]

/** Runs the clients against a semaphore, and records their history. */
const historyOf = async ({ use }: SemaphoreUnderTest, clients: ReadonlyArray<ReadonlyArray<Turn>>) => {
  const history = new HistoryRecorder<SemaphoreOperation, SemaphoreResult>()
  await Promise.all(clients.map(async (turns, client) => {
    const process = `client ${client}`
    for (const turn of turns) {
      const { before, permits } = turn
      await setTimeout(before)
      let has = false
      history.record({ process, _tag: "Invoked", operation: { _tag: "Acquire", permits } })
      await use(turn, {
        begin: () => {
          has = true
          history.record({ process, _tag: "Ok", result: { _tag: "AcquireOk" } })
        },
        end: () => {
          if (has) history.record({ process, _tag: "Invoked", operation: { _tag: "Release", permits } })
        },
      })
      history.record(has ? { process, _tag: "Ok", result: { _tag: "ReleaseOk" } } : { process, _tag: "Failed" })
    }
  }))
  return history
}

describe.each(semaphores)("$name", ({ make }) => {
  it("never exceeds its permits, and leaks none when a client times out", async () => {
    await fc.assert(
      fc.property(clients, async (clients) => {
        const semaphore = make()
        const history = await historyOf(semaphore, clients)
        expect(history).toBeLinearizable(countingSemaphore(PERMITS), { allowEmpty: true })
        expect(semaphore.allAreBack()).toBe(true)
      }),
      { numRuns: models(100), ...replay },
    )
  })
})
