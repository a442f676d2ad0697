/**
 * Servers under test. An experiment may pause and kill them, so it accepts only servers that the test started.
 *
 * @module
 */
import { Data, Effect, Schedule } from "effect"
import { connect } from "node:net"
import { isStartedHere } from "./process-tree.ts"

/**
 * A server under test. The test must have started it, on 127.0.0.1.
 *
 * Start it in the test or in `beforeAll`, since Vitest's `globalSetup` runs in another process.
 *
 * @category Experiments
 */
export interface Server {
  readonly name: string
  /** Its OS process ID. */
  readonly pid: number
  readonly port: number
}

/**
 * A server cannot be used in an experiment: for example, it is remote, was not started by the test, or does not listen.
 *
 * @category Errors
 */
export class ServerRefused extends Data.TaggedError("ServerRefused")<{
  readonly server: string
  readonly reason: string
}> {
  override get message(): string {
    return `the server ${this.server} cannot be used: ${this.reason}`
  }
}

const HOST = "127.0.0.1"

/** Whether something listens on a port. */
const listens = (port: number): Effect.Effect<void, Error> =>
  Effect.callback((resume) => {
    const socket = connect({ host: HOST, port }, () => {
      socket.destroy()
      resume(Effect.void)
    }).on("error", (error) => resume(Effect.fail(error)))
    return Effect.sync(() => socket.destroy())
  })

/**
 * Fails unless the server was started by this test, and accepts connections. It waits for one that is still starting.
 */
export const checkServer = (server: Server): Effect.Effect<void, ServerRefused> => {
  const { name, pid, port } = server
  const reject = (reason: string) => Effect.fail(new ServerRefused({ server: name, reason }))
  const { host = HOST } = server as { readonly host?: unknown }
  if (host !== HOST && host !== "localhost") {
    return reject(`it is on ${String(host)}, but an experiment only touches ${HOST}`)
  }
  if (!Number.isSafeInteger(port) || port < 1 || port > 65_535) return reject(`${port} is not a valid port`)
  if (!isStartedHere(pid)) {
    return reject(
      `process ${pid} was not started by this test, and an experiment touches no other; start it in the test`,
    )
  }
  return listens(port).pipe(
    Effect.retry({ schedule: Schedule.spaced(100), times: 50 }),
    Effect.catch(() => reject(`nothing listens on port ${port} of ${HOST}`)),
  )
}
