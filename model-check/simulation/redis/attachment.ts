/**
 * Attaches Redis to an execution, for `world.server` and `world.redis` alike: its teardown, and its use of the clock.
 *
 * @module
 */
import type { Actor } from "../base/actor.ts"
import { invalid } from "../base/simulation-error.ts"
import type { Network } from "../remote/connection.ts"
import type { Controller } from "../remote/controller.ts"
import { Backend } from "./backend.ts"
import type { Command } from "./driver.ts"
import type { ClockObserver } from "./server.ts"

const backends = new WeakMap<Network, Backend>()

/** One teardown serves all clients of an execution, because none may be restored before all deadlines are released. */
export const backendOf = (network: Controller, remote: Actor): Backend => {
  if (backends.has(network)) return backends.get(network)!
  network.timeline.startAt("present")
  const backend = new Backend(network)
  backends.set(network, backend)
  network.teardown(() => {
    for (const digest of backend.scripts.missing) {
      network.warn({
        kind: "alwaysFails",
        target: `${remote.name} EVALSHA`,
        message: `EVALSHA ${digest} fails with NOSCRIPT even if the server has the script, because virtual time ` +
          "needs its source; load it in each execution, through a simulated client",
      })
    }
    network.didIo(remote, "releases its keys")
    return backend.close().finally(() => backend.cleanups.forEach((cleanup) => cleanup()))
  })
  return backend
}

/** Shows an `EVALSHA` that fails with `NOSCRIPT`. It takes no step, so a counterexample would otherwise lack it. */
export const traceMissingScript = (network: Controller, remote: Actor, actor: Actor, command: Command): void => {
  if (network.trace === undefined || !network.isScheduling) return
  const request = backendOf(network, remote).scripts.describe(command)
  network.trace.note(actor, `${actor.name} → ${remote.name}: ${request} (fails with NOSCRIPT)`)
}

/** Reports how the commands of an actor use the clock of a server. */
export const clockObserver = (network: Controller, name: string, actor: Actor): ClockObserver => {
  const warn = (message: string): void => network.warn({ kind: "realClock", target: name, message })
  return {
    usedClock: () => {
      network.readClock(actor)
      network.timeline.wasRead = true
      // Even a TTL that the setup has set must be able to end during a delay.
      network.agenda.isClockRead = true
    },
    usedRealClock: (command) => warn(`${command} uses the real clock of ${name}, not virtual time`),
    leftRealExpiry: (command, key) => {
      // A TTL of the setup becomes virtual, as a seeded one does, and no time passes after the last step.
      if (!network.isScheduling) return
      throw invalid(
        `${command} has given the key ${key} of ${name} a TTL on the real clock, so it would not expire in virtual ` +
          "time; for the simulation, set that TTL with PEXPIRE, or in a script that runs with EVAL",
      )
    },
    usedForeignKey: (key) =>
      warn(
        `the key ${key} of ${name} expires on the real clock, since this execution has not set its TTL; delete or ` +
          "set the key in the setup, through a simulated client",
      ),
  }
}
