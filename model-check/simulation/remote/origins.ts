/**
 * The origins that an execution simulates, and the handler of each.
 *
 * @module
 */
import type { Actor } from "../base/actor.ts"
import { invalid } from "../base/simulation-error.ts"
import type { HttpServer } from "./http-call.ts"

const ANY_ORIGIN = "every origin"
const LOOPBACK = /^(?:localhost|(?:::ffff:)?127\.0\.0\.1|::1|0\.0\.0\.0)$/

/** Gives the spellings of one host the same form. */
const canonical = (host: string): string => host.toLowerCase().replaceAll(/^\[|[\].]$/g, "").replace(LOOPBACK, "")

const addressOf = (host: string, port: unknown): string => `${canonical(host)}:${Number(port)}`

/** The port of a URL, even if it is the default. */
export const portOf = ({ port, protocol }: URL): number => Number(port || (protocol === "https:" ? 443 : 80))

/** Whether an actor runs the code under test, rather than the setup, the check or the client of a remote. */
export const isApplication = ({ kind, service }: Actor): boolean => kind === "process" || service !== undefined

/** The handlers of one execution. */
export class Origins {
  readonly #servers = new Map<string, HttpServer>()
  /** The origins by host and port: those that have a handler, and those that the default handler has served. */
  readonly #addresses = new Map<string, string>()

  /** Whether the scenario has not called `world.fetch`. */
  get isEmpty(): boolean {
    return this.#servers.size === 0
  }

  /** @param url - absent for the default handler. */
  add(url: URL | undefined, server: HttpServer): void {
    const key = url?.origin ?? ANY_ORIGIN
    if (this.#servers.has(key)) throw invalid(`world.fetch is given two handlers for ${key}; give each its own origin`)
    this.#servers.set(key, server)
    if (url !== undefined) this.#claim(url)
  }

  /** The handler of a URL's origin, or else the default handler. */
  serverFor(url: URL): HttpServer | undefined {
    const server = this.#servers.get(url.origin) ?? this.#servers.get(ANY_ORIGIN)
    if (server !== undefined) this.#claim(url)
    return server
  }

  /**
   * The handler for a request that may be meant for a real server. The default handler leaves those of a remote's
   * client alone, and those that the setup or the check sends to this machine.
   */
  serverForClient(actor: Actor, url: URL): HttpServer | undefined {
    const isSimulated = isApplication(actor) || this.at(url.hostname, portOf(url)) !== undefined ||
      (actor.kind === "scenario" && !actor.environment.isOver && canonical(url.hostname) !== "")
    return isSimulated ? this.serverFor(url) : undefined
  }

  /** Whether a handler would serve some request to this host. */
  hasHost(host: string): boolean {
    return this.#servers.keys().some((origin) => origin === ANY_ORIGIN || new URL(origin).hostname === host)
  }

  /** The simulated origin that a connection to this address would reach, if any. */
  at(host: string, port: unknown): string | undefined {
    return this.#addresses.get(addressOf(host, port))
  }

  #claim(url: URL): void {
    this.#addresses.set(addressOf(url.hostname, portOf(url)), url.origin)
  }
}
