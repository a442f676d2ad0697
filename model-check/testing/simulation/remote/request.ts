/**
 * A call of a remote: its request and its reply are two events.
 *
 * A method is not invoked before its request arrives, so it is not known yet whether it returns a promise or a builder.
 * The caller gets a promise that also records further method calls, and a chain such as `multi().incr().exec()` travels
 * as one request.
 *
 * @module
 */
import { Effect } from "effect"
import { type Actor, currentActor, type PendingEvent } from "../actor.ts"
import { mix, mixText } from "../hash.ts"
import { invalid, isAssertion } from "../simulation-error.ts"
import { atPlace, captureStack } from "../source-place.ts"
import type { Connection, OpenCall } from "./connection.ts"
import { fingerprintAll, isThenable, shown } from "./payload.ts"

/** One method call of a chain. */
interface Invocation {
  /** The path of the method, for reports. */
  readonly name: string
  readonly invoke: (args: Array<unknown>) => unknown
  readonly args: Array<unknown>
  readonly builder: Builder
  outcome?: { readonly value: unknown }
}

/** What the invocations that derive from one call have in common. */
interface Builder {
  invocations: number
  /** Whether a part that nobody awaits was lost. Then the part that is awaited fails, as the batch would. */
  isBroken: boolean
}

const evaluate = (invocation: Invocation): unknown =>
  (invocation.outcome ??= { value: invocation.invoke(invocation.args) }).value

const connectionLost = ({ remote }: Connection): Error =>
  Object.assign(new Error(`the connection to ${remote.name} was lost (a simulated fault)`), { code: "ECONNRESET" })

class Request {
  readonly #connection: Connection
  readonly #caller: Actor
  readonly #event: PendingEvent & { content: number }
  readonly #chain: Array<Invocation> = []
  readonly #result = Promise.withResolvers<unknown>()
  readonly #call: OpenCall
  #callback: ((...results: Array<unknown>) => void) | undefined
  #text = ""
  #isAwaited = false
  /** Whether the request has arrived or was lost. */
  #hasLeft = false
  #replies = 0

  constructor(connection: Connection, caller: Actor) {
    const { network, remote } = connection
    const lane = connection.lanesOf(caller)?.requests
    this.#connection = connection
    this.#caller = caller
    this.#event = {
      kind: "request",
      actor: caller,
      serial: caller.nextSerial(),
      content: remote.id,
      lane,
      thread: lane,
      stack: network.stack(),
      run: () => this.#arrive(),
      describe: () => `${caller.name} → ${this.#text}`,
      message: { remote, ordinal: 0, label: () => this.#last.name.replace(/^.*\./, ""), lose: () => this.#lose() },
    }
    this.#call = { request: this.#event, connection, nested: 0 }
    network.schedule(this.#event)
  }

  get #last(): Invocation {
    return this.#chain.at(-1)!
  }

  /** Whether it only fills a builder that a later statement executes. Nobody would handle its failure. */
  get #isPartOfBuilder(): boolean {
    return !this.#isAwaited && this.#callback === undefined && this.#chain.length < this.#last.builder.invocations
  }

  /** Adds an invocation to the chain, and returns what the caller gets for it. */
  add(name: string, invoke: Invocation["invoke"], given: Array<unknown>, builder: Builder): unknown {
    const { inbound, network, options } = this.#connection
    if (typeof given.at(-1) === "function") {
      if (options.callbacks === undefined) {
        throw network.abort(invalid(
          `${name} is given a function${atPlace(captureStack())}; create the remote with { callbacks: true } if it ` +
            "is a callback for the result, or with { callbacks: false } if it is an argument",
        ))
      }
      if (options.callbacks) this.#callback = given.pop() as () => void
    }
    const args = given.map((arg) => typeof arg === "function" ? this.#calledBack(name, arg) : inbound(arg))
    const event = this.#event
    event.content = mixText(event.content, name)
    if (!options.volatile) event.content = fingerprintAll(event.content, given)
    if (network.isTraced) {
      const method = this.#chain.length === 0 ? name : name.slice(name.lastIndexOf("."))
      this.#text += `${method}(${given.map(shown).join(", ")})`
    }
    if (this.#callback !== undefined) args.push((...results: Array<unknown>) => this.#complete(results))
    const invocation: Invocation = { name, invoke, args, builder }
    builder.invocations++
    this.#chain.push(invocation)
    return this.#callback === undefined ? this.#placeholder(invocation) : undefined
  }

  /** The promise of an invocation, on which any other method continues the chain. */
  #placeholder(invocation: Invocation): Promise<unknown> {
    const { network } = this.#connection
    let own: Promise<unknown> | undefined
    const awaited = (): Promise<unknown> => {
      if (invocation !== this.#last) return own ??= this.#continue(invocation, "then", (value) => value, []) as never
      this.#isAwaited = true
      return this.#result.promise
    }
    return new Proxy(this.#result.promise, {
      get: (promise, key) => {
        if (key === "then" || key === "catch" || key === "finally") {
          return (...handlers: Array<unknown>) => {
            const result = awaited()
            return Reflect.apply(result[key], result, handlers)
          }
        }
        if (key === Symbol.asyncIterator) {
          return () => this.#continue(invocation, "iterator", (value) => (value as any)[key](), [])
        }
        if (key === Symbol.toPrimitive || key === Symbol.iterator) {
          return () => {
            throw network.abort(invalid(
              `the result of ${invocation.name} is used without await${atPlace(captureStack())}; every call of a ` +
                "remote returns a promise, so await it, or leave the method out of `methods`",
            ))
          }
        }
        if (typeof key === "symbol" || key in promise || key === "toJSON") return Reflect.get(promise, key)
        return (...args: Array<unknown>) =>
          this.#continue(invocation, key, (value, given) => (value as any)[key](...given), args)
      },
    })
  }

  #continue(
    receiver: Invocation,
    key: string,
    invoke: (value: unknown, args: Array<unknown>) => unknown,
    args: Array<unknown>,
  ): unknown {
    const caller = currentActor() ?? this.#caller
    // Only an uninterrupted chain is atomic. Two calls on the same intermediate result are two requests.
    const isChain = receiver === this.#last && !this.#isAwaited && !this.#hasLeft && caller === this.#caller &&
      caller.isLatest(this.#event)
    const request = isChain ? this : new Request(this.#connection, caller)
    return request.add(`${receiver.name}.${key}`, (given) => invoke(evaluate(receiver), given), args, receiver.builder)
  }

  /** A function argument runs as the caller, so that the calls in the body of a transaction are scheduled too. */
  #calledBack(name: string, body: Function): unknown {
    const { network, outbound } = this.#connection
    if (network.isIsolated) throw network.abort(sharesFunction(name))
    const call = this.#call
    return (...args: Array<unknown>): unknown => {
      if (network.isOver) throw connectionLost(this.#connection)
      const result: unknown = this.#caller.enter(() => body(...args.map(outbound)))
      if (!isThenable(result)) return result
      call.nested++
      network.wake()
      return Promise.resolve(result).finally(() => call.nested--)
    }
  }

  #arrive(): void {
    const { network } = this.#connection
    const last = this.#last
    this.#hasLeft = true
    if (last.builder.isBroken) return this.#lose()
    network.openCalls.add(this.#call)
    const fail = (error: unknown): void => this.#complete([error], true)
    try {
      const value = evaluate(last)
      if (Effect.isEffect(value)) {
        network.abort(invalid(
          `${last.name} returns an Effect; give the remote methods that return promises, and call them with ` +
            "Effect.promise",
        ))
      } else if (this.#callback !== undefined) {
        // Some clients pass an error to the callback and also reject the promise that they return.
        if (value instanceof Promise) value.catch((error) => this.#replies > 0 || fail(error))
      } else if (isThenable(value)) value.then((result) => this.#complete([null, result]), fail)
      else this.#complete([null, value])
    } catch (error) {
      fail(error)
    }
  }

  #lose(): void {
    const { builder } = this.#last
    this.#hasLeft = true
    builder.isBroken = this.#isPartOfBuilder
    if (!builder.isBroken) this.#reply([connectionLost(this.#connection)], true, false)
  }

  /** @param results - the arguments of a Node-style callback. */
  #complete(results: Array<unknown>, isError = results[0] instanceof Error): void {
    const { network, remote } = this.#connection
    network.openCalls.delete(this.#call)
    // The caller might swallow it, as a retry loop does.
    if (isAssertion(results[0])) network.threw(remote, results[0])
    this.#reply(results, isError, !this.#isPartOfBuilder)
  }

  #reply(results: Array<unknown>, isError: boolean, canBeLost: boolean): void {
    const connection = this.#connection
    const { network, options, remote } = connection
    const caller = this.#caller
    const received = results.map(connection.outbound)
    const values = isError || results[0] ? results : results.slice(1)
    const text = network.isTraced
      ? `${isError ? "throws " : ""}${values.filter((value) => value !== undefined).map(shown).join(", ") || "done"}`
      : ""
    network.reply({
      kind: "reply",
      actor: caller,
      serial: this.#event.serial,
      content: options.volatile ? mix(0, Number(isError)) : fingerprintAll(0, received),
      lane: connection.lanesOf(caller)?.replies,
      thread: this.#event.thread,
      stack: this.#event.stack,
      run: () => this.#deliver(received, isError),
      describe: () => `${caller.name} ← ${this.#last.name}: ${text}`,
      message: {
        remote,
        ordinal: ++this.#replies,
        label: () => text,
        lose: canBeLost ? () => this.#deliver([connectionLost(connection)], true) : undefined,
      },
    })
  }

  #deliver(results: Array<unknown>, isError: boolean): void {
    if (this.#callback !== undefined) this.#callback(...results)
    else if (isError) this.#result.reject(results[0])
    else this.#result.resolve(results[1])
  }
}

/** The error for a function that is passed to a remote under `isolated`. */
export const sharesFunction = (name: string): ReturnType<typeof invalid> =>
  invalid(
    `${name} is given a function${atPlace(captureStack())}, through which the remote shares memory with its caller; ` +
      "remove { isolated: true }",
  )

/** Sends a request, and returns what the caller gets for it. */
export const send = (
  connection: Connection,
  caller: Actor,
  name: string,
  invoke: (args: Array<unknown>) => unknown,
  args: Array<unknown>,
): unknown => new Request(connection, caller).add(name, invoke, args, { invocations: 0, isBroken: false })
