/**
 * The effects of an idempotent handler, and the safety properties on them. As in `spec/service/idempotency-key.ts`, each
 * effect appends to a log, and its receipt names its position there.
 *
 * @module
 */
import { timesDone } from "../../../spec/service/idempotency-key.ts"
import { shown } from "../../simulation/base/payload.ts"
import type { World } from "../../simulation/index.ts"

interface LogOptions {
  readonly isInStore: boolean
  readonly mayRepeatFrom: number
  readonly onSuccess: () => void
  /** Is called if an effect has happened again, but too late to be a violation. */
  readonly onExcused: () => void
}

/** The effects and responses of one execution. */
export class EffectLog {
  /** The time from which an effect may happen again, because the store may have forgotten its key. */
  mayRepeatFrom: number
  readonly #world: World
  readonly #onSuccess: () => void
  readonly #onExcused: () => void
  readonly #keys: Array<string> = []
  /** Present if the effects are in the subject's store. Then responses are checked only at the end. */
  readonly #responses: Array<{ readonly key: string; readonly receipt: unknown }> | undefined

  constructor(world: World, { isInStore, mayRepeatFrom, onExcused, onSuccess }: LogOptions) {
    this.mayRepeatFrom = mayRepeatFrom
    this.#world = world
    this.#onExcused = onExcused
    this.#onSuccess = onSuccess
    this.#responses = isInStore ? [] : undefined
  }

  timesDone(key: string): number {
    return timesDone(this.#keys, key)
  }

  /** The kit's effect, which returns its receipt. */
  readonly perform = (key: string): string => {
    this.#keys.push(key)
    this.#onSuccess()
    if (this.timesDone(key) > 1) this.#repeated(`the effect for ${shown(key)} happens twice`)
    return this.#receiptOf(key)
  }

  responded(key: string, receipt: unknown): void {
    if (this.#responses !== undefined) {
      this.#responses.push({ key, receipt })
      return this.#onSuccess()
    }
    const expected = this.timesDone(key) > 0 ? this.#receiptOf(key) : undefined
    if (receipt === expected) return
    const truth = expected === undefined ? "has not happened" : `returned ${shown(expected)}`
    const advice = this.#keys.length === 0 ? ". If the handler writes its effect to the store itself, add receipts" : ""
    const response = `the request ${shown(key)} returns ${shown(receipt)}`
    this.#world.fail("sameResponse", `${response}, but effect(${shown(key)}) ${truth}${advice}`)
  }

  /** Checks the number of the receipts that the subject has read from its store. */
  checkCount(key: string, receipts: ReadonlyArray<unknown>): void {
    if (receipts.length > 1) this.#repeated(`the effect for ${shown(key)} has the receipts ${shown(receipts)}`)
  }

  /** Checks those receipts at the end, and compares the responses with them. */
  checkReceipts(key: string, receipts: ReadonlyArray<unknown>): void {
    if (receipts.length > 1) return this.checkCount(key, receipts)
    const wrong = this.#responses?.find((response) => response.key === key && response.receipt !== receipts[0])
    if (wrong === undefined) return
    const response = `the request ${shown(key)} returned ${shown(wrong.receipt)}`
    this.#world.fail("sameResponse", `${response}, but its receipts are ${shown(receipts)}`)
  }

  #repeated(message: string): void {
    if (this.#world.now < this.mayRepeatFrom) this.#world.fail("atMostOnce", message)
    else this.#onExcused()
  }

  #receiptOf(key: string): string {
    return `receipt-${this.#keys.lastIndexOf(key) + 1}`
  }
}
