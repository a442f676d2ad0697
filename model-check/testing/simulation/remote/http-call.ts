/**
 * One HTTP request and its response. Each travels whole, as one message.
 *
 * @module
 */
import type { Actor } from "../actor.ts"
import { invalid, isAssertion } from "../simulation-error.ts"
import type { Failure } from "../warnings.ts"
import { Call, type Reply } from "./call.ts"
import { type Connection, connectionLost, fetchFailed } from "./connection.ts"
import { acceptedEncodings, decoded } from "./content-encoding.ts"
import { ConnectionClosed, EMPTY_STATUSES } from "./node-http.ts"
import { shown } from "./payload.ts"

/** A handler behind the simulated network. */
export interface HttpServer {
  readonly connection: Connection
  /** Calls the current application, which a restart may replace. */
  readonly handle: (request: Request) => unknown
}

/** A request whose body has been read. */
export interface HttpRequest {
  readonly url: URL
  readonly method: string
  readonly headers: Headers
  readonly body: ArrayBuffer | null
  /** The caller's request, and related ones. The signal of a `Request` stops working once that is garbage collected. */
  readonly sources: [Request, ...Array<unknown>]
  readonly stack: string | undefined
}

interface HttpResponse {
  readonly response: Response
  readonly describe: () => string
  readonly failure?: Failure | undefined
}

const shownBody = (body: ArrayBuffer | Uint8Array | null): string =>
  body?.byteLength ? ` ${shown(new TextDecoder().decode(body))}` : ""

const assumeWholeBody = ({ network, remote }: Connection): void => {
  if (!network.canInterrupt) return
  network.assume(
    `A body to or from ${remote.name} arrives with its headers, so nothing interleaves or fails while it is read; to ` +
      "explore that, await a call of a remote where the body is read.",
  )
}

/** The body of a response, which notices whether the client reads it. */
const bodyOf = (connection: Connection, content: Uint8Array | TypeError): ReadableStream =>
  new ReadableStream({
    type: "bytes",
    pull: (controller) => {
      if (content instanceof TypeError) return controller.error(content)
      if (content.length > 0) {
        assumeWholeBody(connection)
        // The stream detaches the buffer that it is given.
        controller.enqueue(new Uint8Array(content))
      }
      controller.close()
      controller.byobRequest?.respond(0)
    },
  })

const respond = async (server: HttpServer, request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> => {
  const { connection: { network, remote }, handle } = server
  const { body, headers, method, sources, url } = request
  const received = new Request(url.href.replace(/#.*/, ""), { method, headers, body, signal })
  sources.push(received)
  received.headers.set("host", url.host)
  received.headers.set("accept-encoding", acceptedEncodings(url, headers))
  if (body !== null) received.headers.set("content-length", String(body.byteLength))
  if (body?.byteLength) assumeWholeBody(server.connection)
  try {
    const response = await handle(received)
    if (!(response instanceof Response)) {
      throw network.abort(invalid(
        // oxlint-disable-next-line no-restricted-properties -- this is an HTTP path
        `${remote.name} returns ${shown(response)} for ${method} ${url.pathname}; a handler must return a Response`,
      ))
    }
    if (response.type === "error") throw new ConnectionClosed("other side closed")
    const { headers, status, statusText } = response
    const content = method === "HEAD" || EMPTY_STATUSES.has(status)
      ? null
      : decoded(new Uint8Array(await response.arrayBuffer()), headers)
    const describe = (): string =>
      `${status}${content instanceof TypeError ? " with a corrupt encoding" : shownBody(content)}`
    return {
      response: new Response(content && bodyOf(server.connection, content), { headers, status, statusText }),
      describe,
      failure: status >= 400 ? { describe } : undefined,
    }
  } catch (error) {
    if (error instanceof ConnectionClosed) throw fetchFailed(error)
    if (isAssertion(error)) network.threw(remote, error)
    // As in any server, an error of the handler fails only its request.
    return {
      response: new Response(null, { status: 500, statusText: "Internal Server Error" }),
      describe: () => `500, since the handler throws ${shown(error)}`,
      failure: { error },
    }
  }
}

class HttpCall extends Call {
  readonly result = Promise.withResolvers<Response>()
  protected readonly isAwaited = true
  protected readonly name: string
  protected readonly label: string
  readonly #respond: () => Promise<HttpResponse>
  readonly #reset = new AbortController()

  constructor(server: HttpServer, caller: Actor, request: HttpRequest) {
    super(server.connection, caller, request.stack)
    const { body, method, sources, url } = request
    // oxlint-disable-next-line no-restricted-properties -- this is an HTTP path
    this.label = `${method} ${url.pathname}`
    this.name = `${server.connection.remote.name} ${this.label}`
    // Bodies are not compared, since they often carry the ids and timestamps of a real database.
    this.carry(method, [url.href], () => `${this.name}${url.search}${shownBody(body)}`)
    const signal = this.follow(sources[0].signal)
    this.#respond = () => respond(server, request, AbortSignal.any([signal, this.#reset.signal]))
    const { network, remote } = this.connection
    const disconnected = (): void => {
      if (!network.openCalls.has(this)) return
      network.assume(
        `A running handler of ${remote.name} sees its client's abort immediately, and its crash never; no option lifts this.`,
      )
    }
    signal.addEventListener("abort", disconnected)
    caller.onCrash(disconnected)
    this.abandonIfAborted()
  }

  /** The client can abort at any time; the handler keeps running. */
  protected override get isAbortable(): boolean {
    return this.phase !== "done"
  }

  protected override onBreak(): void {
    this.#reset.abort()
  }

  /** A server reads the request in an earlier turn than the end of its connection. */
  protected override forwardEarlyAbort(forward: () => void): void {
    this.connection.network.defer(this.remote, forward)
  }

  protected perform(): void {
    this.#respond().then(
      ({ describe, failure, response }) =>
        this.complete({
          isError: false,
          content: [response.status],
          describe,
          failure,
          deliver: () => this.result.resolve(response),
        }),
      (error) => this.complete({ ...this.#failure(error), failure: { error } }, false),
    )
  }

  protected reject(reason: unknown): void {
    this.result.reject(reason)
  }

  protected loss(): Reply {
    return this.#failure(fetchFailed(connectionLost(this.connection.remote)))
  }

  #failure(error: unknown): Reply {
    return { isError: true, content: [], describe: () => `throws ${shown(error)}`, deliver: () => this.reject(error) }
  }
}

/** Sends a request. During the setup and the final check, it goes straight to the handler. */
export const exchange = async (server: HttpServer, caller: Actor, request: HttpRequest): Promise<Response> => {
  const { network, remote } = server.connection
  if (network.isScheduling || network.isOver) return new HttpCall(server, caller, request).result.promise
  return (await remote.enter(() => respond(server, request, request.sources[0].signal))).response
}
