/**
 * Random programs over two containers and a message, as models, as systems, and in plain JavaScript.
 *
 * @module
 */
import { Option, Schema } from "effect"
import * as fc from "fast-check"
import {
  type AnyModel,
  ignore,
  machine,
  named,
  record,
  set,
  system,
  unordered,
  variables,
} from "../../../../src/index.ts"

type Keys = ReadonlyArray<string>

interface Representation {
  readonly schema: Schema.Codec<any, any>
  readonly of: (keys: Keys) => unknown
  readonly keys: (container: any) => Keys
}

const Members = Schema.ReadonlySet(Schema.String)
const Counts = Schema.Record(Schema.String, Schema.Int)
const counts = (keys: Keys) => Object.fromEntries(keys.map((key) => [key, 1]))
class Box extends Schema.Class<Box>("Box")({ members: Members }) {}

const REPRESENTATIONS = {
  set: { schema: Members, of: (keys) => new Set(keys), keys: (members) => [...members] },
  map: {
    schema: Schema.ReadonlyMap(Schema.String, Schema.Int),
    of: (keys) => new Map(keys.map((key) => [key, 1])),
    keys: (map) => [...structuredClone(map).keys()],
  },
  record: { schema: Counts, of: counts, keys: Object.keys },
  nested: {
    schema: Schema.Array(Schema.TaggedStruct("In", { ids: Schema.ReadonlySet(Schema.Struct({ id: Schema.String })) })),
    of: (keys) => [{ _tag: "In", ids: new Set(keys.map((id) => ({ id }))) }],
    keys: ([{ ids }]) => [...ids].map(({ id }) => id),
  },
  option: {
    schema: Schema.Option(Counts),
    of: (keys) => Option.some(counts(keys)),
    keys: ({ value }) => Object.keys(value),
  },
  instance: { schema: Box, of: (keys) => new Box({ members: new Set(keys) }), keys: ({ members }) => [...members] },
} satisfies { readonly [name: string]: Representation }

/** A state with its containers as lists. In a model, each part is read on demand. */
export interface Listed {
  readonly a: Keys
  readonly b: Keys
  readonly mail: Keys | null
  readonly out: string
  readonly ready: { readonly [key: string]: boolean }
}

type Operation = (s: Listed, key: string) => Partial<Listed> | false

const without = (keys: Keys, key: string): Keys => keys.filter((other) => other !== key)

/** These may carry an order along, but nothing else depends on it. */
const CARRYING: { readonly [name: string]: Operation } = {
  add: (s, key) => !s.a.includes(key) && { a: [...s.a, key] },
  addSorted: (s, key) => ({ a: [...without(s.a, key), key].toSorted() }),
  touch: (s, key) => s.a.includes(key) && { a: [...without(s.a, key), key] },
  touchLate: (s, key) => s.out !== "" && s.a.includes(key) && { a: [...without(s.a, key), key] },
  touchOther: (s, key) => s.b.includes(key) && { b: [key, ...without(s.b, key)] },
  move: (s) => s.a.length > 2 && s.b.length === 0 && { a: [], b: s.a },
  copy: (s) => s.a.length > 2 && { b: s.a },
  post: (s) => s.a.length > 2 && s.mail === null && { mail: s.a },
  prepare: (s, key) => key < "r" && { ready: { ...s.ready, [key]: true } },
  least: (s) => s.a.length > 2 && { out: s.a.toSorted()[0] },
  anyReady: (s) => s.a.some((key) => s.ready[key]) && { out: "q" },
}
const OBSERVING: { readonly [name: string]: Operation } = {
  evict: (s) => s.a.length > 2 && { a: s.a.slice(1) },
  second: (s) => s.b.length > 2 && { out: s.b[1] },
  firstReady: (s) => ({ out: s.a.find((key) => s.ready[key]) ?? "" }),
}
const OPERATIONS = { ...CARRYING, ...OBSERVING }

const INVARIANTS: { readonly [name: string]: (s: Listed, order: Keys) => boolean } = {
  out: (s, [key]) => s.out !== key,
  exact: (s, order) => s.a.join() !== order.join(),
  carried: (s, order) => s.b.join() !== order.join(),
  both: (s, [key]) => s.a.length < 3 || s.a[0] !== key || s.b.at(-1) !== key,
}

/** Plain data, so that it can be sent to a thread. */
export interface Program {
  readonly isSystem: boolean
  readonly representations: ReadonlyArray<keyof typeof REPRESENTATIONS>
  readonly keys: Keys
  readonly isFull: boolean
  readonly operations: Keys
  readonly invariant: string
}

/** Class instances are slow, and so rare. */
const representation = fc.oneof(
  { weight: 15, arbitrary: fc.constantFrom("set", "map", "record", "nested") },
  { weight: 1, arbitrary: fc.constantFrom("option", "instance") },
)

/** Random programs with three or four keys. */
export const programs: fc.Arbitrary<Program> = fc.record({
  isSystem: fc.boolean(),
  representations: fc.tuple(representation, representation, representation),
  keys: fc.shuffledSubarray(["p", "q", "r", "s"], { minLength: 3 }),
  isFull: fc.boolean(),
  operations: fc.shuffledSubarray(Object.keys(OPERATIONS), { minLength: 3, maxLength: 5 }),
  invariant: fc.constantFrom("out", "out", ...Object.keys(INVARIANTS)),
})

/** Whether no function of a program depends on insertion order. */
export const ignoresOrder = ({ invariant, operations }: Program): boolean =>
  invariant === "out" && operations.every((name) => name in CARRYING)

/** The initial state of a program. */
export const initialOf = ({ isFull, keys, operations }: Program): Listed => ({
  a: isFull || !operations.some((name) => name.startsWith("add")) ? keys.toSorted() : [],
  b: [],
  mail: null,
  out: "",
  ready: Object.fromEntries(keys.map((key) => [key, false])),
})

/** The successor of a state in plain JavaScript, by the name of an action of the program's model. */
export const successor = (s: Listed, action: string, key: string): Listed | false => {
  const update = action === "deliver"
    ? s.mail !== null && { b: s.mail, mail: null }
    : OPERATIONS[action.replace("node.", "")](s, key)
  return update && { ...s, ...update }
}

/** Explores a program with insertion order as a part of the state. Discards a large one. */
export const inJavaScript = (program: Program): { verdict: string; distinct: number; varies: boolean } => {
  const { invariant, keys, operations } = program
  const states = new Map([[JSON.stringify(initialOf(program)), initialOf(program)]])
  for (const s of states.values()) {
    fc.pre(states.size <= 600)
    for (const after of [...operations, "deliver"].flatMap((name) => keys.map((key) => successor(s, name, key)))) {
      if (after) states.set(JSON.stringify(after), after)
    }
  }
  const count = (of: (s: Listed) => unknown) => new Set(states.values().map((s) => JSON.stringify(of(s)))).size
  return {
    verdict: states.values().every((s) => INVARIANTS[invariant](s, keys)) ? "holds" : "violated",
    distinct: count((s) => [s.a.toSorted(), s.b.toSorted(), s.mail?.toSorted(), s.out, s.ready]),
    varies: (["a", "b"] as const).some((name) => count((s) => s[name]) > count((s) => s[name].toSorted())),
  }
}

/** The model of a program. */
export const load = (program: Program): AnyModel => {
  const { invariant, isSystem, keys, operations, representations } = program
  const [A, B, M] = representations.map((name): Representation => REPRESENTATIONS[name]) as [
    Representation,
    Representation,
    Representation,
  ]
  const READERS = {
    a: (s: any) => A.keys(s.a),
    b: (s: any) => B.keys(s.b),
    mail: (s: any) => s.posted ? [] : null,
    out: (s: any) => s.out,
    ready: (s: any) => s.ready,
  }
  const listed = (s: object) => new Proxy({} as Listed, { get: (_, name: keyof Listed) => READERS[name](s) })
  const stored = ({ a, b, mail, ...rest }: Partial<Listed>): any => ({
    ...rest,
    ...(a && { a: A.of(a) }),
    ...(b && { b: B.of(b) }),
    ...(mail !== undefined && { posted: mail !== null }),
  })
  const Mail = Schema.TaggedStruct("Mail", { contents: M.schema })
  const sent = ({ mail }: Partial<Listed>) => mail ? [{ _tag: "Mail" as const, contents: M.of(mail) }] : []
  const received = ({ contents }: typeof Mail.Type) => stored({ b: M.keys(contents), mail: null })
  const holds = (s: object) => INVARIANTS[invariant](listed(s), keys)
  const fields = { a: A.schema, b: B.schema, posted: Schema.Boolean, out: Schema.String }
  const initial = stored(initialOf(program))

  if (isSystem) {
    const volatile = { ...fields, ready: Schema.Record(Schema.String, Schema.Boolean) }
    const { input, next, process, send } = machine({ volatile, messages: Mail })
    const inputOf = (name: string) =>
      input({ key: keys }, (s, { key }) => {
        const update = OPERATIONS[name](listed(s), key)
        return update ? next({ ...s, ...stored(update) }, ...sent(update).map((mail) => send("node", mail))) : ignore
      })
    const node = process({
      initial,
      observed: ["a", "b", "out"],
      receive: { Mail: (s, mail) => next({ ...s, ...received(mail) }) },
      inputs: Object.fromEntries(operations.map((name) => [name, inputOf(name)])),
    })
    const { always, model } = system({ name: "program", processes: [named("node", node)], network: unordered() })
    return model({ invariant: always((s) => holds({ a: s.a.node, b: s.b.node, out: s.out.node })) })
  }

  const { action, always, each, model } = variables({ ...fields, ready: record(keys, Schema.Boolean), sent: set(Mail) })
  const actionOf = (name: string) =>
    action({ key: keys }, (s, { key }) => {
      const update = OPERATIONS[name](listed(s), key)
      return update && { ...stored(update), sent: { add: sent(update) } }
    })
  return model({
    name: "program",
    initial: { ...initial, sent: [] },
    actions: {
      ...Object.fromEntries(operations.map((name) => [name, actionOf(name)])),
      deliver: action({ mail: each("sent") }, (_, { mail }) => ({ ...received(mail), sent: { remove: [mail] } })),
    },
    properties: { invariant: always(holds) },
  })
}
