/**
 * Clients that lose their disks. The fault `replacement` starts a blank process; the runtime, with `acceptDataLoss`,
 * also passes it the time.
 *
 * @module
 */
import type { AnyModel } from "../../src/index.ts"
import type { AnyState } from "../../src/model/actions/action.ts"
import type { Update } from "../../src/model/actions/update.ts"
import type { AnyProcess } from "../../src/system/process/process.ts"

/** A time in microseconds since 1970, and the time between two replacements. */
const [LATEST, INTERVAL] = [2e15, 1e6]

/** Whether a request, or its record in a session, is that of a client that has lost its disk. */
export const isAfterDataLoss = ({ sequence = 0 }: { readonly sequence?: number }): boolean => sequence > LATEST / 2

/**
 * Starts each replaced client `c1`, `c2`, … as the runtime does. The budget of replacements must be finite.
 *
 * @param client - any client of the system. Without an `afterDataLoss`, the replacement stays blank.
 * @param isClient - selects the clients, if they have other names.
 */
export const acceptingDataLoss = (
  model: AnyModel,
  client: Pick<AnyProcess, "afterDataLoss">,
  isClient = (name: string): boolean => name.startsWith("c"),
): AnyModel => {
  const original = model.actions["replace"]
  const run = (s: AnyState, args: AnyState) => {
    const update = original.run(s, args) as Update | false
    if (!update || !isClient(args.process) || client.afterDataLoss === undefined) return update
    // The remaining budget serves as the clock: each loss comes later than the one before.
    const started = client.afterDataLoss(update["state"][args.process], LATEST - INTERVAL * s.left.replacement)
    return { ...update, state: { [args.process]: started } }
  }
  return { ...model, actions: { ...model.actions, replace: { ...original, run } } }
}
