/**
 * Finds the promises that a final check or an invariant starts and never awaits, as in `rows.every(async …)`,
 * `rows.forEach(async …)` and `assert.ok(promise)`. Their outcomes would otherwise be lost, and the check would pass.
 *
 * V8 tells a promise hook from which promise a new one derives, and both `then` and `await` derive one. So a promise from
 * which none derives has been dropped. The hook reads the stack of each promise, which is slow, so it watches the first
 * execution that ends, and later ones only if that one had work to wait for, or the check has an async loop.
 *
 * @module
 */
import { Predicate } from "effect"
import { promiseHooks } from "node:v8"
import { currentActor } from "../base/actor.ts"
import { SimulationError } from "../base/simulation-error.ts"
import { asStack, callSites, isOurSite, isProjectSite, sourceBefore } from "../base/source-place.ts"
import type { Controller } from "../remote/controller.ts"
import type { RealTime } from "./real-time.ts"

interface Watched extends Controller {
  readonly realTime: RealTime
  readonly hasFailed: boolean
}

/** A promise that the hook has seen. */
interface Origin {
  /** Present if the watched code has started it: a stack with only that frame. */
  readonly place: string | undefined
  /** Present if an `await` has created it: the origin of the promise from which it derives. */
  readonly awaited: Origin | undefined
  consumers: number
}

/** What a search has learned about the promises of its checks. */
class Habits {
  /** Whether they drop any. The first execution whose checks end decides. */
  dropsPromises: boolean | undefined
  /** The places that start work without end, such as a poller. */
  readonly endless = new Set<string>()
  /** Whether the promise from each place is tested as a condition. */
  readonly isTested = new Map<string, boolean>()
}

/** How a dropped promise has ended. */
type Dropped = { readonly place: string } & ({ readonly value: unknown } | { readonly error: unknown })

/** The methods of an array that test the result of their callback, and its other loops. */
const PREDICATE_METHODS = /^(?:every|some|filter|find\w*)$/
const LOOP_METHODS = /^(?:forEach|map|flatMap)$/

/** A loop that drops the promises of its callback. In the first execution, its list may be empty. */
const ASYNC_LOOP = /\.(?:every|some|filter|find|forEach)\(\s*async\b/

/** The text before a call whose result is tested: `assert.ok(db.find(id))` or `!find(id)`, but not `db!.save()`. */
const TEST = /(?:\b(?:assert|ok|expect|if|Boolean) ?\(\s*|(?<![\w$)\]])!)[\w$.]*$/

/** The text before a call that is the whole body of a predicate: `ids.every((id) => db.find(id))`. */
const PREDICATE = /\.(?:every|some|filter|find)\((?:\([^()]*\)|[\w$]+)\s*=>\s*(?:\{\s*return\s+)?[\w$.]*$/

const isTested = (place: string): boolean => [TEST, PREDICATE].some((pattern) => pattern.test(sourceBefore(place)))

const hasFile = (site: NodeJS.CallSite): boolean => Boolean(site.getFileName())

/** Watches the checks of one execution. */
export class DroppedPromises {
  readonly #execution: Watched
  readonly #habits: Habits
  readonly #origins = new WeakMap<Promise<unknown>, Origin>()
  readonly #started: Array<Promise<unknown>> = []
  /** The file of the check. An application that it calls may have its reasons to drop a promise. */
  #file: string | null | undefined
  #isConsuming = false

  constructor(execution: Watched) {
    this.#execution = execution
    this.#habits = execution.fixture.part(Habits)
  }

  /**
   * Watches the code of the scenario until the result is disposed. A kit writes its own checks.
   *
   * @param check - the final check, if that is about to run.
   */
  watch(check?: () => unknown): Disposable | undefined {
    if (this.#execution.kit !== undefined) return undefined
    if (this.#habits.dropsPromises === false && !(check && ASYNC_LOOP.test(String(check)))) return undefined
    this.#file = undefined
    const stop = promiseHooks.onInit((promise, parent) => this.#created(promise, parent))
    return { [Symbol.dispose]: () => stop() }
  }

  /** Waits for the dropped promises, and returns how they have ended. It gives up on work that does not end. */
  async outcomes(): Promise<ReadonlyArray<Dropped>> {
    const outcomes = this.#started.length > 0 ? await this.#waitForAll() : []
    if (!this.#execution.hasFailed) this.#habits.dropsPromises ??= outcomes.length > 0
    return outcomes
  }

  /** Whether a dropped promise has a verdict: it holds a boolean, or the check has tested the promise for its value. */
  hasVerdict(dropped: Dropped): boolean {
    if (!("value" in dropped)) return false
    return [dropped.value].flat().some(Predicate.isBoolean) ||
      this.#habits.isTested.getOrInsertComputed(dropped.place, isTested)
  }

  async #waitForAll(): Promise<ReadonlyArray<Dropped>> {
    const { realTime, scenario } = this.#execution
    const ended = new Map<Origin, Dropped>()
    const pending = new Set<Origin>()
    const follow = (promise: Promise<unknown>): Promise<unknown> | undefined => {
      const origin = this.#origins.get(promise)!
      const place = origin.place!
      if (origin.consumers > 0 || this.#habits.endless.has(place)) return undefined
      pending.add(origin)
      return promise.then((value) => ({ value }), (error) => ({ error })).then((outcome) => {
        pending.delete(origin)
        ended.set(origin, { place, ...outcome })
      })
    }
    const { hasIo } = realTime
    const wait = async (): Promise<void> => {
      // The I/O of the check may still be in progress.
      realTime.hasIo = hasIo
      while (this.#started.length > 0) {
        this.#isConsuming = true
        const all = Promise.all(this.#started.splice(0).map(follow))
        this.#isConsuming = false
        await all
      }
    }
    await realTime.unscheduled("the final check", scenario, wait, true).catch((error: unknown) => {
      if (!(error instanceof SimulationError && error.reason === "stalled")) throw error
    })
    if (!this.#execution.hasFailed) { for (const { place } of pending) this.#habits.endless.add(place!) }
    // Background work may have stored a promise, and awaited it only later.
    return [...ended].filter(([{ consumers }]) => consumers === 0).map(([, outcome]) => outcome)
  }

  #created(promise: Promise<unknown>, parent: Promise<unknown> | undefined): void {
    if (this.#isConsuming) return
    const source = parent && this.#origins.get(parent)
    if (source !== undefined) source.consumers++
    // To await a value that is no promise, V8 wraps it in one that seems to derive from the async function's own.
    if (source?.awaited !== undefined) source.awaited.consumers--
    if (currentActor() !== this.#execution.scenario) return
    const sites = callSites()
    // The innermost frames are those of this hook.
    const stack = sites.slice(sites.findIndex((site) => !isOurSite(site)))
      .filter((site) => !site.isAsync() && !site.getFileName()?.startsWith("node:"))
    this.#file ??= stack.findLast(isProjectSite)?.getFileName()
    const isDerived = parent !== undefined
    const isOfAwait = isDerived && stack[0]?.getFunctionName() !== "then"
    const starter = isOfAwait ? undefined : this.#starterIn(stack, isDerived)
    this.#origins.set(promise, {
      place: starter && asStack(starter),
      awaited: isOfAwait ? source : undefined,
      consumers: 0,
    })
    if (starter !== undefined) this.#started.push(promise)
  }

  /** The frame of the check that has created a promise, or has called the function that returns it. */
  #starterIn(stack: ReadonlyArray<NodeJS.CallSite>, isDerived: boolean): NodeJS.CallSite | undefined {
    const [callee, caller] = stack
    // A helper in another file may have the loop.
    const method = caller !== undefined && !hasFile(caller) && isProjectSite(callee) && caller.getFunctionName() || ""
    const isPredicate = PREDICATE_METHODS.test(method)
    if (isPredicate) this.#habits.isTested.set(asStack(callee), true)
    if (isPredicate || LOOP_METHODS.test(method)) return callee
    const frames = stack.filter(hasFile)
    // A remote passes on the promise of its target's method with `then`.
    const candidates = isDerived ? frames.filter((site) => !isOurSite(site)).slice(0, 1) : frames.slice(0, 2)
    return candidates.findLast((site) => site.getFileName() === this.#file)
  }
}
