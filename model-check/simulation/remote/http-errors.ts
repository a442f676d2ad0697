/**
 * Observes the errors that Express, Fastify and Hono catch and turn into responses, so that a warning can name them.
 * The hooks stay in place, and do nothing for a request that is not simulated.
 *
 * @module
 */
import { subscribe } from "node:diagnostics_channel"
import type { Responder } from "./http-message.ts"

/** By the `Request`, or by the socket of a Node request. */
const responders = new WeakMap<object, Responder>()
const observers = new WeakSet<Function>()
let isFastifyObserved = false

const report = (key: object, error: unknown): void => responders.get(key)?.caught(error)

/** Lets a function see, and replace, the arguments of a method. */
const observe = (holder: any, key: string, observer: (args: Array<any>) => void): void => {
  const original: unknown = holder?.[key]
  if (typeof original !== "function" || observers.has(original)) return
  observers.add(
    holder[key] = new Proxy(original, {
      apply: (_, self, args) => (observer(args), Reflect.apply(original, self, args)),
    }),
  )
}

/** Reports the errors of the request with this `Request` or socket. */
export const reportErrorsOf = (key: object, responder: Responder): void => void responders.set(key, responder)

/** Does nothing unless this is an application of Hono. */
export const observeHono = (application: object): void =>
  observe(application, "errorHandler", ([error, context]) => report(context?.req?.raw, error))

/** Does nothing unless this is an application of Express. An error reaches a later layer, or else the final handler. */
export const observeExpress = (application: object): void => {
  // In Express 4, reading `router` throws.
  const router = Reflect.get(application, "lazyrouter" in application ? "_router" : "router")
  const layer: unknown = router?.stack?.[0]
  if (!layer) return
  for (const key of ["handleError", "handle_error"]) {
    observe(Object.getPrototypeOf(layer), key, ([error, request]) => report(request.socket, error))
  }
  observe(router, "handle", (args) => {
    const [request, , done] = args
    if (!responders.has(request.socket)) return
    args[2] = (error: unknown): unknown => (error && report(request.socket, error), done(error))
  })
}

/** Fastify publishes the errors of its handlers since version 5. */
export const observeFastify = (): void => {
  if (isFastifyObserved) return
  isFastifyObserved = true
  subscribe("tracing:fastify.request.handler:error", ({ error, request }: any) => report(request.raw.socket, error))
}
