/**
 * A `net.Socket` that stays in memory. Clients create the object themselves, so it is changed in place when it connects.
 *
 * @module
 */
import type { Socket } from "node:net"
import { type Actor, currentActor, type Lane } from "../actor.ts"
import { checkNotIsolated, type Controller } from "../controller.ts"
import { mixText } from "../hash.ts"
import { type Connection, connectionLost } from "../remote/connection.ts"
import { invalid } from "../simulation-error.ts"
import { atPlace, captureStack, isInProject } from "../source-place.ts"

/** The server's end of a line, which speaks its protocol. */
export interface Peer {
  /** Whether every request has been answered. */
  readonly isIdle: boolean
  receive(bytes: Buffer, actor: Actor): void
  /** The client will send nothing more. */
  end(actor: Actor): void
  /** Ends the session. A later request starts another. */
  close(actor: Actor): void
}

/** A server that an execution has declared. */
export interface Host {
  readonly network: Controller
  readonly remote: Actor
  readonly url: URL
  readonly volatile: boolean
  /** The faults that the search may inject. */
  readonly faults: { readonly lost: boolean; readonly late: boolean; readonly crash: boolean }
}

/** The line of each socket that is in memory. */
const lines = new WeakMap<Socket, Line>()

const FRESH_CLIENT = "create the client in the scenario, or load its module with world.load"

/** The methods of a socket that would use its handle. */
const IN_MEMORY = {
  _read(): void {},
  _write(this: Socket, chunk: Buffer | string, encoding: BufferEncoding, done: () => void): void {
    IN_MEMORY._writev.call(this, [{ chunk, encoding }], done)
  },
  _writev(this: Socket, chunks: Array<{ chunk: Buffer | string; encoding: BufferEncoding }>, done: () => void): void {
    const parts = chunks.map(({ chunk, encoding }) => typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk)
    lines.get(this)!.written(Buffer.concat(parts))
    done()
  },
  _final(this: Socket, done: () => void): void {
    lines.get(this)!.written(null)
    done()
  },
  _destroy(this: Socket, error: Error | null, done: (error: Error | null) => void): void {
    lines.get(this)!.destroyed()
    done(error)
    process.nextTick(() => this.emit("close", error !== null))
  },
  setTimeout(this: Socket, delay: number, listener?: () => void): Socket {
    lines.get(this)!.setTimeout(delay)
    return listener === undefined ? this : this[delay > 0 ? "once" : "off"]("timeout", listener)
  },
  ref(this: Socket): Socket {
    return this
  },
  unref(this: Socket): Socket {
    return this
  },
}

/** Connects a socket to a peer. A request belongs to the actor that writes it, and so does its reply. */
export class Line {
  /** The actor that has written last. */
  holder: Actor
  /** Whether the session has ended without the client's knowledge: in a crash, or with the execution. */
  isFrozen = false
  readonly host: Host
  readonly #socket: Socket
  readonly #peer: Peer
  readonly #lanes: { readonly requests: Lane; readonly replies: Lane } = { requests: [], replies: [] }
  readonly #users = new Set<Actor>()
  #timer: NodeJS.Timeout | undefined
  #hasEnded = false

  constructor(host: Host, socket: Socket, actor: Actor, peerOf: (line: Line) => Peer) {
    this.host = host
    this.holder = actor
    this.#socket = Object.assign(socket, IN_MEMORY, { connecting: true })
    this.#peer = peerOf(this)
    lines.set(socket, this)
    host.network.defer(actor, () => {
      if (socket.destroyed || this.#isShutOut(actor)) return
      Object.assign(socket, { connecting: false }).emit("connect")
      socket.emit("ready")
    })
  }

  get isOpen(): boolean {
    return !this.isFrozen && !this.#hasEnded && !this.#socket.destroyed
  }

  /** The connection for its calls. All actors share its order, as in TCP. */
  connection(options: Connection["options"] = {}): Connection {
    const { network, remote, volatile } = this.host
    return { network, remote, options: { ...options, volatile }, lanesOf: () => this.#lanes }
  }

  /** Most clients write from a later tick, where only the pending `await` still shows the user's line. */
  stackOf(actor: Actor): string | undefined {
    const { network } = this.host
    const stack = network.stack()
    return stack === undefined || isInProject(stack) ? stack : network.trace?.awaitOf(actor) ?? stack
  }

  /** Takes data from the client, or the end of its data. */
  written(bytes: Buffer | null): void {
    const { network, remote } = this.host
    const actor = currentActor()
    if (actor?.environment !== network) {
      const message = `a connection to ${remote.name} of an earlier execution is used${atPlace(captureStack())}`
      actor?.environment.abort(invalid(`${message}; ${FRESH_CLIENT}`))
      return void this.#socket.destroy()
    }
    if (this.#isShutOut(actor) || this.#hasEnded) return
    if (this.isFrozen && !this.#peer.isIdle) {
      // In a teardown. A reset would make the client send the requests of the execution again.
      if (this.holder.status !== "crashed") return
      const message = `${actor.label} uses the connection to ${remote.name} on which ${this.holder.name} has crashed`
      return void network.abort(invalid(`${message}; give it a client of its own, with another world.load`))
    }
    this.isFrozen = false
    this.#usedBy(actor)
    this.#timer?.refresh()
    if (bytes === null) this.#peer.end(actor)
    else this.#peer.receive(bytes, actor)
  }

  /** Gives data to the client, or the end of the data. The client's parser is not reentrant, so never in a write. */
  deliver(bytes: Buffer | null): void {
    if (!this.isOpen) return
    this.#hasEnded = bytes === null
    this.#timer?.refresh()
    this.#socket.push(bytes)
  }

  /** Returns the function that sends what an actor has subscribed to. Each such message is a step. */
  subscription(actor: Actor): (bytes: Buffer, text: string, content?: string) => void {
    const { network, remote, volatile } = this.host
    // A serial that was drawn in the sender's step would depend on the order of independent steps.
    const serial = actor.nextSerial()
    let ordinal = 0
    return (bytes, text, content = text) => {
      const run = (): void => this.deliver(bytes)
      if (!network.isScheduling) return this.#isShutOut(actor) ? undefined : network.defer(actor, run)
      network.reply({
        kind: "reply",
        actor,
        serial,
        content: volatile ? 0 : mixText(0, content),
        lane: this.#lanes.replies,
        describe: () => `${actor.name} ← ${remote.name}: ${text}`,
        message: { remote, ordinal: ++ordinal, label: () => text, lose: () => this.reset(connectionLost(remote)) },
        run,
      })
    }
  }

  reset(error: Error): void {
    if (!this.isFrozen) this.#socket.destroy(error)
  }

  destroyed(): void {
    clearTimeout(this.#timer)
    if (!this.host.network.isOver) this.#peer.close(currentActor() ?? this.holder)
  }

  /** The client hears nothing, since it would run its error handlers, and reconnect. */
  freeze(actor: Actor): void {
    this.isFrozen = true
    this.holder = actor
    this.#peer.close(actor)
  }

  setTimeout(delay: number): void {
    clearTimeout(this.#timer)
    this.#timer = delay > 0 ? setTimeout(() => this.#socket.emit("timeout"), delay).unref() : undefined
  }

  refuse(feature: string, remedy: string): void {
    const { network, remote } = this.host
    network.abort(invalid(`${feature} of ${remote.name}${atPlace(captureStack())} cannot be simulated; ${remedy}`))
    network.wake()
  }

  #isShutOut({ kind, status }: Actor): boolean {
    return status === "crashed" || (kind === "process" && !this.host.network.isScheduling)
  }

  #usedBy(actor: Actor): void {
    const { network, remote } = this.host
    this.holder = actor
    if (actor.kind === "scenario" || this.#users.has(actor)) return
    const other = this.#users.values().find(({ history }) => history !== actor.history)
    if (other) checkNotIsolated(network, `the connection to ${remote.name} that ${other.name} and ${actor.name} share`)
    this.#users.add(actor)
    actor.onCrash(() => {
      if (this.isOpen) this.freeze(actor)
    })
  }
}
