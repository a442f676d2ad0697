/**
 * The record of a process's safety parameters in its log. Releases up to 0.14.0 neither write nor read it.
 *
 * @module
 */
import { Effect } from "effect"
import type { AnyProcess, SafetyParameters } from "../../system/process/process.ts"
import type { NodeOptions } from "../options.ts"
import { type Changes, Store, type StoreFailed } from "../ports.ts"
import { StoreMismatch } from "./log.ts"

const KEY = "parameters"

/** Compares a process's safety parameters with those in its log, and returns the write that records any new ones. */
export const verifyParameters = Effect.fnUntraced(function*(
  { safetyParameters }: AnyProcess,
  { acceptDataLoss, name }: NodeOptions,
): Effect.fn.Return<Changes, StoreFailed | StoreMismatch, Store> {
  const current = safetyParameters?.() ?? {}
  if (Object.keys(current).length === 0) return new Map()
  const [[, text = "{}"] = []] = yield* Store.use(({ read }) => read(KEY))
  const recorded: SafetyParameters = JSON.parse(text)
  const changes = Object.entries(current)
    .filter(([parameter, value]) =>
      value !== null && Object.hasOwn(recorded, parameter) && recorded[parameter] !== value
    )
    .map(([parameter, value]) => `${parameter}: ${recorded[parameter] ?? "none"} (now ${value})`)
  if (changes.length === 0 || acceptDataLoss) return new Map([[KEY, JSON.stringify({ ...recorded, ...current })]])
  return yield* new StoreMismatch({
    reason: `of ${name} was written with ${changes.join("; ")}. The protocol is not safe across such a change; ` +
      "restore the earlier definition on all processes, or start a separate system with new logs",
  })
})
