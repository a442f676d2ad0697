/**
 * A call of a remote, as the network sees it: a request and a reply, each of which is an event that may be late or
 * lost, and a caller that may give up.
 *
 * @module
 */
import type { Actor, PendingEvent } from "../actor.ts"
import { mix, mixText } from "../hash.ts"
import { onAbort } from "./abort.ts"
import { type Connection, connectionLost, type OpenCall } from "./connection.ts"
import { fingerprintAll } from "./payload.ts"

/** The reply to a call. */
export interface Reply {
  readonly isError: boolean
  /** The values by which two executions are compared. */
  readonly content: ReadonlyArray<unknown>
  /** Only called in a traced execution. */
  readonly describe: () => string
  readonly deliver: () => void
}

/** Sends its request when it is constructed. A subclass defines the request's effect and the reply. */
export abstract class Call implements OpenCall {
  readonly connection: Connection
  readonly caller: Actor
  readonly request: PendingEvent & { content: number }
  nested = 0
  /** The progress of the call. Only its first reply counts: a subscription has several. */
  protected phase: "request" | "remote" | "reply" | "done" = "request"
  #text = ""
  #replies = 0
  #firstReply: PendingEvent | undefined
  #abortedBy: AbortSignal | undefined
  /** Whether a signal was aborted before the call, so that a client would send nothing. */
  #wasAbortedBefore = false
  #isAbandoned = false
  /** Aborts that the remote sees once the request has arrived. */
  readonly #earlyAborts: Array<() => void> = []

  constructor(connection: Connection, caller: Actor, stack = connection.network.stack()) {
    const { network, remote } = connection
    const lane = connection.lanesOf(caller)?.requests
    this.connection = connection
    this.caller = caller
    this.request = {
      kind: "request",
      actor: caller,
      serial: caller.nextSerial(),
      content: remote.id,
      lane,
      thread: lane,
      stack,
      run: () => this.#arrive(),
      describe: () => `${caller.name} → ${this.#text}${this.#isAbandoned ? " (aborted)" : ""}`,
      message: { remote, ordinal: 0, label: () => this.label, lose: () => this.loseRequest() },
    }
    network.schedule(this.request)
  }

  /** The name of the callee, for the schedule. */
  protected abstract get name(): string
  /** A short form of the name, for the diagram. */
  protected abstract get label(): string
  /** Whether the caller waits for a result, so that an abort has something to reject. */
  protected abstract get isAwaited(): boolean
  /** Runs as the remote when the request arrives, and leads to {@link complete}. */
  protected abstract perform(): void
  /** Rejects the call after the caller has aborted it. */
  protected abstract reject(reason: unknown): void
  /** The reply that the caller receives if a message is lost. */
  protected abstract loss(): Reply

  /**
   * The result of a function of the caller, as the remote awaits it. It fails if the caller crashes or the execution
   * ends, so that the remote rolls its transaction back.
   */
  waitFor(result: PromiseLike<unknown>): Promise<unknown> {
    const { caller, connection: { network, remote } } = this
    const { promise, reject, resolve } = Promise.withResolvers<unknown>()
    const settled = promise.finally(() => this.nested--)
    const disconnect = (): void => {
      network.touchShared()
      // The remote need not await the function.
      settled.catch(() => {})
      reject(connectionLost(remote))
    }
    this.nested++
    network.wake()
    network.teardown(disconnect)
    if (caller.status === "crashed") disconnect()
    else caller.onCrash(disconnect)
    result.then(resolve, reject)
    return settled
  }

  /** Adds to the request's payload hash and description. */
  protected carry(name: string, content: ReadonlyArray<unknown>, describe: () => string): void {
    const { connection: { network, options }, request } = this
    request.content = mixText(request.content, name)
    if (!options.volatile) request.content = fingerprintAll(request.content, content)
    if (network.isTraced) this.#text += describe()
  }

  /** Makes the call abortable, and returns the signal that the remote sees. */
  protected follow(signal: AbortSignal): AbortSignal {
    const { network, remote } = this.connection
    this.#wasAbortedBefore ||= signal.aborted
    if (signal.aborted) return this.#abortedBy = signal
    const controller = new AbortController()
    const forward = (): void => remote.enter(() => controller.abort(signal.reason))
    onAbort(network, signal, () => {
      network.touchShared()
      this.#abortedBy ??= signal
      this.abandonIfAborted()
      if (this.phase === "request") this.#earlyAborts.push(forward)
      else forward()
    })
    return controller.signal
  }

  /** Whether an abort ends the call now. While a method runs, it is up to the method. */
  protected get isAbortable(): boolean {
    return this.phase === "request" || this.phase === "reply"
  }

  protected abandonIfAborted(): void {
    const { network } = this.connection
    if (this.#abortedBy === undefined || this.#isAbandoned || !this.isAwaited || !this.isAbortable) return
    this.#isAbandoned = true
    this.request.message!.isAbandoned = true
    if (this.#firstReply !== undefined) network.cancel(this.#firstReply)
    if (this.#wasAbortedBefore) network.cancel(this.request)
    this.reject(this.#abortedBy.reason)
  }

  /** Notifies the remote, which has just received the request, that it was aborted in flight. */
  protected forwardEarlyAbort(forward: () => void): void {
    forward()
  }

  protected loseRequest(): void {
    this.#send(this.loss(), false)
  }

  protected complete(reply: Reply, canBeLost = true): void {
    this.connection.network.openCalls.delete(this)
    this.connection.network.wake()
    this.#send(reply, canBeLost)
  }

  #arrive(): void {
    this.phase = "remote"
    this.connection.network.openCalls.add(this)
    this.perform()
    for (const forward of this.#earlyAborts) this.forwardEarlyAbort(forward)
  }

  #send({ content, deliver, describe, isError }: Reply, canBeLost: boolean): void {
    if (this.#isAbandoned) return
    const { caller, connection, request } = this
    const { network, options, remote } = connection
    const text = network.isTraced ? describe() : ""
    const receive = (action: () => void): void => {
      this.phase = "done"
      if (!this.#isAbandoned) action()
    }
    // An error after an abort comes from the client, not from the server, so the network cannot delay or lose it.
    const isLocal = isError && this.#abortedBy !== undefined
    const event: PendingEvent = {
      kind: "reply",
      actor: caller,
      serial: request.serial,
      content: options.volatile ? mix(0, Number(isError)) : fingerprintAll(0, content),
      lane: isLocal ? undefined : connection.lanesOf(caller)?.replies,
      thread: request.thread,
      stack: request.stack,
      run: () => receive(deliver),
      describe: () => `${caller.name} ← ${this.name}: ${text}`,
      message: {
        remote,
        ordinal: ++this.#replies,
        label: () => text,
        lose: canBeLost && !isLocal ? () => receive(this.loss().deliver) : undefined,
        isLocal,
      },
    }
    if (this.#firstReply === undefined) this.phase = isLocal ? "done" : "reply"
    this.#firstReply ??= event
    network.reply(event)
  }
}
