/**
 * Keeps the code under test from ending the process, in which the test runs too.
 *
 * @module
 */
import { type Actor, owningActor } from "../base/actor.ts"
import { SimulationError } from "../base/simulation-error.ts"
import { atPlace, captureStack } from "../base/source-place.ts"
import { isApplication } from "../remote/origins.ts"
import { currentProgram } from "../remote/program.ts"
import { type Interception, realProcess } from "./interception.ts"

/** A test of a shutdown replaces the function itself. */
const isMock = (original: Function): boolean =>
  Reflect.get(original, "mock") !== undefined || Reflect.get(original, "isSinonProxy") === true

/** A connection that the test has opened in a setup calls back as that actor, even after the simulation. */
const isOfTest = (actor: Actor): boolean =>
  actor.environment.isOver && !isApplication(actor) && currentProgram() === undefined

/** An exit with a failure is a violation, like an uncaught error. After any other exit, there is no verdict. */
const exit = (actor: Actor, call: string, isFailure: boolean): void => {
  const { environment, name } = actor
  // A handler of the shutdown may exit once the teardown has closed its server.
  if (environment.isOver || environment.isTearingDown) return
  if (isFailure && environment.isScheduling) {
    const error = new Error(call)
    environment.threw(actor, error, "exits")
    throw error
  }
  const advice = environment.isScheduling
    ? "That would end all processes; simulate the function that runs before it."
    : "The program's own output may say why."
  const message = `${name} calls ${call}${atPlace(captureStack())}. ${advice}`
  throw environment.abort(new SimulationError({ reason: "escaped", message }))
}

/** Intercepts `process.exit`, `process.abort`, `process.execve`, and a signal that the process sends to itself. */
export const interceptExit = (interception: Interception): void => {
  for (const holder of new Set([process, realProcess])) {
    for (const key of ["exit", "abort", "kill", "execve"]) {
      interception.wrap(holder, key, (original, self, args) => {
        // A package is evaluated outside the simulation, but within its program.
        const actor = owningActor() ? interception.owner : currentProgram()?.scenario
        const isHarmless = key === "kill" && (args[0] !== process.pid || args[1] === 0)
        if (actor === undefined || isHarmless || isMock(original) || isOfTest(actor)) {
          return Reflect.apply(original, self, args)
        }
        const call = `process.${key}(${key === "exit" ? args[0] ?? "" : ""})`
        const isFailure = key === "exit" ? Number(args[0] ?? process.exitCode ?? 0) !== 0 : key !== "execve"
        return exit(actor, call, isFailure)
      })
    }
  }
}
