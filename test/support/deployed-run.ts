/**
 * Random runs of a system's processes, event by event, for comparing the adapter of a proof with them.
 *
 * @module
 */
import type { Processes, SystemDefinition } from "../../src/index.ts"
import type { Event } from "../../src/system/process/process.ts"
import type { Chooser } from "../model-check/proof/random-protocol.ts"
import { type Core, simulator } from "./system-simulator.ts"

/** A step of a system. */
export interface DeployedStep {
  /** The action of the system's model, such as `deliverAndCrash`. */
  readonly action: string
  readonly before: Core
  readonly after: Core
  /** The process that the step concerns, if there is one. */
  readonly process?: string
  /** The event that this process handles, if it handles one. */
  readonly event?: Event
  /** The sender of a message. */
  readonly from?: string
}

const reactionIn = (before: Core, action: string, args: any): Partial<DeployedStep> => {
  const [kind, input] = action.replace(/And(Crash|Stop)$/, "").split(".")
  if (input !== undefined) return { process: kind, event: { _tag: "Input", input, args } }
  if (kind === "timeout") return { process: args.timer.process, event: { _tag: "Timer", timer: args.timer.timer } }
  if (kind === "restart") return { process: args.process, event: { _tag: "Restart" } }
  if (!kind.endsWith("deliver")) return { process: args.process }
  const { from, message, to } = args.envelope ??
    before.flying.find(({ from, to }) => from === args.channel.from && to === args.channel.to)
  return { process: to, from, event: { _tag: "Message", message } }
}

/**
 * A random run. It ends early if no step is left.
 *
 * @param weightOf - how likely a step's action is, as a small integer. With 0 the step is never taken.
 */
export function* deployedRun(
  definition: SystemDefinition<Processes>,
  pick: Chooser,
  length: number,
  weightOf: (step: DeployedStep) => number,
): Generator<DeployedStep> {
  const { initial, steps } = simulator(definition)
  let before = initial
  for (let taken = 0; taken < length; taken++) {
    const enabled = steps(before)
      .map(({ args, event, to }): DeployedStep => ({
        action: event,
        before,
        after: to,
        ...reactionIn(before, event, args),
      }))
      .filter((step) => weightOf(step) > 0)
    if (enabled.length === 0) return
    const actions = [...Map.groupBy(enabled, ({ action }) => action).values()]
    const step = pick(pick(actions.flatMap((own) => Array<typeof own>(weightOf(own[0])).fill(own))))
    yield step
    before = step.after
  }
}
