/**
 * Logs as other people's systems write them: every message is a `deliver`, even if it is ignored or a duplicate.
 *
 * @module
 */
import type { Random } from "../../../../model-check/engine/walk/random.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { loggedAction } from "../../../../src/index.ts"
import type { Processes, SystemDefinition } from "../../../../src/system/blueprint.ts"
import { naiveProcess } from "../../../support/naive-process.ts"

/** A random run, as pairs of a process and its event. Time stands still, and no process is suspected. */
export const drive = (
  { clock, detector, network, processes }: SystemDefinition<Processes, any, any, any, any>,
  random: Random,
  seen: { ignored: number; duplicate: number },
) => {
  const log: Array<readonly [string, TraceEvent]> = []
  const inFlight: Array<{ from: string; to: string; message: any; id: string }> = []
  const delivered = new Set<string>()
  let copies = network.duplication === "unbounded" ? 4 : network.duplication
  const nodes = processes.map(({ name, process }) => {
    const respond = naiveProcess(name, process, false)
    const node = {
      name,
      inputs: Object.entries(process.inputs),
      timers: [] as Array<string>,
      step: (event: any, receives: Array<string> = []) => {
        const { reaction, sends, timers } = respond({ event, now: 0 })
        if (reaction === "Deferred" || (reaction === "Ignored" && event._tag === "Input")) return reaction
        if (clock === undefined && detector === undefined) node.timers = Object.keys(timers)
        const sent = sends.map((send, at) => ({ ...send, from: name, id: `${log.length}.${at}` }))
        inFlight.push(...sent)
        const action = event._tag !== "Start"
          ? loggedAction(network, name, event, event.from)
          : clock && loggedAction(network, name, { _tag: "Begin" })
        log.push([name, { ...action, sends: sent.map(({ id }) => id), receives, ...clock && { ticks: 0 } }])
        return reaction
      },
    }
    node.step({ _tag: "Start" })
    return node
  })
  for (let turn = 0; turn < 60; turn++) {
    const { inputs, name, step, timers } = random.oneOf(nodes)
    const inbox = inFlight.filter(({ to }) => to === name)
    if (inbox.length > 0 && random.chance(0.8)) {
      const drawn = random.oneOf(inbox)
      const next = network.order === "unordered" ? drawn : inbox.find(({ from }) => from === drawn.from)!
      const reaction = step({ _tag: "Message", from: next.from, message: next.message }, [next.id])
      if (reaction === "Deferred") continue
      seen.ignored += Number(reaction === "Ignored")
      seen.duplicate += Number(delivered.has(next.id))
      delivered.add(next.id)
      if (!random.chance(0.3) || copies-- <= 0) inFlight.splice(inFlight.indexOf(next), 1)
    } else if (timers.length > 0 && random.chance(0.2)) step({ _tag: "Timer", timer: random.oneOf(timers) })
    else if (inputs.length > 0) {
      const [input, { parameters }] = random.oneOf(inputs)
      const args = Object.entries(parameters).map(([name, values]) => [name, random.oneOf(values as Array<unknown>)])
      step({ _tag: "Input", input, args: Object.fromEntries(args) })
    }
  }
  return log
}
