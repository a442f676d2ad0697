/**
 * Liveness by definition, for small state graphs. Whether a behaviour that goes round and round is fair depends only on the states that it comes
 * to and on the steps that it takes: so all combinations of these are tried.
 *
 * @module
 */

/** A named action: pairs of states. */
export interface SmallAction {
  readonly name: string
  readonly fairness: "none" | "weak" | "strong"
  readonly steps: ReadonlyArray<readonly [from: number, to: number]>
  /** Whether it is a fault, which is never owed. */
  readonly isFault?: boolean
}

/** What is claimed not to be put off for ever, though nobody is told to see to that: it is enabled in some states, and some steps take it. */
export interface SmallPromise {
  readonly strength: "weak" | "strong"
  readonly isEnabled: (state: number) => boolean
  readonly isTaken: (from: number, to: number) => boolean
}

/** A state graph, and what is claimed of it. */
export interface SmallGraph {
  readonly states: number
  readonly initial: ReadonlyArray<number>
  readonly actions: ReadonlyArray<SmallAction>
  readonly kind: "eventually" | "leadsTo" | "infinitelyOften" | "eventuallyAlways" | "leadsToAlways"
  /** The states in which what must happen is true, and for `leadsTo` those after which it must. */
  readonly holds: ReadonlyArray<number>
  readonly after: ReadonlyArray<number>
  /** Whether no fault happens again and again. */
  readonly faultsEnd?: boolean
  /** What is claimed instead of all that, if it is given. */
  readonly promise?: SmallPromise
}

const bit = (number: number): number => 1 << number

/** The shortest ways from a start by which one comes to each place. */
const distances = <A>(
  starts: ReadonlyArray<A>,
  next: (place: A) => ReadonlyArray<A>,
): Map<string, readonly [A, number]> => {
  const reached = new Map<string, readonly [A, number]>(
    starts.map((place) => [JSON.stringify(place), [place, 0] as const]),
  )
  // What is added on the way has its turn too.
  for (const [place, length] of reached.values()) {
    for (const to of next(place)) {
      const key = JSON.stringify(to)
      if (!reached.has(key)) reached.set(key, [to, length + 1])
    }
  }
  return reached
}

/**
 * How many steps a shortest behaviour has that is fair and breaks the claim, until it is where it has been before; to stop counts as
 * one. Nothing if there is none.
 */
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
  /** Whether a behaviour breaks the claim that goes round in these states, if before that something was asked for, or had happened. */
  const isBroken = (visited: number, taken: number, isAsked: boolean, hasHappened: boolean, as = kind): boolean => {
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
        return (isAsked || some(after)) && isBroken(visited, taken, isAsked, hasHappened, "eventuallyAlways")
      case "leadsTo":
        return !some(holds) && (isAsked || some(after))
    }
  }
  const come = (state: number, isAsked: boolean, hasHappened: boolean) => {
    const isHere = holds.includes(state)
    // Nothing withdraws the trigger of `leadsToAlways`.
    return [
      state,
      (!isHere || kind === "leadsToAlways") && (isAsked || after.includes(state)),
      hasHappened || isHere,
    ] as const
  }
  let shortest: number | undefined
  const ways = distances(
    initial.map((state) => come(state, false, false)),
    ([state, isAsked, hasHappened]) => next(state).map((to) => come(to, isAsked, hasHappened)),
  )
  for (const [[entry, isAsked, hasHappened], way] of ways.values()) {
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
      if (state !== entry || !isFair(visited, taken) || !isBroken(visited, taken, isAsked, hasHappened)) continue
      const length = way + Math.max(1, round)
      if (shortest === undefined || length < shortest) shortest = length
    }
  }
  return shortest
}
