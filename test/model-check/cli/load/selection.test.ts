import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { cliServices } from "../../../../model-check/cli/cli-services.ts"
import { select } from "../../../../model-check/cli/load/selection.ts"
import { suite } from "../../../../model-check/suite-definition/suite.ts"
import { variables } from "../../../../src/index.ts"
import { withSlashes } from "../../../support/slashes.ts"

const { model } = variables({ n: Schema.Int })
const build = ({ size }: { readonly size: number }) => {
  if (size > 100) throw new Error("nobody needs more than 100")
  return model({ name: `model of ${size}`, initial: { n: size }, actions: {} })
}
const broken = ({ size }: { readonly size: number }) => build({ size })

/** A check that throws is the user's fault. */
const quick = (mode: string) => {
  if (mode === "slow") throw new Error("too slow")
  return true
}

const suites = [
  suite({
    name: "sizes",
    description: "",
    source: "",
    constants: { size: Schema.Int.check(Schema.isGreaterThanOrEqualTo(1)).annotate({ description: "" }) },
    configurations: [
      { name: "small", constants: { size: 1 }, model: build, expected: { verdict: "holds", distinct: 1 } },
      { name: "large", constants: { size: 9 }, model: build, expected: { verdict: "holds", distinct: 2 } },
      {
        name: "sabotage",
        constants: { size: 1 },
        model: broken,
        expected: { verdict: "violated", property: "p", steps: 3 },
      },
    ],
  }),
  suite({
    name: "rates",
    description: "",
    source: "",
    constants: {
      rate: Schema.Number.annotate({ description: "" }),
      fair: Schema.Boolean.annotate({ description: "" }),
      mode: Schema.Literals(["fast", "slow"]).check(Schema.makeFilter(quick)).annotate({ description: "" }),
    },
    configurations: [
      {
        name: "half",
        constants: { rate: 0.5, fair: true, mode: "fast" },
        model: (constants) => build({ ...constants, size: 1 }),
        expected: { verdict: "holds" },
      },
    ],
  }),
]

const chosen = (names: ReadonlyArray<string>, settings: { readonly [name: string]: string } = {}) =>
  Effect.runPromise(
    select(suites, names, settings, false).pipe(
      Effect.map(({ selected }) =>
        selected.map(({ configuration, constants, expected }) => ({ configuration, constants, expected }))
      ),
      Effect.provide(cliServices),
    ),
  )
const errorOf = (names: ReadonlyArray<string>, settings: { readonly [name: string]: string } = {}) =>
  Effect.runPromise(
    select(suites, names, settings, false).pipe(
      Effect.flip,
      Effect.map(({ message }) => message),
      Effect.provide(cliServices),
    ),
  )
const fixture = "test/model-check/fixtures/models.ts"

describe("a selection", () => {
  it("skips long-running configurations unless they are named, --all is set, or nothing else is selected", async () => {
    const one = (size: number) => build({ size })
    const long = suite({
      name: "patience",
      description: "",
      source: "",
      constants: {},
      configurations: [
        { name: "quick", constants: {}, model: () => one(1), expected: { verdict: "holds" } },
        { name: "slow", constants: {}, model: () => one(2), expected: { verdict: "holds" }, long: true },
      ],
    })
    const only = { ...long, name: "only", configurations: long.configurations.slice(1) }
    const selection = (names: ReadonlyArray<string>, all: boolean) =>
      Effect.runPromise(
        select([long, only], names, {}, all).pipe(
          Effect.map(({ leftOut, selected }) => [selected.map(({ configuration }) => configuration), leftOut]),
          Effect.provide(cliServices),
        ),
      )
    expect(await selection([], false)).toEqual([["quick"], ["patience/slow", "only/slow"]])
    expect(await selection(["patience"], false)).toEqual([["quick"], ["patience/slow"]])
    expect(await selection(["patience/slow"], false)).toEqual([["slow"], []])
    expect(await selection(["patience", "patience/slow"], false)).toEqual([["quick", "slow"], []])
    expect(await selection(["only"], false)).toEqual([["slow"], []])
    expect(await selection(["patience"], true)).toEqual([["quick", "slow"], []])
  })

  it("includes all suites by default", async () => {
    expect((await chosen([])).map(({ configuration }) => configuration)).toEqual(["small", "large", "sabotage", "half"])
  })

  it("names suites and configurations, each of which counts once", async () => {
    const names = (await chosen(["sizes/large", "rates", "sizes/large", "sizes"])).map(({ configuration }) =>
      configuration
    )
    expect(names).toEqual(["large", "half", "small", "sabotage"])
  })

  it("names files, and single models of a file", async () => {
    const names = async (argument: string) =>
      (await chosen([argument])).map(({ configuration }) => configuration).toSorted()
    expect(await names(fixture)).toEqual(["counter", "forever", "small"])
    expect(await names(`${fixture}/small`)).toEqual(["small"])
    expect(await errorOf([`${fixture}/tiny`])).toContain(
      `unknown configuration ${fixture}/tiny; expected one of: counter, `,
    )
  })

  it("rejects unknown targets", async () => {
    expect(await errorOf(["test/model-check/fixtures/small"])).toMatch(
      /; did you mean test\/model-check\/fixtures\/small\.ts\?$/,
    )
    expect(await errorOf(["nonsense"])).toBe("unknown suite nonsense; expected one of: sizes, rates")
    expect(await errorOf(["sizes/huge"])).toBe(
      "unknown configuration sizes/huge; expected one of: small, large, sabotage",
    )
    expect(await errorOf(["sizes/none.ts"])).toBe("sizes/none.ts: no such file")
    expect(await errorOf(["./src"])).toBe("./src: not a file")
  })
})

describe("a constant that is set", () => {
  it("drops the expected counts and merges configurations that become identical", async () => {
    expect(await chosen(["sizes"], { size: "5" })).toEqual([
      { configuration: "small", constants: { size: 5 }, expected: { verdict: "holds" } },
      { configuration: "sabotage", constants: { size: 5 }, expected: { verdict: "violated", property: "p" } },
    ])
  })

  it("keeps the configuration that already has the value, with its counts", async () => {
    expect(await chosen(["sizes"], { size: "9" })).toEqual([
      { configuration: "large", constants: { size: 9 }, expected: { verdict: "holds", distinct: 2 } },
      { configuration: "sabotage", constants: { size: 9 }, expected: { verdict: "violated", property: "p" } },
    ])
  })

  it("does not merge a fuzzed configuration with an exhaustive one", async () => {
    const [sizes] = suites
    const [small, large] = sizes.configurations
    const fuzzed = { ...large, expected: { verdict: "holds", fuzz: { walks: 1, depth: 1 } } } as const
    const mixed = [{ ...sizes, configurations: [small, fuzzed] }]
    const { selected } = await Effect.runPromise(Effect.provide(select(mixed, [], { size: "5" }, false), cliServices))
    expect(selected).toHaveLength(2)
  })

  it("is read by its Schema", async () => {
    expect(await chosen(["rates"], { rate: "0.25", fair: "false", mode: "fast" })).toMatchObject([{
      constants: { rate: 0.25, fair: false, mode: "fast" },
    }])
    expect(await errorOf(["rates"], { rate: "fast" })).toBe("rate=fast: a finite number is expected")
    expect(await errorOf(["rates"], { fair: "1" })).toBe("fair=1: true or false is expected")
    expect(await errorOf(["rates"], { mode: "medium" })).toBe("mode=medium: fast or slow is expected")
    expect(await errorOf(["rates"], { mode: "slow" })).toContain("mode=slow: too slow")
    for (const size of ["many", "0", "-1", "1.5", " ", "1e99"]) {
      expect(await errorOf(["sizes"], { size })).toBe(`size=${size}: an integer from 1 is expected`)
    }
  })

  it("is rejected if no selected configuration has it", async () => {
    expect(await errorOf(["sizes"], { rate: "1" })).toBe("unknown constant rate; expected one of: size")
    expect(await errorOf([fixture], { rate: "1" })).toBe("unknown constant rate; none is defined")
    expect(await errorOf([], { constructor: "1" })).toBe(
      "unknown constant constructor; expected one of: size, rate, fair, mode",
    )
  })

  it("reports an error if the model then fails to build", async () => {
    expect(withSlashes(await errorOf(["sizes/small"], { size: "101" }))).toBe(
      "sizes/small: failed to build the model: nobody needs more than 100\n" +
        "  thrown in test/model-check/cli/load/selection.test.ts:11:25",
    )
  })
})
