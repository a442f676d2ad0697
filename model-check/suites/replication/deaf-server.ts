/**
 * A server that can send but never receives. Its heartbeats hide the fault from the failure detectors of the others.
 *
 * @module
 */
import { ignore, named, type Processes } from "../../../src/index.ts"
import { changed } from "../sabotage.ts"

/** The same processes, of which one ignores every message. */
export const withDeafServer = <L extends Processes>(processes: L, deaf: string | undefined): L =>
  processes.map(({ name, process }) =>
    named(name, name === deaf ? changed(process, { receive: () => ignore }) : process)
  ) as Processes as L
