/**
 * The proxy that stands for a remote, and for everything reachable from it that has methods: nested clients, and
 * connections or transactions that a call returns. A target that a process could reach directly would hide schedules.
 *
 * @module
 */
import { EventEmitter } from "node:events"
import { types } from "node:util"
import { type Actor, currentActor, type Lane } from "../actor.ts"
import { invalid, SimulationError } from "../simulation-error.ts"
import { atPlace, captureStack } from "../source-place.ts"
import type { Connection, Network, RemoteOptions } from "./connection.ts"
import { copy, isData, isPlain, isThenable } from "./payload.ts"
import { send, sharesFunction } from "./request.ts"

const isLocal = (key: string): boolean => key in EventEmitter.prototype || key === "then" || key === "toJSON"

/** Whether an object has a method, own or inherited, that satisfies a condition. Getters are not invoked. */
const hasMethod = (object: object, satisfies: (key: string, method: Function) => boolean): boolean => {
  for (let holder = object; holder !== null && holder !== Object.prototype; holder = Object.getPrototypeOf(holder)) {
    for (const key of Object.getOwnPropertyNames(holder)) {
      const { value } = Object.getOwnPropertyDescriptor(holder, key)!
      if (typeof value === "function" && key !== "constructor" && satisfies(key, value)) return true
    }
  }
  return false
}

export class Client implements Connection {
  readonly network: Network
  readonly remote: Actor
  readonly options: RemoteOptions
  readonly #lanes = new Map<Actor, { readonly requests: Lane; readonly replies: Lane }>()
  readonly #proxies = new Map<object, object>()
  readonly #targets = new Map<object, object>()

  constructor(network: Network, remote: Actor, options: RemoteOptions) {
    this.network = network
    this.remote = remote
    this.options = options
  }

  readonly lanesOf: Connection["lanesOf"] = (caller) => {
    if (this.options.ordered === false) return undefined
    if (!this.#lanes.has(caller)) this.#lanes.set(caller, { requests: [], replies: [] })
    return this.#lanes.get(caller)
  }

  readonly inbound = (value: unknown): unknown => copy(value, (part) => this.#targets.get(part))

  readonly outbound = (value: unknown): unknown =>
    copy(value, (part) => {
      if (this.#targets.has(part)) return part
      if (this.#proxies.has(part)) return this.#proxies.get(part)
      // A result may just as well be data with synchronous methods, such as `fs.Stats`.
      const isHandle = typeof part === "function" ||
        (!isData(part) && hasMethod(part, (key, method) => isPlain(part) || this.#isCall(key, method, true)))
      return isHandle ? this.proxy(part, this.remote.name, true) : undefined
    })

  /** @param isResult - whether a call returned the target. Unless listed, only its `async` methods are calls. */
  proxy<Target extends object>(target: Target, path: string, isResult = false): Target {
    if (this.#targets.has(target)) return target
    const known = this.#proxies.get(target)
    if (known !== undefined) return known as Target
    // A stand-in, since a proxy cannot replace the properties of a frozen target. It holds the methods that callers add.
    const added: object = typeof target === "function" ? () => {} : {}
    const get = (key: string | symbol): unknown => {
      if (typeof target !== "function" && Object.hasOwn(added, key)) return Reflect.get(added, key)
      const value: unknown = Reflect.get(target, key)
      if (typeof key === "symbol" || key === "constructor" || Reflect.get(Function.prototype, key) === value) {
        return value
      }
      const name = `${path}.${key}`
      if (typeof value === "function") {
        const isCall = this.#isCall(key, value, isResult)
        return (...args: Array<unknown>) => this.#invoke(name, value, target, args, isCall, isLocal(key))
      }
      const isNested = typeof value === "object" && value !== null && !isData(value)
      // Reading a property is as good as a call that takes no time.
      this.network.touchShared()
      return isNested ? this.proxy(value, name, isResult) : value
    }
    const proxy = new Proxy(added, {
      get: (_, key) => get(key),
      set: (_, key, value) => {
        this.network.touchShared()
        return Reflect.set(typeof value === "function" ? added : target, key, value)
      },
      apply: (_, __, args) => this.#invoke(path, target as Function, undefined, args, true, false),
      has: (_, key) => key in added || key in target,
      getPrototypeOf: () => Object.getPrototypeOf(target),
      ownKeys: () => [...new Set([...Reflect.ownKeys(target), ...Reflect.ownKeys(added)])],
      getOwnPropertyDescriptor: (_, key) => {
        if (Object.hasOwn(added, key)) return Object.getOwnPropertyDescriptor(added, key)
        const { enumerable } = Object.getOwnPropertyDescriptor(target, key) ?? {}
        return enumerable === undefined
          ? undefined
          : { value: get(key), enumerable, configurable: true, writable: true }
      },
    })
    this.#proxies.set(target, proxy)
    this.#targets.set(proxy, target)
    return proxy as Target
  }

  #isCall(key: string, method: Function, isResult: boolean): boolean {
    return this.options.methods?.includes(key) ?? (isResult ? types.isAsyncFunction(method) : !isLocal(key))
  }

  #invoke(name: string, method: Function, self: unknown, args: Array<unknown>, isCall: boolean, isLocal: boolean) {
    const { network, remote } = this
    const caller = currentActor()
    if (caller !== undefined && caller.environment !== network) {
      throw caller.environment.abort(invalid(
        `${name} is called${atPlace(captureStack())} on the remote of an earlier execution; create every client ` +
          "inside the scenario, and do not keep it in a module",
      ))
    }
    if (!network.isScheduling) return this.#reachable(remote.enter(() => Reflect.apply(method, self, args)), name)
    if (caller === undefined) {
      throw network.abort(
        new SimulationError({
          reason: "escaped",
          message: `${name} is called${atPlace(captureStack())} by code that no process started`,
        }),
      )
    }
    if (isCall) return send(this, caller, name, (given) => Reflect.apply(method, self, given), args)

    network.touchShared()
    const hasFunction = typeof args.at(-1) === "function"
    if (hasFunction && network.isIsolated) throw network.abort(sharesFunction(name))
    const result: unknown = remote.enter(() => Reflect.apply(method, self, args))
    if (isThenable(result) || (hasFunction && !isLocal && this.options.callbacks === true)) {
      throw network.abort(invalid(
        `${name} is asynchronous${atPlace(captureStack())}, but is not scheduled as a call; list it in the ` +
          "`methods` of the remote",
      ))
    }
    return this.#reachable(result, name)
  }

  /** The result of a method that ran directly. A client that it returns may be used by a process later. */
  #reachable(result: unknown, name: string): unknown {
    if (result instanceof Promise) return result.then(this.outbound)
    const isClient = typeof result === "object" && result !== null && !isData(result) && hasMethod(result, () => true)
    return isClient ? this.proxy(result, name) : this.outbound(result)
  }
}
