/**
 * The entry point of a client's OS process. It runs its turns when the experiment says so.
 *
 * It imports as little as possible, because many clients start concurrently.
 *
 * @module
 */
import { setTimeout as pause } from "node:timers/promises"
import { inspect } from "node:util"
import { draw } from "../../engine/walk/draw.ts"
import type { Client, ClientMessage, ClientSettings, FaultHappened } from "./client.ts"
import { Gates } from "./gates.ts"
import { HistoryFile } from "./history-file.ts"

const settings = JSON.parse(process.argv[2] as string) as ClientSettings
const { answersWithin, client, due, hasWords, owned, plainAnswers, servers, turns } = settings
const name = `client ${client}`

const tell = (message: ClientMessage, told = () => {}): void => void process.send?.(message, told)
/** Tells the last that there is to tell. */
const end = (message: ClientMessage): void => tell(message, () => process.exit())
const stackOf = (thrown: unknown): string => thrown instanceof Error ? thrown.stack ?? thrown.message : String(thrown)
const gates = new Gates(due, (fault) => tell({ _tag: "Reached", fault }))

let turn = 0
/** Where the disk is full, that is no failure of the system. */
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
/** Which operation is not answered yet. */
let open: string | undefined
/** Whether an operation of this turn has failed. Whatever the turn throws then may come from that. */
let hasFailed = false
/** For how many moments of its own, of ten, it has waited. While it is stopped, it has none: what arrived meanwhile is heard first. */
let moments = 0

const seed = draw(settings.seed, client, 2 ** 32)
let drawn = 0
const random = (): number => draw(seed, drawn++, 2 ** 32) / 2 ** 32

/** Says what is wrong with an answer that is none, such as what a lock package gives to whoever has the lock. */
const noAnswer = (tag: string, result: unknown): string => {
  const given = result === undefined ? "nothing" : inspect(result, { depth: 0, breakLength: Infinity })
  const plain = tag in plainAnswers ? ", or nothing, like \"async () => { await … }\"" : ""
  return `${given} is not a result of ${tag}; its function must return { _tag: "${tag}Ok", … }${plain}`
}

const call: Client["call"] = async (operation, work) => {
  const tag = String(operation?._tag)
  if (open !== undefined) {
    throw new Error(`${name} calls ${tag} while ${open} is pending; await each call before the next`)
  }
  open = tag
  moments = 0
  let answered: unknown
  try {
    await gates.reach(turn, "before", tag)
    answered = await history.run(
      name,
      owned.includes(tag) ? { owner: name, ...operation } : operation,
      async () => {
        const answer = work()
        // The question is on its way by now, and the answer does not count before the fault has happened.
        const fault = gates.reach(turn, "during", tag)
        const told = await answer
        await fault
        const result = told === undefined ? plainAnswers[tag] : told
        const isAnswer = hasWords ? Object(result)._tag !== undefined : result !== undefined
        if (!isAnswer) end({ _tag: "Threw", turn, reason: noAnswer(tag, result) })
        return result
      },
    )
    await gates.reach(turn, "after", tag)
  } catch (error) {
    hasFailed = true
    throw error
  } finally {
    open = undefined
    moments = 0
  }
  return answered
}

const takeTurns = async (take: (client: Client) => unknown): Promise<void> => {
  setInterval(() => {
    if (gates.isClosed) moments = 0
    else if (++moments > 10) end({ _tag: "Stuck", turn, operation: open })
  }, answersWithin / 10)
  /** How many turns in a row have failed. */
  let failed = 0
  for (; turn < turns; turn++) {
    hasFailed = false
    moments = 0
    try {
      await gates.reach(turn, "begin")
      await take({ call, client, random, servers, turn })
      failed = 0
    } catch (error) {
      if (!hasFailed) return end({ _tag: "Threw", turn, reason: stackOf(error) })
      // As clients should that try again. Else a server that is gone for a while would be asked in vain by all turns that are left.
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
// Without the experiment, nobody would stop it.
process.on("disconnect", () => process.exit())

try {
  const { default: take } = await import(settings.file) as { readonly default?: unknown }
  if (typeof take === "function") {
    process.once("message", () => {
      process.on("message", ({ fault }: FaultHappened) => gates.open(fault))
      void takeTurns(take as (client: Client) => unknown)
    })
    tell({ _tag: "Ready" })
  } else end({ _tag: "Refused", reason: "its default export is not a function" })
} catch (error) {
  end({ _tag: "Refused", reason: stackOf(error) })
}
