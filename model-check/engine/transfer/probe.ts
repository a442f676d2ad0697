/**
 * The probe is a short search that hashes a model's behaviour. Threads and runners compare the hash to check that they
 * have loaded the same model. Comparing source text is not enough, because it omits the values that functions close
 * over.
 *
 * The probe is a deterministic beam search. At first it keeps every state that it finds. Later it keeps only a few
 * states per batch, so that it also reaches deep states.
 *
 * The hash covers every successor, every read by a function of the model, and the properties that are decided. It
 * depends on the engine's version, so it is never stored.
 *
 * @module
 */
import { ImpureFunction, isModelError } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { FRESH } from "../abi.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import { inMemory } from "../explore/parts.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { KNOWN, type VisitedSet } from "../state/visited-set.ts"
import { PROBE_BEAM, PROBE_CALLS, PROBE_STATES } from "../thresholds.ts"
import { digest, type SearchIdentity } from "./identity.ts"

/** An order-sensitive hash of integers. */
class Hash {
  #lo = 0
  #hi = 0

  add(number: number): void {
    this.#lo = Math.imul(this.#lo ^ (this.#lo >>> 15) ^ number, 0x9e3779b1) + 1
    this.#hi = Math.imul(this.#hi ^ (this.#hi >>> 13), 0x85ebca6b) + number
  }

  toString(): string {
    return `${this.#lo} ${this.#hi}`
  }
}

/** Probes a model. An error of the model ends the probe, and is part of its digest. */
export const probe = (model: AnyModel, { onCall }: SearchOptions, states = PROBE_STATES): SearchIdentity => {
  const [initial, behaviour] = [new Hash(), new Hash()]
  const fingerprints = new Set<string>()
  let [lookUps, calls] = [0, 0]
  const visited: VisitedSet = {
    get count() {
      return fingerprints.size
    },
    insert: ({ count, found, hi, lo }) => {
      const room = calls > PROBE_CALLS ? 0 : Math.max(PROBE_BEAM, states / 8 - fingerprints.size)
      const limit = Math.min(states, fingerprints.size + room)
      // Visit the successors in the order of their fingerprints, so that the beam does not favour the first actions.
      const order = Array.from({ length: count }, (_, index) => index)
        .toSorted((one, other) => lo[one] - lo[other])
      for (const index of order) {
        const hash = lookUps++ < model.initial.length ? initial : behaviour
        hash.add(lo[index])
        hash.add(hi[index])
        const { size } = fingerprints
        if (size < limit) fingerprints.add(`${lo[index]} ${hi[index]}`)
        found[index] = fingerprints.size > size ? FRESH : KNOWN
      }
    },
  }
  let search: ExplicitSearch | undefined
  const observed: SearchOptions["onCall"] = (called) => {
    calls++
    const onReturn: unknown = onCall?.(called)
    return () => {
      for (const read of search?.exploration.calls.recorder.log ?? []) behaviour.add(read)
      if (typeof onReturn === "function") onReturn()
    }
  }
  let failure = ""
  try {
    search = new ExplicitSearch(
      model,
      { keepGoing: true, symmetry: false, onCall: observed },
      { stores: { ...inMemory, visited: () => visited } },
    )
    search.run(Infinity)
  } catch (error) {
    // Only hash an error in the model, because the real search will find and report it. But rethrow `ImpureFunction`,
    // which the real search might miss.
    if (!isModelError(error) || error instanceof ImpureFunction) throw error
    failure = error._tag
  }
  const decided = Array.from(search?.found ?? [], ([property, { state }]) => `${property} ${state}`)
  return {
    "the set of initial states": digest(String(initial)),
    "the behaviour of the model's functions": digest([behaviour, failure, ...decided].join()),
  }
}
