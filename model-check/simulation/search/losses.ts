/**
 * Names the lost messages and the crashes of an execution, so that other schedules with the same ones can be found.
 *
 * @module
 */
import type { Actor, PendingMessage } from "../base/actor.ts"
import type { Choice } from "../scheduling/agenda.ts"

const nameOf = ({ actor, message }: PendingMessage): string => `${actor.name} ${message.remote.name} ${message.label()}`

/** The losses of one execution. */
export class Losses {
  readonly #requests = new Set<PendingMessage>()
  readonly #losses: Array<() => string> = []

  /** Is called for each step. */
  note({ action, actor, event }: Choice): void {
    if (event?.kind === "request") this.#requests.add(event)
    if (action === "run" && event.kind === "request" && actor.status === "crashed") this.#noteLastRequest(event)
    if (action !== "lost" && action !== "crash" && action !== "drop") return
    const serial = event?.serial ?? actor.progress
    this.#losses.push(() =>
      `${action} ${actor.name} ${event?.kind} ${(event && this.#positionOf(actor, serial)) ?? serial}`
    )
  }

  /** Identifies a call. A race may add an earlier request, so only those of the same name count. */
  #positionOf(actor: Actor, serial: number): string | undefined {
    const earlier = [...this.#requests].filter((request) => request.actor === actor && request.serial <= serial)
    const call = earlier.find((request) => request.serial === serial)
    return call && `${nameOf(call)} ${earlier.filter((one) => nameOf(one) === nameOf(call)).length}`
  }

  /**
   * The damage of a crash depends on whether its last request arrives at all, and whether it arrives before those of
   * the successor, which may take its job.
   */
  #noteLastRequest(request: PendingMessage): void {
    const { actor, message } = request
    if (message.call?.isUnsent) return void this.#losses.push(() => `unsent ${this.#positionOf(actor, request.serial)}`)
    const before = [...this.#requests].filter((one) => one.actor !== actor && one.actor.name === actor.name)
    if (before.length > 0) this.#losses.push(() => `${nameOf(request)} after ${before.length}`)
  }

  /** Equal for executions with the same losses, in any order. */
  readonly key = (): string => this.#losses.map((describe) => describe()).toSorted().join("\n")
}
