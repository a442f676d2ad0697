/**
 * The compiled model that trace validation uses, which is replaced as a trace grows.
 *
 * A compilation never forgets: it interns every value, caches every call, and its states have a field for every message
 * that it has seen. With request numbers or clocks none of these repeat, so its memory and the time of each step would
 * grow with the trace.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { mergedFindings } from "../../engine/memo/audit-findings.ts"
import type { VaryingLocations } from "../../engine/state/varying-locations.ts"
import { CompiledModel } from "../../engine/step/compiled-model.ts"
import type { Expected } from "./expected-event.ts"
import { MAX_GROWTH_BYTES, RENEWAL_BYTES, RENEWAL_EVENTS } from "./retention.ts"
import { TraceSymmetry } from "./trace-symmetry.ts"
import { BYTES, type OracleOptions, windowOf } from "./trace-verdict.ts"

/** A cache that grows by fewer bytes per event mostly hits, and is worth keeping. */
const MISS_BYTES = 200

/** Compiles a model. An event that has only one explanation needs no fingerprint, so values are hashed on demand. */
const compile = (model: AnyModel, audits: boolean | VaryingLocations | undefined): CompiledModel => {
  const compiled = new CompiledModel(model, undefined, undefined, audits)
  compiled.layout.deferKeys()
  return compiled
}

/** A compilation, with its symmetries and the logged arguments that it has admitted. */
export class TraceCompilation {
  compiled: CompiledModel
  readonly symmetry: TraceSymmetry
  readonly #options: OracleOptions
  /** The bytes that the compilation needs without a past. */
  #fresh: number
  /** The bytes at the start of the current measurement, and the events since. */
  #growth = { from: 0, events: 0 }
  /** The recent arguments of `sampled` parameters, and for each action the names of those parameters. */
  readonly #arguments = new Map<string, readonly [action: string, sampled: Expected["sampled"]]>()
  readonly #sampled = new Map<string, Set<string>>()
  /** Whether the compilation has admitted all of `#arguments`. */
  #hasAll = true

  constructor(model: AnyModel, options: OracleOptions) {
    this.#options = options
    this.compiled = compile(model, options.auditAll)
    this.symmetry = new TraceSymmetry(this.compiled)
    this.#fresh = this.compiled.layout.memory.held
  }

  /** Registers the arguments of a new event that are not among the model's samples. */
  add({ event: { action }, sampled }: Expected): void {
    const names = Object.keys(sampled)
    if (typeof action !== "string" || names.length === 0) return
    for (const name of names) this.#sampled.getOrInsertComputed(action, () => new Set()).add(name)
    const key = encode([action, sampled])
    // Insertion order is that of the last use.
    this.#arguments.delete(key)
    this.#arguments.set(key, [action, sampled])
    this.symmetry.admit(action, sampled)
  }

  /** Admits again the arguments that a step for this event may have: its own or, if it omits one, those of any event. */
  admitFor({ event: { action }, sampled }: Expected): void {
    const names = this.#hasAll || typeof action !== "string" ? undefined : this.#sampled.get(action)
    if (names === undefined) return
    if (names.values().every((name) => Object.hasOwn(sampled, name))) this.symmetry.admit(action!, sampled)
    else this.admitAll()
  }

  /** Admits again the arguments of all recent events. */
  admitAll(): void {
    if (!this.#hasAll) {
      for (const [action, sampled] of this.#arguments.values()) {
        this.symmetry.admit(action, sampled)
      }
    }
    this.#hasAll = true
  }

  /** Counts a settled event, and returns whether the compilation should be replaced. */
  isStale(): boolean {
    const { held } = this.compiled.layout.memory
    const grown = held - this.#fresh
    if (grown > Math.min(Math.max(MAX_GROWTH_BYTES, this.#fresh), (this.#options.bytes ?? BYTES) / 4)) return true
    if (this.#growth.events++ === 0) this.#growth.from = held
    if (this.#growth.events < RENEWAL_EVENTS) return false
    this.#growth.events = 0
    // Compiling takes time in proportion to the fresh size, so a larger model must have grown more.
    return held - this.#growth.from > MISS_BYTES * RENEWAL_EVENTS && grown > Math.max(RENEWAL_BYTES, this.#fresh)
  }

  /** Starts a trace. Short traces share a cache, however often it misses. */
  begin(): void {
    this.#growth.events = 0
    if (!this.compiled.layout.memory.exceeded) return
    this.#arguments.clear()
    this.renew(0, () => {})
  }

  /**
   * Replaces the compilation. The findings of the audits and the milestones stay. The audits' sample starts afresh:
   * the new compilation repeats earlier calls, which would otherwise use up the sample of a function with few cases.
   *
   * @param unexplained - the number of events that the search has yet to reach.
   * @param move - translates the states that are still needed. They are exempt from the memory limit.
   */
  renew(unexplained: number, move: (compiled: CompiledModel) => void): void {
    const { layout, model, transitions } = this.compiled
    const findings = mergedFindings(this.symmetry.findings)
    const compiled = this.compiled = compile(model, findings)
    for (const milestone of transitions.milestones) compiled.transitions.milestones.add(milestone)
    this.symmetry.moveTo(compiled)
    const excess = this.#arguments.size - unexplained - windowOf(this.#options)
    for (const key of this.#arguments.keys().take(Math.max(0, excess))) this.#arguments.delete(key)
    this.#hasAll = false
    // An unlogged step may have the arguments of any event.
    if ((this.#options.unlogged ?? 0) > 0) this.admitAll()
    move(compiled)
    this.#fresh = compiled.layout.memory.held
    this.#growth.events = 0
    compiled.layout.memory.limit = layout.memory.limit
  }
}
