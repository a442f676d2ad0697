/**
 * Sagas in several styles.
 *
 * @module
 */
import { Effect, Schedule } from "effect"
import { setTimeout as sleep } from "node:timers/promises"
import { checkSaga } from "../../../../model-check/conformance/index.ts"
import { family } from "./family.ts"

/** A table with one row for each saga. */
export class Log<Row> {
  readonly #rows = new Map<string, Row>()
  async put(id: string, row: Row) {
    this.#rows.set(id, row)
  }
  async remove(id: string) {
    this.#rows.delete(id)
  }
  async all() {
    return [...this.#rows]
  }
}

const retried = async <A>(call: () => Promise<A>, attempts = Infinity): Promise<A> => {
  for (let attempt = 1;; attempt++) {
    try {
      return await call()
    } catch (error) {
      if (attempt >= attempts) throw error
      await sleep(100 * 2 ** attempt)
    }
  }
}

export const backward = family("a saga that recovers backward", {
  "logs a step after it has run": "progress",
  "does not compensate the step that failed": "whole",
  "compensates in forward order": "inOrder",
  "ignores a failed compensation": "inOrder",
  "gives a compensation five attempts": "inOrder",
  "ignores a failed first write of its log": "progress",
  "removes the entry before it recovers": "progress",
  "leaves a completed saga in its log": "whole",
  "takes a rejection for a success": "inOrder",
  "does not wait for the compensation": "whole",
  "keeps its position in a shared variable": "inOrder",
  "never runs the last step": "whole",
  "always aborts": "nonTriviality",
}, (bug, options) =>
  checkSaga({
    remote: { ordered: true },
    store: () => new Log<number>(),
    orchestrator: (log, steps) => {
      let shared = 0
      const rollBack = async (id: string, last: number) => {
        const started = steps.slice(0, last + 1)
        for (const step of bug === "compensates in forward order" ? started : started.toReversed()) {
          const compensate = () => step.compensate(id)
          if (bug === "ignores a failed compensation") await compensate().catch(() => {})
          else if (bug === "gives a compensation five attempts") await retried(compensate, 5).catch(() => {})
          else await retried(compensate)
        }
        await log.remove(id)
      }
      return {
        async run(id) {
          for (const [index, step] of steps.slice(0, bug === "never runs the last step" ? -1 : undefined).entries()) {
            shared = index
            if (bug === "ignores a failed first write of its log" && index === 0) {
              await log.put(id, index).catch(() => {})
            } else if (bug !== "logs a step after it has run") await log.put(id, index)
            const isDone = await step.execute(id).catch(() => undefined)
            if (bug === "logs a step after it has run") await log.put(id, index)
            if (bug === "takes a rejection for a success" ? isDone !== undefined : isDone && bug !== "always aborts") {
              continue
            }
            const last = bug === "keeps its position in a shared variable" ? shared : index
            const done = rollBack(id, bug === "does not compensate the step that failed" ? last - 1 : last)
            if (bug === "does not wait for the compensation") done.catch(() => {})
            else await done
            return false
          }
          if (bug !== "leaves a completed saga in its log") await log.remove(id)
          return true
        },
        async recover() {
          for (const [id, last] of await log.all()) {
            if (bug === "removes the entry before it recovers") await log.remove(id)
            await rollBack(id, last)
          }
        },
      }
    },
  }, options))

type Position = { readonly at: number; readonly isUndoing: boolean }

const forward = family("a saga that recovers forward, with its own participants", {
  "resumes only sagas that go forward": "progress",
  "logs the next position before the step": "inOrder",
  "executes a repeated request again": "once",
  "refunds twice": "once",
  "refunds a step that never ran": "once",
  "forgets a compensation that precedes its step": "whole",
  "deletes the record of a compensated step": "once",
  "forgets a rejection": "whole",
  "keeps its records in memory": "whole",
  "waits between its check and its effect": "once",
}, (bug, options) =>
  checkSaga({
    remote: { ordered: true },
    store: () => new Log<Position>(),
    participant: ({ apply, disk, undo }) => {
      const records = bug === "keeps its records in memory" ? new Map<string, unknown>() : disk
      return {
        async execute(id: string) {
          const status = records.get(id)
          if (status !== undefined && bug !== "executes a repeated request again") return status === "done"
          if (bug === "waits between its check and its effect") await sleep(10)
          const isDone = apply(id)
          if (isDone || bug !== "forgets a rejection") records.set(id, isDone ? "done" : "rejected")
          return isDone
        },
        compensate(id: string) {
          const status = records.get(id)
          if (status === undefined && bug === "forgets a compensation that precedes its step") return
          if (status === "done" || (status === "undone" && bug === "refunds twice")) undo(id)
          if (status === undefined && bug === "refunds a step that never ran") undo(id)
          if (status === "done" && bug === "deletes the record of a compensated step") records.delete(id)
          else records.set(id, "undone")
        },
      }
    },
    orchestrator: (log, steps) => {
      const drive = async (id: string, { at, isUndoing }: Position) => {
        while (at >= 0 && at < steps.length) {
          const ahead = bug === "logs the next position before the step" && !isUndoing ? 1 : 0
          await retried(() => log.put(id, { at: at + ahead, isUndoing }))
          if (isUndoing) {
            await retried(() => steps[at].compensate(id))
            at--
            continue
          }
          const isDone = await retried(() => steps[at].execute(id), 2).catch(() => undefined)
          isUndoing = !isDone
          // A step without an answer may have run, so it is compensated too.
          if (isDone !== undefined) at += isDone ? 1 : -1
        }
        await retried(() => log.remove(id))
        return !isUndoing
      }
      return {
        run: (id) => drive(id, { at: 0, isUndoing: false }),
        async recover() {
          const open = (await log.all()).filter(([, row]) =>
            !row.isUndoing || bug !== "resumes only sagas that go forward"
          )
          await Promise.all(open.map(([id, row]) => drive(id, row)))
        },
      }
    },
  }, options))

export const sagas = [
  backward,
  forward,
  family("a worker that polls for sagas", {
    "parks a saga after three failures": "progress",
    "takes a saga from the log while it works on it": "progress",
  }, (bug, options) =>
    checkSaga({
      remote: { ordered: true },
      store: () => new Log<Position & { failures: number }>(),
      orchestrator: (log, steps) => {
        const advance = async (id: string, row: Position & { failures: number }) => {
          let { at, isUndoing } = row
          try {
            if (isUndoing) await steps[at--].compensate(id)
            else if (await steps[at].execute(id)) at++
            else isUndoing = true
          } catch {
            const isParked = bug === "parks a saga after three failures" && row.failures === 2
            return isParked ? log.remove(id) : log.put(id, { ...row, failures: row.failures + 1 })
          }
          return at in steps ? log.put(id, { at, isUndoing, failures: 0 }) : log.remove(id)
        }
        const poll = async () => {
          for (const [id, row] of await log.all()) {
            if (bug === "takes a saga from the log while it works on it") await log.remove(id)
            await advance(id, row)
          }
        }
        void (async () => {
          for (;;) await sleep(1_000).then(poll).catch(() => {})
        })()
        return { run: (id) => log.put(id, { at: 0, isUndoing: false, failures: 0 }) }
      },
    }, options)),
  family("parallel steps with their own timeout", {
    "compensates only the steps that have answered": "whole",
  }, (bug, options) =>
    checkSaga({
      remote: { ordered: true },
      ordered: false,
      store: () => new Log<null>(),
      orchestrator: (log, steps) => {
        const abort = async (id: string, started = steps) => {
          await Promise.all(started.map((step) => retried(() => step.compensate(id))))
          await log.remove(id)
        }
        return {
          async run(id) {
            await log.put(id, null)
            const results = await Promise.all(
              steps.map((step) => Promise.race([step.execute(id).catch(() => false), sleep(5_000, null)])),
            )
            if (results.every(Boolean)) return log.remove(id).then(() => true)
            await abort(id, steps.filter((_, index) => !bug || results[index] !== null))
            return false
          },
          recover: async () => {
            for (const [id] of await log.all()) await abort(id)
          },
        }
      },
    }, options)),
  family("a replayed workflow with a pivot, in Effect", {
    "aborts if the pivot does not answer": "inOrder",
  }, (bug, options) =>
    checkSaga({
      remote: { ordered: true },
      steps: ["reserve", "charge", "notify"],
      pivot: "charge",
      store: () => new Log<null>(),
      orchestrator: (log, [reserve, charge, notify]) => {
        const call = <A>(request: () => Promise<A>) =>
          Effect.retry(Effect.tryPromise(request), Schedule.exponential("1 second"))
        const workflow = (id: string) =>
          Effect.gen(function*() {
            const pay = bug ? () => charge.execute(id).catch(() => false) : () => charge.execute(id)
            const isPaid = (yield* call(() => reserve.execute(id))) && (yield* call(pay))
            yield* call(() => isPaid ? notify.execute(id) : reserve.compensate(id))
            yield* call(() => log.remove(id))
            return isPaid
          })
        return {
          run: (id) => Effect.andThen(call(() => log.put(id, null)), workflow(id)),
          recover: () => Effect.flatMap(call(() => log.all()), Effect.forEach(([id]) => workflow(id))),
        }
      },
    }, options)),
  family("a saga in the background, with a sweeper for stale ones", {
    "sweeps only sagas that have not started to compensate": "progress",
    "does not record a completion": "nonTriviality",
  }, (bug, options) =>
    checkSaga({
      remote: { ordered: true },
      store: () => new Log<{ status: string; updated: number }>(),
      orchestrator: (log, steps) => {
        const save = (id: string, status: string) => log.put(id, { status, updated: Date.now() })
        const abort = async (id: string) => {
          await save(id, "aborting")
          for (const step of steps.toReversed()) await step.compensate(id)
          await save(id, "aborted")
        }
        const work = async (id: string) => {
          for (const step of steps) if (!await step.execute(id)) return abort(id)
          if (bug !== "does not record a completion") await save(id, "completed")
        }
        return {
          async run(id) {
            await save(id, "running")
            work(id).catch(() => {})
          },
          async recover() {
            for (const [id, { status, updated }] of await log.all()) {
              const isOpen = status === "running" || (status === "aborting" && !bug?.startsWith("sweeps only"))
              if (isOpen && Date.now() - updated > 300_000) await abort(id)
            }
          },
        }
      },
    }, options)),
]
