/**
 * Proofs written by tests: modules in a temporary folder, since the prover loads each proof from its file.
 *
 * @module
 */
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { pathToFileURL } from "node:url"
import { importSymbolic } from "../../../model-check/proof/symbolic/loader.ts"
import { translate, type Translation } from "../../../model-check/proof/translation/translation.ts"
import { instantiate } from "../../../src/system/proof/instance.ts"
import { type Proof, proofsIn } from "../../../src/system/proof/proof.ts"

export const ROOT = new URL("../../../", import.meta.url)

const folder = realpathSync(mkdtempSync(join(tmpdir(), "touchstone-proofs-")))
let folders = 0

/** Writes files into a new folder, and returns its URL. */
export const written = (files: { readonly [path: string]: string }): URL => {
  const own = join(folder, String(folders++))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(own, path)), { recursive: true })
    writeFileSync(join(own, path), text)
  }
  writeFileSync(join(own, "package.json"), `{ "type": "module" }`)
  return pathToFileURL(`${own}/`)
}

export const sourceOf = (path: string): string => readFileSync(new URL(path, ROOT), "utf8")

/** The text of a file of the repository for use elsewhere. Only its imports of `beside` stay relative. */
export const relocated = (path: string, text: string, beside: ReadonlyArray<string> = []): string =>
  text.replaceAll(/(?<=from ")(?:\.[^"]*|effect)(?=")/g, (specifier) => {
    if (specifier === "effect") return import.meta.resolve("effect")
    const { href } = new URL(specifier, new URL(path, ROOT))
    return beside.includes(href.slice(ROOT.href.length)) ? specifier : href
  })

/** The imports that a written proof may need, on one line. */
export const IMPORTS = [
  `import { Match, pipe, Predicate, Schema, Struct } from "${import.meta.resolve("effect")}"`,
  ...Object.entries({
    named: "blueprint",
    overriding: "composition/overriding",
    machine: "process/machine",
    "defer, ignore": "process/process",
    backOff: "process/back-off",
    "isUniqueBy, only": "proof/lists",
    proof: "proof/proof",
  })
    .map(([names, file]) => `import { ${names} } from "${ROOT.href}src/system/${file}.ts"`),
  `import { hasQuorum, majority } from "${ROOT.href}src/consensus/quorum-system.ts"`,
  `import { isSameValue } from "${ROOT.href}src/model/values/encoding.ts"`,
  `import { tryApply } from "${ROOT.href}src/history/failed-operation.ts"`,
  `import { tryCallback } from "${ROOT.href}src/model/caught-error.ts"`,
  `import { returnedJson } from "${ROOT.href}src/service/returned-json.ts"`,
  `import { distinctNames } from "${ROOT.href}src/model/validation/definition.ts"`,
  `import { range } from "${ROOT.href}src/model/variables/domain.ts"`,
].join("; ")

export const proofsAt = async (url: URL): Promise<ReadonlyArray<Proof>> => proofsIn(await import(url.href))

/** The proofs that a JavaScript text exports. */
export const proofsOf = (text: string): Promise<ReadonlyArray<Proof>> =>
  proofsAt(new URL("proof.js", written({ "proof.js": `${IMPORTS}\n${text}` })))

export const translationOf = async ({ define, module, name }: Proof): Promise<Translation> =>
  translate(proofsIn(await importSymbolic(module)).find((proof) => proof.name === name)!.define, instantiate(define, 2))

/** Whether code for `nodeProof` uses its records or its list of structs. */
const hasCollections = (code: string): boolean => /\bs\.(?:r|g|es)\b|\b(?:r|g|es):|'N'/.test(code)

/** Whether code for `nodeProof` uses the timers `wake:p1`, `wake:p2`, …. Each stores its name in `o`. */
const hasNamedTimers = (code: string): boolean => code.includes("`wake:")

/**
 * A proof about nodes `p1`, `p2`, … with a field of every kind. `handler` is the reaction to a message, on the first line
 * of the text; `claim` is about the state `s` of the node `self`, and the view `v`. The fields `r`, `g` and `es` and the
 * message `N` have values only if one of the two mentions them, since they make a proof slower.
 */
export const nodeProof = (
  name: string,
  handler: string,
  claim = "s.n !== 77",
  options = "",
): string => `const on${name} = ({ all, broadcast, cancelTimer, k, messages, next, self, send, setTimer }) => (s, m, { from, isDue }) => ${handler}
export const ${name} = proof({ name: "${name}", module: import.meta.url }, (any) => {
  const all = any.names("p"), k = any.integer("k", 1)
  const Counts = Schema.Record(Schema.String, Schema.Int), Names = Schema.Array(Schema.String)
  const messages = Schema.TaggedUnion({ M: { a: Schema.Int, c: Schema.Boolean, w: Schema.String }, N: { r: Counts, xs: Names } })
  const made = machine({
    durable: {
      ${
        handler.includes("opt") ? "opt: Schema.optionalKey(Schema.Int), " : ""
      }n: Schema.Int, b: Schema.Boolean, e: Schema.Literals(["x", "y", "z"]),
      o: Schema.NullOr(Schema.String), xs: Names,
      ${
        handler.includes("json") ? "json: Schema.optionalKey(Schema.Json), " : ""
      }r: Counts, g: Schema.Record(Schema.Int, Names), es: Schema.Array(Schema.Struct({ a: Schema.Int, w: Schema.String })),
    },
    messages,
    timers: ["t", ...${hasNamedTimers(handler)} ? all.map((name) => \`wake:\${name}\`) : []],
  })
  const { input, next, process, send, setTimer } = made
  const node = (self) => process({
    initial: { n: 0, b: false, e: "x", o: null, xs: [], r: {}, g: {}, es: [] },
    inputs: {
      go: input({ c: [true, false], to: all }, (s, { c, to }) =>
        next({ ...s, o: to, xs: [to] }, send(to, { _tag: "M", a: s.n, c, w: self }), setTimer("t"))),
      ...${hasCollections(handler + claim)} && { fill: input((s) => next(
        { ...s, r: { [self]: s.n }, g: { [s.n]: [self] }, es: [{ a: s.n, w: self }] },
        send(self, { _tag: "N", r: s.r, xs: s.xs }),
      )) },
    },
    receive: { M: on${name}({ ...made, all, k, messages, self }),
      ...${hasCollections(handler + claim)} && { N: (s, { r, xs }) => next({ ...s, r: { ...s.r, ...r }, xs }) } },
    timers: { t: (s) => next(s),
      ...${hasNamedTimers(handler)} && Object.fromEntries(all.map((o) => [\`wake:\${o}\`, (s) => next({ ...s, o })])) },
  })
  const { always } = any.system({ processes: all.map((name) => named(name, node(name))), ${options} })
  return { claim: always("", (v) => all.every((self) => ((s) => Boolean(${claim}))(v.state(self)))) }
})
`
