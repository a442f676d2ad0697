/**
 * Functions that a caller hands to a remote. They run as that caller, so that their calls are scheduled as its calls, and
 * its crashes and pauses affect them.
 *
 * @module
 */
import { AsyncResource } from "node:async_hooks"
import type { Actor, Lane } from "../base/actor.ts"
import { isPromise, isThenable } from "../base/reflection.ts"
import { atPlace, captureStack } from "../base/source-place.ts"
import type { Call } from "./call.ts"
import { type Connection, connectionLost, type Network } from "./connection.ts"
import { checkNotIsolated } from "./controller.ts"

/**
 * - `body`: an argument of a call, such as the body of a transaction;
 * - `listener`: an event listener;
 * - `hook`: any other function, such as one in an options object.
 */
type Role = "body" | "listener" | "hook"

/** A connection that translates values between its two sides. */
export interface Boundary extends Connection {
  /** The object that the remote receives for a proxy; undefined for any other object. */
  readonly targetOf: (value: object) => object | undefined
  /** A copy of a value, as the caller receives it. */
  readonly outbound: (value: unknown, receiver?: Actor) => unknown
  /** The value itself, unless it contains a client. */
  readonly exposed: (value: unknown) => unknown
}

interface Callback {
  readonly role: Role
  readonly code: Function
  readonly owner: Actor
  readonly wrapper: Function
  /** The calls that it was passed to. */
  readonly calls: Array<Call>
}

/** Rejects a function that is passed to a remote under `isolated`. */
export const checkMayPassFunction = (network: Network, name: string): void => {
  const why = "through which the remote shares memory with its caller"
  if (network.isIsolated) checkNotIsolated(network, `${name} is given a function${atPlace(captureStack())},`, why)
}

/** The functions that one remote was given. */
export class Callbacks {
  readonly #boundary: Boundary
  readonly #byCode = new Map<Function, Array<Callback>>()
  readonly #byWrapper = new Map<object, Callback>()
  /** The events that wait for a paused process. */
  readonly #backlogs = new Map<Actor, Lane>()

  constructor(boundary: Boundary) {
    this.#boundary = boundary
  }

  /** The function that the remote receives. It is the same each time, so that it can be unsubscribed. */
  wrap(role: Role, code: Function, owner: Actor, call?: Call): Function {
    const known = this.#byCode.get(code) ?? []
    let callback = known.find((other) => other.owner === owner && other.role === role)
    if (callback === undefined) {
      const wrapper = new Proxy(code, { apply: (_, self, args) => this.#run(callback!, self, args) })
      callback = { role, code, owner, wrapper, calls: [] }
      this.#byCode.set(code, [...known, callback])
      this.#byWrapper.set(wrapper, callback)
    }
    if (call !== undefined) callback.calls.push(call)
    return callback.wrapper
  }

  /** The function that a wrapper stands for. */
  originalOf(wrapper: object): Function | undefined {
    return this.#byWrapper.get(wrapper)?.code
  }

  /** The one among an emitter's listeners that stands for a function, preferring that of the caller. */
  registered(listeners: ReadonlyArray<Function>, code: Function, caller: Actor | undefined): Function {
    const candidates = this.#byCode.get(code)?.filter(({ wrapper }) => listeners.includes(wrapper)) ?? []
    return (candidates.find(({ owner }) => owner === caller) ?? candidates[0])?.wrapper ?? code
  }

  #run({ calls, code, owner, role }: Callback, self: unknown, args: Array<unknown>): unknown {
    const { exposed, network, outbound, remote, targetOf } = this.#boundary
    // A real client outlives the execution.
    if (network.isOver) {
      if (role === "body") throw connectionLost(remote)
      return role === "hook" ? Reflect.apply(code, self, args) : undefined
    }
    const given = args.map((arg) => role === "body" ? outbound(arg, owner) : exposed(arg))
    const run = (): unknown => owner.enter(() => Reflect.apply(code, role === "hook" ? self : exposed(self), given))
    if (role === "listener") return this.#notify(owner, run)

    const result = run()
    if (!isThenable(result)) return result
    const open = calls.filter((call) => network.openCalls.has(call))
    const call = open.find(({ nested }) => nested === 0) ?? open[0]
    // A builder of the remote, as in `where((query) => query.where(…))`, would run if it were awaited here.
    const target = targetOf(result)
    if (call === undefined || target !== undefined) return target ?? result
    if (isPromise(result)) return call.waitFor(result)
    return new Proxy(result, {
      get: (_, key) => {
        if (key !== "then" && key !== "catch" && key !== "finally") return Reflect.get(result, key)
        return (...handlers: Array<unknown>) => {
          const settled = owner.enter(() => call.waitFor(result))
          return Reflect.apply(settled[key], settled, handlers)
        }
      },
    })
  }

  #notify(owner: Actor, listener: () => unknown): unknown {
    const { network, remote } = this.#boundary
    if (owner.status === "crashed") return undefined
    const lane = this.#backlogs.get(owner) ?? []
    if (!owner.isPaused && lane.length === 0) return listener()
    this.#backlogs.set(owner, lane)
    return network.schedule({
      kind: "task",
      actor: owner,
      serial: owner.nextSerial(),
      lane,
      run: AsyncResource.bind(listener),
      describe: () => `${owner.name} receives an event of ${remote.name}`,
    })
  }
}
