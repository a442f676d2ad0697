/**
 * Random JavaScript for the nodes of `nodeProof`: handlers, claims and states.
 *
 * @module
 */
import * as fc from "fast-check"
import type { Snapshot } from "../../../model-check/proof/result.ts"

/** Templates by the type of their value. `$int` and the like stand for smaller expressions; `X` for a new variable. */
const LEAVES = {
  int: ["s.n", "s.n", "m.a", "k", "0", "1", "2", "(-1)", "all.length", "all.indexOf(from)"],
  bool: ["s.b", "m.c", "(s.e === 'y')", "(s.o === null)", "isDue('t')", "true"],
  name: ["self", "from", "m.w", "(s.o ?? from)"],
  list: ["s.xs", "s.xs", "all", "[from]", "[]"],
}

const COMPOUNDS: typeof LEAVES = {
  int: [
    ...["($int + $int)", "($int - $int)", "(- $int)", "($int * 2)", "(-3 * $int)", "($int % 2)", "($int % 3)"],
    ...["Math.max($int, $int)", "Math.min($int, $int, 1)", "Math.floor(s.n / 2)", "Math.ceil(m.a / 3)"],
    ...["(Math.ceil($int / k) * k)", "($int % k)", "($bool ? $int : $int)", "($int || $int)", "($int && $int)"],
    ...["({ ...s, n: $int }).n", "({ n: $int, ...s }).n", "[$int, $int][1]", "(({ q = 5, n }) => q - n)({ ...s })"],
    ...["(($bool ? null : { f: () => $int })?.f() ?? $int)", "[$int, $int].reduce((a, b) => a - b, 0)"],
    ...["['z', ...all].indexOf($name)", "[$name, $name].indexOf($name)", "([$int, $int].find((n) => n) ?? 9)"],
    ...["Math.abs($int)", "(($int + 1) % all.length)"],
  ],
  bool: [
    ...["<", "<=", ">", ">=", "===", "!=="].flatMap((is) => [`($int ${is} $int)`, `($name ${is} $name)`]),
    ...["!$int", "!$bool", "($bool && $bool)", "($bool || $bool)", "($bool === $bool)", "Boolean($int)", "!s.o"],
    ...["(s.o === $name)", "(s.o != null)", "($int === '1')", "($name === '')", "(typeof $int === 'number')"],
    ...["($int < Infinity)", "(-Infinity >= $int)", "(typeof s.o === 'string')", "Array.isArray($list)"],
    ...["$list.includes($name)", "$list.some((X) => X < $name || $bool)", "$list.every((X) => $list.includes(X))"],
    ...["$list.some((X) => $list.every((Y) => X <= Y))", "all.some((X, i) => X === $name && i < $int)"],
    ...["($list.length === 0)", "($list.length > 0)", "(1 <= $list.length)", "($list.length !== 0)"],
    ...["(s.xs.length * 2 > all.length)", "(s.xs.length > all.length / 2)", "(s.xs.length === all.length)"],
    ...[
      "(s.xs.length >= Math.floor(all.length / 2) + 1)",
      "(all.length >= 2 * s.xs.filter((X) => X !== $name).length)",
    ],
    ...["($int > $int / 2)", "($int / 3 === $int)", "(s.n / 2 >= $int)", "(1 < $int / k)", "(-2 >= m.a / all.length)"],
    ...["(all[$int] === $name)", "[$int, 0].some(Boolean)", "$list.map((X) => X === $name).includes(true)"],
  ],
  name: ["($bool ? $name : $name)", "(s.o || $name)", "(all[$int] ?? $name)", "[$name, $name].at(-1)"],
  list: [
    ...["$list.filter((X) => X !== $name)", "$list.filter((X) => $list.includes(X) === $bool)", "[...$list, $name]"],
    ...["[...$list, ...$list].toSorted()", "$list.concat($list)", "($bool ? $list : $list)", "all.slice(1)"],
    ...["$list.map((X) => X < $name ? X : $name)", "all.slice(0, all.indexOf($name))", "[$list, $name].flat()"],
  ],
}

const COMMANDS = [
  "send($name, { _tag: 'M', a: $int, c: $bool, w: $name })",
  "broadcast($list, { _tag: 'M', a: $int, c: true, w: self })",
  "$list.map((X) => send(from, { _tag: 'M', a: 1, c: X === $name, w: X }))",
  "setTimer('t')",
  "cancelTimer('t')",
  "$list.map(() => cancelTimer('t'))",
  "($bool ? [setTimer('t'), cancelTimer('t')] : [])",
]

const UPDATES = ["n: $int", "b: $bool", "e: $bool ? 'z' : s.e", "o: $bool ? null : $name", "xs: $list"]

const expand = (template: string, depth: number, pick: (options: ReadonlyArray<string>) => string): string =>
  template.replaceAll(/\b[XY]\b/g, (variable) => `${variable.toLowerCase()}${depth}`)
    .replaceAll(/\$(int|bool|name|list)/g, (_, type: keyof typeof LEAVES) => {
      const isLeaf = depth === 0 || pick(["leaf", "compound"]) === "leaf"
      return isLeaf ? pick(LEAVES[type]) : expand(pick(COMPOUNDS[type]), depth - 1, pick)
    })

/** A handler and a claim. */
export const code: fc.Arbitrary<{ readonly handler: string; readonly claim: string }> = fc
  .noBias(fc.array(fc.nat(), { minLength: 200, maxLength: 200 })).map((numbers) => {
    let next = 0
    const pick = (options: ReadonlyArray<string>): string =>
      options[numbers[next++ % numbers.length]! % options.length]!
    const reaction = `next({ ...s, ${pick(UPDATES)} }, ${pick(COMMANDS)}, ${pick(COMMANDS.slice(3))})`
    const test = `((from, isDue) => ${pick(COMPOUNDS.bool)})(m.from, () => v.armed(self, 't'))`
    return {
      handler: expand(`$bool || s.b ? ${reaction} : ignore`, 2, pick),
      claim: expand(`v.sent('M', { to: self }).every((m) => ${test})`, 2, pick),
    }
  })

const NODES = ["p1", "p2", "p3"]

const name = fc.constantFrom(...NODES)
const integer = fc.integer({ min: -3, max: 4 })
const plain = { noNullPrototype: true }
const local = fc.record({
  n: integer,
  b: fc.boolean(),
  e: fc.constantFrom("x", "y", "z"),
  o: fc.option(name),
  xs: fc.shuffledSubarray(NODES),
}, plain)
const message = fc.record({ _tag: fc.constant("M"), a: integer, c: fc.boolean(), w: name }, plain)
const envelope = fc.record({ _tag: fc.constant("Envelope"), from: name, to: name, message }, plain)
const timer = fc.record({ process: name, timer: fc.constant("t"), isDue: fc.boolean() }, plain)

/** Any state of three nodes, reachable or not. */
export const snapshot: fc.Arbitrary<Snapshot> = fc.record({
  state: fc.record({ p1: local, p2: local, p3: local }, plain),
  ghosts: fc.constant({ p1: {}, p2: {}, p3: {} }),
  messages: fc.array(envelope, { minLength: 1, maxLength: 2 }),
  timers: fc.uniqueArray(timer, { selector: ({ process }) => process }),
  clocks: fc.constant({}),
}, plain)
