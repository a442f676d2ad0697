/**
 * Images and fixed points of sets under a relation. Ciardo, Lüttgen and Siminiceanu, *Saturation: An Efficient Iteration
 * Strategy for Symbolic State-Space Generation* (TACAS 2001).
 *
 * A node is *saturated* if it is closed under all cubes that mention no higher level. Saturation closes each node as soon
 * as it is built, from the bottom up, so intermediate diagrams stay close to the size of the final one. An image is the
 * same traversal without the closing.
 *
 * Each recursive call goes to a lower level, so there is at most one active call per level. The frames are objects, so
 * that the computation can pause, and the garbage collector can see their nodes.
 *
 * @module
 */
import { DIAGRAM_WORK } from "../thresholds.ts"
import { type Diagrams, EMPTY, type Task } from "./diagrams.ts"
import { ADD, appliesToZero, type Arc, type Relation, SET, UNSATURATED } from "./relation.ts"

/** Sorts numbers in place. Most lists are short and nearly sorted, and insertion sort beats the built-in on those. */
const sort = (values: Array<number>): void => {
  if (values.length > 32) {
    values.sort((one, other) => one - other)
    return
  }
  for (let next = 1; next < values.length; next++) {
    const value = values[next]
    let at = next
    for (; at > 0 && values[at - 1] > value; at--) values[at] = values[at - 1]
    values[at] = value
  }
}

/** The stack frame of the recursive call at one level. It holds the diagram node that the call is building. */
class Frame {
  readonly level: number
  /**
   * The *local* cubes: those that touch this level and no higher one. Saturation fires them here until nothing changes.
   * It is undefined if there are none, or if only an image is being computed.
   */
  local: Relation | undefined = undefined
  /** The greatest value that an increment may produce at this level. */
  bound = Infinity
  /** Whether a step was dropped because it exceeded `bound`. */
  overflowed = false
  /**
   * The next level, at or below this one, that saturation must visit even if the diagram skips it. A skipped level has
   * the value 0. It needs a visit if one of its `local` cubes can fire on 0.
   */
  unskippable = 0

  /** The set argument of the active call at this level. */
  set = EMPTY
  /** The relation that the active call applies to `set`. */
  relation = UNSATURATED
  /** The frame that receives the call's result. */
  caller: Frame | undefined = undefined
  /** Where the result goes: it is added to `caller.children[target]`. */
  target = 0
  /** The height of the shared stack of pending calls when this frame was entered. Lower entries belong to callers. */
  base = 0
  /** The children of the node under construction, indexed by the value on their edge. */
  readonly children: Array<number> = []
  /** The indices of the non-empty entries of `children`. */
  readonly values: Array<number> = []
  /**
   * The worklist for saturating this node. It lists the indices of the children that have grown since the `local` cubes
   * last fired on them.
   */
  readonly queue: Array<number> = []
  head = 0
  readonly isQueued: Array<boolean> = []

  constructor(level: number) {
    this.level = level
  }
}

/** One computation of an image or a fixed point. */
class Firing {
  readonly frames: ReadonlyArray<Frame>
  result = EMPTY

  readonly #diagrams: Diagrams
  /**
   * The set argument of each pending recursive call. `#sets`, `#relations` and `#targets` together form one stack,
   * which all frames share.
   */
  readonly #sets: Array<number> = []
  /** The relation of each pending call. */
  readonly #relations: Array<Relation> = []
  /** Where each pending call's result goes: an index into the calling frame's `children`. */
  readonly #targets: Array<number> = []
  #calls = 0
  #current: Frame | undefined = undefined

  constructor(diagrams: Diagrams, levels: number) {
    this.#diagrams = diagrams
    this.frames = Array.from({ length: levels + 1 }, (_, level) => new Frame(level))
  }

  *run(set: number, relation: Relation): Task<number> {
    const release = this.#diagrams.protect(() => this.#roots())
    this.result = this.#call(set, relation, this.frames.length - 1, 0)
    while (!this.#advance(DIAGRAM_WORK)) yield
    release()
    return this.result
  }

  *#roots(): Iterable<number> {
    yield* this.#sets.slice(0, this.#calls)
    for (let frame = this.#current; frame !== undefined; frame = frame.caller) {
      yield frame.set
      for (const value of frame.values) yield frame.children[value]
    }
  }

  /** Does at most `steps` units of work, and returns whether the computation is finished. */
  #advance(steps: number): boolean {
    for (let frame = this.#current; frame !== undefined; frame = this.#current) {
      if (steps-- === 0) return false
      if (this.#calls > frame.base) {
        const call = --this.#calls
        const target = this.#targets[call]
        const known = this.#call(this.#sets[call], this.#relations[call], frame.level - 1, target)
        if (known > EMPTY) this.#add(frame, target, known)
      } else if (frame.head < frame.queue.length) {
        const value = frame.queue[frame.head++]
        frame.isQueued[value] = false
        this.#fireArcs(frame, frame.local!, value, frame.children[value])
      } else this.#return(frame)
    }
    return true
  }

  /**
   * Starts a recursive call, which fires `relation` on `set` and saturates the result up to level `upTo`. Returns the
   * result if it is known immediately. Otherwise it pushes a frame and returns -1.
   */
  #call(set: number, relation: Relation, upTo: number, target: number): number {
    const diagrams = this.#diagrams
    const own = diagrams.level(set)
    // Every state of the set has the value 0 at the levels above its top node. Skip the cubes that need another value
    // there.
    while (relation.level > own && !appliesToZero(relation)) {
      if (relation.rest === undefined) return EMPTY
      relation = relation.rest
    }
    // A relation at level 0 is the identity, so return the set. It is already saturated, because its parent node is.
    if (relation.level === 0 && relation !== UNSATURATED) return set
    const level = Math.max(own, relation.level, this.frames[upTo].unskippable)
    if (level === 0) return set
    const known = diagrams.images.get(set, relation.id, level)
    if (known >= 0) return known
    const frame = this.frames[level]
    frame.set = set
    frame.relation = relation
    frame.caller = this.#current
    frame.target = target
    frame.base = this.#calls
    this.#current = frame
    if (own < level) this.#fire(frame, relation, 0, set)
    else {
      const { edges } = diagrams
      for (let at = diagrams.end(set) - 2, first = diagrams.first(set); at >= first; at -= 2) {
        this.#fire(frame, relation, edges[at], edges[at + 1])
      }
    }
    return -1
  }

  #fire(frame: Frame, relation: Relation, value: number, child: number): void {
    if (relation.level < frame.level) return this.#defer(child, relation, value)
    this.#fireArcs(frame, relation, value, child)
    if (relation.rest !== undefined) this.#defer(child, relation.rest, value)
  }

  #fireArcs(frame: Frame, { always, byValue }: Relation, value: number, child: number): void {
    const arcs = byValue[value]
    if (arcs !== undefined) { for (let at = 0; at < arcs.length; at++) this.#fireArc(frame, arcs[at], value, child) }
    for (let at = 0; at < always.length; at++) this.#fireArc(frame, always[at], value, child)
  }

  #fireArc(frame: Frame, { below, operand, operation }: Arc, value: number, child: number): void {
    if (operation === SET) this.#defer(child, below, operand)
    else if (operation === ADD) {
      this.#defer(child, below, operand > 0 && value + operand > frame.bound ? -1 : value + operand)
    } else if (value !== operand) this.#defer(child, below, value)
  }

  /**
   * Pushes a pending call, which will fire `relation` on `set`.
   *
   * @param target - the index in the frame's `children` to which the result is added. It is -1 if the step would exceed
   * the level's bound. The call must still run, to find out whether the step is enabled: only then is it an overflow.
   */
  #defer(set: number, relation: Relation, target: number): void {
    const call = this.#calls++
    this.#sets[call] = set
    this.#relations[call] = relation
    this.#targets[call] = target
  }

  #add(frame: Frame, value: number, set: number): void {
    if (value < 0) {
      frame.overflowed = true
      return
    }
    const { children, isQueued } = frame
    while (children.length <= value) {
      children.push(EMPTY)
      isQueued.push(false)
    }
    const before = children[value]
    if (before === EMPTY) frame.values.push(value)
    const after = children[value] = before === EMPTY ? set : this.#diagrams.union(before, set)
    if (after === before || frame.local === undefined || isQueued[value]) return
    isQueued[value] = true
    frame.queue.push(value)
  }

  #return(frame: Frame): void {
    const diagrams = this.#diagrams
    const { caller, children, level, queue, values } = frame
    sort(values)
    const base = diagrams.open()
    for (let at = 0; at < values.length; at++) {
      diagrams.edge(values[at], children[values[at]])
      children[values[at]] = EMPTY
    }
    // Empty the arrays by popping. Setting `length` to 0 would free their storage, which the next call reuses.
    while (values.length > 0) values.pop()
    while (queue.length > 0) queue.pop()
    frame.head = 0
    const result = diagrams.close(level, base, frame.set)
    diagrams.images.set(frame.set, frame.relation.id, level, result)
    this.#current = caller
    if (caller === undefined) this.result = result
    else if (result !== EMPTY) this.#add(caller, frame.target, result)
  }
}

/** The successors of a set under a relation. */
export function* image(diagrams: Diagrams, set: number, relation: Relation | undefined): Task<number> {
  if (set === EMPTY || relation === undefined) return EMPTY
  return yield* new Firing(diagrams, Math.max(diagrams.level(set), relation.level)).run(set, relation)
}

/** The result of saturation: the reached set, and the levels at which a step was dropped for exceeding the bound. */
export interface Saturated {
  readonly set: number
  readonly overflowed: ReadonlyArray<number>
}

/**
 * Computes all states that are reachable from `set` under `relation`, by saturation.
 *
 * @param bounds - for each level, starting at level 0, the greatest value that an increment may produce. The bounds
 * keep the result finite.
 */
export function* saturate(
  diagrams: Diagrams,
  set: number,
  relation: Relation | undefined,
  bounds: ReadonlyArray<number>,
): Task<Saturated> {
  if (set === EMPTY) return { set, overflowed: [] }
  const firing = new Firing(diagrams, bounds.length - 1)
  const { frames } = firing
  for (let local = relation; local !== undefined && local.level > 0; local = local.rest) {
    frames[local.level].local = local
  }
  for (const frame of frames.slice(1)) {
    const { level, local } = frame
    frame.bound = bounds[level]
    frame.unskippable = local !== undefined && appliesToZero(local) ? level : frames[level - 1].unskippable
  }
  // Cached results are specific to this saturation, so the cache is cleared both before and after it.
  diagrams.images.clear()
  const saturated = yield* firing.run(set, UNSATURATED)
  diagrams.images.clear()
  return { set: saturated, overflowed: frames.filter(({ overflowed }) => overflowed).map(({ level }) => level) }
}
