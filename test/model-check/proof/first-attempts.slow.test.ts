import { describe, expect, it } from "vitest"
import { exploreInstance } from "../../../model-check/proof/checking/small-instances.ts"
import { importSymbolic } from "../../../model-check/proof/symbolic/loader.ts"
import { proofText } from "../../../model-check/proof/text.ts"
import { proofNamed } from "../../../model-check/proof/verdict.ts"
import { proofsOf, ROOT } from "./modules.ts"
import { plainResultOf, resultOf, usersResultOf } from "./solver.ts"

/** The proof of one process `a`. Its statements see the view `v` and the state `s`; its inputs see `any`. */
const proofOf = async ({ declared, initial, inputs, claim, lemma = "true" }: Record<string, string>) =>
  (await proofsOf(`
import { sampled } from "${ROOT.href}src/model/variables/sampled.ts"
const { input, next, process, send } = machine({ ${declared} })
export const one = proof({ name: "one", module: import.meta.url }, (any) => {
  const { always, lemma } = any.system({ processes: [named("a", process({ initial: ${initial}, inputs: { ${inputs} } }))] })
  return {
    claim: always("", (v) => ((s) => ${claim})(v.state("a"))),
    helper: lemma("", (v) => ((s) => ${lemma})(v.state("a"))),
  }
})`))[0]

const counter = {
  declared: "durable: { n: Schema.Int }",
  initial: "{ n: 0 }",
  inputs: "up: input((s) => next({ n: s.n + 1 }))",
}

const log = {
  declared: "durable: { n: Schema.Int, log: Schema.Array(Schema.Struct({ token: Schema.Int })) }",
  initial: "{ n: 0, log: [] }",
  inputs: "append: input((s) => next({ n: s.n + 1, log: [...s.log, { token: s.n }] }))",
}

describe("the search for a real violation", () => {
  const searched = async (parts: Record<string, string>) => {
    const proof = await proofOf(parts)
    const rewritten = proofNamed(await importSymbolic(proof.module), proof.module, proof.name)
    return (await exploreInstance(proof, {}, { maxStates: 10_000 }, "claim", rewritten)).reachability
  }

  const allPairs = "s.log.every((one) => s.log.every((other) => one.token + other.token > 0))"

  it("ends early if the claim compares all pairs of a growing list", async () => {
    const claim = "s.log.every((one, i) => s.log.every((other, j) => i >= j || one.token < other.token))"
    expect(await plainResultOf(await proofOf({ ...log, claim }), { maxStates: 600 })).toMatchObject({
      counterexample: { reachability: { verdict: "incomplete", states: expect.toSatisfy((states) => states < 500) } },
    })
  })

  it("ends before the limit on size if a handler compares all pairs", async () => {
    const grown = "[...s.log, ...range(1, 500).map((token) => ({ token }))]"
    const inputs = `append: input((s) => ${allPairs} ? next({ n: s.n, log: ${grown} }) : ignore)`
    expect(await searched({ ...log, inputs, claim: "s.n === 0" })).toMatchObject({ verdict: "incomplete", states: 5 })
  })

  it("keeps a violation in the last level that its budget reaches", async () => {
    const inputs = `fail: input((s) => next({ ...s, n: -1 })),
      grow: input((s) => ${allPairs} ? next({ ...s, log: range(1, 1_900).map((token) => ({ token })) }) : ignore)`
    const claim = "s.n >= 0"
    expect((await searched({ ...log, inputs, claim })).trace).toEqual([{ action: "a.fail", parameters: {} }])
  })

  it("ends early if the messages grow forever", async () => {
    const reachability = await searched({
      ...counter,
      declared: `${counter.declared}, messages: Schema.TaggedUnion({ Number: { n: Schema.Int } })`,
      inputs:
        `up: input((s) => next({ n: s.n + 1 }, send("a", { _tag: "Number", n: s.n }))) }, receive: { Number: () => ignore`,
      claim: `v.sent("Number").every(({ n }) => n >= 0)`,
    })
    expect(reachability).toEqual({ verdict: "incomplete", states: 252, values: {} })
  })

  it("ends early if a field grows forever", async () => {
    const inputs =
      "append: input((s) => next({ n: s.n, log: [...s.log, ...range(1, 100).map((token) => ({ token }))] }))"
    expect(await searched({ ...log, inputs, claim: "s.n === 0" })).toMatchObject({ verdict: "incomplete", states: 22 })
  })

  it("finds a long run of small states", async () => {
    expect((await searched({ ...counter, claim: "s.n < 1_000" })).trace).toHaveLength(1_000)
  })

  it("accepts a message with a field named from, if the claim does not read it", async () => {
    const { trace } = await searched({
      ...counter,
      declared: `${counter.declared}, messages: Schema.TaggedUnion({ Fetch: { from: Schema.Int } })`,
      inputs:
        `up: input((s) => next({ n: s.n + 1 }, send("a", { _tag: "Fetch", from: 0 }))) }, receive: { Fetch: () => ignore`,
      claim: "s.n < 3",
    })
    expect(trace).toHaveLength(3)
  })
})

describe("a statement with a path that throws", () => {
  const ordered = "s.log.every((entry, i) => i === 0 || s.log[i - 1].token <= entry.token)"

  it("is proved if no state takes that path", async () => {
    const lemma = "s.log.every(({ token }) => token <= s.n)"
    expect(await resultOf(await proofOf({ ...log, claim: ordered, lemma }))).toMatchObject({ verdict: "proved" })
  })

  // No small instance and no random walk reaches 5,000, so only the solver can reject these.
  const deepResultOf = async (statements: object) => {
    const lemma = "s.n === s.log.length && s.log.every(({ token }, i) => token === i)"
    return resultOf(await proofOf({ ...log, lemma, ...statements }), { maxStates: 1, effort: 0.05 })
  }

  it("is proved if a lemma excludes that path, with the effort of the cases below", async () => {
    expect(await deepResultOf({ claim: "s.n < 5_000 || s.log[s.n - 1].token >= 0" }))
      .toMatchObject({ verdict: "proved" })
  })

  it.each([
    { claim: "s.n < 5_000 || s.log[s.log.length].token >= 0" },
    { claim: "s.n < 5_000 || !(s.log[s.log.length].token < 0)" },
    { claim: "s.n < 5_000 || s.log.every((_, i) => s.log[i + 1].token > 0)" },
    { claim: "s.n < 5_000 || !s.log.some((_, i) => s.log[i - 1].token < 0)" },
    { claim: "s.n < 5_000 || s.log.some((_, i) => i > 0 || s.log[i - 1].token < 0)" },
    { claim: "s.n >= 0", lemma: "s.n === s.log.length && (s.n < 5_000 || s.log[s.n].token >= 0)" },
  ])("is not proved if a reachable state takes it: %j", async (statements) => {
    const result = await deepResultOf(statements)
    expect(proofText(result)).toMatch(/^one\n  (not-inductive|unknown):/)
  })

  it("names the error if a small state takes it", async () => {
    const result = await usersResultOf(await proofOf({ ...log, claim: ordered.replace("i === 0 || ", "") }))
    expect(proofText(result)).toMatch(/not-inductive: claim fails after "a input append".*stops with an error/s)
  })
})

it("accepts a lemma that is true of every state", async () => {
  expect(await resultOf(await proofOf({ ...counter, claim: "s.n >= 0" }))).toMatchObject({ verdict: "proved" })
})

it("lists each open obligation once, and names its failure", async () => {
  const inputs = `up: input((s) => {
    if (s.n === 5_000 || s.n === 6_000) throw new Error("overflow")
    return next({ n: s.n + 1 })
  })`
  const result = await plainResultOf(
    await proofOf({ ...counter, inputs, claim: "s.n >= 0" }),
    { effort: 0.001 },
    { ask: (_, read) => read("unknown", { core: () => [], values: () => [] }) },
  )
  const lines = proofText(result).split("\n")
  expect(lines.filter((line) => line.includes(`the absence of a failure in "a input up"`))).toHaveLength(1)
  expect(lines.join()).toContain("overflow")
})

describe("an account that tests only whether its balance is positive", () => {
  const account = (amount: string) =>
    proofOf({
      ...counter,
      initial: "{ n: 1 }",
      inputs: `withdraw: input({ amount: ${amount} }, (s, { amount }) => s.n > 0 ? next({ n: s.n - amount }) : ignore)`,
      claim: "s.n >= 0",
    })

  it("is proved for a list of amounts, which the scope names", async () => {
    expect(await resultOf(await account("[0, 1]"))).toMatchObject({
      verdict: "proved",
      scope: expect.stringContaining("The input withdraw of a is covered only if amount is 0 or 1."),
    })
  })

  it("is refuted for the arbitrary integer that the refusal of a sample advises", async () => {
    const arbitrary = `any.below(any.integer("limit", 1))`
    expect(await resultOf(await account("sampled(Schema.Int, [1])")))
      .toMatchObject({ verdict: "refused", reason: expect.stringContaining(arbitrary) })
    const result = await resultOf(await account(arbitrary))
    expect(result).toMatchObject({ verdict: "not-inductive", scope: expect.not.stringContaining("covered only") })
  })
})
