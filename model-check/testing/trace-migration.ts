/**
 * Migrates traces from earlier versions, so that they can still be replayed.
 *
 * Up to version 0.2, a message to a process that had stopped forever stayed in flight, and could be lost. Now it is
 * dropped when the process stops, or when it is sent. So the migration removes such messages from the states, drops the
 * steps that lost them, and refunds the loss budget.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import { channelName } from "../../src/system/environment/network.ts"
import type { TraceJson } from "../report/reporters/result-schema.ts"

type Step = TraceJson["steps"][number]
type Values = { readonly [name: string]: any }

const LOSSES: ReadonlySet<unknown> = new Set(["lose", "loseUnsent"])

/** The migrated steps of a trace, with `undefined` for each step that was dropped. */
export const migratedSteps = (model: AnyModel, steps: TraceJson["steps"]): ReadonlyArray<Step | undefined> => {
  const { processes } = model
  if (processes === undefined) return steps
  const hasStopped = ({ status }: Values, name: string) => status?.[name] === "stopped"
  let spent = 0
  return steps.map((step, index) => {
    const { action, parameters, state }: Step & { readonly parameters: Values; readonly state: Values } = step
    const former = steps[index - 1]?.state ?? {}
    const isGone = LOSSES.has(action) && hasStopped(former, (parameters["envelope"] ?? parameters["channel"])?.to)
    if (isGone && action === "lose" && typeof state["left"]?.loss === "number") spent++
    if (isGone) return undefined
    const stopped = processes.filter((name) => hasStopped(state, name))
    if (stopped.length === 0) return step
    const { channels, left, network } = state
    const empty = stopped.flatMap((to) => processes.map((from) => [channelName({ from, to }), []]))
    return {
      ...step,
      state: {
        ...state,
        ...(Array.isArray(network) && { network: network.filter(({ to }) => !stopped.includes(to)) }),
        ...(channels !== undefined && { channels: { ...channels, ...Object.fromEntries(empty) } }),
        ...(spent > 0 && { left: { ...left, loss: left.loss + spent } }),
      },
    }
  })
}
