/**
 * Relates the operations of fibers to the user's source code. The search uses that to choose where it preempts a fiber
 * first, and a report to say where it did.
 *
 * An operation is Effect's own if only Effect's frames lie between its construction and the run loop. Any other is the
 * user's, even one of unknown origin. So `Ref.get(count)` in a service is the user's, but not the operations by which a
 * `Semaphore` or a span does its work.
 *
 * @module
 */
import { Fiber } from "effect"
import { type Actor, currentActor, type Environment, type FiberTask } from "../base/actor.ts"
import { mix, mixText } from "../base/hash.ts"
import { callSites, captureStack, isProjectSite, lineIn, packageAt, type SourceLine } from "../base/source-place.ts"
import type { Trace } from "../reporting/trace.ts"
import { type AnyFiber, isObserved, isSuspend, observePrimitives, type PrimitiveObserver } from "./primitives.ts"

/** A position in the user's code. */
interface Origin {
  readonly hash: number
  /** Only known in a traced execution. */
  readonly line?: SourceLine | undefined
}

/** How far a fiber has come. */
interface Whereabouts {
  /** The user's code that it has reached last, and the steps that it has taken since. */
  position: number
  steps: number
  /** In a traced execution, the line that has forked it, the one that it is at, and the last that it has finished. */
  readonly forkedAt?: SourceLine | undefined
  reached?: SourceLine | undefined
  finished?: SourceLine | undefined
  /** The name of the last span in which it has finished a line. */
  span?: string
  /** Whether the trace has said that it is preempted, and it has finished no line since. */
  isPreempted?: boolean
}

/** The frames that are searched for the user's code: above the constructor of a primitive, and above a `yield*`. */
const FRAMES = { built: 18, yields: 7 }

/** A fiber that spins until `maxSteps` has millions of operations, whose stacks would take minutes. */
const MAX_TRACED_OPERATIONS = 100_000

/** The fibers of one process that a deadlock lists. */
const MAX_BLOCKED = 8

const UNKNOWN: Origin = { hash: 0 }

/** An Effect may outlive the execution that has built it. Effect's own have `null`. */
const origins = new WeakMap<object, Origin | null>()

const fileHashes = new Map<string, number>()

const logs = new WeakMap<Environment, Operations>()

const isOfEffect = (name: string): boolean => name === "effect" || name.startsWith("@effect/")

const placeOf = ({ file, line }: SourceLine): string => `${file}:${line}`

/** The innermost frame of the current operation that is neither Effect's nor one of these hooks. */
const userSite = (frames: number): NodeJS.CallSite | undefined => {
  for (const site of callSites(frames)) {
    const name = packageAt(site)
    if (name === null) continue
    if (!isOfEffect(name)) return site
    if (site.getFunctionName() === "runLoop") return undefined
  }
  return undefined
}

/** The operations of the execution whose code is running, if they are followed. */
export const currentOperations = (): Operations | undefined => {
  const actor = currentActor()
  return actor && logs.get(actor.environment)
}

/** Whether the installed release of Effect lets its own operations be told from the user's. */
export const canFollowOperations = (): boolean => observePrimitives(currentOperations)

/** Follows the fibers of one execution. That takes a stack trace for most operations, so few executions do it. */
export class Operations implements PrimitiveObserver {
  /** Is called whenever the user's code runs in a fiber. */
  onUserCode: (() => void) | undefined
  readonly #environment: Environment
  readonly #trace: Trace | undefined
  readonly #fibers = new WeakMap<AnyFiber, Whereabouts>()
  /** The numbers of the fibers that the trace mentions. Effect's ids differ between executions. */
  readonly #numbers = new Map<AnyFiber, number>()
  /** In a traced execution, the actor of each fiber that has reached a line. */
  readonly #actors = new Map<AnyFiber, Actor>()
  /** By the hash of a position in the project, since a stack is slow to format and to parse. */
  readonly #lines = new Map<number, SourceLine | undefined>()
  #traced = 0
  #isNextInert = false
  /** The last fiber that has run. A client may send its request from a later tick of that step. */
  #latest: { readonly fiber: AnyFiber; readonly step: number } | undefined

  constructor(environment: Environment, trace: Trace | undefined) {
    this.#environment = environment
    this.#trace = trace
    logs.set(environment, this)
  }

  built(primitive: object): void {
    const origin = this.#originOfCaller(FRAMES.built)
    origins.set(primitive, origin ?? null)
    if (origin !== undefined) this.onUserCode?.()
  }

  evaluates(primitive: object, fiber: AnyFiber): void {
    const origin = origins.get(primitive)
    if (origin !== null) this.#ran(fiber, origin ?? UNKNOWN, !isSuspend(primitive))
    if (this.#trace === undefined) return
    this.#latest = { fiber, step: this.#environment.step }
    if (++this.#traced < MAX_TRACED_OPERATIONS) return
    logs.delete(this.#environment)
    this.#trace.hideFibers()
  }

  yields(hasResult: boolean): void {
    const fiber = Fiber.getCurrent()
    const origin = this.#originOfCaller(FRAMES.yields)
    if (fiber !== undefined && origin !== undefined) this.#ran(fiber, origin, hasResult)
  }

  forked(fiber: AnyFiber): void {
    const parent = Fiber.getCurrent()
    if (parent === undefined) return
    const { position, reached } = this.#whereabouts(parent)
    this.#fibers.set(fiber, { position, steps: 0, forkedAt: reached, reached })
  }

  suspends(isInert: boolean): void {
    this.#isNextInert = isInert
  }

  /** Describes a task that the current fiber schedules. Twin fibers, and the rounds of a loop, have the same points. */
  taskOf(actor: Actor): FiberTask {
    const fiber = Fiber.getCurrent()
    const isInert = this.#isNextInert
    this.#isNextInert = false
    if (fiber === undefined) return {}
    // Nothing shows which operations of another copy of Effect are its own.
    if (!isObserved(fiber)) this.onUserCode?.()
    const whereabouts = this.#whereabouts(fiber)
    const point = mix(whereabouts.position, whereabouts.steps++)
    return { point, isInert, onOvertaken: this.#trace && (() => this.preempted(actor, fiber)) }
  }

  /** The line for a call or timer that Effect makes on behalf of the user's code. */
  get stack(): string | undefined {
    const latest = this.#latest?.step === this.#environment.step ? this.#latest.fiber : undefined
    const fiber = Fiber.getCurrent() ?? latest
    return fiber && this.#whereabouts(fiber).reached?.stack
  }

  /** Notes in the trace that others overtake a fiber. */
  preempted(actor: Actor, fiber: AnyFiber): void {
    const whereabouts = this.#whereabouts(fiber)
    if (!this.#trace?.showsFibers || whereabouts.isPreempted) return
    whereabouts.isPreempted = true
    const { finished } = whereabouts
    const when = finished === undefined ? "at its start" : `after ${placeOf(finished)}`
    this.#trace.note(actor, `${this.#nameOf(actor, fiber)} is PREEMPTED ${when}`, "preemption")
  }

  /** Says where each unfinished fiber of an actor waits. */
  blockedIn(actor: Actor): ReadonlyArray<string> {
    // The lines are out of date once the execution is no longer followed.
    if (logs.get(this.#environment) !== this) return []
    const blocked = [...this.#actors.keys()].filter((fiber) => this.#actors.get(fiber) === actor && !fiber.pollUnsafe())
    const lines = blocked.slice(0, MAX_BLOCKED).map((fiber) =>
      `${this.#nameOf(actor, fiber)} waits at ${placeOf(this.#whereabouts(fiber).reached!)}`
    )
    return blocked.length > MAX_BLOCKED ? [...lines, `and ${blocked.length - MAX_BLOCKED} more`] : lines
  }

  #whereabouts(fiber: AnyFiber): Whereabouts {
    return this.#fibers.getOrInsertComputed(fiber, () => ({ position: 0, steps: 0 }))
  }

  #originOfCaller(frames: number): Origin | undefined {
    const site = userSite(frames)
    if (site === undefined) return undefined
    const file = fileHashes.getOrInsertComputed(site.getFileName()!, (name) => mixText(0, name))
    const hash = mix(file, site.getPosition())
    if (this.#trace === undefined) return { hash }
    const find = (): SourceLine | undefined => lineIn(captureStack())
    // The line of a package's operation is that of its caller.
    return { hash, line: isProjectSite(site) ? this.#lines.getOrInsertComputed(hash, find) : find() }
  }

  #ran(fiber: AnyFiber, { hash, line }: Origin, isFinished: boolean): void {
    const whereabouts = this.#whereabouts(fiber)
    this.onUserCode?.()
    whereabouts.position = hash
    whereabouts.steps = 0
    if (line === undefined) return
    const actor = currentActor()!
    this.#actors.set(fiber, actor)
    whereabouts.reached = line
    if (!isFinished) return
    whereabouts.finished = line
    whereabouts.isPreempted = false
    if (fiber.cache.span?._tag === "Span") whereabouts.span = fiber.cache.span.name
    this.#trace?.fiberRan(actor, fiber, () => this.#nameOf(actor, fiber), line)
  }

  #nameOf(actor: Actor, fiber: AnyFiber): string {
    const number = this.#numbers.getOrInsert(fiber, this.#numbers.size + 1)
    const { forkedAt, span } = this.#whereabouts(fiber)
    const label = span ?? (forkedAt && `forked at ${placeOf(forkedAt)}`)
    return `${this.#trace!.nameOf(actor)}: fiber ${number}${label === undefined ? "" : ` (${label})`}`
  }
}
