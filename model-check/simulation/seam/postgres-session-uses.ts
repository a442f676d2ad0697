/**
 * Makes the reduction try the schedules in which one request could get into the transaction of another. The protocol
 * does not show whether a request has reserved its connection, and two common mistakes leave it open to others:
 *
 * - Requests share one client. So a write to a session conflicts with the writes of any transaction on that session.
 * - `BEGIN` goes through `pool.query`, which frees the connection. So the start and the end of a pause in a transaction
 *   conflict with each step that may take a connection.
 *
 * A session advisory lock counts as a transaction.
 *
 * @module
 */
import type { Network } from "../remote/connection.ts"
import type { TableUse } from "../scheduling/tables.ts"

/** Reports the uses of one session by the steps that run the client's code. */
export class SessionUses {
  readonly #network: Network
  readonly #table: `session ${number}`
  /** Present while the session is idle in a transaction: the step that has left it so, and that step's uses. */
  #pause: { readonly step: number; readonly uses: Array<TableUse> } | undefined

  constructor(network: Network, number: number) {
    this.#network = network
    this.#table = `session ${number}`
  }

  /** Notes a response that leaves the session idle in a transaction. */
  leftOpen(): void {
    const { isPooled, step, tableUses } = this.#network
    if (!isPooled) return
    this.#pause = { step, uses: ["lend"] }
    tableUses.push(this.#pause.uses)
  }

  /** Notes that the client has sent something. */
  written(isInTransaction: boolean): void {
    const { isPooled, step, tableUses } = this.#network
    if (!isPooled) return
    const table = this.#table
    tableUses.push(isInTransaction ? [{ table, how: "write" }] : [{ table, how: "read" }, "borrow"])
    // If the transaction continues within the step, no other process has had a chance to take the connection.
    if (this.#pause?.step === step) this.#pause.uses.length = 0
    else if (this.#pause !== undefined) tableUses.push(["lend"])
    this.#pause = undefined
  }
}
