import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { paxosCommit, threePhaseCommit, twoPhaseCommit } from "../../../src/commit/index.ts"
import { names, range, unordered } from "../../../src/index.ts"
import { HandDriven } from "../hand-driven.ts"

/** The **Costs** paragraph of a protocol's documentation, without line breaks. */
const documentedCosts = (protocol: string): string => {
  const source = readFileSync(new URL(`../../../src/commit/${protocol}.ts`, import.meta.url), "utf8")
  return source.slice(source.indexOf("**Costs**")).split("\n *\n")[0]?.replaceAll("\n * ", " ") ?? ""
}

/** A failure-free run in which all participants receive `Prepare`, and then cast these votes. */
const voted = (definition: ConstructorParameters<typeof HandDriven>[0], yes: ReadonlyArray<boolean>): HandDriven => {
  const run = new HandDriven(definition)
  run.deliverAll()
  for (const [index, name] of names("p", yes.length).entries()) run.vote(name, yes[index] === true)
  run.deliverAll()
  return run
}

interface Figures {
  readonly sent: number
  readonly rounds: number
  readonly forced: number
  readonly untilReply: { readonly rounds: number; readonly forced: number }
}

const figures = (run: HandDriven) => ({
  sent: run.sent,
  rounds: run.rounds,
  forced: run.forced(),
  untilReply: run.untilReply,
})

/** The first participant votes no, and the others yes. */
const oneNo = (n: number) => Array.from({ length: n }, (_, index) => index > 0)

/** The costs of each protocol, as documented phrases and as formulas in `n` participants and, if it applies, `F`. */
const protocols: ReadonlyArray<{
  readonly protocol: string
  readonly definition: (n: number, F: number) => ConstructorParameters<typeof HandDriven>[0]
  readonly says: ReadonlyArray<string>
  readonly commit: (n: number, F: number) => Figures
  /** The costs if the first vote is a no. */
  readonly abort: (n: number, F: number) => Partial<Figures>
  readonly F: ReadonlyArray<number>
}> = [
  {
    protocol: "two-phase-commit",
    definition: (participants) =>
      twoPhaseCommit({ participants, maxDecisionRequests: Infinity, network: unordered() }).definition,
    says: [
      "`3n` messages in 3 rounds",
      "decision after 2 rounds and `n + 1` forced writes",
      "`n` more",
      "An abort takes the same number of messages, and forces each participant's vote and decision",
    ],
    commit: (n) => ({ sent: 3 * n, rounds: 3, forced: 2 * n + 1, untilReply: { rounds: 2, forced: n + 1 } }),
    // A no vote and its decision share one forced write.
    abort: (n) => ({ sent: 3 * n, rounds: 3, forced: 2 * (n - 1) + 1 }),
    F: [0],
  },
  {
    protocol: "three-phase-commit",
    definition: (participants) => threePhaseCommit({ participants, network: unordered() }).definition,
    says: [
      "`5n` messages in 5 rounds",
      "decision after 4 rounds and `n + 1` forced writes",
      "`n` more",
      "An abort takes `3n` messages in 3 rounds",
    ],
    commit: (n) => ({ sent: 5 * n, rounds: 5, forced: 2 * n + 1, untilReply: { rounds: 4, forced: n + 1 } }),
    abort: (n) => ({ sent: 3 * n, rounds: 3 }),
    F: [0],
  },
  {
    protocol: "paxos-commit",
    definition: (participants, F) =>
      paxosCommit({
        participants,
        F,
        ballots: Infinity,
        maxDecisionRequests: Infinity,
        network: unordered(),
      }).definition,
    says: [
      "`n(2F + 3) + 2F + 1` messages in 4 rounds",
      "plus one to each other leader",
      "decision after 3 rounds and `n + 2F + 1` forced writes",
      "`n` more",
      "An abort takes the same messages and rounds",
    ],
    commit: (n, F) => ({
      sent: n * (2 * F + 3) + 2 * F + 1 + F,
      rounds: 4,
      forced: 2 * n + 2 * F + 1,
      untilReply: { rounds: 3, forced: n + 2 * F + 1 },
    }),
    abort: (n, F) => ({ sent: n * (2 * F + 3) + 2 * F + 1 + F, rounds: 4 }),
    F: [0, 1, 2],
  },
]

describe.each(protocols)("$protocol has the expected costs", ({ F, abort, commit, definition, protocol, says }) => {
  const cases = F.flatMap((one) => [1, 2, 3, 5].map((n) => [n, one] as const))

  it("in its documentation", () => {
    for (const figure of says) expect(documentedCosts(protocol)).toContain(figure)
  })

  it.each(cases)("for a commit of %i participants, F = %i", (n, F) => {
    const run = voted(definition(n, F), Array(n).fill(true))
    expect(new Set(run.answers)).toEqual(new Set(["committed"]))
    expect(figures(run)).toEqual(commit(n, F))
  })

  it.each(cases)("for an abort of %i participants, F = %i", (n, F) => {
    const run = voted(definition(n, F), oneNo(n))
    expect(new Set(run.answers)).toEqual(new Set(["aborted"]))
    expect(figures(run)).toMatchObject(abort(n, F))
  })
})

describe("paxos-commit", () => {
  it.each([[2, 0], [3, 1], [4, 2]])("costs 2F + 1 messages more for each further no: n = %i, F = %i", (n, F) => {
    expect(documentedCosts("paxos-commit")).toContain("plus `2F + 1` messages for each further *no*")
    const paxos = protocols.find(({ protocol }) => protocol === "paxos-commit")
    const sent = range(1, n).map((noes) =>
      voted(paxos!.definition(n, F), range(1, n).map((index) => index > noes)).sent
    )
    expect(sent).toEqual(range(0, n - 1).map((more) => n * (2 * F + 3) + (2 * F + 1) * (1 + more) + F))
  })
})
