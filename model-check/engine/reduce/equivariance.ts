/**
 * Equivariance: the proof that a model is symmetric, as far as a search relies on it.
 *
 * Let `f` be a function of the model with arguments `a`, and `π` a permutation of the names. Exploring one state `s` of
 * each orbit is sound if, for each explored `s` and **every** `π`,
 *
 *     f(π a)(π s) = π f(a)(s)    (1)
 *
 * The steps from `π s` are then the images of those from `s`. By induction every reachable state is in the orbit of an
 * explored one, and satisfies the same properties. Checking transpositions alone is not enough: a function may differ
 * in `π s`, which is never explored.
 *
 * So each call of a function checks (1), by also calling it on `π s`. Nothing is sampled. Three techniques reduce the
 * number of calls:
 *
 * - *Lazy permutations.* The function reads `π s` through a reader that extends a partial permutation whenever a name
 *   occurs in a field or value. One call covers all completions of it, provided that its writes are invariant under
 *   permutations of the unassigned names.
 * - *Automorphism pruning.* If a transposition `τ` fixes everything that was read, `π τ s` is indistinguishable from `π
 *   s`. Then (1) holds for both or for neither, provided that `τ f(a)(s) = f(a)(s)`. The read set grows during the
 *   check, which is repeated until it reaches a fixed point.
 * - *Memoisation by read set.* Everything read from `s` under any `π` is added to the log from which the decision tree
 *   learns, so the tree answers only for states in which (1) was proved. If nothing was added, (1) is proved for all
 *   reads with the same canonical form.
 *
 * A `reachable` predicate need not be symmetric. If it is true in `s`, there is nothing to prove; if it is true only in
 * some `π s`, that state is the witness.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import { isModelError, NotSymmetric } from "../../../src/model/errors.ts"
import type { Parameterised, Prover, Question, Questions } from "../ask/question.ts"
import type { Recorder, Shown, Side } from "../ask/recorder.ts"
import { type Layout, OutsideDomain } from "../state/layout.ts"
import { OrderMatters, type Permutation, type SymmetricNames, UNASSIGNED } from "../state/symmetric-names.ts"
import { Backtracking } from "./backtracking.ts"
import { FactPermutation } from "./fact-permutation.ts"
import { InstanceClosure } from "./instance-closure.ts"
import { PermutedWitness } from "./permuted-witness.ts"

/** The overhead of a cache entry beyond its text, in bytes. */
const ENTRY = 60
/** With at most this many unassigned names, looking for automorphisms costs more than it saves. */
const FEW = 3

/** The proof of symmetry needs more permutations than its budget allows. */
export class TooManyPermutations extends NotSymmetric {}

/** Proves each answer equivariant before a decision tree learns it. */
export class Equivariance implements Prover, Shown {
  readonly #questions: Questions
  readonly #recorder: Recorder
  readonly names: SymmetricNames
  readonly #facts: FactPermutation
  readonly #factsOf = new Map<Layout, FactPermutation>()
  /** All questions, by their encoded kind, name and arguments. */
  readonly #byKey = new Map<string, Question>()
  /** Per question: the names that occur in it, and the keys of its images, by the images of those names. */
  readonly #questionNames = new Map<
    Question,
    { readonly names: ReadonlyArray<number>; readonly images: Map<string, string> }
  >()
  /** The canonical forms of the questions and read sets that were proved without further reads. */
  readonly #proved = new Set<string>()
  readonly #backtracking = new Backtracking()
  /** The partial permutation, and its inverse. */
  readonly #permutation: Permutation
  readonly #inverse: Permutation
  /** All reads of the loaded states, in the recorder's format. */
  #log: Array<number> = []
  readonly #read = new Set<number>()
  /** Per name, the first name of its class: transpositions within a class fix all reads. Computed on demand. */
  #classes: Int32Array | undefined
  /** The transpositions that are known to fix the answer. */
  readonly #fixing = new Set<number>()
  /** The length of the log when the classes were computed. */
  #classifiedAt = 0
  #question: Question | undefined
  /** An error thrown by a permuted read. It is stored because the function may catch it. */
  #failure: unknown
  /** The permuted reads of this run, by field and side, and the searches whose matches are all among them. */
  readonly #shown = new Map<number, number>()
  readonly #searched: Array<readonly [side: Side, search: number]> = []

  constructor(questions: Questions, names: SymmetricNames) {
    this.#questions = questions
    this.#recorder = questions.recorder
    this.names = names
    this.#facts = this.#factsFor(questions.layout)
    this.#permutation = new Int32Array(names.names.length)
    this.#inverse = new Int32Array(names.names.length)
  }

  add(question: Question): void {
    const { name, parameters } = question.asked
    this.names.noteArguments(name, parameters)
    const { permutable, fixed } = this.#partsOf(question)
    this.#byKey.set(encode([question.asked.kind, fixed, permutable, parameters]), question)
  }

  assertClosed(kind: "action" | "property", definitions: Parameterised): void {
    new InstanceClosure(this.#facts.layout, this.names, kind, definitions).assert()
  }

  prove(question: Question, answer: number): void {
    if (answer === question.example) return
    const recorder = this.#recorder
    this.#log = [...recorder.log]
    const before = this.#log.length
    this.#read.clear()
    for (let at = 0; at < before; at += 2) this.#read.add(this.#log[at] as number)
    const form = question.direct ? "" : this.#canonicalForm(question)
    if (this.#proved.has(form)) return
    this.#classes = undefined
    this.#fixing.clear()
    this.#question = question
    recorder.shown = this
    try {
      this.#checkAll(question, answer)
    } catch (cause) {
      throw this.#asAsymmetry(cause)
    } finally {
      recorder.shown = undefined
    }
    if (!question.direct && this.#log.length === before) {
      this.#facts.layout.memory.take(ENTRY + 2 * form.length)
      this.#proved.add(form)
    }
    recorder.log.length = 0
    for (const logged of this.#log) recorder.log.push(logged)
  }

  /** Checks every permutation that could change the answer, until the read set stops growing. */
  #checkAll(question: Question, answer: number): void {
    let tried = 0
    do {
      if (this.#classes !== undefined) this.#classify()
      this.#backtracking.start()
      do {
        if (++tried > this.names.budget.most) {
          if (!this.names.budget.isExhaustive) return
          throw new TooManyPermutations(this.#details("it distinguishes too many permutations of them", []))
        }
        this.#checkOne(question, answer)
      } while (this.#backtracking.next())
    } while (this.#classes !== undefined && this.#log.length > this.#classifiedAt)
    this.#classes?.forEach((first, name) => {
      if (first === name || first === UNASSIGNED) return
      const permutation = this.#transposition(first, name)
      if (!this.#mapsTo(question, answer, question, answer, permutation)) {
        throw this.#asymmetry("it singles out one of them", [first, name])
      }
    })
  }

  /** Checks (1) for one partial permutation. */
  #checkOne(question: Question, answer: number): void {
    this.#permutation.fill(UNASSIGNED)
    this.#inverse.fill(UNASSIGNED)
    this.#shown.clear()
    this.#searched.length = 0
    this.#chooseImages(this.#namesOf(question), false)
    const other = this.#permutedQuestion(question)
    if (other === undefined) throw this.#asymmetry("it is not defined for all of them")
    this.#recorder.begin()
    this.#failure = undefined
    let otherAnswer = 0
    try {
      otherAnswer = other.answer()
    } catch (cause) {
      this.#failure ??= cause
    }
    if (this.#failure !== undefined) throw this.#failure
    const unassigned = this.#complete()
    if (otherAnswer === question.example) throw new PermutedWitness([...this.#permutation], other.asked.parameters)
    if (!this.#mapsTo(question, answer, other, otherAnswer, this.#permutation)) {
      throw this.#asymmetry(`after permuting them, its result is different: ${other.show(otherAnswer)}`)
    }
    // The answer must not depend on how the permutation was completed.
    unassigned.forEach((name, index) => {
      const next = unassigned[index + 1]
      if (next === undefined || this.names.group[next] !== this.names.group[name]) return
      const pair = this.names.names.length * name + next
      if (this.#fixing.has(pair)) return
      if (!this.#mapsTo(question, answer, question, answer, this.#transposition(name, next))) {
        throw this.#asymmetry("it singles out one of them", [name, next])
      }
      this.#fixing.add(pair)
    })
  }

  /** The image of a question. An instance over a set's members exists only once its element has a field. */
  #permutedQuestion(question: Question): Question | undefined {
    const name = this.#keyOf(question, this.#permutation)
    const known = this.#byKey.get(name)
    if (known !== undefined) return known
    const { layout } = this.#facts
    const given = new Set(Object.values(question.asked.parameters))
    for (const field of layout.elementFields.flat()) {
      if (given.has(layout.elementOf(field))) this.#facts.field(field, this.#permutation)
    }
    return this.#byKey.get(name)
  }

  /** Reads a field of the permuted state. */
  read(side: Side, field: number): number {
    return this.#guarded(() => this.#readPermuted(side, field))
  }

  /** Reads the preimages of all elements that match a search. */
  search(side: Side, search: number): void {
    this.#guarded(() => this.#searchPermuted(side, search))
  }

  #guarded<A>(show: () => A): A {
    try {
      return show()
    } catch (cause) {
      this.#failure ??= cause
      throw cause
    }
  }

  #readPermuted(side: Side, field: number): number {
    const at = 2 * field + side
    const known = this.#shown.get(at)
    if (known !== undefined) return known
    const { searches } = this.#recorder
    const isSought = this.#searched.some(([sought, search]) =>
      sought === side && searches[search]?.fields.includes(field) === true
    )
    if (isSought) return 0
    for (const name of this.#facts.namesInField(field)) this.#choosePreimage(name)
    const before = this.#facts.field(field, this.#inverse)
    const number = this.#readOriginal(side, before)
    this.#chooseImages(this.#facts.namesInValue(before, number), true)
    const shown = this.#facts.number(before, number, this.#permutation)
    this.#shown.set(at, shown)
    return shown
  }

  #searchPermuted(side: Side, search: number): void {
    if (this.#searched.some(([known, other]) => known === side && other === search)) return
    for (const name of this.#namesIn(search)) this.#choosePreimage(name)
    const before = this.#permutedSearch(search, this.#inverse)
    const { fields } = this.#recorder.searches[before] as Recorder["searches"][number]
    // The list may grow during the loop.
    for (let at = 0; at < fields.length; at++) {
      const field = fields[at] as number
      const number = this.#readOriginal(side, field)
      if (number === 0) continue
      this.#chooseImages(this.#facts.namesInField(field), true)
      this.#shown.set(2 * this.#facts.field(field, this.#permutation) + side, number)
    }
    this.#logRead(-1 - (2 * before + side), 0)
    this.#searched.push([side, search])
  }

  #namesIn(search: number): ReadonlyArray<number> {
    const { pattern, slot } = this.#recorder.searches[search] as Recorder["searches"][number]
    return this.names.occurringIn([this.#facts.layout.slots[slot]?.path, pattern])
  }

  /** The image of a search under a permutation. */
  #permutedSearch(search: number, permutation: Permutation): number {
    const { slot } = this.#recorder.searches[search] as Recorder["searches"][number]
    const permuted = (pattern: unknown) => this.names.permuted(pattern, permutation, "")
    return this.#recorder.searchLike(search, this.#facts.slotOf(slot, permutation), permuted)
  }

  /** Reads a field of the loaded, unpermuted state, and logs the read. */
  #readOriginal(side: Side, field: number): number {
    const number = this.#recorder.loaded(side, field)
    this.#logRead(2 * field + side, number)
    return number
  }

  #logRead(read: number, number: number): void {
    if (this.#read.has(read)) return
    this.#read.add(read)
    this.#log.push(read, number)
  }

  /** Chooses the preimage of a name, trying one candidate per class. */
  #choosePreimage(name: number): void {
    if (this.#inverse[name] !== UNASSIGNED) return
    const unassigned = (this.names.group[name] as ReadonlyArray<number>).filter((other) =>
      this.#permutation[other] === UNASSIGNED
    )
    if (unassigned.length > FEW && this.#classes === undefined) this.#classify()
    const classes = this.#classes
    const options = classes === undefined
      ? unassigned
      : unassigned.filter((other, at) => unassigned.findIndex((one) => classes[one] === classes[other]) === at)
    this.#assign(this.#backtracking.choose(options), name)
  }

  /**
   * Chooses the images of some names.
   *
   * @param isRead - whether they occur in a value that was read; names of one class then get increasing images only.
   */
  #chooseImages(names: ReadonlyArray<number>, isRead: boolean): void {
    const unassigned = names.filter((name) => this.#permutation[name] === UNASSIGNED)
    if (isRead && unassigned.length > FEW && this.#classes === undefined) this.#classify()
    const classes = isRead ? this.#classes : undefined
    if (classes !== undefined) {
      unassigned.sort((one, other) => (classes[one] as number) - (classes[other] as number) || one - other)
    }
    unassigned.forEach((name, at) => {
      const isEquivalent = (other: number | undefined) => other !== undefined && classes?.[other] === classes?.[name]
      const last = classes !== undefined && isEquivalent(unassigned[at - 1])
        ? this.#permutation[unassigned[at - 1] as number] as number
        : UNASSIGNED
      const options = (this.names.group[name] as ReadonlyArray<number>)
        .filter((other) => other > last && this.#inverse[other] === UNASSIGNED)
      // Leave enough images for the rest of the class.
      const left = classes === undefined ? 0 : unassigned.slice(at + 1).filter(isEquivalent).length
      this.#assign(name, this.#backtracking.choose(options.slice(0, options.length - left)))
    })
  }

  #assign(name: number, image: number): void {
    this.#permutation[name] = image
    this.#inverse[image] = name
  }

  /** Completes the permutation arbitrarily, and returns the names that were unassigned. */
  #complete(): ReadonlyArray<number> {
    const unassigned = [...this.#permutation.keys()].filter((name) => this.#permutation[name] === UNASSIGNED)
    for (const name of unassigned) {
      this.#assign(
        name,
        (this.names.group[name] as ReadonlyArray<number>).find((other) =>
          this.#inverse[other] === UNASSIGNED
        ) as number,
      )
    }
    return unassigned
  }

  #transposition(one: number, other: number): Permutation {
    const permutation = Int32Array.from(this.#permutation.keys())
    permutation[one] = other
    permutation[other] = one
    return permutation
  }

  /** Partitions the names into classes whose transpositions fix all reads. Names in the question stay alone. */
  #classify(): void {
    const asked = new Set(this.#namesOf(this.#question as Question))
    do {
      this.#classifiedAt = this.#log.length
      const classes = this.#classes = Int32Array.from(this.#permutation.keys())
      for (const group of new Set(this.names.group)) {
        const free = group.filter((name) => !asked.has(name))
        for (const [at, name] of free.entries()) {
          const first = free.slice(0, at).find((first) => classes[first] === first && this.#isAutomorphism(first, name))
          if (first !== undefined) classes[name] = first
        }
      }
    } while (this.#log.length > this.#classifiedAt)
  }

  #isAutomorphism(one: number, other: number): boolean {
    const permutation = this.#transposition(one, other)
    const isMoved = (names: ReadonlyArray<number>) => names.includes(one) || names.includes(other)
    const isFixed = (side: Side, field: number, number: number) =>
      (!isMoved(this.#facts.namesInField(field)) && !isMoved(this.#facts.namesInValue(field, number))) ||
      this.#readOriginal(side, this.#facts.field(field, permutation)) === this.#facts.number(field, number, permutation)
    for (let at = 0; at < this.#log.length; at += 2) {
      const read = this.#log[at] as number
      if (read >= 0) {
        if (!isFixed((read & 1) as Side, read >> 1, this.#log[at + 1] as number)) return false
        continue
      }
      const [search, side] = [(-1 - read) >> 1, ((-1 - read) & 1) as Side]
      if (!isMoved(this.#namesIn(search))) continue
      const { fields } = this.#recorder
        .searches[this.#permutedSearch(search, permutation)] as Recorder["searches"][number]
      for (let at = 0; at < fields.length; at++) {
        const number = this.#readOriginal(side, fields[at] as number)
        if (number !== 0 && !isFixed(side, fields[at] as number, number)) return false
      }
      this.#logRead(-1 - (2 * this.#permutedSearch(search, permutation) + side), 0)
    }
    return true
  }

  /** Whether a permutation maps one answer to the other. */
  #mapsTo({ says }: Question, answer: number, other: Question, otherAnswer: number, permutation: Permutation): boolean {
    if (says === undefined || other.says === undefined) return answer === otherAnswer
    if (says.kind(answer) !== other.says.kind(otherAnswer)) return false
    const [written, after] = [says.writes(answer), other.says.writes(otherAnswer)]
    const facts = this.#factsFor(says.layout)
    for (let at = 0; at < after.length; at += 2) {
      facts.noteOrder(after[at] as number, Math.max(0, after[at + 1] as number))
    }
    if (written.length !== after.length) return false
    for (let at = 0; at < written.length; at += 2) {
      const field = facts.field(written[at] as number, permutation)
      const number = facts.number(written[at] as number, written[at + 1] as number, permutation)
      let place = 0
      while (place < after.length && after[place] !== field) place += 2
      if (after[place + 1] !== number) return false
    }
    return true
  }

  #factsFor(layout: Layout): FactPermutation {
    const known = this.#factsOf.get(layout) ?? new FactPermutation(layout, this.names)
    this.#factsOf.set(layout, known)
    return known
  }

  /**
   * Splits a question into the parts that are permuted and the part that is not. An action's name is permuted, but a
   * property's is not: each property must be symmetric on its own.
   */
  #partsOf({ asked: { kind, name, parameters }, part = "" }: Question) {
    const [permutable, fixed] = kind === "action" ? [name, ""] : [part, name.slice(0, name.length - part.length)]
    return { permutable, fixed, parameters }
  }

  #namesOf(question: Question): ReadonlyArray<number> {
    const known = this.#questionNames.get(question)
    if (known !== undefined) return known.names
    const { permutable, parameters } = this.#partsOf(question)
    const names = this.names.occurringIn([permutable, ...Object.values(parameters)])
    this.#questionNames.set(question, { names, images: new Map() })
    return names
  }

  /** The key of a question's image under a permutation. */
  #keyOf(question: Question, permutation: Permutation): string {
    const key = this.#namesOf(question).map((name) => permutation[name]).join()
    const images = this.#questionNames.get(question)?.images as Map<string, string>
    const known = images.get(key)
    if (known !== undefined) return known
    const { permutable, fixed, parameters } = this.#partsOf(question)
    const permuted = this.names.permutedArguments(question.asked.name, parameters, permutation)
    const name = encode([question.asked.kind, fixed, this.names.permuted(permutable, permutation, ""), permuted])
    this.#facts.layout.memory.take(ENTRY + 2 * name.length)
    images.set(key, name)
    return name
  }

  /** The canonical form of a question and its reads: names are relabelled in order of first occurrence. */
  #canonicalForm(question: Question): string {
    const { layout } = this.#facts
    this.#permutation.fill(UNASSIGNED)
    const next = new Map<ReadonlyArray<number>, number>()
    const relabel = (names: ReadonlyArray<number>): void => {
      for (const name of names) {
        if (this.#permutation[name] !== UNASSIGNED) continue
        const group = this.names.group[name] as ReadonlyArray<number>
        const at = next.get(group) ?? 0
        this.#permutation[name] = group[at] as number
        next.set(group, at + 1)
      }
    }
    relabel(this.#namesOf(question))
    const form = [this.#keyOf(question, this.#permutation)]
    for (let at = 0; at < this.#log.length; at += 2) {
      const read = this.#log[at] as number
      if (read < 0) {
        const { pattern, slot } = this.#recorder.searches[(-1 - read) >> 1] as Recorder["searches"][number]
        relabel(this.#namesIn((-1 - read) >> 1))
        form.push(
          `${read & 1}${encode(this.names.permuted([layout.slots[slot]?.path, pattern], this.#permutation, ""))}`,
        )
        continue
      }
      const [field, number] = [read >> 1, this.#log[at + 1] as number]
      relabel(this.#facts.namesInField(field))
      relabel(this.#facts.namesInValue(field, number))
      form.push(`${read & 1}${this.#facts.text(field, number, this.#permutation)}`)
    }
    return form.join("|")
  }

  #asymmetry(reason: string, names?: ReadonlyArray<number>): NotSymmetric {
    return new NotSymmetric(this.#details(reason, names))
  }

  #details(reason: string, names?: ReadonlyArray<number>) {
    const { asked } = this.#question as Question
    const moved = names ??
      [...this.#permutation.keys()].filter((name) =>
        this.#permutation[name] !== UNASSIGNED && this.#permutation[name] !== name
      )
    return {
      asked,
      names: moved.length === 0 ? this.names.names : moved.map((name) => this.names.names[name] as string),
      reason,
      trace: this.#questions.trace(),
    }
  }

  /** A function that throws or leaves its domain only in a permuted state is not symmetric. */
  #asAsymmetry(cause: unknown): unknown {
    if (cause instanceof NotSymmetric) return cause
    const isAsymmetry = cause instanceof OutsideDomain || cause instanceof OrderMatters || isModelError(cause)
    return isAsymmetry ? this.#asymmetry(`after permuting them, ${cause.message}`) : cause
  }
}
