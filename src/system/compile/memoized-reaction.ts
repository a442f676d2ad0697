/**
 * Memoises a process's reaction per local state and event, while a search lends a memo.
 *
 * @module
 */
import { type HandlerCall, handlerMemo } from "../../model/reduction/handler-memo.ts"
import { encode } from "../../model/values/encoding.ts"
import { isImmutable } from "../../model/values/immutable-cache.ts"
import { watching } from "../process/discarded-commands.ts"
import type { AnyProcess, Context, Event, Reaction } from "../process/process.ts"
import { react } from "../process/reaction.ts"

/** The context of any event. */
type AnyContext = Context & { readonly from?: string }

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/** Objects are identified by reference, since equal ones may differ in their insertion order. */
const keyOf = (event: Event): HandlerCall["event"] | undefined => {
  switch (event._tag) {
    case "Message":
      return isImmutable(event.message) ? event.message : undefined
    case "Input":
      return Object.values(event.args).some(isObject) ? undefined : encode([event.input, event.args])
    case "Timer":
      return `Timer ${event.timer}`
    default:
      return event._tag
  }
}

/**
 * Like `react`. A reaction is not memoised if its handler reads `now` or calls `isDue`, or if it discards a command.
 *
 * @param discarded - receives the commands that the handler creates and does not return.
 */
export const memoizedReaction = (
  name: string,
  process: AnyProcess,
  state: unknown,
  event: Event,
  context: AnyContext,
  discarded: Array<string>,
): Reaction<any> => {
  const memo = handlerMemo()
  const key = memo !== undefined && isObject(state) && isImmutable(state) ? keyOf(event) : undefined
  if (key === undefined) return watching(() => react(name, process, state, event, context), discarded)
  const { from } = context
  const call = { process, state: state as object, event: key, from }
  const known = memo!.get(call)
  if (known !== undefined) return known as Reaction<any>
  let readsTime = false
  const watched: AnyContext = {
    get now() {
      readsTime = true
      return context.now
    },
    isDue: (timer) => {
      readsTime = true
      return context.isDue!(timer)
    },
    ...from !== undefined && { from },
  }
  const reaction = watching(() => react(name, process, state, event, watched), discarded)
  if (!readsTime && discarded.length === 0) memo!.set(call, reaction)
  return reaction
}
