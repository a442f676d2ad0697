/**
 * `util.debounce` and `util.throttle` on virtual time.
 *
 * They use Node's internal timers and the clock of its event loop, neither of which can be replaced. So their own
 * source is evaluated once more, with public stand-ins for the internals, and their rules stay exactly Node's.
 *
 * @module
 */
import { addAbortListener } from "node:events"
import timers from "node:timers"
import util from "node:util"
import { compileFunction } from "node:vm"
import { bindingOf, type Interception } from "./interception.ts"
import { abortError, TIMEOUT_MAX } from "./timers.ts"

/** Node's names for built-ins, such as `ReflectApply` or `ArrayPrototypePush`. */
const primordials = new Proxy(
  {},
  {
    get: (_, name: string): unknown => {
      const [, global, isMethod, initial, rest] = /^([A-Z][a-z]+)(Prototype)?(.?)(.*)$/.exec(name)!
      const holder = Reflect.get(globalThis, global)
      const key = initial.toLowerCase() + rest
      if (isMethod) return Function.prototype.call.bind(holder.prototype[key])
      return key === "" ? holder : holder[key]?.bind?.(holder) ?? holder[key]
    },
  },
)

function AbortError(message?: string, options?: ErrorOptions): Error {
  return abortError(options, message)
}

function ERR_THROTTLED(): Error {
  return Object.assign(new Error("The call was dropped by the throttled function"), { code: "ERR_THROTTLED" })
}

const MODULES: Record<string, object> = {
  "internal/errors": { AbortError, codes: { ERR_THROTTLED } },
  "internal/events/abort_listener": { addAbortListener },
  "internal/timers": { TIMEOUT_MAX },
  "internal/util": { kEmptyObject: {} },
  // The original has already checked the arguments.
  "internal/validators": new Proxy({}, { get: () => () => {} }),
  timers: {
    setTimeout: (callback: () => void, delay: number) => timers.setTimeout(callback, delay),
    clearTimeout: (timer: NodeJS.Timeout) => timers.clearTimeout(timer),
  },
}

const BINDINGS: Record<string, object> = { timers: { getLibuvNow: () => performance.now() }, util }

const load = (id: string): any => {
  if (id in MODULES) return MODULES[id]
  const module = { exports: {} }
  const evaluate = compileFunction(bindingOf("natives")[id], ["module", "require", "primordials", "internalBinding"], {
    filename: `node:${id}`,
  })
  evaluate(module, load, primordials, (name: string) => BINDINGS[name])
  return MODULES[id] = module.exports
}

/** Gives actors a `debounce` and a `throttle` that follow the virtual clock. */
export const interceptRateLimiters = (interception: Interception): void => {
  for (const name of ["debounce", "throttle"]) {
    interception.substitute(util, name, (_, args, original) => {
      original(...args)
      return load(`internal/util/${name}`)(...args)
    })
  }
}
