/**
 * A breadth-first search on plain objects: each function receives the original objects that earlier steps wrote, not
 * interned copies. It gives the authoritative verdict for a model that compares objects by reference, or distinguishes
 * `-0` from `0`.
 *
 * It suits only small models. It memoises nothing, and it distinguishes states that differ only in aliasing or in the
 * sign of a zero.
 *
 * It decides only the properties of states, steps and terminal states. For any other property, it checks that the
 * property's functions give the same results as on interned copies.
 *
 * @module
 */
import { IdentityDependent, isModelError, type ModelCall } from "../../../src/model/errors.ts"
import type { AnyModel, SystemParts } from "../../../src/model/model.ts"
import { orderIndependent } from "../../../src/model/reduction/order-independent.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import type { PlainState, Trace, TraceStep } from "../../../src/model/trace.ts"
import { objectsIn } from "../../../src/model/values/contents.ts"
import { isSameValue } from "../../../src/model/values/encoding.ts"
import { isObject } from "../../../src/model/values/plain.ts"
import type { Slot } from "../../../src/model/variables/slot.ts"
import { DISABLED, TRUE } from "../abi.ts"
import type { CallCache } from "../memo/call-cache.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import type { Side } from "../memo/recorder.ts"
import { givenArguments } from "../state/constants.ts"
import type { Layout } from "../state/layout.ts"
import { snapshot } from "../state/snapshot.ts"
import { CompiledModel, type CompiledState } from "../step/compiled-model.ts"
import { kindOf } from "../step/step-kind.ts"
import { labelsOf } from "./plain-labels.ts"
import { PlainValues, serialised, type Values } from "./plain-values.ts"
import { type Predicate, Predicates } from "./predicates.ts"

/** A state, with the step that first reached it. */
export interface Node {
  readonly state: CompiledState
  readonly values: Values
  readonly parent?: Node
  readonly callee?: ModelCall
}

/** The original objects that a function receives in place of the interned copies: see `Recorder.substitutes`. */
type Substitutes = Map<number | string, unknown>

/** The result of a call that has thrown. */
const FAILED = -1

/** Thrown when the search has to give up. It does not mean that a function depends on object identity. */
export class Abandoned extends Error {}

/** The search of one model. A replay (`check/plain-replay.ts`) takes single steps instead of calling `next`. */
export class PlainSearch {
  /** The properties that a state or step has decided, each with the trace to that state. */
  readonly decided = new Map<string, () => Trace>()
  /** The error for the first call that gave different results on plain objects and on interned copies. */
  divergence: IdentityDependent | undefined
  /** The number of states that have been checked. */
  states = 0
  /** The initial states. */
  readonly initial: ReadonlyArray<Node>

  readonly #compiled: CompiledModel
  readonly #calls: CallCache
  readonly #layout: Layout
  readonly #predicates: Predicates
  readonly #labels: ReadonlyArray<MemoizedCall>
  readonly #values: PlainValues
  readonly #serialisation: SystemParts["serialisation"]
  /**
   * The variables that mirror one property of another variable, for example of a process's state. In each entry,
   * `field` holds a copy of `state[of][key]`.
   */
  readonly #observed: ReadonlyArray<{ readonly field: number; readonly of: number; readonly key: string }>
  readonly #queue: Array<Node> = []
  readonly #visited = new Set<string>()
  /** The values that the latest call wrote, as they were before interning. The key is the slot and the value's ID. */
  #written = new Map<string, unknown>()
  /** The original objects that the running call receives in place of the interned copies. */
  #substitutes: Substitutes | undefined

  /** @param keepsOrder - whether to distinguish states that differ only in insertion order, too. */
  constructor(model: AnyModel, keepsOrder = false) {
    // Drop the model's view (its counter abstraction). A view rewrites the counters in each state, which would replace
    // the original objects that this search must keep.
    const { numbers: _, ...unviewed } = model
    this.#compiled = new CompiledModel(orderIndependent(unviewed))
    const { layout, transitions } = this.#compiled
    this.#calls = transitions.calls
    this.#layout = layout
    this.#serialisation = systemPartsOf(model).serialisation
    this.#values = new PlainValues(layout, keepsOrder)
    this.#predicates = new Predicates(transitions, model)
    this.#labels = labelsOf(this.#calls, model)
    this.#observed = layout.slots.flatMap(({ original }, slot) => {
      const of = layout.valueField[layout.slots.findIndex(({ name }) => name === original?.[0])]
      return original === undefined ? [] : [{ field: layout.valueField[slot], of, key: original[1] }]
    })
    layout.onWrite = (slot, number, value) => {
      this.#written.set(`${slot} ${number}`, value)
      // Make later reads in this call return the written object, not its interned copy. An action may return a sequence
      // of updates, and the later updates must see this object.
      const field = layout.valueField[slot]
      // A new set element gets its field only after this callback returns. That field's index will be `fieldCount`.
      const key = field >= 0 ? `${field} ${number}` : `${layout.elementFields[slot][number] ?? layout.fieldCount} 1`
      this.#substitutes?.set(key, value)
    }
    for (const index of model.initial.keys()) {
      const [state, written] = this.#initial(index)
      this.#add({ state, values: this.#stored(new Map(), state, written, this.#initial(index)[1], new Set()) })
    }
    this.initial = [...this.#queue]
  }

  get userCalls(): number {
    return this.#calls.userCalls
  }

  /** Whether every reachable state has been checked. */
  get isComplete(): boolean {
    return this.states === this.#queue.length
  }

  /**
   * Checks and expands the next state. Returns false if no state is left, or if the search has to be abandoned.
   *
   * @throws IdentityDependent if a function throws only on plain objects.
   */
  next(): boolean {
    if (this.isComplete) return false
    try {
      this.expand(this.#queue[this.states])
    } catch (error) {
      if (error instanceof Abandoned) return false
      throw error
    }
    this.states++
    return true
  }

  /** The contents of a state. */
  plain({ state }: Node): PlainState {
    return this.#compiled.plain(state)
  }

  /** Identifies a state by its contents, its aliasing and the signs of its zeros. */
  keyOf({ state, values }: Node): string {
    return `${this.#compiled.fingerprint(state)} ${this.#values.signatureOf(values)}`
  }

  /** Replays one step of a trace from `node`. Returns the next state, or `undefined` if the step is disabled. */
  take(node: Node, { action, parameters }: TraceStep): Node | undefined {
    const { transitions } = this.#compiled
    this.#compiled.admit(action!, parameters)
    const call = Array.from(this.#compiled.look(node.state).instances, (number) => transitions.instances[number].call)
      .find(({ callee }) => callee.name === action && isSameValue(callee.parameters, parameters))
    const substitutes = this.#load(node)
    return call && this.#step(call, node, substitutes, objectsIn(substitutes.values()))?.next
  }

  /** Evaluates the properties of a single state. */
  checkState(node: Node, substitutes = this.#load(node)): void {
    for (const predicate of this.#predicates.states) this.#check(predicate, node, substitutes)
  }

  /** Checks that each label of a state is the same on plain objects as on interned copies. */
  checkLabels(node: Node, substitutes = this.#load(node)): void {
    for (const label of this.#labels) this.#evaluate(label, node, substitutes)
  }

  /** Whether a state satisfies the model's constraint. */
  isInside(node: Node, substitutes = this.#load(node)): boolean {
    const { constraint } = this.#predicates
    return constraint === undefined || this.#evaluate(constraint, node, substitutes) === TRUE
  }

  /** Loads a state for the model's functions to read, and returns its original objects. */
  #load(node: Node): Substitutes {
    if (!this.#values.isIntact(node.values, node.state)) throw new Abandoned()
    this.#calls.recorder.load(0, this.#compiled.pack(node.state), 0)
    return this.#substitutesOf(node.values, 0)
  }

  #initial(index: number): readonly [CompiledState, Values] {
    this.#written = new Map()
    const state = this.#compiled.initial(index)
    return [state, this.#writtenIn(state, state.keys())]
  }

  #add(node: Node): void {
    if (this.#visited.size < this.#visited.add(this.keyOf(node)).size) this.#queue.push(node)
  }

  /** Checks a state and all its steps, and queues its successors. */
  expand(node: Node): void {
    const { ends } = this.#predicates
    const { instances } = this.#compiled.look(node.state)
    const substitutes = this.#load(node)
    this.checkState(node, substitutes)
    this.checkLabels(node, substitutes)
    // A state outside the constraint is checked, but not expanded.
    if (!this.isInside(node, substitutes)) return

    const received = objectsIn(substitutes.values())
    const fingerprint = this.#compiled.fingerprint(node.state)
    const changed: Array<Node> = []
    let kinds = 0
    for (const instance of instances) {
      const step = this.#step(this.#compiled.transitions.instances[instance].call, node, substitutes, received)
      if (step === undefined) continue
      const changes = this.#compiled.fingerprint(step.next.state) !== fingerprint
      kinds |= kindOf(changes, step.isFault)
      if (changes) changed.push(step.next)
      this.#add(step.next)
    }
    for (const end of ends) if ((kinds & end.progressKinds) === 0) this.#check(end, node, substitutes)
    if (this.#predicates.steps.length > 0) { for (const next of changed) this.checkStep(node, next, substitutes) }
  }

  /** Evaluates the properties of a step. */
  checkStep(node: Node, next: Node, before = this.#load(node)): void {
    const { recorder } = this.#calls
    recorder.load(1, this.#compiled.pack(next.state), 0)
    recorder.load(0, this.#compiled.pack(node.state), 0)
    const both = new Map([...before, ...this.#substitutesOf(next.values, 1)])
    /**
     * The objects to pass to a step predicate. If a field has equal values before and after the step, both states get
     * the same object, taken from `side` (0 for the source state, 1 for the target).
     */
    const unified = (side: Side): Substitutes => {
      const substitutes = new Map(both)
      for (const [field, number] of node.state.entries()) {
        const value = both.get(2 * field + side)
        if (number === next.state[field] && typeof value === "object") substitutes.set(2 * field + 1 - side, value)
      }
      return substitutes
    }
    const [first, second] = [unified(0), unified(1)]
    for (const predicate of this.#predicates.steps) {
      // Pass an unchanged field as the same object in both states, so that `before.x === after.x` compares contents, as
      // in a normal check. Try the source state's object (`first`) and the target state's (`second`). If the results
      // differ, the predicate depends on which object it gets, so give each state its own objects (`both`).
      const isByContent = this.#run(predicate.call, first) === this.#run(predicate.call, second)
      this.#check(predicate, next, isByContent ? first : both)
    }
  }

  #check({ call, decidingResult, property }: Predicate, node: Node, substitutes: Substitutes): void {
    if (this.decided.has(property) || this.#evaluate(call, node, substitutes) !== decidingResult) return
    this.decided.set(property, () => this.#traceTo(node))
  }

  /** Runs an action instance in `node`, and returns its successor. Returns `undefined` if the action is disabled. */
  #step(
    call: MemoizedCall,
    node: Node,
    substitutes: Substitutes,
    received: ReadonlySet<object>,
  ): { readonly next: Node; readonly isFault: boolean } | undefined {
    const compiled = this.#compiled
    // Compare the resulting states, not the actions' writes. A guard such as `draft !== saved` may differ between plain
    // objects and interned copies. That is harmless if the guard only avoids a step that would change nothing.
    const effectOf = (outcome: number) =>
      outcome === FAILED ? "" : compiled.fingerprint(compiled.after(node.state, outcome))
    const outcome = this.#evaluate(call, node, substitutes, effectOf)
    if (outcome === DISABLED) return undefined
    const state = compiled.after(node.state, outcome)
    const fields = compiled.transitions.outcomes[outcome].filter((_, at) => at % 2 === 0)
    if (fields.some((field) => this.#isCrash(field, state[field]))) {
      substitutes = this.#substitutesOf(node.values, 0, () => true)
      received = objectsIn(substitutes.values())
      // Repeat the step on serialised copies, because a crashed process reads its state back from disk. Give up if that
      // changes the step's writes. The step may also run a handler before the crash, and that handler should have
      // received the original objects.
      if (this.#run(call, substitutes) !== outcome) throw new Abandoned()
    }
    const written = this.#writtenIn(state, fields)
    // Run the call again, to tell new objects from existing ones. An object that both runs write existed before the
    // call, and must keep its identity.
    this.#run(call, substitutes)
    // Ignore the write of an element that the set already contains, because the set keeps its old object.
    const isPresent = (field: number) => !this.#layout.isValue(field) && node.state[field] > 0
    const fresh = new Map(written.entries().filter(([field]) => !isPresent(field)))
    const values = this.#stored(node.values, state, fresh, this.#writtenIn(state, fields), received)
    return { next: { state, values, parent: node, callee: call.callee }, isFault: compiled.transitions.faults[outcome] }
  }

  #slotOf(field: number): Slot {
    return this.#layout.slots[this.#layout.slotOf[field]]
  }

  #isCrash(field: number, number: number): boolean {
    return this.#serialisation?.isCrash(this.#slotOf(field).path[0], this.#layout.content(field, number)) === true
  }

  #isSerialised(field: number): boolean {
    return this.#serialisation?.variables.has(this.#slotOf(field).path[0]) === true
  }

  /** The values that the latest call has written to these fields of a state. */
  #writtenIn(state: CompiledState, fields: Iterable<number>): Values {
    const written = new Map<number, unknown>()
    for (const field of fields) {
      const slot = this.#layout.slotOf[field]
      const number = this.#layout.isValue(field) ? state[field] : this.#layout.elementFields[slot].indexOf(field)
      written.set(field, this.#written.get(`${slot} ${number}`))
    }
    return written
  }

  /**
   * Computes the plain values to store with a state.
   *
   * @param before - the values of the predecessor state.
   * @param written - the values that the step wrote.
   * @param again - the values that a second run of the step wrote.
   */
  #stored(before: Values, state: CompiledState, written: Values, again: Values, received: ReadonlySet<object>): Values {
    const values = new Map([...before, ...this.#values.retained(written, again, received)])
    for (const [field, value] of values) {
      const isAbsent = !this.#layout.isValue(field) && state[field] === 0
      const isCopied = this.#slotOf(field).original !== undefined
      if (isAbsent || isCopied || !(isObject(value) || Object.is(value, -0))) {
        values.delete(field)
      } else if (written.has(field) && this.#isSerialised(field)) {
        values.set(field, serialised(value, this.#values.locationOf(field)))
      }
    }
    return values
  }

  /**
   * The original objects to pass to a function in place of the interned copies. A value that the system serialises,
   * such as a message, is copied for each call, because a message may be delivered twice.
   */
  #substitutesOf(values: Values, side: Side, isCopied = (field: number) => this.#isSerialised(field)): Substitutes {
    const substitutes: Substitutes = new Map()
    for (const [field, value] of values) {
      substitutes.set(2 * field + side, isCopied(field) ? serialised(value, this.#values.locationOf(field)) : value)
    }
    // An observed field mirrors one property of a process's state. It is written only when its contents change, so it
    // may hold an equal but older object. Take the current object from the process's state instead.
    for (const { field, key, of } of this.#observed) {
      substitutes.set(2 * field + side, Reflect.get(substitutes.get(2 * of + side) ?? {}, key))
    }
    return substitutes
  }

  /** Runs a call on plain objects, and compares the result with a run on interned copies. */
  #evaluate(
    call: MemoizedCall,
    node: Node,
    substitutes: Substitutes,
    effectOf: (result: number) => unknown = (result) => result,
  ): number {
    const expected = this.divergence === undefined ? this.#run(call) : undefined
    // Give up if the call throws even on interned copies. The normal check did not report this error, so that check
    // must have ended before it reached this state.
    if (expected === FAILED) throw new Abandoned()
    let result = this.#run(call, substitutes)
    if (expected !== undefined && result !== expected && effectOf(result) !== effectOf(expected)) {
      this.divergence = this.#blame(call, node, substitutes, (other) => effectOf(other) !== effectOf(expected))
      result = this.#run(call, substitutes)
    }
    if (result === FAILED) throw this.divergence!
    return result
  }

  /**
   * Runs a call, and returns its result, or `FAILED` if it throws. By default, the function receives interned copies.
   * If `substitutes` is passed, the function receives original objects instead: `substitutes` for its state, and
   * `given` for its arguments.
   */
  #run(call: MemoizedCall, substitutes?: Substitutes, given = givenArguments.get(call.callee.parameters)): number {
    const { recorder } = this.#calls
    this.#written = new Map()
    recorder.substitutes = this.#substitutes = substitutes && new Map([...substitutes, ...Object.entries(given ?? {})])
    try {
      return this.#calls.call(call)
    } catch (error) {
      if (isModelError(error)) return FAILED
      throw error
    } finally {
      recorder.substitutes = this.#substitutes = undefined
    }
  }

  /**
   * Builds the error for a call whose result on plain objects differs from its result on interned copies. The error
   * names a minimal set of inputs that cause the difference.
   */
  #blame(call: MemoizedCall, node: Node, all: Substitutes, diverges: (result: number) => boolean): IdentityDependent {
    const needed: Substitutes = new Map([...all, ...Object.entries(givenArguments.get(call.callee.parameters) ?? {})])
    for (const [key, value] of [...needed]) {
      needed.delete(key)
      if (!diverges(this.#run(call, needed, {}))) needed.set(key, value)
    }
    if (needed.size === 0) {
      // No input explains the difference. Give up if a repeated call on interned copies differs too, because the
      // function is then impure. Otherwise it returns a sequence of updates, and one update compares an object that an
      // earlier update wrote. Blame those written objects.
      if (diverges(this.#run(call))) throw new Abandoned()
      for (const { field } of this.#calls.recorder.intermediates) needed.set(2 * field, all.get(2 * field))
    }
    const fieldOf = (key: number | string) => typeof key === "number" ? key >> 1 : 0
    const copied = (copy: (value: unknown, field: number, key: number | string) => unknown) =>
      this.#run(call, new Map(Array.from(needed, ([key, value]) => [key, copy(value, fieldOf(key), key)])), {})
    const fresh = (value: unknown, field: number) => serialised(value, this.#values.locationOf(field))
    const unsigned = (value: unknown, field: number) => snapshot(fresh(value, field), this.#slotOf(field).instances)
    // Test whether `-0` is the cause: run the call on fresh copies, once with `-0` and once with `0` in its place. The
    // copies share no objects or constants, so only the sign of a zero can change the result.
    const [withSigns, withoutSigns] = [copied(fresh), copied(unsigned)]
    // Test whether insertion order is the cause: copies of the interned values differ from `unsigned` only in that.
    const reordered = copied((value, field, key) => {
      if (typeof key === "string" || value === undefined) return unsigned(value, field)
      return unsigned(this.#layout.content(field, this.#calls.recorder.loaded((key & 1) as Side, field)), field)
    })
    const names = needed.keys().map((key) => typeof key === "number" ? this.#slotOf(key >> 1).name : `parameter ${key}`)
    return new IdentityDependent({
      asked: call.callee,
      variables: [...new Set(names)],
      distinction: withSigns === withoutSigns ? "identity" : "negativeZero",
      ...withSigns === withoutSigns && reordered !== withoutSigns && { dependsOnOrder: true },
      trace: this.#traceTo(node),
    })
  }

  #traceTo(node: Node): Trace {
    const path: Array<Node> = []
    for (let at: Node | undefined = node; at !== undefined; at = at.parent) path.push(at)
    const steps = path.toReversed().map(({ callee, state }) => {
      const words = new Int32Array(this.#layout.stride)
      state.forEach((number, field) => number !== 0 && this.#layout.set(words, 0, field, number))
      return { action: callee?.name ?? null, parameters: callee?.parameters ?? {}, state: this.#layout.plain(words, 0) }
    })
    return { steps }
  }
}
