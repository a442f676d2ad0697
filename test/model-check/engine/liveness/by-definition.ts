/**
 * Brute-force liveness checking for small state graphs. The fairness of a cycle depends only on the states that it
 * visits and the actions that it takes, so all combinations of these are tried.
 *
 * @module
 */

/** A named action: pairs of states. */
export interface SmallAction {
  readonly name: string
  readonly fairness: "none" | "weak" | "strong"
  readonly steps: ReadonlyArray<readonly [from: number, to: number]>
  /** Whether it is a fault, to which fairness never applies. */
  readonly isFault?: boolean
}

/** A fairness condition to check rather than assume: the states that enable it, and the steps that take it. */
interface FairnessCondition {
  readonly strength: "weak" | "strong"
  readonly isEnabled: (state: number) => boolean
  readonly isTaken: (from: number, to: number) => boolean
}

/** A state graph with a liveness property. */
export interface SmallGraph {
  readonly states: number
  readonly initial: ReadonlyArray<number>
  readonly actions: ReadonlyArray<SmallAction>
  readonly kind: "eventually" | "leadsTo" | "infinitelyOften" | "eventuallyAlways" | "leadsToAlways"
  /** The goal states; `after` lists the trigger states of `leadsTo`. */
  readonly holds: ReadonlyArray<number>
  readonly after: ReadonlyArray<number>
  /** Whether faults occur only finitely often. */
  readonly faultsEnd?: boolean
  /** A fairness condition to check instead of the liveness property. */
  readonly promise?: FairnessCondition
}

const bit = (number: number): number => 1 << number

/** Breadth-first distances from the start nodes. */
const distances = <A>(
  starts: ReadonlyArray<A>,
  next: (place: A) => ReadonlyArray<A>,
): Map<string, readonly [A, number]> => {
  const reached = new Map<string, readonly [A, number]>(
    starts.map((place) => [JSON.stringify(place), [place, 0] as const]),
  )
  // The iterator also visits entries added during the loop.
  for (const [place, length] of reached.values()) {
    for (const to of next(place)) {
      const key = JSON.stringify(to)
      if (!reached.has(key)) reached.set(key, [to, length + 1])
    }
  }
  return reached
}

/** The length of a shortest fair lasso that violates the property, if one exists. Stopping counts as one step. */
export const shortestLasso = (
  { actions, after, faultsEnd = false, holds, initial, kind, promise, states }: SmallGraph,
): number | undefined => {
  const changing = actions.map((action) => ({ ...action, steps: action.steps.filter(([from, to]) => from !== to) }))
  const next = (state: number, by = changing) =>
    by.flatMap(({ steps }) => steps.filter(([from]) => from === state).map(([, to]) => to))
  const recurring = faultsEnd ? changing.filter(({ isFault = false }) => !isFault) : changing
  const isFair = (visited: number, taken: number): boolean =>
    changing.every(({ fairness, isFault = false, steps }, action) => {
      if (fairness === "none" || isFault || (taken & bit(action)) !== 0) return true
      const isEnabled = (state: number) => steps.some(([from]) => from === state)
      const here = Array.from({ length: states }, (_, state) => state).filter((state) => (visited & bit(state)) !== 0)
      return fairness === "weak" ? !here.every(isEnabled) : !here.some(isEnabled)
    })
  /** Whether a cycle violates the property, given whether its stem left a trigger pending or reached the goal. */
  const isViolated = (
    visited: number,
    taken: number,
    isTriggered: boolean,
    hasHappened: boolean,
    as = kind,
  ): boolean => {
    if (promise !== undefined) {
      const { isEnabled, strength } = promise
      const here = Array.from({ length: states }, (_, state) => state).filter((state) => (visited & bit(state)) !== 0)
      return (taken & bit(actions.length)) === 0 && (strength === "weak" ? here.every(isEnabled) : here.some(isEnabled))
    }
    const some = (of: ReadonlyArray<number>) => of.some((state) => (visited & bit(state)) !== 0)
    switch (as) {
      case "eventually":
        return !hasHappened && !some(holds)
      case "infinitelyOften":
        return !some(holds)
      case "eventuallyAlways":
        return (visited & ~holds.reduce<number>((all, state) => all | bit(state), 0)) !== 0
      case "leadsToAlways":
        return (isTriggered || some(after)) && isViolated(visited, taken, isTriggered, hasHappened, "eventuallyAlways")
      case "leadsTo":
        return !some(holds) && (isTriggered || some(after))
    }
  }
  const enter = (state: number, isTriggered: boolean, hasHappened: boolean) => {
    const isHere = holds.includes(state)
    // Nothing withdraws the trigger of `leadsToAlways`.
    return [
      state,
      (!isHere || kind === "leadsToAlways") && (isTriggered || after.includes(state)),
      hasHappened || isHere,
    ] as const
  }
  let shortest: number | undefined
  const stems = distances(
    initial.map((state) => enter(state, false, false)),
    ([state, isTriggered, hasHappened]) => next(state).map((to) => enter(to, isTriggered, hasHappened)),
  )
  for (const [[entry, isTriggered, hasHappened], stem] of stems.values()) {
    const rounds = distances<readonly [state: number, visited: number, taken: number, moved: boolean]>(
      [[entry, bit(entry), 0, false]],
      ([state, visited, taken]) =>
        next(state, recurring).map((to) => {
          const by = changing.reduce<number>(
            (all, { steps }, action) =>
              steps.some(([from, at]) => from === state && at === to) ? all | bit(action) : all,
            promise?.isTaken(state, to) === true ? bit(actions.length) : 0,
          )
          return [to, visited | bit(to), taken | by, true]
        }),
    )
    for (const [[state, visited, taken], round] of rounds.values()) {
      if (state !== entry || !isFair(visited, taken) || !isViolated(visited, taken, isTriggered, hasHappened)) continue
      const length = stem + Math.max(1, round)
      if (shortest === undefined || length < shortest) shortest = length
    }
  }
  return shortest
}
