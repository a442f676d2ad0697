/**
 * The entry point of a client's OS process. It runs its turns when the experiment says so.
 *
 * It imports as little as possible, because many clients start concurrently.
 *
 * @module
 */
import { setTimeout as pause } from "node:timers/promises"
import { inspect } from "node:util"
import { draw } from "../engine/walk/random.ts"
import { registerTransformHook } from "../project/transform-hook.ts"
import type { Client, ClientMessage, ClientSettings, FaultHappened } from "./client.ts"
import { Gates } from "./gates.ts"
import { HistoryFile } from "./history-file.ts"

const settings = JSON.parse(process.argv[2]) as ClientSettings
const { operationTimeout, client, due, isTagged, owned, acknowledgements, servers, turns } = settings
const name = `client ${client}`

const notify = (message: ClientMessage, onSent = () => {}): void => void process.send?.(message, onSent)
/** Sends a final message, and exits once it is flushed. */
const end = (message: ClientMessage): void => notify(message, () => process.exit())
const stackOf = (thrown: unknown): string => thrown instanceof Error ? thrown.stack ?? thrown.message : String(thrown)
const gates = new Gates(due, (fault) => notify({ _tag: "Reached", fault }))

let turn = 0
/** A write error, such as a full disk, ends the client instead of counting as a failed operation. */
const history = new class extends HistoryFile<any, any> {
  override record(event: Parameters<HistoryFile["record"]>[0]): void {
    try {
      super.record(event)
    } catch (error) {
      end({ _tag: "Threw", turn, reason: `the history cannot be written: ${String(error)}` })
      throw error
    }
  }
}(settings.history)
/** The tag of the pending operation. */
let open: string | undefined
/** Whether an operation of this turn has failed, in which case the turn is allowed to throw. */
let hasFailed = false
/**
 * Watchdog ticks without progress; ten make a timeout. A paused process counts none, so it can handle queued responses
 * when it resumes.
 */
let idleTicks = 0

const seed = draw(settings.seed, client, 2 ** 32)
let drawn = 0
const random = (): number => draw(seed, drawn++, 2 ** 32) / 2 ** 32

/** Describes an invalid result, such as the handle that a lock library returns. */
const invalidResult = (tag: string, result: unknown): string => {
  const given = result === undefined ? "nothing" : inspect(result, { depth: 0, breakLength: Infinity })
  const plain = tag in acknowledgements ? ", or nothing, like \"async () => { await … }\"" : ""
  return `${given} is not a result of ${tag}; its function must return { _tag: "${tag}Ok", … }${plain}`
}

const call: Client["call"] = async (operation, work) => {
  const tag = String(operation?._tag)
  if (open !== undefined) {
    throw new Error(`${name} calls ${tag} while ${open} is pending; await each call before the next`)
  }
  open = tag
  idleTicks = 0
  try {
    await gates.reach(turn, "before", tag)
    const result = await history.run(
      name,
      owned.includes(tag) ? { owner: name, ...operation } : operation,
      async () => {
        const response = work()
        // The request is now in flight. Hold back its result until the fault has been injected.
        const fault = gates.reach(turn, "during", tag)
        const returned = await response
        await fault
        const result = returned === undefined ? acknowledgements[tag] : returned
        const isValid = isTagged ? Object(result)._tag !== undefined : result !== undefined
        if (!isValid) end({ _tag: "Threw", turn, reason: invalidResult(tag, result) })
        return result
      },
    )
    await gates.reach(turn, "after", tag)
    return result
  } catch (error) {
    hasFailed = true
    throw error
  } finally {
    open = undefined
    idleTicks = 0
  }
}

const takeTurns = async (take: (client: Client) => unknown): Promise<void> => {
  setInterval(() => {
    if (gates.isClosed) idleTicks = 0
    else if (++idleTicks > 10) end({ _tag: "Stuck", turn, operation: open })
  }, operationTimeout / 10)
  /** How many turns in a row have failed. */
  let failed = 0
  for (; turn < turns; turn++) {
    hasFailed = false
    idleTicks = 0
    try {
      await gates.reach(turn, "begin")
      await take({ call, client, random, servers, turn })
      failed = 0
    } catch (error) {
      if (!hasFailed) return end({ _tag: "Threw", turn, reason: stackOf(error) })
      // Exponential back-off with jitter; otherwise a short outage would use up all remaining turns.
      await pause(Math.min(1_000, 50 * 2 ** failed++) * random())
    }
  }
  end({ _tag: "Done" })
}

process.on("uncaughtException", (error) => {
  const reason = `uncaught error, which would also crash a real service; add an "error" listener to the connection. ${
    stackOf(error)
  }`
  end({ _tag: "Threw", turn, reason })
})
// Exit with the parent process, to avoid becoming an orphan.
process.on("disconnect", () => process.exit())

registerTransformHook()
try {
  const { default: take } = await import(settings.file) as { readonly default?: unknown }
  if (typeof take === "function") {
    process.once("message", () => {
      process.on("message", ({ fault }: FaultHappened) => gates.open(fault))
      void takeTurns(take as (client: Client) => unknown)
    })
    notify({ _tag: "Ready" })
  } else end({ _tag: "Refused", reason: "its default export is not a function" })
} catch (error) {
  end({ _tag: "Refused", reason: stackOf(error) })
}
