/**
 * The neighbourhood of a state: the states reachable in one or two steps, and the steps between them.
 *
 * @module
 */
import type { CompiledState, CompiledStep } from "../engine/step/compiled-model.ts"
import type { Way } from "../report/way.ts"

/** A state near another one. */
export interface Neighbour {
  /** The path from the central state. */
  readonly way: Way
  /** Whether a property is false there, or was violated by the step that led there. */
  readonly isWrong: boolean
  /** Whether the state is terminal: no step changes it. */
  readonly isEnd: boolean
}

/** A step between two states, identified by their indices. */
export interface Link {
  readonly from: number
  readonly to: number
  readonly isFault: boolean
}

/** The states around a central state, in breadth-first order starting with that state. */
export interface Neighbourhood {
  readonly states: ReadonlyArray<Neighbour>
  readonly links: ReadonlyArray<Link>
  /** The number of omitted states. */
  readonly more: number
}

/** The model operations needed to compute a neighbourhood. */
export interface Surroundings {
  /** The enabled steps of a state, or `undefined` if they cannot be computed. */
  readonly steps: (state: CompiledState) => ReadonlyMap<string, CompiledStep> | undefined
  readonly fingerprint: (state: CompiledState) => string
  readonly isWrong: (state: CompiledState, before: CompiledState) => boolean
}

/** The radius in steps, and the maximum number of states that can be drawn legibly. */
const [FAR, MOST] = [2, 80]

/** @throws a ModelError. */
export const neighbourhood = (middle: CompiledState, { fingerprint, isWrong, steps }: Surroundings): Neighbourhood => {
  const places = new Map([[fingerprint(middle), 0]])
  const found: Array<{ readonly state: CompiledState; readonly way: Way; readonly isWrong: boolean }> = [
    { state: middle, way: [], isWrong: false },
  ]
  const links = new Map<string, Link>()
  const leftOut = new Set<string>()
  // Breadth-first search: the iterator also visits entries appended during the loop.
  for (const [from, { state, way }] of found.entries()) {
    if (way.length === FAR) break
    for (const [name, step] of steps(state) ?? []) {
      const key = fingerprint(step.state)
      if (!places.has(key) && found.length >= MOST) leftOut.add(key)
      else if (!places.has(key)) {
        places.set(key, found.length)
        found.push({ state: step.state, way: [...way, name], isWrong: isWrong(step.state, state) })
      }
      const to = places.get(key)
      if (to === undefined || to === from) continue
      const isFault = step.isFault === true && links.get(`${from} ${to}`)?.isFault !== false
      links.set(`${from} ${to}`, { from, to, isFault })
    }
  }
  const isEnd = (state: CompiledState): boolean => {
    const here = fingerprint(state)
    const next = steps(state)
    return next !== undefined && [...next.values()].every((step) => fingerprint(step.state) === here)
  }
  return {
    states: found.map(({ isWrong, state, way }) => ({ way, isWrong, isEnd: isEnd(state) })),
    links: [...links.values()],
    more: leftOut.size,
  }
}
