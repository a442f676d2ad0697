/**
 * A *scan* calls an action with every combination of its arguments. That shows a step which random draws miss, or that
 * there is none.
 *
 * Its result depends only on the slots that it has read or written, so a decision tree over those memoises it. An action
 * that is disabled while a desk is closed is scanned once, whatever else the state holds.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import type { Bound } from "../step/parameter-domain.ts"
import type { DirectWalker } from "./direct-walker.ts"
import type { DrawnAction } from "./drawn-action.ts"
import { draw } from "./random.ts"

/** A scan keeps a random sample of this many steps of each kind. */
const KEPT_STEPS = 2 ** 8
/** The decision tree is cleared once it holds this many branches and steps. */
const MAX_ENTRIES = 2 ** 17

/** The enabled steps of an action. There is at least one of each enabled kind (see `kindOf`). */
export type Enabled = ReadonlyArray<{ readonly kind: number; readonly parameters: Bound }>

/** A leaf has the result. An inner node has the next slot to read, and a child for each encoded value. */
interface Node {
  enabled?: Enabled
  slot?: number
  children?: Map<string, Node>
}

/** The scans of one action. */
export class ActionScan {
  readonly #direct: DirectWalker
  readonly #action: DrawnAction
  #root: Node = {}
  #entries = 0

  constructor(direct: DirectWalker, action: DrawnAction) {
    this.#direct = direct
    this.#action = action
  }

  /** The result for the current state, if it is memoised. */
  get known(): Enabled | undefined {
    let node: Node | undefined = this.#root
    while (node?.slot !== undefined) node = node.children!.get(this.#keyAt(node.slot))
    return node?.enabled
  }

  /** Scans the action in the current state. It throws whatever the action throws. */
  run(): Enabled {
    const samples = new Map<number, { seen: number; readonly kept: Array<Enabled[number]> }>()
    const slots = this.#direct.state.slotsUsedBy(() =>
      this.#action.forEach((step) => {
        const kind = this.#direct.probe(step)
        if (kind === 0) return
        // Reservoir sampling.
        const sample = samples.get(kind) ?? { seen: 0, kept: [] }
        const at = sample.seen < KEPT_STEPS ? sample.seen : draw(0, sample.seen, sample.seen + 1)
        if (at < KEPT_STEPS) sample.kept[at] = { kind, parameters: step.parameters }
        if (sample.seen++ === 0) samples.set(kind, sample)
      })
    )
    const enabled = [...samples.values()].flatMap(({ kept }) => kept)
    this.#remember(slots, enabled)
    return enabled
  }

  #remember(slots: ReadonlySet<number>, enabled: Enabled): void {
    if (this.#entries > MAX_ENTRIES) [this.#root, this.#entries] = [{}, 0]
    this.#entries += slots.size + enabled.length
    let node = this.#root
    for (const slot of slots) {
      const key = this.#keyAt(slot)
      node.slot = slot
      node.children ??= new Map()
      if (!node.children.has(key)) node.children.set(key, {})
      node = node.children.get(key)!
    }
    node.enabled = enabled
  }

  #keyAt(slot: number): string {
    return encode(this.#direct.state.values[slot])
  }
}
