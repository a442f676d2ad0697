/**
 * Turns a trace without dead messages into a behaviour of the unreduced model.
 *
 * A dead message can block a channel, the clock or a guard. So a depth-first search inserts steps that consume such
 * messages. The search visits only states that match a state of the given trace, apart from additional messages.
 *
 * @module
 */
import type { AnyState } from "../../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../../src/model/model.ts"
import type { Messaging } from "../../../../src/model/reduction/messaging.ts"
import type { PlainState, Trace } from "../../../../src/model/trace.ts"
import { isSameValue } from "../../../../src/model/values/encoding.ts"
import { CHANGE } from "../../abi.ts"
import { CompiledModel, type CompiledState, type CompiledStep } from "../../step/compiled-model.ts"
import { kindOf } from "../../step/step-kind.ts"
import { MessageIndex } from "./message-index.ts"

/** The budget of one search for a concrete behaviour: it may visit this many states per step of the reduced trace. */
const EFFORT = 100

/**
 * Tests whether a behaviour is the one sought. `kinds` says which kinds of steps are enabled in its last state, as a
 * bit mask (see `step-kind.ts`).
 */
export type Goal = (trace: () => Trace, kinds: () => number) => boolean

/** A node of the depth-first search. Its state matches the state at index `position` of the reduced trace. */
interface Node {
  readonly position: number
  readonly state: CompiledState
  readonly via?: { readonly step: CompiledStep; readonly parent: Node }
}

/** Replays traces on one unreduced model. */
export class Concretization {
  readonly #compiled: CompiledModel
  readonly #index: MessageIndex
  readonly #consumers: ReadonlySet<string>
  readonly #frozen: ReadonlySet<number>

  constructor(model: AnyModel, messaging: Messaging<unknown>) {
    this.#compiled = new CompiledModel(model)
    this.#index = new MessageIndex(this.#compiled.layout, messaging)
    this.#consumers = new Set(messaging.consumers)
    this.#frozen = new Set(messaging.frozen.map((path) => this.#compiled.layout.slotAt(path)))
  }

  /**
   * Extends a reduced trace to a behaviour of the unreduced model that meets the goal. Returns undefined if it finds
   * none.
   *
   * @param endsInStep - if true, no steps may be inserted after the last step of the reduced trace.
   * @throws a ModelError.
   */
  of(reduced: Trace, goal: Goal, endsInStep: boolean): Trace | undefined {
    // First try to consume each dead message as late as possible, which gives shorter traces. That fails if the
    // receiver crashes or is partitioned in the meantime, so fall back to consuming each message as early as possible.
    return this.#search(reduced, goal, endsInStep, "late") ?? this.#search(reduced, goal, endsInStep, "early")
  }

  /**
   * Removes the steps that change only messages, as far as the rest is still a behaviour that meets the goal. The model
   * must have no constraint.
   *
   * @throws a ModelError.
   */
  pruned(trace: Trace, goal: Goal, endsInStep: boolean): Trace {
    let kept = trace.steps.slice(1)
    const start: Node = { position: 0, state: this.#compiled.initial() }
    let last = this.#follow(start, kept)!
    // Going backwards removes the delivery of a needless reply before the step that sends it.
    for (let node = endsInStep ? last.via!.parent : last; node.via !== undefined; node = node.via.parent) {
      const { parent } = node.via
      if (!this.#differOnlyInMessages(parent.state, node.state)) continue
      const end = this.#follow(parent, kept.slice(node.position))
      if (end === undefined || !goal(() => this.#trace(end), () => this.#kinds(end.state))) continue
      kept = kept.toSpliced(parent.position, 1)
      last = end
    }
    return this.#trace(last)
  }

  /**
   * Returns the states before and after the last step of a reduced trace. The second state still has the messages that
   * died in that step, as it did when the properties saw it. A trace without steps gives its only state.
   */
  lastStep({ steps }: Trace): ReadonlyArray<PlainState> {
    const { action, parameters, state } = steps.at(-1)!
    if (action === null) return [state]
    const before = steps.at(-2)!.state
    return [before, this.#compiled.plain(this.#compiled.step(this.#compiled.state(before), action, parameters)!)]
  }

  /** Calls a property's predicate on one state, or on the two states of a step. */
  evaluate(name: string, states: ReadonlyArray<PlainState>, holds: (s: AnyState, after: AnyState) => boolean): boolean {
    const { calls, calls: { recorder } } = this.#compiled.transitions
    const compiled = states.map((state) => this.#compiled.state(state))
    compiled.forEach((state, side) => recorder.load(side === 0 ? 0 : 1, this.#compiled.pack(state), 0))
    recorder.begin(false)
    return calls.run({ kind: "property", name, parameters: {} }, () => holds(...recorder.views))
  }

  #search({ steps }: Trace, goal: Goal, endsInStep: boolean, consume: "early" | "late"): Trace | undefined {
    const compiled = this.#compiled
    const targets = steps.map(({ state }) => compiled.state(state))
    const visited = new Set<string>()
    const stack: Array<Iterator<Node>> = [[{ position: 0, state: compiled.initial() }].values()]
    while (stack.length > 0 && visited.size < EFFORT * steps.length) {
      const next = stack.at(-1)!.next()
      if (next.done) {
        stack.pop()
        continue
      }
      const node = next.value
      const key = `${node.position} ${compiled.fingerprint(node.state)}`
      if (visited.has(key) || !this.#covers(node.state, targets[node.position])) continue
      visited.add(key)
      const step = steps[node.position + 1]
      if (step === undefined && goal(() => this.#trace(node), () => this.#kinds(node.state))) return this.#trace(node)
      if ((step === undefined && endsInStep) || !this.#isWithin(node.state)) continue
      stack.push(this.#successors(node, step, consume))
    }
    return undefined
  }

  *#successors(parent: Node, next: Trace["steps"][number] | undefined, consume: "early" | "late"): Iterator<Node> {
    if (consume === "early") yield* this.#consuming(parent, next?.parameters)
    const taken = next && this.#follow(parent, [next])
    if (taken !== undefined) yield taken
    if (consume === "late") yield* this.#consuming(parent, next?.parameters)
  }

  /**
   * Lists the steps from `parent` that consume a message, in the order in which to try them. A step comes first if it
   * has the same parameters as the trace's next step (`wanted`). Among the rest, ordinary steps precede faults.
   */
  #consuming(parent: Node, wanted: unknown): ReadonlyArray<Node> {
    const rank = ({ isFault, parameters }: CompiledStep) =>
      2 * Number(!isSameValue(parameters, wanted ?? null)) + Number(isFault)
    return this.#compiled.enabled(parent.state, (action) => this.#consumers.has(action) && action !== "redeliver")
      .toSorted((one, other) => rank(one) - rank(other))
      .map((step) => ({ position: parent.position, state: step.state, via: { step, parent } }))
  }

  /**
   * Whether a state equals the target, except that it may have more messages. Variables that the reduced model never
   * updates (`#frozen`) are ignored.
   */
  #covers(state: CompiledState, target: CompiledState): boolean {
    for (let field = 0; field < this.#compiled.layout.fieldCount; field++) {
      const [actual, wanted] = [state[field] ?? 0, target[field] ?? 0]
      if (actual === wanted || this.#frozen.has(this.#compiled.layout.slotOf[field])) continue
      const messageField = this.#index.messageField(field)
      if (messageField === undefined || (!messageField.isQueue && actual < wanted)) return false
      const { messages } = this.#index.contents(messageField, wanted)
      let matched = 0
      for (const message of this.#index.contents(messageField, actual).messages) {
        if (message === messages[matched]) matched++
      }
      if (matched < messages.length) return false
    }
    return true
  }

  /** Takes these steps. Returns undefined if one is disabled. */
  #follow(start: Node, steps: Trace["steps"]): Node | undefined {
    let node = start
    for (const { action, parameters } of steps) {
      const state = this.#compiled.step(node.state, action!, parameters)
      if (state === undefined) return undefined
      node = { position: node.position + 1, state, via: { step: { action: action!, parameters, state }, parent: node } }
    }
    return node
  }

  #differOnlyInMessages(one: CompiledState, other: CompiledState): boolean {
    const { fieldCount, slotOf } = this.#compiled.layout
    for (let field = 0; field < fieldCount; field++) {
      if ((one[field] ?? 0) === (other[field] ?? 0)) continue
      if (this.#index.messageField(field) === undefined && !this.#frozen.has(slotOf[field])) return false
    }
    return true
  }

  #isWithin(state: CompiledState): boolean {
    const { constraint, name } = this.#compiled.model
    return constraint === undefined || this.evaluate(name, [this.#compiled.plain(state)], constraint)
  }

  #kinds(state: CompiledState): number {
    // A state outside the constraint is never expanded. Pretend that it has a step, so that it is not a deadlock.
    if (!this.#isWithin(state)) return CHANGE
    const own = this.#compiled.fingerprint(state)
    return this.#compiled.enabled(state)
      .reduce((kinds, step) => kinds | kindOf(this.#compiled.fingerprint(step.state) !== own, step.isFault === true), 0)
  }

  #trace(last: Node): Trace {
    const steps: Array<CompiledStep> = []
    let node = last
    for (; node.via !== undefined; node = node.via.parent) steps.push(node.via.step)
    return this.#compiled.trace(node.state, steps.toReversed())
  }
}
