/**
 * Tells the connections of other programs to a database from those of this one. The simulation knows its own sessions by
 * their ids, and those of the test by the ports of its sockets. A session that may belong to either counts as another
 * program's. All of this runs outside the simulation.
 *
 * @module
 */
import type { Socket } from "node:net"
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import type { SimulationWarning } from "../base/simulation-warning.ts"
import { addressOf } from "../remote/addresses.ts"

/** A connection to any database of a server, as the server lists it. */
export interface ListedSession {
  readonly id: string
  /** The client's port. PostgreSQL hides that of another role. */
  readonly port: number | undefined
  /** The name that the client has given itself. */
  readonly name: string
  readonly usesDatabase: boolean
  readonly description: string
}

/** The ends of one of our sockets. */
interface Ends {
  readonly port: number | undefined
  readonly peer: string
}

interface Handle {
  readonly localEndpoint?: { readonly port: number } | null
  readonly remoteEndpoint?: { readonly host: string; readonly port: number } | null
}

/** How long a server may still list a session that we have closed, in real milliseconds. */
const LINGER = 10_000

/** The names of any simulation's own sessions. A test can give its clients the first. */
const OUR_NAMES = /^touchstone(?:$| |_reset_)/

/** The sessions that this program's simulations have opened, by the address of the server and their id. */
const opened = new Map<string, Map<string, Ends>>()

/** Notes that a simulation has logged in to a server. */
export const noteOwnSession = ({ hostname, port }: URL, id: string, socket: Socket): void => {
  const sessions = getOrInsert(opened, addressOf(hostname, port), () => new Map<string, Ends>())
  const ends = { port: socket.localPort, peer: addressOf(socket.remoteAddress, socket.remotePort) }
  sessions.set(id, ends)
  socket.on("close", () => setTimeout(() => sessions.get(id) === ends && sessions.delete(id), LINGER).unref())
}

/** Only a diagnostic report lists the sockets that do not keep Node alive, as those of an idle pool. */
const allSockets = (): ReadonlyArray<Ends> => {
  const report: typeof process.report & { excludeNetwork?: boolean | undefined } = process.report
  const { excludeNetwork } = report
  // Otherwise it looks up the name of each address.
  report.excludeNetwork = true
  const { libuv } = report.getReport() as { readonly libuv: ReadonlyArray<Handle> }
  report.excludeNetwork = excludeNetwork
  return libuv.flatMap(({ localEndpoint: local, remoteEndpoint: remote }) =>
    local?.port && remote ? { port: local.port, peer: addressOf(remote.host, remote.port) } : []
  )
}

/** The other programs that were seen on one database during a search. */
export class OtherPrograms {
  readonly #address: string
  readonly #database: string
  /** The sessions of the test. A report takes milliseconds, so only a new session calls for another. */
  readonly #known = new Set<string>()
  #first: { readonly description: string; readonly isCertain: boolean } | undefined

  constructor({ hostname, port }: URL, database: string) {
    this.#address = addressOf(hostname, port)
    this.#database = database
  }

  /** It stays true, since a program that has left may come back. */
  get wereSeen(): boolean {
    return this.#first !== undefined
  }

  /** @param sessions - all that the server has. */
  inspect(sessions: ReadonlyArray<ListedSession>): void {
    const own = opened.get(this.#address) ?? new Map<string, Ends>()
    const isSuspect = ({ id, name, usesDatabase }: ListedSession): boolean =>
      usesDatabase && !own.has(id) && !this.#known.has(id) && !OUR_NAMES.test(name)
    if (this.wereSeen || !sessions.some(isSuspect)) return

    const peers = new Set(own.values().map(({ peer }) => peer))
    const ports = new Set(allSockets().filter(({ peer }) => peers.has(peer)).map(({ port }) => port))
    for (const { port } of own.values()) ports.delete(port)
    const unmatched = sessions.filter(({ id, port }) => !own.has(id) && !ports.delete(port))
    // Behind forwarded ports, as with Docker, the server sees other ports than we do. Then only counting is left.
    const isForwarded = sessions.some(({ id, port }) => own.has(id) && own.get(id)!.port !== port)
    const mayBeOurs = ({ port }: ListedSession): boolean => ports.size > 0 && (isForwarded || port === undefined)
    const areAllOurs = unmatched.filter(mayBeOurs).length <= ports.size
    const suspects = unmatched.filter(isSuspect)
    const other = suspects.find((session) => !mayBeOurs(session)) ?? (areAllOurs ? undefined : suspects[0])
    if (other !== undefined) this.#first = { description: other.description, isCertain: !mayBeOurs(other) }
    else for (const { id } of sessions.filter(isSuspect)) this.#known.add(id)
  }

  /** @param whereKept - a sentence that says where the removed data is, if there is any. */
  warnings(whereKept: string | undefined): ReadonlyArray<SimulationWarning> {
    if (this.#first === undefined) return []
    const { description, isCertain } = this.#first
    const message = [
      `Another program was connected to the database ${this.#database} (${description}), and { reset: true } has ` +
      "undone any write that it made.",
      whereKept ?? [],
      "Use a database that only this test uses.",
      isCertain ? [] : `If that client is the test's own, give its connection the name "touchstone".`,
    ].flat().join(" ")
    return [{ kind: "sharedDatabase", target: `${this.#address}/${this.#database}`, message }]
  }
}
