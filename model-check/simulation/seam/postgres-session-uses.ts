/**
 * Makes the reduction try the schedules in which one request could get into the transaction of another. The protocol
 * does not show whether a request has reserved its connection, and two common mistakes leave it open to others:
 *
 * - Requests share one client. So a write to a session conflicts with the writes of any transaction on that session.
 * - `BEGIN` goes through `pool.query`, which frees the connection. So the start and the end of a pause in a transaction
 *   conflict with each step that may take a connection.
 *
 * A session advisory lock counts as a transaction. So does a setting, such as the tenant of a row security policy, which
 * the next user of the connection inherits.
 *
 * @module
 */
import { listAt, outlineOf, syntaxAt, type Tokens } from "../postgres/sql.ts"
import type { Network } from "../remote/connection.ts"
import type { TableUse } from "../scheduling/tables.ts"

/** Whether a statement changes its session beyond the end of the transaction. */
const changesSession = (tokens: Tokens): boolean =>
  /^set (?!local |transaction |constraints )/.test(outlineOf(tokens)) ||
  tokens.some((_, at) => syntaxAt(tokens, at) === "set_config" && listAt(tokens, at + 1).at(-1)?.value !== "true")

/** Drivers give each new connection the same time zone or encoding, but no role, schema or custom setting. */
const selectsTenant = (tokens: Tokens): boolean =>
  tokens.slice(1, 4).some(({ value }) => /^(?:role|authorization|search_path|schema)$|\./.test(value))

/** Reports the uses of one session by the steps that run the client's code. */
export class SessionUses {
  readonly #network: Network
  readonly #table: `session ${number}`
  /** Present while the session is idle in a transaction: the step that has left it so, and that step's uses. */
  #pause: { readonly step: number; readonly uses: Array<TableUse> } | undefined
  #hasSetting = false

  constructor(network: Network, number: number) {
    this.#network = network
    this.#table = `session ${number}`
  }

  /** Notes the statements of a request. */
  sent(statements: ReadonlyArray<Tokens>, isGreeting: boolean): void {
    if (!this.#network.isPooled || !this.#network.isScheduling) return
    this.#hasSetting ||= statements.some((tokens) => changesSession(tokens) && (!isGreeting || selectsTenant(tokens)))
    this.#network.seen.sessionSetting ||= this.#hasSetting
  }

  /** Notes a response that leaves the session idle. */
  answered(isInTransaction: boolean): void {
    const { isPooled, step, tableUses } = this.#network
    if (!isPooled) return
    // The order in which connections return to a pool decides which one it lends next.
    if (!isInTransaction && this.#network.seen.sessionSetting) tableUses.push(["borrow"])
    if (!isInTransaction && !this.#hasSetting) return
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
