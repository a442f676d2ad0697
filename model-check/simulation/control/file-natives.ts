/**
 * Intercepts the native operations behind `node:fs`.
 *
 * Most are functions. An asynchronous `readFile`, `writeFile` or `cp` is a job instead: an object whose constructor
 * takes the arguments, whose `run` starts it, and whose `ondone` gets the result. A substitute sees a job as a function
 * that was called with a request.
 *
 * @module
 */
import fs from "node:fs"
import { fileURLToPath } from "node:url"
import { runInThisContext } from "node:vm"
import { bindingOf, type Interception, type Substitute } from "./interception.ts"

const { O_APPEND, O_CREAT, O_EXCL, O_RDONLY, O_RDWR, O_TRUNC, O_WRONLY } = fs.constants

/** The native form of a flag such as "a+". */
const flagsOf = (flag: string | number): number => {
  if (typeof flag === "number") return flag
  const creation = flag.includes("a") ? O_CREAT | O_APPEND : flag.includes("w") ? O_CREAT | O_TRUNC : 0
  const access = flag.includes("+") ? O_RDWR : creation === 0 ? O_RDONLY : O_WRONLY
  return creation | access | (flag.includes("x") ? O_EXCL : 0)
}

const constructorArguments = new WeakMap<object, Array<unknown>>()

/** The path that Node has validated last, and the flag of the running call of `fs.readFile` or `fs.writeFile`. */
const latest: { path?: unknown; flag?: string | number | undefined } = {}

const argumentsOf = (key: string, job: object): Array<unknown> =>
  constructorArguments.getOrInsertComputed(job, () => {
    const { flag = key === "ReadFileJob" ? "r" : "w", path } = latest
    return [typeof Object(path).protocol === "string" ? fileURLToPath(path as URL) : path, flagsOf(flag)]
  })

/** Notes the arguments of jobs, which a job does not reveal. */
export const watchFileJobs = (interception: Interception): void => {
  const binding = bindingOf("fs")
  for (const key of Object.keys(binding).filter((name) => name.endsWith("Job"))) {
    const construct = (Job: Function, args: Array<unknown>): object => {
      const job: object = Reflect.construct(Job, args)
      constructorArguments.set(job, args)
      return job
    }
    interception.replace(binding, key, new Proxy(binding[key], { construct }))
  }
  // The functions with callbacks have saved the constructors, and graceful-fs or `promisify` may have saved these
  // functions. A path then shows in only one place: just before it creates the job, Node reads the `href` of the path,
  // to tell whether it is a URL. Under Jest, that happens in the main realm.
  for (const { prototype } of runInThisContext("[String, Uint8Array, URL]")) {
    const original = Object.getOwnPropertyDescriptor(prototype, "href")
    interception.redefine(prototype, "href", {
      ...original,
      get(this: unknown): unknown {
        latest.path = this
        return original?.get?.call(this)
      },
    })
  }
  // Even a saved `appendFile` looks `writeFile` up.
  for (const [key, options] of [["readFile", 1], ["writeFile", 2]] as const) {
    interception.substitute(fs, key, (_, args, original) => {
      latest.flag = args[options]?.flag || undefined
      try {
        return original(...args)
      } finally {
        latest.flag = undefined
      }
    })
  }
}

/** Replaces a native function or job for actors. */
export const substituteNative = (interception: Interception, key: string, substitute: Substitute): void => {
  const binding = bindingOf("fs")
  if (!key.endsWith("Job")) return interception.substitute(binding, key, substitute)
  interception.substitute(binding[key]?.prototype ?? {}, "run", (actor, _, run, job: { ondone: Function }) => {
    const request = {
      get oncomplete(): Function {
        return job.ondone.bind(job)
      },
      set oncomplete(ondone: Function) {
        job.ondone = ondone
      },
    }
    return substitute(actor, [...argumentsOf(key, job), request], () => run(), job)
  })
}
