/**
 * Random JavaScript for the nodes of `nodeProof`: handlers, claims and states.
 *
 * @module
 */
import * as fc from "fast-check"
import type { Snapshot } from "../../../model-check/proof/result.ts"
import { choices, type Chooser } from "./random-protocol.ts"
import { SUBSET, type Templates } from "./subset.ts"

const LEAVES = {
  int: ["s.n", "s.n", "m.a", "k", "0", "1", "2", "(-1)", "all.length", "all.indexOf(from)"],
  bool: ["s.b", "m.c", "(s.e === 'y')", "(s.o === null)", "isDue('t')", "true"],
  name: ["self", "from", "m.w", "(s.o ?? from)"],
  list: ["s.xs", "s.xs", "all", "[from]", "[]"],
  record: ["s.r", "s.r", "({})"],
  is: ["<", "<=", ">", ">=", "===", "!=="],
}

const templatesOf = (type: keyof Templates, isHandler: boolean): ReadonlyArray<string> =>
  Object.values(SUBSET).flatMap((row) => [...row[type] ?? [], ...isHandler ? row.handlers?.[type] ?? [] : []])

/** Fills in a template, with expressions of at most this depth. Selections are not nested, which would take minutes. */
export const expand = (template: string, depth: number, pick: Chooser, isHandler = true): string =>
  template.replaceAll(/\b[XY]\b/g, (variable) => `${variable.toLowerCase()}${depth}`)
    .replaceAll(
      /\$(int|bool|name|list|record|is)/g,
      (_, type: keyof typeof LEAVES) =>
        type === "is" || depth === 0 || pick([true, false])
          ? pick(LEAVES[type])
          : expand(pick(templatesOf(type, isHandler)), depth - 1, pick, false),
    )

const FIELDS = { int: "n: ", bool: "b: ", name: "o: ", list: "xs: ", record: "r: ", update: "" }

/** The handlers that store or send the examples of a row of the subset, as templates. */
export const handlersOf = ({ handlers, ...row }: (typeof SUBSET)[string]): ReadonlyArray<string> =>
  [row, handlers ?? {}].flatMap(({ command = [], ...values }) => [
    ...command.map((text) => `next(s, ${text})`),
    ...Object.entries(values).flatMap(([type, texts]) =>
      texts.map((text) => `next({ ...s, ${Reflect.get(FIELDS, type)}${text} })`)
    ),
  ])

/** A handler and a claim. */
export const code: fc.Arbitrary<{ readonly handler: string; readonly claim: string }> = choices.map((pick) => {
  const selects = pick([true, false])
  const commands = [templatesOf("command", true), SUBSET["timers"].command!].map(pick)
  const reaction = `next({ ...s, ${pick(templatesOf("update", true))} }, ${commands.join()})`
  const test = `((from, isDue) => ${pick(templatesOf("bool", false))})(m.from, () => v.armed(self, 't'))`
  return {
    handler: expand(`$bool || s.b ? ${reaction} : ignore`, selects ? 1 : 2, pick, selects),
    claim: expand(`v.sent('M', { to: self }).every((m) => ${test})`, 2, pick, false),
  }
})

/** A handler whose effect on tracked fields and messages depends on untracked ones, and the focus. */
export const focusedCode: fc.Arbitrary<{ readonly handler: string; readonly options: string }> = choices.map((pick) => {
  const [type, test] = pick(
    [["bool", ""], ["int", " > 0"], ["name", " === from"], ["list", ".includes(from)"]] as const,
  )
  const reaction = pick([
    "next({ ...s, b: !s.b, xs: $list }, setTimer('t'))",
    "next(s, send(from, m), s.es.flatMap(({ w }) => [send(w, { _tag: 'N', r: s.r, xs: [] }), cancelTimer('t')]))",
    "next(s.xs.reduce((t, X) => X === $name ? { ...t, e: 'z' } : { ...t, b: !t.b }, s))",
    "(() => { let t = s; for (const X of s.xs) { if (X === $name) return next(t); t = { ...t, b: !t.b } } return ignore })()",
  ])
  return {
    handler: expand(`${pick(templatesOf(type, true))}${test} ? ${reaction} : next({ ...s, e: 'y' })`, 1, pick),
    options: `focus: { fields: ["b", "e", "o", "c", "w", ${pick(["\"n\", \"a\"", "\"n\"", ""])}], messages: ["M"] }`,
  }
})

/** Any state of some nodes, reachable or not. Its first message is an `M`. */
export const snapshots = (size: number, hasCollections: boolean): fc.Arbitrary<Snapshot> => {
  const nodes = Array.from({ length: size }, (_, index) => `p${index + 1}`)
  const [name, names, integer] = [
    fc.constantFrom(...nodes),
    fc.shuffledSubarray(nodes),
    fc.integer({ min: -3, max: 4 }),
  ]
  const plain = { noNullPrototype: true }
  const maxLength = hasCollections ? 3 : 0
  const counts = fc.dictionary(name, integer, { ...plain, maxKeys: maxLength })
  const local = fc.record({
    n: integer,
    b: fc.boolean(),
    e: fc.constantFrom("x", "y", "z"),
    o: fc.option(name),
    xs: names,
    r: counts,
    g: fc.dictionary(integer.map(String), names, { ...plain, maxKeys: maxLength }),
    es: fc.uniqueArray(fc.record({ a: integer, w: name }, plain), { maxLength, selector: ({ a, w }) => a + w }),
  }, plain)
  const envelope = (message: fc.Arbitrary<{ readonly _tag: string }>) =>
    fc.record({ _tag: fc.constant("Envelope"), from: name, to: name, message }, plain)
  const flat = envelope(fc.record({ _tag: fc.constant("M"), a: integer, c: fc.boolean(), w: name }, plain))
  const nested = envelope(fc.record({ _tag: fc.constant("N"), r: counts, xs: names }, plain))
  const timer = fc.record({ process: name, timer: fc.constant("t"), isDue: fc.boolean() }, plain)
  return fc.noBias(fc.record({
    state: fc.record(Object.fromEntries(nodes.map((node) => [node, local])), plain),
    ghosts: fc.constant(Object.fromEntries(nodes.map((node) => [node, {}]))),
    messages: fc.tuple(flat, hasCollections ? nested : flat),
    timers: fc.uniqueArray(timer, { selector: ({ process }) => process }),
    clocks: fc.constant({}),
  }, plain))
}
