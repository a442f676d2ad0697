/**
 * A started program loads its packages afresh, so it has a copy of Effect of its own. The simulation preempts and follows
 * the fibers of that copy like any others.
 *
 * @module
 */
import { existsSync } from "node:fs"
import { outside } from "../base/actor.ts"
import { interceptScheduler } from "../control/fibers.ts"
import { Interception } from "../control/interception.ts"
import { observeCopy } from "../control/primitives.ts"

const MODULES = ["Deferred", "Effect", "Queue", "Ref", "Scheduler"]

/** The folder of Effect's modules, with a trailing separator, if a file is one of them. */
export const effectFolderOf = (path: string): string | undefined =>
  /^.*[\\/]node_modules[\\/]effect[\\/]dist[\\/]/.exec(path)?.[0]

/**
 * Takes control of a copy, none of whose modules may still be running.
 *
 * @param load - evaluates a file in the program, and returns its exports.
 */
export const controlEffect = (folder: string, load: (path: string) => any): void => {
  const pathOf = (name: string): string => `${folder}${name}.js`
  // A package may depend on Effect 3, which has another layout and another scheduler.
  if (!outside(() => existsSync(pathOf("Scheduler")))) return
  const [Deferred, Effect, Queue, Ref, Scheduler] = MODULES.map((name) => load(pathOf(name)))
  interceptScheduler(new Interception(), Scheduler.Scheduler)
  observeCopy({ Deferred, Effect, Queue, Ref })
}
