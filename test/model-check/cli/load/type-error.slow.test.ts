import { describe, expect, it } from "vitest"
import { condenseTypeErrors } from "../../../../model-check/cli/load/type-error.ts"
import { open } from "../../../support/language-service.ts"

const prelude = `import { Schema } from "effect"
import { add, names, record, set, struct, variables } from "../src/index.ts"
const rms = names("rm", 2)
const Prepared = Schema.TaggedStruct("Prepared", { rm: Schema.Literals(rms) })
const { action } = variables({
  phase: ["begin", "end"],
  outdated: Schema.Boolean,
  votes: record(rms, struct({ ballot: Schema.Int })),
  messages: set(Prepared),
})
`

/** Returns a thunk for the condensed errors of a snippet, each prefixed with the source text at its location. */
const condensed = (code: string) => {
  const text = prelude + code
  const opened = open(text)
  return (): ReadonlyArray<string> => {
    const { marked: found, messages } = opened()
    const before = found.slice(0, found.indexOf("«")).split("\n")
    const output = `code.ts(${before.length},${(before.at(-1) ?? "").length + 1}): error TS2322: ${messages.join("\n")}`
    return condenseTypeErrors(`${output}\nother.ts(1,1): error TS1: another`, () => text).split("\n").map((line) => {
      const [, row, column, message] = /^code\.ts\((\d+),(\d+)\): error TS2322: (.*)$/.exec(line) ?? []
      return message === undefined
        ? line
        : `${text.split("\n")[Number(row) - 1]?.slice(Number(column) - 1)} | ${message}`
    })
  }
}

describe("a type error in a guarded action", () => {
  it.each([
    [
      "of a variable",
      `action((s) => s.phase === "begin" && !s.outdated && { phase: "end", outdatd: true })`,
      "outdatd: true }) | there is no outdatd; did you mean outdated?",
    ],
    [
      "of a value, and not of the guard",
      `action((s) => s.phase === "begin" && { outdated: true, phase: "ennd" })`,
      `phase: "ennd" }) | phase cannot be ennd; did you mean end?`,
    ],
    [
      "of a key on another line",
      `action((s) => s.outdated && {\n  votes: { rm1: { balot: 1 } },\n})`,
      "balot: 1 } }, | there is no balot; did you mean ballot?",
    ],
    [
      "of a tag",
      `action((s) => s.outdated && { messages: add({ _tag: "Prepard", rm: "rm1" }) })`,
      `Prepard", rm: "rm1" }) }) | there is no Prepard; did you mean Prepared?`,
    ],
    [
      "of what may have meant several",
      `action((s) => s.outdated && { messages: add({ _tag: "Prepared", rm: "rm3" }) })`,
      `rm: "rm3" }) }) | messages.rm cannot be rm3; did you mean rm1 or rm2?`,
    ],
    [
      "of what is missing",
      `action((s) => s.outdated && { messages: add({ _tag: "Prepared" }) })`,
      `messages: add({ _tag: "Prepared" }) }) | messages lacks rm`,
    ],
    [
      "of a function with statements",
      `action((s) => { if (s.outdated) return { outdatd: false } })`,
      "outdatd: false } }) | there is no outdatd; did you mean outdated?",
    ],
  ].map(([what = "", code = "", expected]) => ({ what, expected, said: condensed(code) })))(
    "is condensed to one line at the position $what",
    ({ expected, said }) => {
      expect(said()).toEqual([expected, "other.ts(1,1): error TS1: another"])
    },
  )

  const two = condensed(`action((s) => s.outdated && { outdatd: true, phas: "end" })`)

  it("is reported once per name", () => {
    expect(two()).toEqual([
      `outdatd: true, phas: "end" }) | there is no outdatd; did you mean outdated?`,
      `phas: "end" }) | there is no phas; did you mean phase?`,
      "other.ts(1,1): error TS1: another",
    ])
  })
})
