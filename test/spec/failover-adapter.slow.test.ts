import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import {
  adaptedProcesses,
  decodeManager,
  decodeServer,
  encodeMessage,
} from "../../spec/replication/failover/adapter.ts"
import { fifo, react, recovered, sampled } from "../../src/index.ts"
import { failover, failoverByHeartbeats } from "../../src/replication/index.ts"
import type { AnyProcess, Event, Reaction } from "../../src/system/process/process.ts"
import { choices } from "../model-check/proof/random-protocol.ts"
import { deployedRun, type DeployedStep } from "../support/deployed-run.ts"
import { reaching } from "../support/reaching.ts"

const servers = ["s1", "s2", "s3"]
const object = { initial: 0, apply: (sum: number, operation: number) => [sum + operation, null] as const }
const service = {
  object,
  servers,
  profile: "full",
  chunkedTransfer: false,
  clients: [{ operations: sampled(Schema.Int, [1]), requests: "unbounded" }],
  promotions: 2,
  faults: { crashRecovery: 3 },
} as const
const heartbeat = { period: 1, timeout: 2 }
const network = fifo({ delay: { min: 0, max: 9 } })

const weightOf = ({ action }: DeployedStep): number => action === "deliver" ? 60 : /crash|unsent/i.test(action) ? 1 : 6

/** The messages of a reaction, except those that tell a client the view: the proof's clients may use any view. */
const messagesOf = (reaction: Reaction<unknown>) =>
  (reaction._tag === "Next" ? reaction.commands : []).filter((command) => command._tag === "Send")
    .filter(({ message, to }) => message._tag !== "NewView" || to !== "c1")

it.each([
  ["a detector", failover({ ...service, network: fifo(), detector: "unreliable" }), undefined],
  [
    "heartbeats",
    failoverByHeartbeats({ ...service, ...heartbeat, allowUnsafeTiming: true, network, clock: {} }),
    heartbeat,
  ],
])("the adapted processes take every step of failover with %s on FIFO channels", async (_, { definition }, timing) => {
  const deployed = new Map<string, AnyProcess>(definition.processes.map(({ name, process }) => [name, process]))
  const adapted = new Map<string, AnyProcess>(
    adaptedProcesses({ servers, object, chunkedTransfer: false }, timing).map(({ name, process }) => [name, process]),
  )
  for (const [name, { receive, start }] of adapted) {
    const { inputs, receive: handled, start: started } = deployed.get(name)!
    expect([Object.keys(receive).toSorted(), inputs]).toEqual([Object.keys(handled).toSorted(), {}])
    expect(messagesOf(start)).toEqual(messagesOf(started))
  }

  const seen = { State: 0, laterCopy: 0, HandOver: 0, Join: 0, restart: 0 }
  const agrees = fc.property(choices, (pick) => {
    const states = new Map(Array.from(adapted, ([name, { start }]) => [name, start.state]))
    for (const { after, before, event, from, process: name } of deployedRun(definition, pick, 150, weightOf)) {
      const process = adapted.get(name!)
      if (name === undefined || process === undefined || event === undefined) continue
      const own: Event = event._tag === "Message"
        ? { ...event, message: encodeMessage(event.message) }
        : event._tag !== "Timer"
        ? event
        : event.timer === "beat"
        ? { _tag: "Input", input: "beat", args: {} }
        : { _tag: "Input", input: "suspect", args: { peer: event.timer } }
      if (event._tag === "Restart") states.set(name, recovered(process, states.get(name)))
      const reaction = react(name, process, states.get(name), own, { now: 0, from })
      const expected = react(name, deployed.get(name)!, before.state[name], event, { now: 0, from })
      expect(reaction._tag).not.toBe("Deferred")
      expect(messagesOf(reaction))
        .toEqual(messagesOf(expected).map((send) => ({ ...send, message: encodeMessage(send.message) })))
      // The adapter cannot check the order of what these steps send.
      const isHeartbeat = event._tag === "Timer" || (event._tag === "Message" && event.message._tag === "Heartbeat")
      expect(messagesOf(reaction).filter(({ message }) => isHeartbeat && /^(State|Copy)$/.test(message._tag))).toEqual(
        [],
      )
      if (reaction._tag === "Next") states.set(name, reaction.state)
      // In a proof, a process loses its volatile state when it restarts.
      if (after.status[name] !== "up") continue
      expect((name === "manager" ? decodeManager : decodeServer)(states.get(name))).toEqual(after.state[name])

      const message = event._tag === "Message" && expected._tag === "Next" ? event.message as any : {}
      if (Object.hasOwn(seen, message._tag)) seen[message._tag as keyof typeof seen]++
      seen.laterCopy += Number(message._tag === "Copy" && message.view > 1)
      seen.restart += Number(event._tag === "Restart")
    }
  })
  await fc.assert(agrees, reaching(80, { State: 20, laterCopy: 8, HandOver: 8, Join: 8, restart: 20 }, () => seen))
})
