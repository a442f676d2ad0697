/**
 * The lock demo: a lease that clients hold while they work.
 *
 * @module
 */
import { setTimeout as pause } from "node:timers/promises"
import { leased, mutex } from "../../model-check/oracle/index.ts"
import { pessimisticLockSabotage } from "../../model-check/suites/lock/pessimistic-lock/sabotage.ts"
import { changed } from "../../model-check/suites/sabotage.ts"
import { named, names, unordered } from "../../src/index.ts"
import { minLease, pessimisticLock } from "../../src/lock/index.ts"
import type { Deployment } from "./deployment.ts"

/** A seeded bug of the lock server. */
export type LockSabotage = keyof typeof pessimisticLockSabotage

/** The length of a tick, in milliseconds. */
const TICK = 10
/** The number of ticks for which a client relies on its lease. */
const TERM = 100

/** A lock server and its clients, with an optional seeded bug. */
export const lock = (
  { clients, sabotage }: { readonly clients: number; readonly sabotage?: LockSabotage | undefined },
): Deployment => {
  const clock = { rate: { min: 9, max: 10 } }
  const { definition } = pessimisticLock({
    clients,
    lease: { term: TERM, lease: minLease(TERM, clock) },
    requests: "unbounded",
    extensions: 0,
    network: unordered({ loss: "unbounded", duplication: "unbounded" }),
    clock,
    faults: { crashRecovery: "unbounded", pause: "unbounded" },
  })
  const processes = definition.processes.map(({ name, process }) =>
    named(name, sabotage && name === "server" ? changed(process, pessimisticLockSabotage[sabotage]) : process)
  )
  /** Called with each new state of the client. */
  let onChange: ((state: { readonly phase: string; readonly requests: number }) => void) | undefined
  return {
    system: { definition: { ...definition, processes } },
    servers: ["server"],
    clients: names("c", clients),
    // A paused client may outlive its lease, so the specification must let another client acquire the expired lock.
    object: leased(mutex(), { milliseconds: TERM * TICK }),
    options: () => ({
      milliseconds: TICK,
      changed: (_, state) => onChange?.(state),
    }),
    turn: async ({ call, client: owner, node, random }) => {
      await call({ _tag: "Lock", owner }, async () => {
        const { requests: earlier } = await node.state()
        const isHeld = new Promise<boolean>((resolve) => {
          onChange = ({ phase, requests }) => {
            if (requests > earlier && phase !== "waiting") resolve(phase === "holding")
          }
        })
        if (!await node.choose("acquire") || !await isHeld) throw new Error("another client holds the lock")
        return { _tag: "LockOk" }
      })
      await pause(0.5 * TERM * TICK * random())
      await call({ _tag: "Unlock", owner }, async () => {
        await node.choose("release")
        return { _tag: "UnlockOk" }
      })
    },
  }
}
