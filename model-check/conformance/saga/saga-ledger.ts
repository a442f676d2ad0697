/**
 * The effects of the steps of sagas, and the invariants of `spec/service/saga.ts` on them. As there, the effects are
 * recorded apart from the implementation's own log.
 *
 * @module
 */
import { shown } from "../../simulation/base/payload.ts"
import type { Disk, World } from "../../simulation/index.ts"
import type { Async } from "../kit/outcome.ts"

/**
 * The service of one step. A call that throws may or may not take effect, even later.
 *
 * @category Sagas
 */
export interface SagaParticipant {
  /** Executes the step at most once. Returns `false` if it is rejected, or has been compensated. */
  execute(saga: string): Async<boolean>
  /** Undoes the step if it is in effect, and keeps it from being executed later. */
  compensate(saga: string): Async<unknown>
}

/**
 * What a participant works with. Its synchronous calls of these form one local transaction.
 *
 * @category Sagas
 */
export interface SagaStepContext {
  /** The name of the step. */
  readonly name: string
  /** The participant restarts between calls, and keeps only this. */
  readonly disk: Disk
  /** Takes effect, unless it returns `false`. It is not idempotent, and may succeed after it has rejected a saga. */
  readonly apply: (saga: string) => boolean
  /** Reverses one `apply`. It is not idempotent either. */
  readonly undo: (saga: string) => void
}

/** The participant for subjects that have none. */
export const idempotentParticipant = ({ apply, disk, undo }: SagaStepContext): SagaParticipant => ({
  execute(saga) {
    if (disk.get(saga) === undefined) disk.set(saga, apply(saga))
    return disk.get<boolean>(saga)!
  },
  compensate(saga) {
    if (disk.get(saga)) undo(saga)
    disk.set(saga, false)
  },
})

/** The steps of the subject's sagas. */
export interface SagaShape {
  readonly steps: ReadonlyArray<string>
  /** The index of the first step that cannot be compensated, or the number of steps. */
  readonly pivot: number
  readonly ordered: boolean
}

/** One saga of an execution. */
export class SagaLedger {
  readonly id: string
  /** Whether a step has been rejected, and whether one has been compensated. */
  wasRejected = false
  wasCompensated = false
  readonly #world: World
  readonly #shape: SagaShape
  readonly #rejects: number | null
  readonly #status: Array<"new" | "done" | "undone">
  #reported: boolean | undefined

  /** @param rejects - the step that rejects its first attempt, if any. */
  constructor(world: World, shape: SagaShape, id: string, rejects: number | null) {
    this.id = id
    this.#world = world
    this.#shape = shape
    this.#rejects = rejects
    this.#status = shape.steps.map(() => "new")
  }

  get isComplete(): boolean {
    return this.#status.every((status) => status === "done")
  }

  get isPartial(): boolean {
    return !this.isComplete && this.#status.includes("done")
  }

  /** Whether it has completed or aborted, as opposed to being in progress or not started. */
  get hasEnded(): boolean {
    return this.isComplete || (!this.isPartial && (this.wasRejected || this.wasCompensated || this.#reported === false))
  }

  /** The steps in effect, for a report. */
  get inEffect(): string {
    const names = this.#shape.steps.filter((_, step) => this.#status[step] === "done")
    return `${names.join(" and ") || "no step"} ${names.length > 1 ? "are" : "is"} in effect`
  }

  apply(step: number): boolean {
    if (step === this.#rejects && !this.wasRejected) {
      this.wasRejected = true
      return false
    }
    if (this.#status[step] !== "new") this.#fail("once", step, "is executed twice")
    this.#change(step, "done", "takes effect")
    return true
  }

  undo(step: number): void {
    const status = this.#status[step]
    if (status === "undone") this.#fail("once", step, "is compensated twice")
    if (status === "new") this.#fail("once", step, "is compensated, but was not executed")
    if (step >= this.#shape.pivot) this.#fail("whole", step, "is compensated, but from the pivot on no step can be")
    this.wasCompensated = true
    this.#change(step, "undone", "is undone")
  }

  report(isComplete: boolean): void {
    this.#reported = isComplete
    this.#checkOutcome()
  }

  #change(step: number, status: "done" | "undone", text: string): void {
    this.#status[step] = status
    this.#world.note(() => `${this.#shape.steps[step]} of ${shown(this.id)} ${text}`)
    this.#checkOutcome()
    if (this.#shape.ordered && this.#status.some((one, at) => one !== "done" && this.#status[at + 1] === "done")) {
      this.#fail("inOrder", step, `${text}, so that only ${this.inEffect}; if any order is fine, give ordered: false`)
    }
  }

  #checkOutcome(): void {
    if (this.#reported === undefined || (this.#reported ? this.isComplete : !this.#status.includes("done"))) return
    this.#world.fail("whole", `run(${shown(this.id)}) has returned ${this.#reported}, but ${this.inEffect}`)
  }

  #fail(property: string, step: number, text: string): void {
    this.#world.fail(property, `${this.#shape.steps[step]} of ${shown(this.id)} ${text}`)
  }
}
