/**
 * Where a runner listens: Node's HTTP server, which Effect has no layer for without another package.
 *
 * @module
 */
import { Effect } from "effect"
import { once } from "node:events"
import { createServer, type IncomingMessage, type ServerResponse } from "node:http"
import { buffer } from "node:stream/consumers"
import { ClusterFailed } from "../engine/cluster/runners.ts"

/** Where a runner is. */
export interface Address {
  /** As it was given: `host:port`. */
  readonly name: string
  readonly host: string
  readonly port: number
}

/** The bytes of the largest message. */
export const LARGEST = 2 ** 28

/** Milliseconds for which the last answers may be on their way. */
const LAST_ANSWERS = 2_000

/** Answers requests until the scope ends. */
export const serve = ({ host, name, port }: Address, handler: (request: Request) => Promise<Response>) => {
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    // A page in a browser says from where it is, and is no runner.
    if (!(Number(request.headers["content-length"]) <= LARGEST) || request.headers.origin !== undefined) {
      return void response.writeHead(400, { connection: "close" }).end("a runner of touchstone listens here\n")
    }
    const answered = await handler(new Request("http://runner/", { method: "POST", body: await buffer(request) }))
    const body = new Uint8Array(await answered.arrayBuffer())
    response.writeHead(answered.status).end(body)
  }
  const refused = (cause: unknown) => {
    const { message } = Object(Object(cause).cause ?? cause)
    return new ClusterFailed(
      `this runner cannot listen at ${name}: ${message}; give an address of this machine, with another port`,
    )
  }
  const server = createServer((request, response) => void answer(request, response).catch(() => response.destroy()))
  const closed = Effect.promise(() => once(server.close(), "close")).pipe(
    Effect.interruptible,
    Effect.timeoutOption(LAST_ANSWERS),
    Effect.andThen(Effect.sync(() => server.closeAllConnections())),
  )
  return Effect.andThen(
    Effect.acquireRelease(
      Effect.tryPromise({ try: () => once(server.listen(port, host), "listening"), catch: refused }),
      () => closed,
    ),
    // To some ports, such as 6000, `fetch` never connects: the others would wait for ever.
    Effect.tryPromise({ try: async () => (await fetch(`http://${name}/`)).text(), catch: refused }),
  )
}
