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
import { owningActor } from "../base/actor.ts"
import { captureLazily } from "../base/source-place.ts"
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

/** The running call of `fs.readFile` or `fs.writeFile`, unless that function was saved before the simulation. */
let call: { readonly path: unknown; readonly flag: string | number | undefined } | undefined

/** The string whose `href` an actor has read last, and where. */
let probe: { readonly path: string; readonly place: { readonly stack?: string } } | undefined

const WITHIN_CALL = /\b(?:read|write)File\b.*\(node:fs:/

/** The path of a job that a function with a callback creates. It is `undefined` if it was not seen. */
const takePath = (): unknown => {
  const path = probe && WITHIN_CALL.test(probe.place.stack ?? "") ? probe.path : call?.path
  probe = undefined
  return typeof Object(path).protocol === "string" ? fileURLToPath(path as URL) : path
}

const argumentsOf = (key: string, job: object): Array<unknown> =>
  constructorArguments.getOrInsertComputed(
    job,
    () => [takePath(), flagsOf(call?.flag || (key === "ReadFileJob" ? "r" : "w"))],
  )

/** The names of the jobs. */
export const fileJobs = (): Array<string> => Object.keys(bindingOf("fs")).filter((key) => key.endsWith("Job"))

/** Notes the arguments of jobs, which a job does not reveal. */
export const watchFileJobs = (interception: Interception): void => {
  const binding = bindingOf("fs")
  for (const key of fileJobs()) {
    const construct = (Job: Function, args: Array<unknown>): object => {
      const job: object = Reflect.construct(Job, args)
      constructorArguments.set(job, args)
      return job
    }
    interception.replace(binding, key, new Proxy(binding[key], { construct }))
  }
  // The functions with callbacks have saved the constructors. Even a saved `appendFile` looks `writeFile` up.
  for (const [key, options] of [["readFile", 1], ["writeFile", 2]] as const) {
    interception.substitute(fs, key, (_, args, original) => {
      call = { path: args[0], flag: args[options]?.flag }
      try {
        return original(...args)
      } finally {
        call = undefined
      }
    })
  }
  // graceful-fs and `promisify` save those functions in turn. A path then shows in only one place: just before it
  // creates the job, Node reads its `href`, to tell whether it is a URL. Under Jest, that happens in the main realm.
  // A Buffer gets no such getter, since `"href" in source` would take it for a URL.
  interception.redefine(runInThisContext("String.prototype"), "href", {
    get(this: string): undefined {
      if (owningActor() !== undefined) probe = { path: this, place: captureLazily() }
    },
  })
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
