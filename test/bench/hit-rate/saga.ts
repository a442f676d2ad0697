/**
 * An orchestrated saga with forward recovery and its own participants, with model-written bugs.
 *
 * @module
 */
import { checkSaga } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

type Phase = "running" | "completed" | "aborting" | "aborted"

const SUCCESSORS: Record<Phase, Array<Phase>> = {
  running: ["running", "completed", "aborting"],
  aborting: ["aborting", "aborted"],
  completed: [],
  aborted: [],
}

/** The phase of each saga, and the last step that it has started. Neither regresses, since a write may arrive late. */
class Log {
  rows = new Map<string, { phase: Phase; step: number }>()
  async save(saga: string, phase: Phase, step: number) {
    const row = this.rows.get(saga) ?? { phase: "running", step }
    if (!SUCCESSORS[row.phase].includes(phase)) throw new Error(`the saga is ${row.phase}`)
    this.rows.set(saga, { phase, step: Math.max(step, row.step) })
  }
  async inPhase(phases: Array<Phase>) {
    return [...this.rows].filter(([, { phase }]) => phases.includes(phase))
  }
}

export const orchestratedSaga = family("orchestrated saga", {
  // A step that timed out took effect, and only the steps before it are compensated.
  skipsFailedStep: "whole",
  // A crash after the first step leaves no row, so nothing recovers the saga.
  logsAfterStep: "progress",
  // The first step is undone while later ones are in effect.
  compensatesForward: "inOrder",
  // A compensation fails three times during an outage, and the earlier steps are compensated without it.
  givesUpCompensation: "inOrder",
  // Recovery does not select a saga that crashed while compensating.
  recoversOnlyRunning: "progress",
  // Recovery treats the logged step as done, although it may never have been sent.
  resumesAfterLoggedStep: "inOrder",
  // A compensation that overtakes its step leaves no record, so the late step takes effect.
  noTombstone: "whole",
  // A repeated compensation undoes the step twice.
  undoNotIdempotent: "once",
}, (bug, options) =>
  checkSaga({
    store: () => new Log(),
    participant: ({ apply, disk, undo }) => ({
      execute(saga: string) {
        if (disk.get(saga) === undefined) disk.set(saga, apply(saga) ? "applied" : "rejected")
        return disk.get(saga) === "applied"
      },
      compensate(saga: string) {
        const state = disk.get(saga)
        if (state === "applied" || (state === "undone" && bug === "undoNotIdempotent")) {
          undo(saga)
          disk.set(saga, "undone")
        } else if (state === undefined && bug !== "noTombstone") disk.set(saga, "rejected")
      },
    }),
    orchestrator(log, steps) {
      /** Throws after three attempts, which leaves the saga to `recover`. */
      const compensate = async (saga: string, at: number) => {
        for (let attempt = 1;; attempt++) {
          try {
            return await steps[at].compensate(saga)
          } catch (error) {
            if (attempt === 3 && bug === "givesUpCompensation") return
            if (attempt === 3) throw error
            await new Promise((resolve) => setTimeout(resolve, 100 * attempt))
          }
        }
      }
      const abort = async (saga: string, last: number) => {
        await log.save(saga, "aborting", last)
        const started = [...steps.keys()].slice(0, bug === "skipsFailedStep" ? last : last + 1)
        for (const at of bug === "compensatesForward" ? started : started.toReversed()) await compensate(saga, at)
        await log.save(saga, "aborted", last)
        return false
      }
      const advance = async (saga: string, first: number) => {
        for (let at = first; at < steps.length; at++) {
          if (bug !== "logsAfterStep") await log.save(saga, "running", at)
          if (!await steps[at].execute(saga).catch(() => false)) return abort(saga, at)
          if (bug === "logsAfterStep") await log.save(saga, "running", at)
        }
        await log.save(saga, "completed", steps.length - 1)
        return true
      }
      return {
        run: (saga) => advance(saga, 0),
        async recover() {
          const open = await log.inPhase(bug === "recoversOnlyRunning" ? ["running"] : ["running", "aborting"])
          for (const [saga, { phase, step }] of open) {
            if (phase === "aborting") await abort(saga, step)
            else await advance(saga, bug === "resumesAfterLoggedStep" ? step + 1 : step)
          }
        },
      }
    },
  }, options))
