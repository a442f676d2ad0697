/**
 * `world.load`: evaluates the project's modules afresh, so that their pools and caches belong to one execution.
 * Packages are evaluated once.
 *
 * @module
 */
import { type Actor, currentActor } from "../actor.ts"
import type { Controller } from "../controller.ts"
import { evaluate } from "../loader/module-graph.ts"
import { invalid } from "../simulation-error.ts"

/** The processes that are known to belong to a loaded program. */
export const members: WeakSet<Actor> = new WeakSet()

/** How a process takes the crash of its program. Other actors have no part in it. */
export type Role = (actor: Actor) => "crashes" | "must run" | undefined

/**
 * Returns the function that adds the running process to a program. A crash of one member ends all: the others would wait
 * for the connections and locks that it holds in their common memory.
 */
const program = (network: Controller, roleOf: Role): () => void => {
  const own = new Set<Actor>()
  let first: Actor | undefined
  const follow = (actor: Actor): void => {
    // Isolated processes are separate programs by declaration.
    if (actor.status === "crashed" || (network.isIsolated && actor.history !== first!.history)) return
    if (roleOf(actor) === "must run") {
      if (actor.hasEnded) return
      const message = `${actor.label} uses the program in which ${first!.name} has crashed`
      return void network.abort(invalid(`${message}; call world.load inside the process`))
    }
    network.assume("Processes that use the same result of world.load are one program, and crash together.")
    network.trace?.note(actor, `${actor.name} crashes with ${first!.name}, whose program it shares`)
    network.crash(actor)
  }
  return () => {
    const actor = currentActor()
    if (actor === undefined || own.has(actor) || roleOf(actor) === undefined) return
    own.add(actor)
    members.add(actor)
    if (first !== undefined) return follow(actor)
    actor.onCrash(() => {
      first ??= actor
      own.forEach(follow)
    })
  }
}

/** Loads a module as a new program, and returns its exports. */
export const loadProgram = async (network: Controller, roleOf: Role, given: string | URL): Promise<any> => {
  const url = URL.parse(String(given))
  if (url?.protocol !== "file:") {
    throw network.abort(invalid(`world.load needs the URL of a file, such as new URL("./app.ts", import.meta.url)`))
  }
  const exports = await evaluate(network, url)
  if (network.agenda.budgets.crash === 0) return exports
  const join = program(network, roleOf)
  const apply = (target: Function, self: unknown, args: Array<unknown>) => (join(), Reflect.apply(target, self, args))
  return new Proxy({ ...exports }, {
    get: (_, key) => {
      join()
      const value = Reflect.get(exports, key)
      // The identity of a class matters, as a key of an ORM or a container.
      return typeof value === "function" && !/^class\b/.test(String(value)) ? new Proxy(value, { apply }) : value
    },
  })
}
