import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { type ProofResult, proofText } from "../../../model-check/proof/index.ts"
import { proofsOf } from "./modules.ts"
import { resultOf } from "./solver.ts"

const resultFor = async (text: string): Promise<ProofResult> => resultOf((await proofsOf(text))[0])

const checked = async (text: string) => Effect.runPromise(check((await proofsOf(text))[0].model(1)))

/** A mailer that answers each of the guests' requests with an invitation. The statement is on line 2. */
const mailer = (
  statement: string,
  { guard = "false", kind = "always", options = "" } = {},
): string => `const holds = (guests) => (s, t) => ${statement}
const messages = Schema.TaggedUnion({ Request: {}, Invite: { table: Schema.Int } })
const { next, process, send } = machine({ durable: { done: Schema.Boolean }, messages }), initial = { done: false }
const start = (s) => next(s, send("mailer", { _tag: "Request" }))
const Request = (s, _, { from }) => ${guard} ? ignore : next({ done: true }, send(from, { _tag: "Invite", table: 1 }))
export const mailer = proof({ name: "mailer", module: import.meta.url }, (any) => {
  const guests = any.names("g")
  const language = any.system({ ${options} processes: [
    named("mailer", process({ initial, receive: { Request } })),
    ...guests.map((g) => named(g, process({ initial, start, receive: { Invite: () => ignore } }))),
  ] })
  return {
    counted: language.${kind}("", holds(guests)),
    logged: language.always("", (s) => s.sent("Invite").every(({ table }) => table === 1 && s.state("mailer").done)),
  }
})`

describe("a count of sent messages", () => {
  const ONCE = "guests.every((to) => s.sent('Invite', { to }).length <= 1)"
  const ofEach = (test: string): string => `guests.every((to) => ((all) => ${test})(s.sent('Invite', { to })))`

  it.each([
    ONCE,
    ofEach("all.length === 0 || all.length === 1"),
    ofEach("all.length !== 2"),
    ofEach("all.flatMap((m) => [m.to]).length < 2"),
    ofEach("{ let n = 0; for (const m of all) n++; return n < 2 }"),
    ofEach("(Map.groupBy(all, (m) => m.to).get(to) ?? []).length < 2"),
    "s.sent('Invite').map((m) => m.to).length <= guests.length",
    "s.sent('Invite').length <= s.sent('Request').length",
  ])("is rejected in a claim that a repeated message falsifies: %s", async (claim) => {
    expect(await resultFor(mailer(claim))).toMatchObject({
      verdict: "refused",
      reason: expect.stringContaining("lists equal messages once"),
      within: "counted",
      source: { line: 2 },
    })
    await expect(checked(mailer(claim))).rejects.toThrow("counted is false if Invite is sent again")
  })

  it.each([
    ONCE,
    ONCE.replace("s.sent", "t.sent"),
    "!s.state('mailer').done || t.sent('Invite').length === s.sent('Invite').length",
  ])("is rejected in a claim about steps: %s", async (claim) => {
    const text = mailer(claim, { kind: "step" })
    expect(await resultFor(text)).toMatchObject({ verdict: "refused" })
    await expect(checked(text)).rejects.toThrow("counted is false if Invite is sent again")
  })

  it("is rejected after an equal comparison that does not depend on its quantifier", async () => {
    const never = "guests.some((g) => s.sent('Request').filter(s.state(g).done ? () => false : () => 0).length >= 2)"
    const once = "s.sent('Request').filter((m) => m.from === guests[0]).length < 2"
    expect(await resultFor(mailer(`(${never} || ${once}) && guests.every((g) => !s.state(g).done)`)))
      .toMatchObject({ verdict: "refused", reason: expect.stringContaining("this count of Request") })
  })

  it("is proved with the ghost that the refusal shows, but only of a mailer that sends once", async () => {
    const { reason } = await resultFor(mailer(ONCE)) as { readonly reason: string }
    const options = `${/ghosts: .* }\) }/.exec(reason)![0].replace("ghost(", "(")},`
    const claim = "s.ghost('mailer', 'sends') <= (s.state('mailer').done ? 1 : 0)"
    expect(await resultFor(mailer(claim, { options, guard: "s.done" }))).toMatchObject({ verdict: "proved" })
    expect(await resultFor(mailer(claim, { options })))
      .toMatchObject({ counterexample: { reachability: { verdict: "violated" } } })
  })

  it.each([
    ["as a lower bound", "s.sent('Request').length >= guests.length"],
    ["of a Set", "s.state('mailer').done || new Set(s.sent('Invite').map((m) => m.to)).size < 2"],
  ])("is proved %s", async (_, claim) => {
    expect(await resultFor(mailer(claim))).toMatchObject({ verdict: "proved" })
  })

  it("is of distinct messages in a lemma, as the result says", async () => {
    const result = await resultFor(mailer(ONCE, { kind: "lemma" }))
    expect(result).toMatchObject({ verdict: "proved", countingDistinct: ["counted"] })
    expect(proofText(result)).toContain("Equal messages count once in: counted.")
  })
})

/** A way to store votes: `add` and `count` are expressions in `votes`; `voters` lists the names in it. */
interface Tally {
  readonly schema: string
  readonly initial: string
  readonly add: string
  readonly count: string
  readonly voters: string
  readonly lemma?: string
}

/** Each voter votes once, with a priority. A candidate leads when it has counted a majority. */
const election = ({ add, count, initial, lemma, schema, voters }: Tally, relation = ">"): string => `
const messages = Schema.TaggedUnion({ Vote: { priority: Schema.Int } })
const V = machine({ durable: { choice: Schema.NullOr(Schema.String) }, messages })
const C = machine({ volatile: { votes: ${schema}, leads: Schema.Boolean }, messages })
const initial = { votes: ${initial}, leads: false }, count = (votes) => ${count}, votersIn = (votes) => ${voters}
export const election = proof({ name: "election", module: import.meta.url }, (any) => {
  const all = any.names("v"), candidates = any.names("c")
  const vote = V.input({ c: candidates, priority: [0, 1] }, ({ choice }, { c, priority }) =>
    (choice ?? c) === c ? V.next({ choice: c }, V.send(c, { _tag: "Vote", priority })) : ignore)
  const tally = (votes) => C.next({ votes, leads: count(votes) ${relation} all.length / 2 })
  const Vote = ({ votes }, { priority }, { from }) => tally(${add})
  const { always, lemma } = any.system({ processes: [
    ...all.map((v) => named(v, V.process({ initial: { choice: null }, inputs: { vote } }))),
    ...candidates.map((c) => named(c, C.process({ initial, receive: { Vote } }))),
  ] })
  const ofEach = (holds) => lemma("", (s) => candidates.every((c) => holds(s.state(c), c, s)))
  return {
    oneLeader: always("", (s) => candidates.filter((c) => s.state(c).leads).length <= 1),
    cast: lemma("", (s) => s.sent("Vote").every(({ from, to }) => s.state(from).choice === to)),
    real: ofEach(({ votes }, c, s) => votersIn(votes).every((v) => s.state(v).choice === c)),
    majority: ofEach(({ leads, votes }) => !leads || count(votes) > all.length / 2),
    ${lemma === undefined ? "" : `extra: ofEach(({ votes }) => ${lemma}),`}
  }
})`

const SET: Tally = {
  schema: "Schema.ReadonlySet(Schema.String)",
  initial: "new Set()",
  add: "new Set(votes).add(from)",
  count: "votes.size",
  voters: "[...votes]",
}

const REPLIES: Tally = {
  schema: "Schema.Array(Schema.Struct({ voter: Schema.String, priority: Schema.Int }))",
  initial: "[]",
  add: "votes.some(({ voter }) => voter === from) ? votes : [...votes, { voter: from, priority }]",
  count: "votes.length",
  voters: "votes.map(({ voter }) => voter)",
  lemma: "votes.every((a) => votes.every((b) => a.voter !== b.voter || a.priority === b.priority))",
}

describe.each<[string, Tally]>([
  ["a Set", SET],
  ["a record of Sets", {
    schema: `Schema.Record(Schema.Int, ${SET.schema})`,
    initial: "{}",
    add: "{ ...votes, [priority]: new Set([...votes[priority] ?? [], from]) }",
    count: "votes[1]?.size ?? 0",
    voters: "[...votes[1] ?? []]",
  }],
  ["a list of replies", REPLIES],
  ["the values of a record", {
    schema: "Schema.Record(Schema.String, Schema.Int)",
    initial: "{}",
    add: "{ ...votes, [from]: priority }",
    count: "Object.values(votes).filter((priority) => priority > 0).length",
    voters: "Object.keys(votes)",
  }],
])("an election that counts %s", (_, tally) => {
  it("is proved", async () => {
    expect(proofText(await resultFor(election(tally)))).toContain("proved  oneLeader")
  })

  it("is refuted if half of the votes suffice", async () => {
    expect(await resultFor(election(tally, ">="))).toMatchObject({ counterexample: { values: { v: 2 } } })
  })
})

describe("two replies of one voter", () => {
  const { lemma: _, ...unguarded } = {
    ...REPLIES,
    add: "[...votes.filter((v) => v.voter !== from || v.priority !== priority), { voter: from, priority }]",
  }
  const failure = { reason: expect.stringContaining("same voter"), source: { line: expect.any(Number) } }

  it("are not counted as one by a handler", async () => {
    expect(await resultFor(election(unguarded))).toMatchObject({ counterexample: { failure } })
  })

  it("are not counted as one by a claim", async () => {
    const text = election({ ...unguarded, count: "new Set(votersIn(votes)).size", lemma: "votes.length <= all.length" })
    expect(await resultFor(text)).toMatchObject({
      counterexample: { statement: "extra", failure, reachability: { verdict: "violated" } },
    })
  })
})

it.each([
  [{ add: "votes.add(from)" }, /refused: add on this Set/],
  [{ add: "new Set([from, [...votes][0] ?? from])" }, /order a proof does not know/],
])("a stored Set can neither be changed nor read in order: %o", async (change, report) => {
  expect(proofText(await resultFor(election({ ...SET, ...change }))).replaceAll(/\s+/g, " ")).toMatch(report)
})

it("a Set may be sent, and a member may be deleted from a copy", async () => {
  const gossip = (merge: string): string => `
const Names = Schema.ReadonlySet(Schema.String)
const { input, next, process, send } = machine({ durable: { peers: Names }, messages: Schema.TaggedUnion({ Known: { names: Names } }) })
export const gossip = proof({ name: "gossip", module: import.meta.url }, (any) => {
  const all = any.names("p")
  const { always } = any.system({ processes: all.map((self) => named(self, process({
    initial: { peers: new Set() },
    inputs: { tell: input({ to: all }, (s, { to }) => next(s, send(to, { _tag: "Known", names: new Set(s.peers).add(self) }))) },
    receive: { Known: (s, { names }) => { const peers = new Set([...s.peers, ...names]); ${merge}; return next({ peers }) } },
  }))) })
  return { others: always("", (s) => all.every((p) => !s.state(p).peers.has(p))) }
})`
  expect(await resultFor(gossip("peers.delete(self)"))).toMatchObject({ verdict: "proved" })
  expect(await resultFor(gossip("")))
    .toMatchObject({ counterexample: { after: { state: { p1: { peers: new Set(["p1"]) } } } } })
})
