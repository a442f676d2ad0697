/**
 * The settings `lock_timeout` and `statement_timeout` of a session. A session that waits for a lock cannot be asked for
 * them, so they are read before its statement.
 *
 * @module
 */
import type { PoolClient, QueryConfig } from "./driver.ts"

/** The error with which the server ends a statement. */
export interface Cancellation {
  readonly code: string
  readonly message: string
}

/** When and how the server would end a statement that waits for a lock. */
export interface Timeout {
  readonly setting: string
  readonly delay: number
  readonly error: Cancellation
}

/** If both are equal, the first expires first, since it starts earlier. */
const ERRORS = {
  statement_timeout: { code: "57014", message: "canceling statement due to statement timeout" },
  lock_timeout: { code: "55P03", message: "canceling statement due to lock timeout" },
}

const MILLISECONDS: Record<string, number> = { us: 0.001, s: 1_000, min: 60_000, h: 3_600_000, d: 86_400_000 }

const MENTION = /(?:lock|statement)_timeout/i
const ASSIGNMENT = /(?:^|;)\s*set\s+(?:local\s+|session\s+)?(\w+_timeout)\s*(?:=|to)\s*'?([\d.]+ ?[a-z]*)/g

type Settings = Record<string, string>

/** A real connection is reset after each session, so its initial settings are read once. */
const defaults = new WeakMap<PoolClient, Settings>()

/** Unlike `select`, `show` takes no snapshot. It fails in an aborted transaction, where nothing can wait. */
const settingsOf = (client: PoolClient): Promise<Settings> =>
  client.query("show statement_timeout; show lock_timeout")
    .then((results) => Object.assign({}, ...[results].flat().map(({ rows }) => rows[0])), () => ({}))

const durationOf = (text = "0"): number =>
  Math.round(Number.parseFloat(text) * (MILLISECONDS[text.replace(/[\d. ]+/, "")] ?? 1))

/** Whether the server has ended a statement because of either setting. `NOWAIT` has the same code. */
export const isTimeout = (error: Error): boolean =>
  Object.values(ERRORS).some(({ message }) => message === error.message)

/** Follows the settings of one session. */
export class Timeouts {
  #mayHaveChanged = false

  /** The timeout that would expire first for the session's next statement, if any. */
  async before(client: PoolClient, { text = "", values = [] }: QueryConfig): Promise<Timeout | undefined> {
    if (!defaults.has(client)) defaults.set(client, await settingsOf(client))
    const settings = this.#mayHaveChanged ? await settingsOf(client) : { ...defaults.get(client) }
    this.#mayHaveChanged ||= [text, values].flat().some((part) => typeof part === "string" && MENTION.test(part))
    // One query may set a timeout and then wait.
    for (const [, setting, value] of text.toLowerCase().matchAll(ASSIGNMENT)) settings[setting] = value
    return Object.entries(ERRORS)
      .map(([setting, error]) => ({ setting, error, delay: durationOf(settings[setting]) }))
      .filter(({ delay }) => delay > 0)
      .toSorted((one, other) => one.delay - other.delay)[0]
  }
}
