/**
 * The functions that a system was defined with, by name. Its actions only call them, so these tell whether a system
 * has been edited. Checkpoints store the names: do not change them.
 *
 * @module
 */
import { Record } from "effect"
import type { Processes, SystemDefinition } from "../blueprint.ts"
import type { AnyProcess } from "../process/process.ts"

type Handlers = { readonly [name: string]: Function }

/** The functions in nested records, named by their paths. */
const flattened = (parts: object, prefix = ""): ReadonlyArray<readonly [string, Function]> =>
  Object.entries(parts).flatMap(([name, part]) =>
    typeof part === "function" ? [[prefix + name, part] as const] : flattened(part ?? {}, `${prefix}${name}.`)
  )

const ofProcess = ({ exhausted, inputs, receive, restart, timers, wrapped = {} }: AnyProcess): object => {
  const { roles = {}, ...others } = wrapped
  return {
    receive,
    timers,
    inputs: Record.map(inputs, ({ on }) => on),
    restart,
    exhausted,
    ...others,
    roles: Record.map(roles, ofProcess),
  }
}

/** The handlers of all processes, such as `server.receive.Ping`, and the functions of ghosts and of the recording. */
export const handlersOf = ({ ghosts = {}, processes, recording }: SystemDefinition<Processes>): Handlers =>
  Object.fromEntries([
    ...processes.flatMap(({ name, process }) => flattened(ofProcess(process), `${name}.`)),
    ...flattened({
      ghosts: Record.map(ghosts, ({ next }) => next),
      recording: { invocation: recording?.invocation, response: recording?.response },
    }),
  ])
