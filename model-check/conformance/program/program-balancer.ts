/**
 * The line protocol for a load balancer. The program is one node without a network, timers or a disk, so it completes
 * each call in its response to that call. A call of `pick` requests several picks, since a random policy needs millions.
 *
 * @module
 */
import { currentActor } from "../../simulation/base/actor.ts"
import { shown } from "../../simulation/base/payload.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import type { BalancerUnderTest } from "../balancer/balancer-monitor.ts"
import { remoteBalancers } from "../balancer/remote-balancer.ts"
import { dialoguesOf, type Program, ProgramExit, VERSION } from "../kit/program-dialogue.ts"
import { type Command, commandsIn } from "./program-commands.ts"

type Picked = ReturnType<BalancerUnderTest["pick"]>

const IF_SILENT = "flush one line per event, and let pick stop after trying each backend, since none may be healthy"

/** Returns the function that creates a balancer of a program. */
export const balancersOf = (
  { exchange, fail }: Program,
): (backends: Array<{ name: string; weight: number }>) => Required<BalancerUnderTest> => {
  const dialogueOf = dialoguesOf({ exchange: (line) => exchange(line, IF_SILENT), fail })
  const reject = (what: string): never => fail("invalid", what)
  return (backends) => {
    if (currentActor() === undefined) return reject("runs only in a kit; pass its create to checkBalancer")
    const execution = currentExecution()
    const respond = dialogueOf(0)
    let calls = 0
    let expectedPicks = 1
    /** The picks that the program has made, but the kit has not taken yet, in reverse order. */
    let fetched: Array<Picked> = []
    const expectPicks = (count: number): void => {
      if (fetched.length === 0) expectedPicks = Math.max(expectedPicks, count)
    }
    remoteBalancers.set(execution, { expectPicks })

    /** Returns nothing once the program has exited, which ends the execution. */
    const handle = (event: object): ReadonlyArray<Command> | undefined => {
      const line = JSON.stringify({ node: 0, now: performance.now(), ...event })
      const response = respond(line)
      if (typeof response === "string") return commandsIn(response, line, reject)
      // An exception would pass for a pick that has found no healthy backend.
      if (response instanceof ProgramExit) {
        execution.violation ??= { kind: "error", message: response.message, error: response }
      }
      return undefined
    }
    const call = (method: string) => (...args: Array<unknown>): unknown => {
      const id = calls++
      const commands = handle({ type: "call", id, method, args })
      if (commands === undefined) return new Promise(() => {})
      const [command] = commands
      if (commands.length === 1 && command.type === "return" && command.id === id) return command.value
      if (commands.length === 1 && command.type === "fail" && command.id === id) throw new Error(command.error)
      const advice = `a balancer must print exactly one return or fail, with the id ${id}`
      return reject(`responds to a call of ${method} with ${JSON.stringify(commands)}; ${advice}`)
    }
    const pick = (): Picked => {
      if (fetched.length > 0) return fetched.pop()
      const count = expectedPicks
      expectedPicks = 1
      const picks = call("pick")(count)
      if (picks instanceof Promise) return picks
      if (!Array.isArray(picks) || picks.length !== count) {
        const advice = "return an array with that many names, or nulls if no backend is healthy"
        return reject(`returns ${shown(picks)} from pick(${count}); ${advice}`)
      }
      fetched = picks.toReversed()
      return fetched.pop()
    }
    const seed = Math.floor(Math.random() * 2 ** 31)
    const commands = handle({ type: "start", version: VERSION, nodes: 1, seed, disk: {}, backends })
    if (commands?.length) reject(`responds to start with ${JSON.stringify(commands)}; a balancer must print []`)
    return { pick, setHealth: call("setHealth"), setWeight: call("setWeight"), release: call("release") }
  }
}
