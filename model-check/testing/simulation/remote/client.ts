/**
 * The proxy that stands for a remote, and for everything reachable from it that has methods: nested clients, and
 * connections or transactions that a call returns. A target that a process could reach directly would hide schedules.
 *
 * @module
 */
import leven from "leven"
import { EventEmitter } from "node:events"
import { types } from "node:util"
import { type Actor, currentActor, type Lane } from "../actor.ts"
import { invalid, SimulationError } from "../simulation-error.ts"
import { atPlace, captureStack } from "../source-place.ts"
import type { Connection, Network, RemoteOptions } from "./connection.ts"
import { copy, hasMethod, isData, isThenable } from "./payload.ts"
import { send, sharesFunction } from "./request.ts"

/** A method of a proxied object, or a proxied function. */
interface Method {
  /** Its path from the remote, for messages. */
  readonly name: string
  readonly key: string
  readonly target: object | undefined
  readonly code: Function
  /** Whether a call returned its target. */
  readonly isResult: boolean
  /** Whether it is scheduled. Otherwise it runs synchronously. */
  readonly isCall: boolean
}

const isLocal = (key: string): boolean => key in EventEmitter.prototype || key === "then" || key === "toJSON"

/** Such as a `Response` or a `URL`. Node's own functions do not accept a proxy in its place. */
const isBuiltIn = ({ constructor }: object): boolean =>
  typeof constructor === "function" && constructor !== Object &&
  Reflect.get(globalThis, constructor.name) === constructor

/** Makes the proxies of one remote. */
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
      return this.#isHandle(part) ? this.proxy(part, this.remote.name, true) : undefined
    })

  /** @param isResult - whether a call returned the target. Unless listed, only its `async` methods are calls. */
  proxy<Target extends object>(target: Target, path: string, isResult = false): Target {
    if (this.#targets.has(target)) return target
    const known = this.#proxies.get(target)
    if (known !== undefined) return known as Target
    // A stand-in, since a proxy cannot replace the properties of a frozen target. It holds added methods.
    const added: object = typeof target === "function" ? () => {} : {}
    const get = (key: string | symbol): unknown => {
      if (typeof target !== "function" && Object.hasOwn(added, key)) return Reflect.get(added, key)
      const value: unknown = Reflect.get(target, key)
      if (key === Symbol.asyncIterator && typeof value === "function") return () => this.proxy(value.call(target), path)
      if (typeof key === "symbol") return typeof value === "function" ? value.bind(target) : value
      if (key === "constructor" || (key in Function.prototype && value === Object(added)[key])) return value
      const name = `${path}.${key}`
      if (typeof value === "function") {
        const method = { name, key, target, code: value, isResult, isCall: this.#isCall(key, value, isResult) }
        return (...args: Array<unknown>) => this.#invoke(method, args)
      }
      const isNested = typeof value === "object" && value !== null && !isData(value) && !isBuiltIn(value)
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
      apply: (_, __, args) =>
        this.#invoke(
          { name: path, key: "", target: undefined, code: target as Function, isResult, isCall: true },
          args,
        ),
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

  /**
   * Whether a result may lead back to the remote. The results of real clients are mostly data with synchronous methods,
   * and stay as they are: if one does I/O after all, that is detected.
   */
  #isHandle(result: object): boolean {
    if (typeof result === "function") return true
    if (isData(result) || isBuiltIn(result)) return false
    return hasMethod(result, (key, method) => !this.remote.isReal || this.#isCall(key, method, true))
  }

  #isCall(key: string, method: Function, isResult: boolean): boolean {
    return this.options.methods?.includes(key) ?? (isResult ? types.isAsyncFunction(method) : !isLocal(key))
  }

  #invoke({ code, isCall, isResult, key, name, target }: Method, args: Array<unknown>): unknown {
    const { network, remote } = this
    const caller = currentActor()
    if (caller !== undefined && caller.environment !== network) {
      throw caller.environment.abort(invalid(
        `${name} is called${atPlace(captureStack())} on the remote of an earlier execution; create every client ` +
          "inside the scenario, and do not keep it in a module",
      ))
    }
    if (!network.isScheduling) {
      return this.#reachable(remote.enter(() => Reflect.apply(code, target, args)), name, isResult)
    }
    if (caller === undefined) {
      throw network.abort(
        new SimulationError({
          reason: "escaped",
          message: `${name} is called${atPlace(captureStack())} by code that no process started`,
        }),
      )
    }
    if (isCall) return send(this, caller, name, (given) => Reflect.apply(code, target, given), args)

    network.touchShared()
    const hasFunction = typeof args.at(-1) === "function"
    if (hasFunction && network.isIsolated) throw network.abort(sharesFunction(name))
    const result: unknown = remote.enter(() => Reflect.apply(code, target, args))
    if (isThenable(result) || (hasFunction && !isLocal(key) && this.options.callbacks === true)) {
      throw network.abort(invalid(
        `${name} is asynchronous${atPlace(captureStack())}, but is not scheduled as a call; list it in the ` +
          "`methods` of the remote",
      ))
    }
    const misspelled = this.options.methods?.find((listed) => leven(listed, key) === 1 && !(listed in target!))
    if (misspelled !== undefined && !isResult) {
      throw network.abort(invalid(
        `${name} is called${atPlace(captureStack())}, but \`methods\` lists ${misspelled}, which does not exist`,
      ))
    }
    return this.#reachable(result, name, isResult)
  }

  /** The result of a method that ran directly. A client that it returns may be used by a process later. */
  #reachable(result: unknown, name: string, isResult: boolean): unknown {
    if (result instanceof Promise) return result.then(this.outbound)
    const isClient = typeof result === "object" && result !== null && !isData(result) && !isBuiltIn(result) &&
      hasMethod(result, () => true)
    return isClient ? this.proxy(result, name, isResult) : this.outbound(result)
  }
}
