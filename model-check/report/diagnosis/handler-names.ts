/**
 * Names the handler that an action of a system runs, for profiles.
 *
 * @module
 */
import { type Channel, channelName } from "../../../src/system/environment/network.ts"
import type { HandlerOf } from "../../engine/memo/profiler.ts"

type Tagged = { readonly _tag: string; readonly message?: Tagged }

/** The handler that an action of a system runs: the type of the message, or the name of the timer. */
export const handlerOf: HandlerOf = ({ name, parameters }, valueOf) => {
  const { channel, envelope, timer } = parameters as {
    readonly channel?: Channel
    readonly envelope?: Tagged
    readonly timer?: { readonly timer: string }
  }
  if (/^timeout(AndCrash|AndStop)?$/.test(name)) return timer?.timer
  if (!/^(re)?deliver(AndCrash|AndStop)?$/.test(name)) return undefined
  if (channel === undefined) return envelope?.message?._tag
  const [first] = (valueOf(`channels.${channelName(channel)}`) ?? []) as ReadonlyArray<Tagged>
  return first?._tag === "Aged" ? first.message?._tag : first?._tag
}
