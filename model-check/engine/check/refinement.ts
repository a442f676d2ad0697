/**
 * Refinement checking: under a mapping, every step of a model must be a step or a stutter of a more abstract model.
 *
 * Whether a step with given writes is allowed is a function of its source state, so it is memoised in a decision tree
 * like any other. The mapping is evaluated for one *part* of the abstract state at a time, and the abstract actions for
 * one instance at a time; their own trees give their read sets. A path in a step's tree consists of the reads that
 * showed the step to be allowed: the parts that its writes may change, before and after the step, and, if one does
 * change, the guards of the abstract instances that were tried until one made the same change. Only allowed steps are
 * learned, because the first other step refutes the property.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import { type Asked, ImpureFunction } from "../../../src/model/errors.ts"
import type { Refines } from "../../../src/model/model.ts"
import { show } from "../../../src/model/show.ts"
import type { Slot } from "../../../src/model/slot.ts"
import { ALLOWED, DISABLED, HEADER, UNSEEN } from "../abi.ts"
import { DecisionTrees, Inconsistent, type Reader } from "../ask/decision-tree.ts"
import type { Question, Questions } from "../ask/question.ts"
import { NOTHING_WRITTEN } from "../ask/recorder.ts"
import { type Address, type Heap, type KnownByOutcome, NONE } from "../heap.ts"
import { FactPermutation } from "../reduce/fact-permutation.ts"
import { assertSymmetric } from "../reduce/symmetry.ts"
import type { Frontier } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"
import { denseBits } from "../step/look-up-table.ts"
import { after, ByOutcome, type Written } from "../step/outcomes.ts"
import type { Successors } from "../step/successors.ts"
import { compile, type Instance, type Transitions } from "../step/transitions.ts"
import {
  FEW_WHOLES,
  LEARN_EVERY,
  LONG_PATH_SHARE,
  REFINEMENT_BYTES,
  TABULATED_BITS,
  TABULATED_PATHS,
} from "../thresholds.ts"
import { type Allowed, AllowedSteps } from "./allowed-steps.ts"

/** A part of the abstract state: a value, or a set as a whole. */
interface Part {
  readonly question: Question
  /** The numbers' meaning: per number, the fields and values to write into an abstract vector. */
  readonly writes: Array<ReadonlyArray<readonly [field: number, number: number]>>
}

/** All steps that write the same to the fields that the mapping reads. */
interface AbstractStep {
  readonly writes: ReadonlyMap<number, number>
  /** The parts that may change. */
  readonly parts: ReadonlyArray<number>
  /** Has one answer: allowed. */
  readonly tree: number
  /**
   * The abstract instances that have allowed such a step, in the order of their discovery. They are looked at in this order,
   * and each path ends with one of them, so a new one lengthens no path that is known.
   */
  readonly allowing: Array<number>
  /** Of a tree of many paths that depends on few bits: where it is known to allow the step. */
  allowed: Allowed | undefined
  /** The shape of the trees, as of when this was made. */
  shape: number
  /** How many more misses go by without being learned. */
  unlearned: number
}

/** A vector of this length: the given one if it fits. Its contents are undefined. */
const sized = (vector: Int32Array, length: number): Int32Array =>
  vector.length === length ? vector : new Int32Array(length)

/** More than there are fields. */
const ALL_FIELDS = 2 ** 32

/** A state, and how the abstract model sees it: the numbers of its parts, and its vector there. */
interface Mapped {
  vector: Int32Array
  readonly parts: Array<number>
  /** Per part: the unit of work that asked for it. One that is taken up again has it. */
  readonly units: Array<number>
  abstract: Int32Array
}

/** Checks one refinement. */
export class Refinement implements KnownByOutcome {
  readonly property: string

  readonly #questions: Questions
  readonly #outcomes: ReadonlyArray<Written>
  readonly #abstract: Transitions
  readonly #initial: ReadonlySet<string>
  readonly #parts: ReadonlyArray<Part>
  readonly #allParts: ReadonlyArray<number>
  readonly #trees: DecisionTrees
  readonly #allowed: AllowedSteps
  readonly #steps = new Map<string, AbstractStep>()
  /** Per outcome: its step, or null if it changes nothing that the mapping reads. */
  readonly #ofOutcome = new ByOutcome<AbstractStep | null>()
  /** The shape of the trees when it was last looked how many fields the parts read, and that number: it grows with each. */
  #shape = -1
  #reads = 0
  /** How often outcomes have come to mean something else, or their steps to have tables. */
  #changes = 0
  /** The number of long paths that were learned. */
  #longPaths = 0
  /** The abstract state that an instance leads to. */
  #reached: Int32Array = new Int32Array(0)
  /** The step that is being looked at. */
  readonly #before: Mapped = { vector: new Int32Array(0), parts: [], units: [], abstract: new Int32Array(0) }
  readonly #after: Mapped = { vector: new Int32Array(0), parts: [], units: [], abstract: new Int32Array(0) }

  constructor({ outcomes, questions }: Transitions, property: string, { abstract, mapping }: Refines, seed: number) {
    this.property = property
    this.#questions = questions
    this.#outcomes = outcomes
    const symmetric = questions.prover?.names
    this.#abstract = compile(abstract, { ...questions.onBehalf(), memory: questions.layout.memory, seed, symmetric })
    const { layout, questions: abstractQuestions } = this.#abstract
    // The abstract model is asked only where no step's tree knows: its own trees always miss often, and are never given up
    // for that.
    abstractQuestions.states = Infinity
    this.#initial = new Set(
      Array.from(abstract.initial.keys(), (index) => encode(layout.plain(this.#abstract.initial(abstract, index), 0))),
    )
    if (symmetric !== undefined) {
      // Nothing moves any more: these values are known.
      const initial = Array.from(abstract.initial.keys(), (index) => this.#abstract.initial(abstract, index))
      assertSymmetric(new FactPermutation(layout, symmetric), initial, abstract.name)
    }
    this.#parts = layout.slots.map((slot, index) => this.#part(layout, slot, index, mapping))
    this.#allParts = [...this.#parts.keys()]
    // Trees of their own: a change of their shape concerns nobody else.
    this.#trees = new DecisionTrees(questions.layout, questions.recorder)
    this.#allowed = new AllowedSteps(questions.layout)
  }

  /** Calls of the mapping are counted with the model's; these are the calls of the abstract model's actions. */
  get userCalls(): number {
    return this.#abstract.questions.userCalls
  }

  /** The questions of the mapping, one per part of the abstract state. */
  get mappings(): ReadonlyArray<Question> {
    return this.#parts.map(({ question }) => question)
  }

  /** The trees that record in which states a step is allowed. */
  get stepTrees(): DecisionTrees {
    return this.#trees
  }

  /** The tree of the steps with an outcome; `undefined` if they write nothing that the mapping has read. */
  stepTree(outcome: number): number | undefined {
    this.#revalidate()
    return this.#stepOf(outcome)?.tree
  }

  /** Whether an initial state maps to one of the abstract model. */
  initial(words: Int32Array): boolean {
    this.#before.vector = words.slice()
    this.#map(this.#before, this.#allParts)
    this.#pack([this.#before])
    return this.#initial.has(encode(this.#abstract.layout.plain(this.#before.abstract, 0)))
  }

  /** Looks at a state that was reached without this. */
  see(words: Int32Array, base: number): void {
    for (const { question } of this.#parts) if (!question.direct) this.#questions.answer(question, words, base)
  }

  /**
   * The first step in a batch, from a place on, of which it is not known that it is one of the abstract model or changes nothing there; the end of
   * the batch if there is none.
   *
   * Each state that is reached must have been seen through this, {@link allows} or {@link see}: then there is no path of a part's tree that
   * a reached state would take and that is not known, and a step that writes nothing that a part has read leaves it alone.
   */
  firstUnknown({ count, outcomes, parents }: Successors, from: number, { current, stride }: Frontier): number {
    this.#revalidate()
    const { words } = current
    const { shape } = this.#trees
    /** The cell that was looked at last, its table, and its state: most steps out of one state have the same. */
    let cell = 0
    let table: Allowed["table"] | undefined
    let state = -1
    for (let index = from; index < count; index++) {
      const step = this.#stepOf(outcomes[index] as number)
      if (step === null) continue
      const base = (parents[index] as number) * stride + HEADER
      const { allowed } = step
      if (allowed !== undefined && step.shape === shape) {
        if (allowed.table !== table || base !== state) {
          ;({ table } = allowed)
          state = base
          cell = table.cells[table.at(words, base)] as number
        }
        if ((cell & allowed.bit) !== 0) continue
      }
      if (!this.#knows(step, words, base)) return index
    }
    return count
  }

  /** Whether the tree of a step knows that it is allowed. Its table is told so. */
  #knows(step: AbstractStep, words: Int32Array, base: number): boolean {
    if (step.shape !== this.#trees.shape) this.#tabulate(step)
    if (this.#trees.walk(step.tree, words, base) !== ALLOWED) return false
    const { allowed } = step
    if (allowed !== undefined) (allowed.table.cells[allowed.table.at(words, base)] as number) |= allowed.bit
    return true
  }

  /** Grows whenever the images of outcomes are out of date. */
  get version(): number {
    this.#revalidate()
    return this.#changes + this.#trees.shape
  }

  /** The trees of the steps, as the kernel sees them. */
  image(heap: Heap): Address {
    return this.#trees.image(heap)
  }

  /** The step of an outcome, as the kernel sees it. */
  imageOf(heap: Heap, outcome: number): Address {
    const step = this.#stepOf(outcome)
    if (step === null) return UNSEEN
    if (step.shape !== this.#trees.shape) this.#tabulate(step)
    const { runs, cells } = step.allowed?.table.addresses(heap) ?? { runs: NONE, cells: NONE }
    return heap.struct("AbstractStep", { root: this.#trees.root(step.tree), bit: step.allowed?.bit ?? 0, runs, cells })
  }

  #part(layout: Layout, slot: Slot, index: number, mapping: Refines["mapping"]): Part {
    const path = slot.place === undefined ? slot.path : slot.path.slice(0, -1)
    const [variable, ...keys] = path as readonly [string, ...ReadonlyArray<string | number>]
    const asked: Asked = { kind: "mapping", name: `${this.property} of ${slot.name}`, parameters: {} }
    const map = mapping[variable] as (state: object) => unknown
    const writes: Part["writes"] = []
    const numbers = new Map<string, number>()
    const answer = () =>
      this.#questions.run(asked, () => {
        let value = map(this.#questions.recorder.view(0))
        for (const key of keys) {
          value = typeof value === "function"
            ? (value as (key: string | number) => unknown)(key)
            : (value as { readonly [key: string | number]: unknown })[key]
        }
        if (slot.kind === "value") {
          const field = layout.valueField[index] as number
          const number = layout.held(index, value)
          writes[number] ??= [[field, number]]
          return number
        }
        const fields = [...this.#abstract.updates.copies(index, value)].toSorted(([one], [other]) => one - other)
        const name = fields.join()
        const number = numbers.get(name) ?? writes.push(fields) - 1
        numbers.set(name, number)
        return number
      })
    const shown = (number: number) =>
      show(
        (writes[number] ?? []).map(([field, value]) =>
          slot.kind === "value" ? layout.value(field, value) : layout.elementOf(field)
        ),
      )
    const says = { layout, kind: () => 0, writes: (number: number) => (writes[number] ?? []).flat() }
    const question = this.#questions.add({ asked, part: slot.name, steps: false, answer, show: shown, says })
    return { question, writes }
  }

  /** Forgets what outcomes mean to the mapping, if that has come to read more. */
  #revalidate(): void {
    const { trees } = this.#questions
    if (this.#shape !== trees.shape) {
      this.#shape = trees.shape
      // Mostly it is an action that has come to read more.
      const reads = this.#parts.reduce(
        (sum, { question: { direct, tree } }) => sum + (direct ? ALL_FIELDS : trees.reads(tree).size),
        0,
      )
      if (reads === this.#reads) return
      this.#ofOutcome.clear()
      this.#reads = reads
      this.#changes++
    }
  }

  /** What a step with this outcome means to the mapping, or null for nothing at all. */
  #stepOf(outcome: number): AbstractStep | null {
    const known = this.#ofOutcome.get(outcome)
    return known === undefined ? this.#ofOutcome.set(outcome, this.#step(this.#outcomes[outcome] as Written)) : known
  }

  /** The same, once the mapping may have been asked. */
  #find(outcome: number): AbstractStep {
    this.#revalidate()
    return this.#stepOf(outcome) as AbstractStep
  }

  #step(writes: Written): AbstractStep | null {
    const { trees } = this.#questions
    const direct = this.#parts.some(({ question }) => question.direct)
    const read = new Map<number, number>()
    for (let at = 0; at < writes.length; at += 2) {
      const field = writes[at] as number
      if (direct || this.#parts.some(({ question }) => trees.reads(question.tree).has(2 * field))) {
        read.set(field, writes[at + 1] as number)
      }
    }
    const parts = [...this.#parts.keys()].filter((part) => {
      const { question } = this.#parts[part] as Part
      return question.direct || [...read.keys()].some((field) => trees.reads(question.tree).has(2 * field))
    })
    if (parts.length === 0) return null
    const name = encode([[...read], parts])
    const known = this.#steps.get(name)
    if (known !== undefined) return known
    const step: AbstractStep = {
      writes: read,
      parts,
      tree: this.#trees.add(),
      allowing: [],
      allowed: undefined,
      shape: -1,
      unlearned: 0,
    }
    this.#steps.set(name, step)
    return step
  }

  /**
   * Checks whether a step is allowed, and teaches its tree.
   *
   * @param mustLearn - whether the caller relies on the tree knowing the step afterwards.
   */
  allows(outcome: number, words: Int32Array, base: number, mustLearn = true): boolean {
    const writes = this.#outcomes[outcome] as Written
    const { layout } = this.#questions
    const source = this.#before.vector = sized(this.#before.vector, layout.stride)
    const target = this.#after.vector = sized(this.#after.vector, layout.stride)
    for (let word = 0; word < source.length; word++) target[word] = source[word] = words[base + word]!
    for (let at = 0; at < writes.length; at += 2) {
      const field = writes[at] as number
      layout.set(target, 0, field, after(layout.get(source, 0, field), writes[at + 1] as number))
    }
    this.#map(this.#before, this.#allParts)
    let step: AbstractStep
    do {
      step = this.#find(outcome)
      this.#before.parts.forEach((number, part) => {
        if (!this.#isMapped(this.#after, part)) this.#after.parts[part] = number
      })
      this.#map(this.#after, step.parts)
      // The mapping may have turned out to read more of what is written.
    } while (step !== this.#find(outcome))
    const { allowing, parts } = step
    let looked = 0
    if (parts.some((part) => this.#before.parts[part] !== this.#after.parts[part])) {
      this.#pack([this.#before, this.#after])
      while (looked < allowing.length && !this.#makes(allowing[looked] as number)) looked++
      if (looked === allowing.length) {
        const instance = this.#abstract.instances.findIndex((_, instance) => this.#makes(instance))
        if (instance < 0) return false
        allowing.push(instance)
      }
      looked++
    }
    if (!this.#lacksProofReads(step) && (mustLearn || step.unlearned-- <= 0)) this.#learn(step, looked)
    return true
  }

  /**
   * Under symmetry reduction, a path must contain the reads of the symmetry proof, which only trees store. Without them
   * it would also answer for states in which the mapping or an abstract action is not symmetric.
   */
  #lacksProofReads({ allowing, parts }: AbstractStep): boolean {
    return this.#questions.prover !== undefined && (
      parts.some((part) => this.#parts[part]!.question.direct) ||
      allowing.some((instance) => this.#abstract.instances[instance]!.question.direct)
    )
  }

  /** Gives a step a table, or another one, if its tree has come to be worth it or to read other fields. */
  #tabulate(step: AbstractStep): void {
    const { layout } = this.#questions
    const fields = new Set([...this.#trees.reads(step.tree)].map((read) => read >> 1))
    step.shape = this.#trees.shape
    if (step.allowed?.table.fields.size === fields.size) return
    const isWorthIt = this.#trees.paths(step.tree) >= TABULATED_PATHS && denseBits(layout, fields) <= TABULATED_BITS
    step.allowed = isWorthIt ? this.#allowed.add(fields) : undefined
  }

  /** Records what had to be read to see that the step is allowed: `looked` abstract instances had to be looked at. */
  #learn(step: AbstractStep, looked: number): void {
    const { allowing, parts, tree, writes } = step
    const { recorder } = this.#questions
    recorder.load(0, this.#before.vector, 0)
    recorder.begin()
    const read = new Set<number>()
    for (const part of parts) {
      this.#read(part)
      read.add(part)
      recorder.written = writes
      this.#read(part)
      recorder.written = NOTHING_WRITTEN
    }
    for (let at = 0; at < looked; at++) this.#readInstance(allowing[at] as number, read)
    const isLong = recorder.log.length >= 2 * LONG_PATH_SHARE * this.#questions.layout.fieldCount
    step.unlearned = isLong && ++this.#longPaths > FEW_WHOLES ? LEARN_EVERY - 1 : 0
    if (this.#trees.bytes > REFINEMENT_BYTES) {
      this.#trees.clear()
      for (const step of this.#steps.values()) step.allowed = undefined
    }
    try {
      this.#trees.learn(tree, ALLOWED, false)
    } catch (cause) {
      if (!(cause instanceof Inconsistent)) throw cause
      const asked: Asked = { kind: "mapping", name: this.property, parameters: {} }
      const [first, second] = ["a step of the abstract model", "the same after different reads"]
      throw new ImpureFunction({ asked, first, second, trace: this.#questions.trace() })
    }
    if (this.#trees.paths(tree) !== TABULATED_PATHS) return
    this.#tabulate(step)
    this.#changes++
  }

  /** Reads a part of the abstract state through the recorder. */
  #read(part: number): void {
    const { recorder, trees } = this.#questions
    const { question } = this.#parts[part] as Part
    if (question.direct) question.answer()
    else {
      trees.retrace(question.tree, {
        read: (field) => recorder.read(0, field),
        mark: (search) => recorder.mark(0, search),
      })
    }
  }

  /**
   * Reads the parts that an abstract instance depends on, and those that its outcome writes, through the recorder.
   *
   * @param seen - the parts that have been read already.
   */
  #readInstance(instance: number, seen: Set<number>): void {
    const { instances, layout, outcomes } = this.#abstract
    const { recorder, trees } = this.#abstract.questions
    const { question } = instances[instance] as Instance
    const outcome = this.#abstract.questions.recall(question, this.#before.abstract, 0)
    const readPart = (part: number): void => {
      if (seen.has(part)) return
      seen.add(part)
      this.#read(part)
    }
    const reader: Reader = {
      read: (field) => {
        readPart(layout.slotOf[field] as number)
        return layout.get(this.#before.abstract, 0, field)
      },
      mark: (search) => readPart(recorder.searches[search]?.slot as number),
    }
    if (question.direct) {
      recorder.begin()
      question.answer()
      recorder.log.forEach((logged, at) => {
        if (at % 2 !== 0) return
        if (logged < 0) reader.mark((-1 - logged) >> 1)
        else reader.read(logged >> 1)
      })
    } else trees.retrace(question.tree, reader)
    const writes = outcomes[outcome] as Written
    for (let at = 0; at < writes.length; at += 2) reader.read(writes[at] as number)
  }

  /** Whether an abstract instance makes the step that is being looked at. */
  #makes(instance: number): boolean {
    const outcome = this.#abstract.outcome(instance, this.#before.abstract, 0)
    if (outcome === DISABLED) return false
    const { layout, outcomes } = this.#abstract
    const writes = outcomes[outcome] as Written
    const reached = this.#reached = sized(this.#reached, this.#before.abstract.length)
    for (let word = 0; word < reached.length; word++) reached[word] = this.#before.abstract[word]!
    for (let at = 0; at < writes.length; at += 2) {
      const field = writes[at] as number
      const number = after(layout.get(this.#before.abstract, 0, field), writes[at + 1] as number)
      // What nobody has seen until now is not in the state after the step, and there is no room for it.
      if (layout.get(this.#after.abstract, 0, field) !== number) return false
      layout.set(reached, 0, field, number)
    }
    return reached.every((word, index) => word === this.#after.abstract[index])
  }

  #isMapped({ units }: Mapped, part: number): boolean {
    return this.#questions.slice.isCurrent(units[part] ?? -1)
  }

  /** Asks for some parts of a state. */
  #map(state: Mapped, parts: ReadonlyArray<number>): void {
    for (const part of parts) {
      if (this.#isMapped(state, part)) continue
      const { question } = this.#parts[part] as Part
      // Of what is kept of a part that is asked for directly, nobody knows whether it is about this state.
      question.keptIn = -1
      state.parts[part] = this.#questions.answer(question, state.vector, 0)
      state.units[part] = this.#questions.slice.unit
    }
  }

  /** Builds the vectors of states as the abstract model sees them. No other vector of that is kept, so its layout settles here. */
  #pack(states: ReadonlyArray<Mapped>): void {
    const { layout } = this.#abstract
    layout.settle()
    for (const state of states) {
      const vector = state.abstract = sized(state.abstract, layout.stride)
      for (let word = 0; word < vector.length; word++) vector[word] = 0
      for (let part = 0; part < this.#parts.length; part++) {
        const fields = this.#parts[part]!.writes[state.parts[part]!] ?? []
        for (let at = 0; at < fields.length; at++) layout.set(vector, 0, fields[at]![0], fields[at]![1])
      }
    }
  }
}
