/**
 * The record of a process's safety parameters in its log. Releases up to 0.14.0 neither write nor read it.
 *
 * @module
 */
import { Effect } from "effect"
import type { AnyProcess, SafetyParameters } from "../../system/process/process.ts"
import type { NodeOptions } from "../options.ts"
import { type Changes, Store, type StoreFailed } from "../ports.ts"
import { logOf, type StoredEntries, StoreMismatch } from "./log.ts"

const KEY = "parameters"

/** Compares a process's safety parameters with those in its log, and returns the write that records any new ones. */
export const verifyParameters = Effect.fnUntraced(function*(
  process: AnyProcess,
  { acceptDataLoss, name }: NodeOptions,
  instances: ReadonlyMap<string, StoredEntries>,
): Effect.fn.Return<Changes, StoreFailed | StoreMismatch, Store> {
  const { beforeChange, safetyParameters } = process
  const current = safetyParameters?.() ?? {}
  if (Object.keys(current).length === 0) return new Map()
  const [[, text = "{}"] = []] = yield* Store.use(({ read }) => read(KEY))
  const recorded: SafetyParameters = JSON.parse(text)
  const changes = Object.entries(current)
    .filter(([parameter, value]) =>
      value !== null && Object.hasOwn(recorded, parameter) && recorded[parameter] !== value
    )
    .map(([parameter, value]) => `${parameter}: ${recorded[parameter] ?? "none"} (now ${value})`)
  const record = new Map([[KEY, JSON.stringify({ ...recorded, ...current })]])
  if (changes.length === 0 || acceptDataLoss) return record
  const mismatch = (advice: string) =>
    new StoreMismatch({ reason: `of ${name} was written with ${changes.join("; ")}. ${advice}` })
  if (beforeChange === undefined) {
    return yield* mismatch(
      "The protocol is not safe across such a change; restore the earlier definition on all processes. A separate " +
        "system with new logs would know no earlier outcome, so it must never receive a retry of an earlier request",
    )
  }
  const { read } = logOf(process)
  for (const [instance, entries] of instances) {
    const { log } = yield* Effect.try({ try: () => read(instance, entries), catch: (cause) => cause as StoreMismatch })
    const step = beforeChange(log)
    if (step === undefined) continue
    return yield* mismatch(
      `The instance ${instance} still depends on that. Keep the logs, run all processes with the earlier definition, ` +
        `and ${step}. Then stop them all, and start them with the new definition`,
    )
  }
  return record
})
