/**
 * Optimistic locks in several styles.
 *
 * @module
 */
import { Effect } from "effect"
import { randomInt } from "node:crypto"
import { setTimeout as sleep } from "node:timers/promises"
import { checkOptimisticLock } from "../../../../model-check/conformance/index.ts"
import { Documents } from "./documents.ts"
import { family } from "./family.ts"

export const optimisticLocks = [
  family("a revision, in Effect", {
    "ignores the result of the write": "noLostUpdate",
    "reports a network error as a conflict": "noEffectOnConflict",
    "retries every failure": "atMostOnce",
    "always expects a new document": "progress",
  }, (bug, options) =>
    checkOptimisticLock({
      sharedClient: false,
      store: () => new Documents<number>(),
      client: (db) => ({
        read: () => Effect.promise(() => db.get("n")).pipe(Effect.map(({ value = 0 }) => value)),
        update: (change) =>
          Effect.gen(function*() {
            const { revision, value = 0 } = yield* Effect.tryPromise(() => db.get("n"))
            const at = bug === "always expects a new document" ? 0 : revision
            const written = yield* Effect.tryPromise(() => db.put("n", change(value), { at }))
            return written || bug === "ignores the result of the write"
          }).pipe(
            Effect.retry({ times: bug === "retries every failure" ? 2 : 0 }),
            Effect.catchIf(() => bug === "reports a network error as a conflict", () => Effect.succeed(false)),
          ),
      }),
    }, options)),
  family("an event stream with immediate retries", {
    "compares one bit of the length": "noLostUpdate",
    "gives up silently after three conflicts": "noLostUpdate",
    "reads the length after the value": "noLostUpdate",
  }, (bug, options) =>
    checkOptimisticLock({
      sharedClient: false,
      store: () => {
        const events = [0]
        const modulus = bug === "compares one bit of the length" ? 2 : Infinity
        return {
          load: async () => events,
          append: async (value: number, length: number) =>
            (events.length - length) % modulus === 0 && events.push(value),
        }
      },
      client: (stream) => ({
        read: async () => (await stream.load()).at(-1)!,
        async update(change) {
          for (let left = bug === "gives up silently after three conflicts" ? 3 : Infinity; left > 0; left--) {
            const events = await stream.load()
            const { length } = bug === "reads the length after the value" ? await stream.load() : events
            if (await stream.append(change(events.at(-1)!), length)) return
          }
        },
      }),
    }, options)),
  family(
    "unbounded exponential backoff",
    { "gives up silently after ten attempts": "noLostUpdate" },
    (bug, options) =>
      checkOptimisticLock({
        sharedClient: false,
        store: () => new Documents<number>(),
        client: (db) => ({
          read: async () => (await db.get("n")).value ?? 0,
          async update(change) {
            for (let tried = 0; tried < (bug ? 10 : Infinity); tried++) {
              const { revision, value = 0 } = await db.get("n")
              if (await db.put("n", change(value), { at: revision })) return
              await sleep(randomInt(20, 40) * 2 ** tried)
            }
          },
        }),
      }, options),
  ),
  family(
    "a cached document",
    { "keeps the cache after a conflict": "progress" },
    (bug, options) =>
      checkOptimisticLock({
        sharedClient: false,
        store: () => new Documents<number>(),
        client: (db) => {
          let cached: { value?: number; revision: number } | undefined
          return {
            read: async () => (await db.get("n")).value ?? 0,
            async update(change) {
              cached ??= await db.get("n")
              const value = change(cached.value ?? 0)
              const revision = await db.put("n", value, { at: cached.revision })
              if (revision) cached = { value, revision }
              else if (!bug) cached = undefined
              return revision
            },
          }
        },
      }, options),
  ),
]
