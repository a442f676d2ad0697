/**
 * Equivariance: the proof that a model treats names alike, as far as a search rests on it.
 *
 * Let `f` be a function of the model with its arguments `a`, and `π` a way to give the names out anew. A search that explores one state `s` for all `π s` is right if,
 * for each `s` that it asks about and **every** `π`,
 *
 *     f(π a)(π s) = π f(a)(s)    (1)
 *
 * For then the steps out of `π s` are those out of `s`, renamed, and so by induction each reachable state is some `π s` of one that was explored; and what is claimed
 * holds there if it holds in `s`. To try two names is not enough: a function may differ in `π s`, which nobody explores.
 *
 * So (1) is checked whenever a function is called, by calling it about `π s`, too. Nothing is sampled, and there are three ways to ask less:
 *
 * - *Names are given out when they are looked at.* The function is shown `π s` by a reader that decides who becomes whom where a field, or a value, mentions them. A call
 *   stands for all `π` that agree on these; what it writes must then be the same however the others are exchanged.
 * - *Who can be exchanged is tried once.* If `τ` exchanges two names and leaves all that was read as it is, then `π τ s` looks like `π s`, and (1) holds for both or for
 *   neither, provided that `τ f(a)(s) = f(a)(s)`. What was read grows while this goes on; it is done again until it does not.
 * - *The answer is learned for what was read.* All that was read of `s` for any `π` is added to the log, from which the decision tree learns. So the tree answers only about
 *   states for which (1) was shown. Where nothing was added, (1) is shown for everything that looks the same once names are given out anew.
 *
 * What is sought as an example need not treat the names alike: that it is true of `s` needs no proof, and where it is true of some `π s` alone, that state is the example.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import { isModelError, NotSymmetric } from "../../../src/model/errors.ts"
import type { Prover, Question, Questions } from "../ask/question.ts"
import type { Recorder, Shown, Side } from "../ask/recorder.ts"
import { type Layout, OutsideDomain } from "../state/layout.ts"
import { OPEN, OrderMatters, type Permutation, type SymmetricNames } from "../state/symmetric-names.ts"
import { Choices } from "./backtracking.ts"
import { Facts } from "./fact-permutation.ts"
import { Renamed } from "./permuted-witness.ts"

/** What is kept of something that was shown, besides its text, in bytes. */
const ENTRY = 60
/** Where no more names than this are left, it is not worth looking who can be exchanged. */
const FEW = 3

/** There are too many ways to give names out anew to know whether they are alike. */
export class TooManyWays extends NotSymmetric {}

/** Checks each answer that is to be learned. */
export class Equivariance implements Prover, Shown {
  readonly #questions: Questions
  readonly #recorder: Recorder
  readonly names: SymmetricNames
  readonly #facts: Facts
  readonly #factsOf = new Map<Layout, Facts>()
  /** All questions, by what is asked. */
  readonly #known = new Map<string, Question>()
  /** Per question: the names that it mentions, and what is asked once these are given out anew. */
  readonly #asks = new Map<Question, { readonly names: ReadonlyArray<number>; readonly becomes: Map<string, string> }>()
  /** What was read, and asked, where nothing else had to be read: the first name mentioned is called the first, and so on. */
  readonly #proved = new Set<string>()
  readonly #choices = new Choices()
  /** Per name: which it becomes, and which becomes it. */
  readonly #to: Permutation
  readonly #from: Permutation
  /** All that was read of the states that are loaded, as the recorder logs it. */
  #log: Array<number> = []
  readonly #read = new Set<number>()
  /** Per name, the first of those for which it can be exchanged; absent as long as nobody has asked. The log was so long then. */
  #alike: Int32Array | undefined
  /** Pairs of names of which it is known that the answer stays the same once they are exchanged. */
  readonly #kept = new Set<number>()
  #logged = 0
  #asked: Question | undefined
  /** What went wrong while something was shown: the function may have caught that. */
  #failure: unknown
  /** What the function was shown in this run, by field and side; and the searches whose elements are all among that. */
  readonly #shown = new Map<number, number>()
  readonly #searched: Array<readonly [side: Side, search: number]> = []

  constructor(questions: Questions, names: SymmetricNames) {
    this.#questions = questions
    this.#recorder = questions.recorder
    this.names = names
    this.#facts = this.#factsAbout(questions.layout)
    this.#to = new Int32Array(names.names.length)
    this.#from = new Int32Array(names.names.length)
  }

  add(question: Question): void {
    const { parameters } = question.asked
    for (const [name, value] of Object.entries(parameters)) this.names.note(value, name)
    const { called, own } = this.#about(question)
    this.#known.set(encode([question.asked.kind, own, called, parameters]), question)
  }

  prove(question: Question, answer: number): void {
    if (answer === question.example) return
    const recorder = this.#recorder
    this.#log = [...recorder.log]
    const before = this.#log.length
    this.#read.clear()
    for (let at = 0; at < before; at += 2) this.#read.add(this.#log[at] as number)
    const form = question.direct ? "" : this.#form(question)
    if (this.#proved.has(form)) return
    this.#alike = undefined
    this.#kept.clear()
    this.#asked = question
    recorder.shown = this
    try {
      this.#tryAll(question, answer)
    } catch (cause) {
      throw this.#refusal(cause)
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

  /** Tries all ways to give names out that may make a difference, until nothing new is read. */
  #tryAll(question: Question, answer: number): void {
    let ways = 0
    do {
      if (this.#alike !== undefined) this.#classify()
      this.#choices.begin()
      do {
        if (++ways > this.names.trials.most) {
          if (!this.names.trials.areAll) return
          throw new TooManyWays(this.#difference("there are too many orders of them that it can tell apart", []))
        }
        this.#tryOne(question, answer)
      } while (this.#choices.next())
    } while (this.#alike !== undefined && this.#log.length > this.#logged)
    this.#alike?.forEach((first, name) => {
      if (first === name || first === OPEN) return
      const to = this.#exchange(first, name)
      if (!this.#isSame(question, answer, question, answer, to)) {
        throw this.#differs("it prefers one of them", [first, name])
      }
    })
  }

  /** Asks the same once names are given out anew, in one way. */
  #tryOne(question: Question, answer: number): void {
    this.#to.fill(OPEN)
    this.#from.fill(OPEN)
    this.#shown.clear()
    this.#searched.length = 0
    this.#give(this.#mentions(question), false)
    const other = this.#sibling(question)
    if (other === undefined) throw this.#differs("it is not there for all of them")
    this.#recorder.begin()
    this.#failure = undefined
    let then = 0
    try {
      then = other.answer()
    } catch (cause) {
      this.#failure ??= cause
    }
    if (this.#failure !== undefined) throw this.#failure
    const open = this.#complete()
    if (then === question.example) throw new Renamed([...this.#to], other.asked.parameters)
    if (!this.#isSame(question, answer, other, then, this.#to)) {
      throw this.#differs(`once they are exchanged, it comes to something else: ${other.show(then)}`)
    }
    // Whoever was not looked at may be anybody.
    open.forEach((name, index) => {
      const next = open[index + 1]
      if (next === undefined || this.names.kin[next] !== this.names.kin[name]) return
      const pair = this.names.names.length * name + next
      if (this.#kept.has(pair)) return
      if (!this.#isSame(question, answer, question, answer, this.#exchange(name, next))) {
        throw this.#differs("it prefers one of them", [name, next])
      }
      this.#kept.add(pair)
    })
  }

  /** The same question about others. What ranges over the members of a set is there for those elements alone that are known. */
  #sibling(question: Question): Question | undefined {
    const name = this.#nameOf(question, this.#to)
    const known = this.#known.get(name)
    if (known !== undefined) return known
    const { layout } = this.#facts
    const given = new Set(Object.values(question.asked.parameters))
    for (const field of layout.elementFields.flat()) {
      if (given.has(layout.elementOf(field))) this.#facts.field(field, this.#to)
    }
    return this.#known.get(name)
  }

  /** Shows a field of the state in which names are given out anew. */
  read(side: Side, field: number): number {
    return this.#showing(() => this.#readAs(side, field))
  }

  /** Reads all elements for which a search looks, as they are called in the state that is loaded. */
  search(side: Side, search: number): void {
    this.#showing(() => this.#searchAs(side, search))
  }

  #showing<A>(show: () => A): A {
    try {
      return show()
    } catch (cause) {
      this.#failure ??= cause
      throw cause
    }
  }

  #readAs(side: Side, field: number): number {
    const at = 2 * field + side
    const known = this.#shown.get(at)
    if (known !== undefined) return known
    const { searches } = this.#recorder
    const isSought = this.#searched.some(([sought, search]) =>
      sought === side && searches[search]?.fields.includes(field) === true
    )
    if (isSought) return 0
    for (const name of this.#facts.of(field)) this.#find(name)
    const before = this.#facts.field(field, this.#from)
    const number = this.#look(side, before)
    this.#give(this.#facts.in(before, number), true)
    const shown = this.#facts.number(before, number, this.#to)
    this.#shown.set(at, shown)
    return shown
  }

  #searchAs(side: Side, search: number): void {
    if (this.#searched.some(([known, other]) => known === side && other === search)) return
    for (const name of this.#namesIn(search)) this.#find(name)
    const before = this.#searchOf(search, this.#from)
    const { fields } = this.#recorder.searches[before] as Recorder["searches"][number]
    // More may turn up meanwhile.
    for (let at = 0; at < fields.length; at++) {
      const field = fields[at] as number
      const number = this.#look(side, field)
      if (number === 0) continue
      this.#give(this.#facts.of(field), true)
      this.#shown.set(2 * this.#facts.field(field, this.#to) + side, number)
    }
    this.#note(-1 - (2 * before + side), 0)
    this.#searched.push([side, search])
  }

  #namesIn(search: number): ReadonlyArray<number> {
    const { pattern, slot } = this.#recorder.searches[search] as Recorder["searches"][number]
    return this.names.in([this.#facts.layout.slots[slot]?.path, pattern])
  }

  /** The search for the same once names are given out anew. */
  #searchOf(search: number, to: Permutation): number {
    const { slot } = this.#recorder.searches[search] as Recorder["searches"][number]
    const permuted = (pattern: unknown) => this.names.permuted(pattern, to, "")
    return this.#recorder.searchLike(search, this.#facts.slotOf(slot, to), permuted)
  }

  /** The number that a field has in the state that is loaded. */
  #look(side: Side, field: number): number {
    const number = this.#recorder.loaded(side, field)
    this.#note(2 * field + side, number)
    return number
  }

  #note(read: number, number: number): void {
    if (this.#read.has(read)) return
    this.#read.add(read)
    this.#log.push(read, number)
  }

  /** Decides who becomes a name. */
  #find(name: number): void {
    if (this.#from[name] !== OPEN) return
    const open = (this.names.kin[name] as ReadonlyArray<number>).filter((other) => this.#to[other] === OPEN)
    if (open.length > FEW && this.#alike === undefined) this.#classify()
    const alike = this.#alike
    const options = alike === undefined
      ? open
      : open.filter((other, at) => open.findIndex((one) => alike[one] === alike[other]) === at)
    this.#link(this.#choices.one(options), name)
  }

  /**
   * Decides which names some become.
   *
   * @param isRead - whether they stand in what was read: then the order of those who can be exchanged does not matter.
   */
  #give(names: ReadonlyArray<number>, isRead: boolean): void {
    const open = names.filter((name) => this.#to[name] === OPEN)
    if (isRead && open.length > FEW && this.#alike === undefined) this.#classify()
    const alike = isRead ? this.#alike : undefined
    if (alike !== undefined) open.sort((one, other) => (alike[one] as number) - (alike[other] as number) || one - other)
    open.forEach((name, at) => {
      const isLike = (other: number | undefined) => other !== undefined && alike?.[other] === alike?.[name]
      const last = alike !== undefined && isLike(open[at - 1]) ? this.#to[open[at - 1] as number] as number : OPEN
      const options = (this.names.kin[name] as ReadonlyArray<number>)
        .filter((other) => other > last && this.#from[other] === OPEN)
      // There must be names for those that follow.
      const left = alike === undefined ? 0 : open.slice(at + 1).filter(isLike).length
      this.#link(name, this.#choices.one(options.slice(0, options.length - left)))
    })
  }

  #link(name: number, becomes: number): void {
    this.#to[name] = becomes
    this.#from[becomes] = name
  }

  /** Decides the rest in any way; returns for whom that was left. */
  #complete(): ReadonlyArray<number> {
    const open = [...this.#to.keys()].filter((name) => this.#to[name] === OPEN)
    for (const name of open) {
      this.#link(
        name,
        (this.names.kin[name] as ReadonlyArray<number>).find((other) => this.#from[other] === OPEN) as number,
      )
    }
    return open
  }

  #exchange(one: number, other: number): Permutation {
    const to = Int32Array.from(this.#to.keys())
    to[one] = other
    to[other] = one
    return to
  }

  /** Finds out who can be exchanged, so that all that was read stays the same. Those of whom something is asked are exchanged for nobody. */
  #classify(): void {
    const asked = new Set(this.#mentions(this.#asked as Question))
    do {
      this.#logged = this.#log.length
      const alike = this.#alike = Int32Array.from(this.#to.keys())
      for (const kin of new Set(this.names.kin)) {
        const free = kin.filter((name) => !asked.has(name))
        for (const [at, name] of free.entries()) {
          const first = free.slice(0, at).find((first) => alike[first] === first && this.#isExchangeable(first, name))
          if (first !== undefined) alike[name] = first
        }
      }
    } while (this.#log.length > this.#logged)
  }

  #isExchangeable(one: number, other: number): boolean {
    const to = this.#exchange(one, other)
    const isOf = (names: ReadonlyArray<number>) => names.includes(one) || names.includes(other)
    const isKept = (side: Side, field: number, number: number) =>
      (!isOf(this.#facts.of(field)) && !isOf(this.#facts.in(field, number))) ||
      this.#look(side, this.#facts.field(field, to)) === this.#facts.number(field, number, to)
    for (let at = 0; at < this.#log.length; at += 2) {
      const read = this.#log[at] as number
      if (read >= 0) {
        if (!isKept((read & 1) as Side, read >> 1, this.#log[at + 1] as number)) return false
        continue
      }
      const [search, side] = [(-1 - read) >> 1, ((-1 - read) & 1) as Side]
      if (!isOf(this.#namesIn(search))) continue
      const { fields } = this.#recorder.searches[this.#searchOf(search, to)] as Recorder["searches"][number]
      for (let at = 0; at < fields.length; at++) {
        const number = this.#look(side, fields[at] as number)
        if (number !== 0 && !isKept(side, fields[at] as number, number)) return false
      }
      this.#note(-1 - (2 * this.#searchOf(search, to) + side), 0)
    }
    return true
  }

  /** Whether one answer becomes the other once names are given out anew. */
  #isSame({ says }: Question, answer: number, other: Question, then: number, to: Permutation): boolean {
    if (says === undefined || other.says === undefined) return answer === then
    if (says.kind(answer) !== other.says.kind(then)) return false
    const [written, after] = [says.writes(answer), other.says.writes(then)]
    const facts = this.#factsAbout(says.layout)
    for (let at = 0; at < after.length; at += 2) facts.note(after[at] as number, Math.max(0, after[at + 1] as number))
    if (written.length !== after.length) return false
    for (let at = 0; at < written.length; at += 2) {
      const field = facts.field(written[at] as number, to)
      const number = facts.number(written[at] as number, written[at + 1] as number, to)
      let place = 0
      while (place < after.length && after[place] !== field) place += 2
      if (after[place + 1] !== number) return false
    }
    return true
  }

  #factsAbout(layout: Layout): Facts {
    const known = this.#factsOf.get(layout) ?? new Facts(layout, this.names)
    this.#factsOf.set(layout, known)
    return known
  }

  /** What of a question is about names. That is what an action is called, but no property: each must hold of all names by itself. */
  #about({ asked: { kind, name, parameters }, part = "" }: Question) {
    const [called, own] = kind === "action" ? [name, ""] : [part, name.slice(0, name.length - part.length)]
    return { called, own, parameters }
  }

  #mentions(question: Question): ReadonlyArray<number> {
    const known = this.#asks.get(question)
    if (known !== undefined) return known.names
    const { called, parameters } = this.#about(question)
    const names = this.names.in([called, ...Object.values(parameters)])
    this.#asks.set(question, { names, becomes: new Map() })
    return names
  }

  /** What is asked, as a text, once names are given out anew. */
  #nameOf(question: Question, to: Permutation): string {
    const way = this.#mentions(question).map((name) => to[name]).join()
    const becomes = this.#asks.get(question)?.becomes as Map<string, string>
    const known = becomes.get(way)
    if (known !== undefined) return known
    const { called, own, parameters } = this.#about(question)
    const permuted = this.names.permutedArguments(parameters, to)
    const name = encode([question.asked.kind, own, this.names.permuted(called, to, ""), permuted])
    this.#facts.layout.memory.take(ENTRY + 2 * name.length)
    becomes.set(way, name)
    return name
  }

  /** What was asked, and what was read for it, whoever it is about. */
  #form(question: Question): string {
    const { layout } = this.#facts
    this.#to.fill(OPEN)
    const next = new Map<ReadonlyArray<number>, number>()
    const meet = (names: ReadonlyArray<number>): void => {
      for (const name of names) {
        if (this.#to[name] !== OPEN) continue
        const kin = this.names.kin[name] as ReadonlyArray<number>
        const at = next.get(kin) ?? 0
        this.#to[name] = kin[at] as number
        next.set(kin, at + 1)
      }
    }
    meet(this.#mentions(question))
    const form = [this.#nameOf(question, this.#to)]
    for (let at = 0; at < this.#log.length; at += 2) {
      const read = this.#log[at] as number
      if (read < 0) {
        const { pattern, slot } = this.#recorder.searches[(-1 - read) >> 1] as Recorder["searches"][number]
        meet(this.#namesIn((-1 - read) >> 1))
        form.push(`${read & 1}${encode(this.names.permuted([layout.slots[slot]?.path, pattern], this.#to, ""))}`)
        continue
      }
      const [field, number] = [read >> 1, this.#log[at + 1] as number]
      meet(this.#facts.of(field))
      meet(this.#facts.in(field, number))
      form.push(`${read & 1}${this.#facts.text(field, number, this.#to)}`)
    }
    return form.join("|")
  }

  #differs(reason: string, names?: ReadonlyArray<number>): NotSymmetric {
    return new NotSymmetric(this.#difference(reason, names))
  }

  #difference(reason: string, names?: ReadonlyArray<number>) {
    const { asked } = this.#asked as Question
    const moved = names ?? [...this.#to.keys()].filter((name) => this.#to[name] !== OPEN && this.#to[name] !== name)
    return {
      asked,
      names: moved.length === 0 ? this.names.names : moved.map((name) => this.names.names[name] as string),
      reason,
      trace: this.#questions.trace(),
    }
  }

  /** What is wrong when a function does not come to its end, or to something for which there is no room. */
  #refusal(cause: unknown): unknown {
    if (cause instanceof NotSymmetric) return cause
    const isRefused = cause instanceof OutsideDomain || cause instanceof OrderMatters || isModelError(cause)
    return isRefused ? this.#differs(`once they are exchanged, ${cause.message}`) : cause
  }
}
