/**
 * Evaluates the fields, methods and comparisons of a search condition as the explorer's tables show them.
 *
 * Plain JavaScript would find no match where the reader sees one. It compares records by identity, reads a misspelt
 * field as `undefined`, and tells `2` from `"2"` and a tagged record from its tag. It also knows only one value for a
 * name, although the summary may show `s1.log` as a list of terms. So an expression here has several *readings*.
 *
 * @module
 */
import { Option } from "effect"
import type { AnyState } from "../../src/model/actions/action.ts"
import { isView } from "../../src/model/values/collection-view.ts"
import { isSameValue } from "../../src/model/values/encoding.ts"
import { isObject, isPlain } from "../../src/model/values/plain.ts"
import { partOf } from "../../src/system/part.ts"
import { showValue } from "../report/text/value.ts"
import type { Expressions } from "../suite-definition/expressions.ts"
import type { ShownProcess } from "./shown-processes.ts"

/** The values that the tables show for an expression, with the model's own first. A missing field has none. */
type Readings = ReadonlyArray<unknown>

/** A place in the condition, and what the search has seen there. */
interface Site {
  /** The operand, or the record whose field is read. */
  readonly text: string
  /** The code with which the operand is compared. */
  readonly wanted: string
  /** The field that was read, and the fields that were there instead, until some state has it. */
  missing?: { readonly name: string; readonly others: Set<string> } | "found"
  /** How the operand has failed to match, and its first values, until one matches. */
  unmatched?: { readonly never: string; readonly seen: Set<string> } | "matched"
}

/** A field that was read, but that no state had. */
interface MissingField {
  readonly path: string
  readonly name: string
  /** The fields that its record had instead. */
  readonly others: ReadonlyArray<string>
}

/** An operand that has never had the value with which it was compared. */
interface Unmatched {
  /** A clause such as `role is never "Busy"`. */
  readonly never: string
  /** Some of the values that it had. */
  readonly seen: ReadonlyArray<string>
}

/** What the text of a comparison says about it. */
export interface Comparison {
  /** Whether the operator is `==` or `!=`, for which a missing field equals `null`. */
  readonly isLoose: boolean
  /** Whether it is worth telling that the operands were never equal. */
  readonly needsMatch: boolean
  /** Whether an operand lists the fields of a record, so that the user means more than its tag. */
  readonly spellsFields: boolean
}

/** Two records that a table shows by the same tag, but that counted as different. */
interface SameTag {
  readonly tag: string
  /** The code of the two, if an operator has compared them, rather than a method or a set. */
  readonly operands?: readonly [string, string] | undefined
}

/** The number of values that are remembered for each comparison. */
const MAX_SEEN = 6

/** The number of characters that are shown of each. */
const MAX_LABEL = 80

/** The methods of a list that take the result of their callback as a condition. */
const TESTS_ITEMS = /^(?:some|every|filter|find\w*)$/

/** The reading of a process that has its fields in the tables. */
class Row {
  readonly name: string
  readonly process: ShownProcess
  constructor(name: string, process: ShownProcess) {
    this.name = name
    this.process = process
  }
}

/** A set or a bag of the state throws if it is inspected as a record. */
const isRecord = (value: unknown): value is { readonly [field: string]: unknown } =>
  isObject(value) && !isView(value) && isPlain(value)

const isSet = (value: unknown): value is Iterable<unknown> => isObject(value) && (isView(value) || value instanceof Set)

const tagOf = (value: unknown): string | undefined =>
  isRecord(value) && Object.hasOwn(value, "_tag") ? String(value["_tag"]) : undefined

/** The tag that two values share. No table shows an envelope or a timer by its tag, so those do not count. */
const sharedTag = ([one]: Readings, [other]: Readings): string | undefined => {
  const tag = tagOf(one)
  return tag !== undefined && tag === tagOf(other) && partOf(one) === undefined ? tag : undefined
}

/** A copy of a value that can be printed: it has plain sets, and records with their keys in the given order. */
const printable = (value: unknown, keysOf: (record: object) => ReadonlyArray<string> = Object.keys): unknown => {
  const copy = (part: unknown): unknown => printable(part, keysOf)
  if (isSet(value)) return new Set(Array.from(value, copy))
  if (Array.isArray(value)) return value.map(copy)
  return isRecord(value) ? Object.fromEntries(keysOf(value).map((key) => [key, copy(value[key])])) : value
}

/** The checker's audits reorder the fields of records, which would give one record several texts. */
const withSortedFields = (value: unknown): unknown => printable(value, (record) => Object.keys(record).toSorted())

/** The text of a value. That of a tagged record is its tag, since its other fields vary. */
const labelOf = (value: unknown): string =>
  typeof value === "string" ? value : tagOf(value) ?? showValue(printable(value))

/** A set of the state is searched as a list, except by its own methods, which take a value. */
const isReadAsList = (receiver: unknown, method: string, argument: unknown): receiver is Iterable<unknown> =>
  isSet(receiver) && method in Array.prototype && (typeof argument === "function" || method === "includes")

/** A summary writes the tag `Leader` as `leader`. */
const isShownAs = (value: unknown, text: unknown): boolean =>
  typeof text === "string" && typeof value !== "string" && !isSet(value) &&
  (tagOf(value)?.toLowerCase() === text.toLowerCase() || showValue(printable(value)) === text)

/** The value of a field, in a list that is empty if there is no such field. */
const fieldOf = (parent: any, key: PropertyKey): Readings => {
  const value = parent?.[key]
  return value !== undefined || (isObject(parent) && Object.hasOwn(parent, key)) ? [value] : []
}

/** Returns a value that serves as a condition. To a reader, `none` is false, but JavaScript takes it for true. */
const truthOf = (value: unknown, subject: string): unknown => {
  if (value !== "none" && !(isObject(value) && !isView(value) && Option.isOption(value) && Option.isNone(value))) {
    return value
  }
  throw new TypeError(`${subject} is shown as none, which would count as true; compare it with "none"`)
}

/** The functions that a rewritten condition calls. It remembers enough to explain a search without a match. */
export class ConditionRuntime {
  /** The state in which the condition is being evaluated. */
  #state: AnyState = {}
  /** The names of the tables that the state has besides its variables, as in `s["inventory.server"]`. */
  #shown: Expressions = {}
  /** The readings of a `null` that the condition passes around in this state, and that a table shows as a text. */
  #null: Readings = [null]
  readonly #rows: ReadonlyMap<string, Row>
  /** The value that the condition last received for a process or a name of the tables, and its readings. */
  readonly #bound = new Map<string, { readonly value: unknown; readonly readings: Readings }>()
  readonly #sites: Array<Site> = []
  #sameTag: SameTag | undefined
  /** The readings of the objects that the condition passes around, as in `[p1, p2].every((p) => …)`. */
  readonly #readings = new WeakMap<object, Readings>()

  constructor(processes: ReadonlyMap<string, ShownProcess>) {
    this.#rows = new Map(Array.from(processes, ([name, process]) => [name, new Row(name, process)]))
  }

  /** Registers a place in the condition, and returns its number. */
  site(text: string, wanted = ""): number {
    return this.#sites.push({ text, wanted }) - 1
  }

  /** Starts an evaluation of the condition. */
  enter(state: AnyState, shown: Expressions): void {
    this.#shown = shown
    this.#state = state
    this.#null = [null]
  }

  /** The value of a process's name. A party of a model without processes has no local state. */
  process(name: string, local: unknown = {}): unknown {
    return this.bind(name, [local, this.#rows.get(name)])
  }

  /** The value of a name that has several readings. */
  bind(name: string, readings: Readings): unknown {
    const value = this.value(readings)
    this.#bound.set(name, { value, readings })
    return value
  }

  /** @param name - the identifier that has this value. The readings of a primitive are known only by that. */
  readings(value: unknown, name = ""): Readings {
    const bound = this.#bound.get(name)
    if (bound !== undefined && Object.is(value, bound.value)) return bound.readings
    if (value === null) return this.#null
    return (isObject(value) ? this.#readings.get(value) : undefined) ?? [value]
  }

  /** The first reading. A record or a list is copied, so that the copy can stand for the others too. */
  value(readings: Readings): unknown {
    const [own] = readings
    if (own === null && readings.length > 1) this.#null = readings
    if (readings.length < 2 || !(isRecord(own) || Array.isArray(own))) return own
    const lists = readings.filter(Array.isArray).filter((list) => list.length === own.length)
    const copy = Array.isArray(own) ? own.map((_, at) => this.value(lists.map((list) => list[at]))) : { ...own }
    this.#readings.set(copy, readings)
    return Object.freeze(copy)
  }

  /** Reads a field. One that is missing in this state has no readings, and so evaluates to `undefined`. */
  field(parent: Readings, given: unknown, at: number): Readings {
    if (parent.length === 0) return []
    const key = this.#nameOf(given) as PropertyKey
    if (parent[0] === this.#state && Object.hasOwn(this.#shown, key)) {
      return this.readings(this.#shown[String(key)](this.#state), String(key))
    }
    const row = parent.find((reading) => this.#isRow(reading))
    // Of the other readings, only a list has parts that a table shows.
    const own = () => parent.filter((one, at) => at === 0 || Array.isArray(one)).flatMap((one) => fieldOf(one, key))
    const shown = row?.process.values(this.#state, String(key)) ?? []
    const values = shown.length > 0 ? shown : own()
    const site = this.#sites[at]
    if (values.length > 0) site.missing = "found"
    else if (site.missing !== "found") {
      site.missing ??= { name: String(key), others: new Set() }
      const fields = row?.process.fields(this.#state) ?? (isObject(parent[0]) ? Object.keys(parent[0]) : [])
      for (const field of fields) site.missing.others.add(field)
    }
    return values.flatMap((value) => value === null ? [null] : this.readings(value))
  }

  /** Calls a method on the first reading that has it. Methods that look for a member compare as `===` does. */
  invoke(receiver: Readings, method: string, args: ReadonlyArray<Readings>, at: number): unknown {
    if (receiver.length === 0) return undefined
    const [site, [own], [sought = []]] = [this.#sites[at], receiver, args]
    if (isReadAsList(own, method, sought[0])) return this.invoke([[...own]], method, args, at)
    // A record of the state throws if an undeclared key is read, and the text of its column may have the method.
    const index = receiver.findIndex((one: any) => method in Object(one) && typeof one?.[method] === "function")
    if (index < 0) {
      this.#assertNoRecord(own, site)
      throw new TypeError(`${site.text}.${method} is not a function`)
    }
    const target: any = this.value(receiver.slice(index))
    if (method === "test" && target instanceof RegExp) {
      return sought.some((one) => !this.#isRow(one) && labelOf(one).search(target) >= 0)
    }
    if (Array.isArray(target) && method === "join") {
      return target.map((item) => this.text(item ?? "")).join(sought[0] as string | undefined)
    }
    const [test] = sought
    if (Array.isArray(target) && TESTS_ITEMS.test(method) && typeof test === "function") {
      const check = test === Boolean ? (item: unknown) => item : test
      const subject = `an item of ${site.text}, or the callback's result,`
      return target[method as "some"]((...item) => truthOf(check(...item), subject))
    }
    const isSought = (item: unknown): boolean => this.#matches(this.readings(item), sought)
    // A set of the state compares by value, and rejects a member that it can never have.
    if (method === "has" && isView(target)) return target.has(this.#nameOf(this.value(sought)))
    if (args.length === 1 && (Array.isArray(target) || isSet(target))) {
      if (method === "includes" || method === "has") {
        const isFound = Array.from(target).some(isSought)
        this.#record(site, receiver, `never includes ${site.wanted}`, isFound)
        return isFound
      }
      if (method === "indexOf") return Array.from(target).findIndex(isSought)
      if (method === "lastIndexOf") return Array.from(target).findLastIndex(isSought)
    }
    return target[method](...args.map((arg) => this.value(arg)))
  }

  /**
   * The operators `===` and `==`.
   *
   * @param at - the site of the first operand.
   */
  compare(one: Readings, other: Readings, at: number, { isLoose, needsMatch, spellsFields }: Comparison): boolean {
    const site = this.#sites[at]
    const isNothing = (side: Readings): boolean => (side[0] ?? null) === null
    const isEqual = (isLoose && isNothing(one) && isNothing(other)) ||
      (spellsFields ? this.#overlap(one, other) : this.#matches(one, other, site))
    // Equal tags have an explanation of their own, which "is never" would seem to contradict.
    const isExplained = !spellsFields && sharedTag(one, other) !== undefined
    if (needsMatch) this.#record(site, one, `is never ${site.wanted}`, isEqual || isExplained)
    return isEqual
  }

  /** An operand whose truth is tested. */
  truth(value: unknown, at: number): unknown {
    return truthOf(value, this.#sites[at].text)
  }

  /** The operator `!` on a field. It may have been meant to find a text such as `idle`, which is truthy. */
  not(field: Readings, at: number): boolean {
    const value = this.truth(field[0], at)
    this.#record(this.#sites[at], field, "is never falsy", !value || value === true)
    return !value
  }

  /** `String(value)`, which would turn every record into the same text. */
  text(value: unknown): string {
    if (Array.isArray(value)) return value.map((item) => this.text(item ?? "")).join()
    return isObject(value) ? labelOf(this.#nameOf(value)) : String(value)
  }

  /** The right operand of `in`, which would search the indices of a list. */
  keyed(value: unknown, at: number): unknown {
    const { text } = this.#sites[at]
    if (isSet(value) || Array.isArray(value)) throw new TypeError(`${text} is a collection; use ${text}.includes(…)`)
    return value
  }

  /**
   * An operand of `<`, `+` or the like, which would turn every record into the same text.
   *
   * @param isNumeric - whether a number is expected, which a cell such as `promised 1` is not.
   */
  operand(value: unknown, at: number, isNumeric: boolean): unknown {
    const site = this.#sites[at]
    const { text } = site
    this.#assertNoRecord(value, site)
    if (Array.isArray(value) || isSet(value)) {
      throw new TypeError(`${text} is a collection; use ${text}.${Array.isArray(value) ? "length" : "size"}`)
    }
    if (isNumeric && value !== undefined) this.#record(site, [value], "is never a number", typeof value === "number")
    return value
  }

  /** The operand of `...`. A missing field has no items. */
  items(value: any, at: number): ReadonlyArray<unknown> {
    if (value === undefined) return []
    if (value?.[Symbol.iterator] === undefined) throw new TypeError(`${this.#sites[at].text} is not a list or a set`)
    return [...value]
  }

  /** A `new Set` without equal members. */
  set(items: Iterable<unknown> = []): ReadonlySet<unknown> {
    const all = [...items]
    const isSame = (one: unknown, other: unknown): boolean => this.#matches(this.readings(one), this.readings(other))
    return new Set(all.filter((item, at) => !all.slice(0, at).some((other) => isSame(item, other))))
  }

  /** @param parameters - for each parameter that is taken apart, the sites of its fields. */
  callback(body: Function, parameters: ReadonlyArray<{ readonly [field: string]: number } | null>): Function {
    const argument = (value: unknown, index: number): unknown => {
      const sites = parameters[index]
      if (!sites) return value
      const read = (key: string): unknown => this.value(this.field(this.readings(value), key, sites[key]))
      return Object.fromEntries(Object.keys(sites).map((key) => [key, read(key)]))
    }
    return (...args: ReadonlyArray<unknown>) => body(...args.map(argument))
  }

  get unmatched(): ReadonlyArray<Unmatched> {
    return this.#sites.flatMap(({ text, unmatched }) =>
      isObject(unmatched) ? [{ never: `${text} ${unmatched.never}`, seen: [...unmatched.seen] }] : []
    )
  }

  /** The first two records that had the same tag, but counted as different. */
  get sameTag(): SameTag | undefined {
    return this.#sameTag
  }

  /** Whether some field or item has been missing in every state in which it has been read. */
  get hasGaps(): boolean {
    return this.#sites.some(({ missing }) => isObject(missing))
  }

  /** The first field that was missing in every state in which it has been read. An index may be out of range. */
  get missing(): MissingField | undefined {
    for (const { missing, text } of this.#sites) {
      if (!isObject(missing) || /^-?\d/.test(missing.name)) continue
      const { name, others } = missing
      return { path: text === "" ? name : `${text}.${name}`, name, others: [...others] }
    }
    return undefined
  }

  /** Remembers the values of an operand, until it has the one that is wanted. */
  #record(site: Site, operand: Readings, never: string, isMatch: boolean): void {
    if (isMatch) site.unmatched = "matched"
    if (isMatch || operand.length === 0) return
    // The variables that a condition reads must depend on the state alone, so the label is computed even if unneeded.
    const label = labelOf(withSortedFields(operand.findLast((reading) => !this.#isRow(reading))))
    site.unmatched ??= { never, seen: new Set() }
    if (site.unmatched === "matched" || site.unmatched.seen.size === MAX_SEEN) return
    site.unmatched.seen.add(label.length > MAX_LABEL ? `${label.slice(0, MAX_LABEL)}…` : label)
  }

  #assertNoRecord(value: unknown, { text }: Site): void {
    if (!isRecord(value)) return
    throw new TypeError(`${text} is a record; use one of its fields: ${Object.keys(value).join(", ")}`)
  }

  #isRow(value: unknown): value is Row {
    return isObject(value) && !isView(value) && value instanceof Row
  }

  /** A process stands for its name, as in `status[p]`. */
  #nameOf(value: unknown): unknown {
    return this.readings(value).find((reading) => this.#isRow(reading))?.name ?? value
  }

  /** Compares two operands of the condition, and remembers if only their tags are equal. */
  #matches(one: Readings, other: Readings, site?: Site): boolean {
    if (this.#overlap(one, other)) return true
    const tag = sharedTag(one, other)
    if (tag !== undefined) this.#sameTag ??= { tag, operands: site && [site.text, site.wanted] }
    return false
  }

  /** Whether two expressions have a reading in common. */
  #overlap(one: Readings, other: Readings): boolean {
    const [lefts, rights] = [one, other].map((side) => side.length === 0 ? [undefined] : side)
    return lefts.some((left) => rights.some((right) => this.#isAlike(left, right)))
  }

  #isEqual(one: unknown, other: unknown): boolean {
    return this.#overlap(this.readings(one), this.readings(other))
  }

  /** Whether two readings are the same value, or one is the text of the other. */
  #isAlike(left: unknown, right: unknown): boolean {
    const [one, other] = [left, right].map((value) => this.#isRow(value) ? value.name : value)
    if (one === other) return true
    if (isSet(one) || isSet(other)) {
      if (!isSet(one) && !Array.isArray(one)) return one === labelOf(other)
      if (!isSet(other) && !Array.isArray(other)) return other === labelOf(one)
      const [ones, others] = [[...one], [...other]]
      const isWithin = (some: Readings, all: Readings) => some.every((a) => all.some((b) => this.#isEqual(a, b)))
      return ones.length === others.length && isWithin(ones, others) && isWithin(others, ones)
    }
    if (Array.isArray(one) && Array.isArray(other)) {
      return one.length === other.length && one.every((item, at) => this.#isEqual(item, other[at]))
    }
    if (isRecord(one) && isRecord(other)) {
      const keys = Object.keys(one)
      return keys.length === Object.keys(other).length &&
        keys.every((key) => Object.hasOwn(other, key) && this.#isEqual(one[key], other[key]))
    }
    if (typeof one === "string" || typeof other === "string") return isShownAs(one, other) || isShownAs(other, one)
    return isSameValue(one, other)
  }
}
