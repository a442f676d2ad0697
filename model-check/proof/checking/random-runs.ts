/**
 * Random events, and random runs of the real handlers. They are much cheaper than the engine's walks, and get deeper.
 *
 * @module
 */
import { Record } from "effect"
import { encode } from "../../../src/model/values/encoding.ts"
import { enumerate } from "../../../src/model/variables/domain.ts"
import type { Event } from "../../../src/system/process/process.ts"
import type { ProofInstance } from "../../../src/system/proof/instance.ts"
import { lostWrites } from "../../../src/system/proof/model.ts"
import type { Random } from "../../engine/walk/random.ts"
import type { Occurrence, Snapshot } from "../result.ts"
import { handlerNames } from "../translation/role.ts"
import { advance, initialSnapshot } from "./snapshot.ts"

const RUNS = 40
const LENGTH = 150

/** The handler of an event, as reports name it. */
export const handlerOf = (role: string, event: Occurrence["event"]): string => {
  if (event._tag === "Message") return handlerNames.message(role, event.message._tag)
  if (event._tag === "Timer") return handlerNames.timer(role, event.timer)
  return event._tag === "Input" ? handlerNames.input(role, event.input) : handlerNames.restart(role)
}

/** The possible events, with random arguments. */
export const eventsIn = (
  { system }: ProofInstance,
  { messages, timers }: Snapshot,
  random: Random,
): Array<Occurrence> => [
  ...messages.map(({ from, message, to }) => ({ process: to, event: { _tag: "Message", message } as const, from })),
  ...timers.map(({ process, timer }) => ({ process, event: { _tag: "Timer", timer } as const })),
  ...system.processes.flatMap(({ name, process: { inputs, unforced } }) => {
    const own = Object.entries(inputs).flatMap(([input, { parameters }]): ReadonlyArray<Event> => {
      const domains = Record.map(parameters, (domain: any, parameter: string) => enumerate(domain, parameter))
      if (Object.values(domains).some(({ length }) => length === 0)) return []
      return [{ _tag: "Input", input, args: Record.map(domains, (domain) => random.oneOf(domain)) }]
    })
    const lost = random.oneOf(lostWrites(Object.keys(unforced)))
    const restart: Occurrence = { process: name, event: { _tag: "Restart" }, ...lost.length > 0 && { lost } }
    return [...own.map((event) => ({ process: name, event })), ...system.recovery === false ? [] : [restart]]
  }),
]

/** How often an event is chosen. Timeouts and crashes undo progress, and so are rare. */
const CHANCES = { Message: 0.1, Input: 1, Timer: 0.2, Restart: 0.03, Tick: 0, Closed: 0 }

/** The steps of some runs. Most messages are delivered promptly, and any may be lost or repeated. */
export function* randomSteps(
  instance: ProofInstance,
  random: Random,
): Generator<readonly [before: Snapshot, step: Occurrence, after: Snapshot]> {
  for (let run = 0; run < RUNS; run++) {
    let before = initialSnapshot(instance)
    const offered = new Set<string>()
    for (let length = 0; length < LENGTH; length++) {
      const events = eventsIn(instance, before, random)
      const fresh = events.find((step) => step.event._tag === "Message" && !offered.has(encode(step)))
      if (fresh !== undefined) offered.add(encode(fresh))
      const others = events.filter(({ event }) => random.chance(CHANCES[event._tag]))
      const step = fresh !== undefined && random.chance(0.9) ? fresh : others.length > 0 && random.oneOf(others)
      if (step === false) continue
      const after = advance(instance, before, step)
      yield [before, step, after]
      before = after
    }
  }
}
