/**
 * The neighbourhood of a state: the states reachable in one or two steps, and the steps between them.
 *
 * @module
 */
import type { CompiledState, CompiledStep } from "../engine/step/compiled-model.ts"
import type { ExplorerPath } from "../report/trace/explorer-path.ts"

/** A state near another one. */
interface Neighbour {
  /** The path from the central state. */
  readonly way: ExplorerPath
  /** Whether a property is false there, or was violated by the step that led there. */
  readonly isWrong: boolean
  /** Whether the state is terminal: no step changes it. */
  readonly isEnd: boolean
}

/** A step between two states, identified by their indices. */
interface Link {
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
export interface StateSpace {
  /** The enabled steps of a state, or `undefined` if they cannot be computed. */
  readonly steps: (state: CompiledState) => ReadonlyMap<string, CompiledStep> | undefined
  readonly fingerprint: (state: CompiledState) => string
  readonly isWrong: (state: CompiledState, before: CompiledState) => boolean
}

/** The radius in steps, and the maximum number of states that can be drawn legibly. */
const [RADIUS, MAX_STATES] = [2, 80]

/** @throws a ModelError. */
export const neighbourhood = (centre: CompiledState, { fingerprint, isWrong, steps }: StateSpace): Neighbourhood => {
  const indices = new Map([[fingerprint(centre), 0]])
  const found: Array<{ readonly state: CompiledState; readonly way: ExplorerPath; readonly isWrong: boolean }> = [
    { state: centre, way: [], isWrong: false },
  ]
  const links = new Map<string, Link>()
  const leftOut = new Set<string>()
  // Breadth-first search: the iterator also visits entries appended during the loop.
  for (const [from, { state, way }] of found.entries()) {
    if (way.length === RADIUS) break
    for (const [name, step] of steps(state) ?? []) {
      const key = fingerprint(step.state)
      if (!indices.has(key) && found.length >= MAX_STATES) leftOut.add(key)
      else if (!indices.has(key)) {
        indices.set(key, found.length)
        found.push({ state: step.state, way: [...way, name], isWrong: isWrong(step.state, state) })
      }
      const to = indices.get(key)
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
