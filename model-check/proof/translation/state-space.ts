/**
 * The cells of a system: local states, ghosts, messages, timers and clocks.
 *
 * Which names a string holds, which messages are sent and which timers are set is found by running the handlers. Each
 * discovery raises `version`, and the translation is repeated until a whole round discovers nothing.
 *
 * @module
 */
import { fieldsOf } from "../../../src/system/process/process.ts"
import type { ProofFocus } from "../../../src/system/proof/language.ts"
import { BOOL, INT, mayBeMember, type Sort, Vocabulary } from "../logic/vocabulary.ts"
import { isList, isSet } from "../symbolic/list.ts"
import { isRecord } from "../symbolic/object.ts"
import { located, placeOf, refuse } from "../symbolic/refusal.ts"
import { type Heap, type Heaps, holesOf, keyOf, leavesOf, type Template } from "../symbolic/template.ts"
import { requireApart } from "../symbolic/text.ts"
import { isPlainObject } from "../symbolic/value.ts"
import { CollectionHeap, type CollectionKind } from "./heap.ts"
import { type Cell, fieldPath, type Layout, type LayoutContext, layoutOf, type Relation, structOf } from "./layout.ts"
import type { Role } from "./role.ts"

/** The messages of one template that a role sends. The template is that of `{ message, to }`. */
export interface Route extends Relation {
  readonly sender: Role
}

/** The timers of one template that a role sets. */
export interface Timer extends Relation {
  readonly role: Role
  /** Whether the timer is due. No formula constrains it, so it is arbitrary in each step. */
  readonly due: Cell
}

export interface RoleLayout {
  readonly state: Layout
  readonly ghosts: { readonly [ghost: string]: Layout }
}

/** More templates than this in one place mean that a handler computes ever new strings. */
const MAX_TEMPLATES = 64

export class StateSpace {
  readonly vocabulary: Vocabulary
  readonly roles: ReadonlyArray<Role>
  readonly routes = new Map<string, Route>()
  readonly timers = new Map<string, Timer>()
  readonly heaps = new Map<string, CollectionHeap>()
  /** For the relations of stored lists whose order is used, the position of each tuple. No formula constrains it. */
  readonly ranks = new Map<Cell, Cell>()
  readonly focus: ProofFocus | undefined
  version = 0
  /** The lists whose positions are used. A new one changes templates, so it takes a new state space. */
  readonly indexed: Set<string>
  readonly #sequences: ReadonlySet<string>
  readonly #cells = new Map<string, Cell>()
  readonly #stored = new Map<string, Map<string, Template>>()
  /** The sorts and the constants of all templates. */
  readonly #forms = new Set<Sort | string>()
  readonly #counted = new Set<string>()
  /** The heaps and the counted lists at the last `refresh`. An exploration must not see its own discoveries. */
  #knownHeaps: ReadonlySet<string> = new Set()
  #knownCounted: ReadonlySet<string> = new Set()
  #layouts = new Map<Role, RoleLayout>()

  constructor(
    vocabulary: Vocabulary,
    roles: ReadonlyArray<Role>,
    focus: ProofFocus | undefined,
    sequences: ReadonlySet<string>,
  ) {
    this.#sequences = sequences
    this.indexed = new Set(sequences)
    this.focus = focus
    this.vocabulary = vocabulary
    this.roles = roles
  }

  get cells(): ReadonlyArray<Cell> {
    return [...this.#cells.values()]
  }

  #cell(role: Role | undefined, path: string, own: ReadonlyArray<Sort>, result: Sort): Cell {
    const parameters = role?.sort === undefined ? own : [role.sort, ...own]
    const cell = this.#cells.get(path) ??
      { name: this.vocabulary.fresh(path), parameters, result, owner: role?.name, keyLength: role?.key.length ?? 0 }
    this.#cells.set(path, cell)
    return cell
  }

  /** Rebuilds the layouts. They must not change during an exploration, whose runs repeat each other's decisions. */
  refresh(): void {
    this.#layouts = new Map(this.roles.map((role) => {
      const context: LayoutContext = {
        cell: (path, parameters, result) => this.#cell(role, path, parameters, result),
        heap: (path, kind) => this.#heap(path, kind),
        isIndexed: (path) => this.#sequences.has(path),
        focus: this.focus,
        isExact: role.sharesSchemas,
        stored: (path) => [...this.#stored.get(path)?.values() ?? []],
      }
      const fields = Object.entries(fieldsOf(role)).map(([name, { ast }]) => [name, ast] as const)
      const state = located(role.place, () => structOf(fields, fieldPath("state", role.name), context))
      const ghosts = Object.entries(role.ghosts).map(([name, { next, schema }]) => {
        const path = fieldPath(fieldPath("ghost", role.name), name)
        return [name, located(placeOf(next), () => layoutOf(schema.ast, path, context))]
      })
      return [role, { state, ghosts: Object.fromEntries(ghosts) }]
    }))
    this.#knownHeaps = new Set(this.heaps.keys())
    this.#knownCounted = new Set(this.#counted)
    for (const [name, heap] of this.heaps) {
      heap.refresh([...this.#stored.get(name)?.values() ?? []], this.isCounted(name))
    }
  }

  #heap(path: string, kind: CollectionKind): Heap {
    const name = `${path}/${kind}`
    const known = this.heaps.get(name)
    if (known !== undefined) return known
    if (this.heaps.size >= MAX_TEMPLATES) refuse("collections of unbounded depth", "keep them in a flat list")
    const heap = new CollectionHeap(name, kind, {
      cell: (path, parameters, result) => this.#cell(undefined, path, parameters, result),
      heaps: this.heapsAt(name),
      noteStored: (template) => this.noteStored(name, template),
      noteIndexed: () => this.noteIndexed(path),
      noteCounted: () => this.noteCounted(name),
    })
    this.heaps.set(name, heap)
    this.version++
    return heap
  }

  /** The heaps for the values of a place. Once a path has had unknown keys, every object there counts as a record. */
  heapsAt(place: string): Heaps {
    return (path, value) => {
      if (isList(value)) return this.#heap(place + path, this.#sequences.has(place + path) ? "sequence" : "list")
      if (isSet(value)) return this.#heap(place + path, "set")
      const isBoxed = isPlainObject(value) ? this.#knownHeaps.has(`${place}${path}/record`) : isRecord(value)
      return isBoxed ? this.#heap(place + path, "record") : undefined
    }
  }

  rank(relation: Cell): Cell {
    const role = this.roles.find(({ name }) => name === relation.owner)
    const rank = this.#cell(role, `rank.${relation.name}`, relation.parameters.slice(relation.keyLength), INT)
    this.ranks.set(relation, rank)
    return rank
  }

  layoutOf(role: Role): RoleLayout {
    return this.#layouts.get(role)!
  }

  #discovered(template: Template, siblings: number): void {
    if (siblings >= MAX_TEMPLATES) refuse("a handler that computes ever new strings", "use integers")
    for (const leaf of leavesOf(template)) {
      const form = leaf.kind === "hole" ? leaf.sort : String(leaf.value)
      for (const other of this.#forms.add(form)) requireApart(form, other)
      // The formulas take a constant to differ from every unknown name.
      const name = leaf.kind === "constant" && typeof leaf.value === "string" ? leaf.value : ""
      if (!this.vocabulary.nameSorts.some((sort) => mayBeMember(sort, name))) continue
      refuse(`the name ${name}, which singles out one member of a list,`, "treat all names of a list alike")
    }
    this.version++
  }

  /** Notes that values of a template are stored in a string or a list. */
  noteStored(path: string, template: Template): void {
    const templates = this.#stored.get(path) ?? new Map<string, Template>()
    if (templates.has(keyOf(template))) return
    this.#discovered(template, templates.size)
    this.#stored.set(path, templates.set(keyOf(template), template))
  }

  /** Notes that a list is counted. Every write to it must then be shown to add no duplicate. */
  noteCounted(path: string): void {
    if (!this.#counted.has(path)) this.version++
    this.#counted.add(path)
  }

  /** Notes that the positions of a list are used. It then becomes a sequence. */
  noteIndexed(path: string): void {
    if (!this.indexed.has(path)) this.version++
    this.indexed.add(path)
  }

  isCounted(path: string): boolean {
    return this.#knownCounted.has(path)
  }

  route(sender: Role, template: Template): Route {
    const path = `${fieldPath("sent", sender.name)}.${keyOf(template)}`
    if (!this.routes.has(path)) {
      this.#discovered(template, this.routes.size / this.roles.length)
      this.routes.set(path, { sender, template, cell: this.#cell(sender, path, holesOf(template), BOOL) })
    }
    return this.routes.get(path)!
  }

  timer(role: Role, template: Template): Timer {
    const path = `${fieldPath("armed", role.name)}.${keyOf(template)}`
    if (!this.timers.has(path)) {
      this.#discovered(template, this.timers.size / this.roles.length)
      const [cell, due] = [path, `${path}.due`].map((path) => this.#cell(role, path, holesOf(template), BOOL))
      this.timers.set(path, { role, template, cell, due })
    }
    return this.timers.get(path)!
  }

  timersOf(role: Role): ReadonlyArray<Timer> {
    return [...this.timers.values()].filter((timer) => timer.role === role)
  }

  clock(role: Role): Cell {
    return this.#cell(role, fieldPath("clock", role.name), [], INT)
  }
}
