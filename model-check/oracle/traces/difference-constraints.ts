/**
 * Difference constraints between points in time. They are unsatisfiable exactly if they make some point later than itself.
 *
 * They are added incrementally, maintaining the least solution (Cotton and Maler, *Fast and Flexible Difference Constraint
 * Propagation for DPLL(T)*, SAT 2006).
 *
 * @module
 */

/** A point in time. */
export interface Point {
  /** Points are numbered as they are added. */
  readonly number: number
  /** Its time in the least solution. */
  earliest: number
  /** The points that must be later than it, each by a duration that may be negative. */
  later: Array<readonly [point: Point, by: number]>
}

/** A system of difference constraints. */
export class DifferenceConstraints {
  #points: Array<Point> = []
  #added = 0

  add(): Point {
    const point = { number: this.#added++, earliest: 0, later: [] }
    this.#points.push(point)
    return point
  }

  /** Adds the constraint `point ≥ than + by`. Returns whether the system is still satisfiable. */
  constrain(than: Point, point: Point, by: number): boolean {
    than.later.push([point, by])
    // The other constraints of `than` already hold, and an origin has one for every event.
    if (than.earliest + by <= point.earliest) return true
    point.earliest = than.earliest + by
    const raised = [point]
    for (const from of raised) {
      for (const [to, by] of from.later) {
        const earliest = from.earliest + by
        if (earliest <= to.earliest) continue
        // The new constraint has raised its own source, so it closes a positive cycle.
        if (to === than) return false
        to.earliest = earliest
        raised.push(to)
      }
    }
    return true
  }

  /**
   * Removes points that no further constraint will mention, by Fourier–Motzkin elimination: each path through one becomes a
   * constraint of its own. So the other points have the same solutions as before.
   */
  eliminate(isOld: (point: Point) => boolean): void {
    const [later, earlier] = [new Map<Point, Map<Point, number>>(), new Map<Point, Set<Point>>()]
    const link = (from: Point, to: Point, by: number): void => {
      const known = later.getOrInsertComputed(from, () => new Map<Point, number>())
      known.set(to, Math.max(by, known.get(to) ?? -Infinity))
      if (isOld(to)) earlier.getOrInsertComputed(to, () => new Set()).add(from)
    }
    for (const from of this.#points) {
      if (isOld(from) || from.later.some(([to]) => isOld(to))) { for (const [to, by] of from.later) link(from, to, by) }
    }
    // Oldest first, so that a point has few neighbours left.
    for (const point of this.#points.filter(isOld)) {
      const successors = later.get(point) ?? new Map<Point, number>()
      for (const from of earlier.get(point) ?? []) {
        const first = later.get(from)!.get(point)!
        later.get(from)!.delete(point)
        for (const [to, by] of successors) if (to !== from) link(from, to, first + by)
      }
      for (const to of successors.keys()) earlier.get(to)?.delete(point)
      later.delete(point)
      earlier.delete(point)
    }
    for (const [from, successors] of later) from.later = [...successors]
    this.#points = this.#points.filter((point) => !isOld(point))
  }
}
