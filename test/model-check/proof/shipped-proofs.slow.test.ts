import { Effect } from "effect"
import * as fc from "fast-check"
import { existsSync, globSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { exploreInstance } from "../../../model-check/proof/checking/small-instances.ts"
import type { Obligation } from "../../../model-check/proof/solving/obligation.ts"
import { proofs, proofsOfSuite } from "../../../model-check/suites/proofs.ts"
import { check } from "../../../model-check/touchstone.ts"
import type { Proof } from "../../../src/system/proof/proof.ts"
import { reaching } from "../../support/reaching.ts"
import { all, replay } from "../../support/replay.ts"
import { long, longRows } from "../../support/slow.ts"
import { IMPORTS, proofsAt, relocated, ROOT, sourceOf, written } from "./modules.ts"
import { isPreserved, outcomeOfHandler, plainResultOf, resultOf, usersResultOf } from "./solver.ts"

/** The protocols in which the solver must refute at least one seeded bug. */
const CORE = /two-phase-commit|single-decree-paxos|fenced-lease|optimistic-lock/

const claimsOf = (proof: Proof) =>
  proof.summary().statements.filter(({ kind }) => kind !== "lemma").map(({ name }) => name)

const suiteOf = ({ name }: Pick<Proof, "name">): string => name.split("/", 2).join("/")

const MULTI_PAXOS = "consensus/multi-paxos"

const FAILOVER = "replication/failover"

/** Some proofs take minutes, and get fewer seeds. Multi-Paxos runs only each night, and Raft's logs in their own file. */
const seedsOf = ({ name }: Proof): ReadonlyArray<number> => {
  if (name === "replication/raft-cluster/logs") return []
  if (all) return [MULTI_PAXOS, FAILOVER].includes(name) ? [0, 1, 2] : [0, 1, 2, 3, 4]
  return name === MULTI_PAXOS ? [] : [0]
}

/** The proofs that are tried on the seeded bugs of their suites, and on mutants. The others have bugs of their own. */
const WITH_SUITE_BUGS = proofs.filter(({ name }) =>
  /^(commit|lock)\/[^/]*$|(single-decree-paxos|raft-cluster)$/.test(name)
)

describe.each(proofs.filter((proof) => seedsOf(proof).length > 0))("$name", (proof) => {
  it.each(seedsOf(proof))("is proved with the solver seed %i", async (seed) => {
    const scope = claimsOf(proof).includes("decidedIsChosen")
      ? "may falsify decidedIsChosen, which is proved only without a crash between writing and sending"
      : proof.summary().scope
    expect(await resultOf(proof, { seed })).toMatchObject({ verdict: "proved", scope: expect.stringContaining(scope) })
  }, 1_800_000)
})

it.each([...new Set(proofs.map(suiteOf))])(
  "%s has a row in the guide with exactly the claims of its proofs",
  (suite) => {
    const row = sourceOf("docs/proofs.md").split("\n").find((line) => line.startsWith(`| \`${suite}\``))!
    expect(new Set(row.split("|")[2].match(/(?<=`)\w+(?=`)/g))).toEqual(new Set(proofsOfSuite(suite).flatMap(claimsOf)))
  },
)

it.each([
  ["lock/fenced-lease", `The proof fixes fencing: "all".`],
  ["lock/optimistic-lock", `The proof fixes compares: "version".`],
  ["consensus/single-decree-paxos", "any rounds ≥ 0 or unbounded for each, under"],
  ["consensus/single-decree-paxos", "The proof fixes sendsNacks: true."],
  [
    "lock/pessimistic-lock/exclusion",
    "The proof assumes that the lease exceeds the validity by more than a margin",
  ],
])("the scope of %s names its budgets and fixed options", (name, words) => {
  expect(proofs.find((proof) => proof.name === name)!.summary().scope).toContain(words)
})

it("the reports name each trusted function", () => {
  expect(proofs.filter((proof) => proof.summary().trusted.includes("anonymous")).map(({ name }) => name)).toEqual([])
})

/**
 * One proof for each seeded bug of a suite that changes a process and violates a claim of the suite's proof. A copy of
 * the suite's file records the arguments of `broken`.
 */
const withSeededBugs = (proof: Proof): Promise<ReadonlyArray<Proof>> => {
  const path = `model-check/suites/${proof.name}.ts`
  const suite =
    "export const bugs = []; const recorded = (broken) => (...args) => (bugs.push(args), broken(...args))\n" +
    relocated(path, sourceOf(path)).replaceAll(/(?<=^ {4,})broken\(/gm, "recorded(broken)(")
  const text = `${IMPORTS}
    import { changed } from "${ROOT.href}model-check/suites/sabotage.ts"
    import { repliesOf } from "${ROOT.href}spec/commit/replies-ghost.ts"
    import * as shipped from "${proof.module}"
    import { bugs } from "./suite.ts"
    const [{ define }] = Object.values(shipped)
    const SINGLE = ["coordinator", "server", "resource", "store"]
    const isMeant = (target, name, { receive }) =>
      target === "everybody" || name === target ||
      (!SINGLE.includes(target) && !SINGLE.includes(name) && (target === "a") === Object.hasOwn(receive, "Accept"))
    export const proofs = bugs.filter(([, , { violates: property }]) => ${
      JSON.stringify(claimsOf(proof))
    }.includes(property))
      .map(([name, , { bug, quorums, target = "a" }]) => ({ name, target, change: bug, quorums }))
      .filter(({ change, quorums }) => change !== undefined && quorums === undefined)
      .map(({ change, name, target }) => {
        const broken = (process, name, all) =>
          typeof change === "function" ? { ...process, ...change(process, name, all) } : changed(process, change)
        const rebuilt = (system) => {
          const all = system.processes.map(({ name }) => name)
          const processes = system.processes.map(({ name, process }) =>
            named(name, isMeant(target, name, process) ? broken(process, name, all) : process))
          if (system.ghosts?.replied === undefined) return { ...system, processes }
          return { ...system, processes, ghosts: { ...system.ghosts, replied: repliesOf(processes[0].process) } }
        }
        return proof({ name, module: import.meta.url }, (any) =>
          define({ ...any, system: (system) => any.system(rebuilt(system)) }))
      })`
  return proofsAt(new URL("proof.js", written({ "suite.ts": suite, "proof.js": text })))
}

describe("a seeded bug that violates a proved claim", () => {
  it.each(WITH_SUITE_BUGS.filter(({ name }) => all || /fenced-lease|two-phase/.test(name)))(
    "is not proved: $name",
    async (proof) => {
      const verdicts: { [bug: string]: string } = {}
      for (const bug of await withSeededBugs(proof)) {
        verdicts[bug.name] = (await resultOf(bug, { maxStates: 1 })).verdict
      }
      expect(Object.values(verdicts)).not.toContain("proved")
      // Some bugs are written outside the subset, and are rejected. In the core protocols the solver must find one.
      const found = Object.values(verdicts).filter((verdict) => verdict === "not-inductive" || !CORE.test(proof.name))
      expect(found).not.toEqual([])
    },
  )
})

/** A copy of a proof and its protocol, in which one file has another text. */
const withText = async (proof: Proof, files: ReadonlyArray<string>, changed: string, text: string): Promise<Proof> => {
  const own = `spec/${proof.name}-proof.ts`
  const copies = [own, ...files].map((path) => [path, relocated(path, path === changed ? text : sourceOf(path), files)])
  return (await proofsAt(new URL(own, written(Object.fromEntries(copies)))))[0]
}

describe("a setting that is known to be unsafe", () => {
  it.each([
    ["lock/fenced-lease", `"all"`, `"writes"`],
    ["lock/optimistic-lock", `"version")`, `"nothing")`],
    ["lock/ricart-agrawala", "duplication: false", "duplication: true"],
  ])("is not proved: %s with %s replaced by %s", async (name, safe, unsafe) => {
    const path = `spec/${name}-proof.ts`
    const shipped = proofs.find((proof) => proof.name === name)!
    const proof = await withText(shipped, [], path, sourceOf(path).replace(safe, unsafe))
    expect(await resultOf(proof, { maxStates: 1 })).toMatchObject({ verdict: "not-inductive" })
  })
})

describe("a seeded bug in the source", () => {
  const SETUPS = ["spec/service/circuit-breaker/setup.ts"]
  const seeded = (name: string, path: string, right: string, wrong: string, others: ReadonlyArray<string> = []) => {
    expect(sourceOf(path)).toContain(right)
    const shipped = proofs.find((proof) => proof.name === name)!
    const protocol = [`src/${suiteOf(shipped)}.ts`, `src/${suiteOf(shipped)}/constructors.ts`]
    return withText(
      shipped,
      [...protocol.filter((file) => existsSync(new URL(file, ROOT))), path, ...SETUPS, ...others],
      path,
      sourceOf(path).replace(right, wrong),
    )
  }

  it.each([
    ["replication/redundant-workers", "keys are not looked up", "", "state.keys.includes(key)", "false"],
    ["service/idempotency-key", "requests in progress are not searched", "", ", ...state.working].find", "].find"],
    ["service/transactional-outbox", "the other rows are marked", "", "keyOf(row.id) === key", "keyOf(row.id) !== key"],
    ["service/circuit-breaker", "a second probe is admitted", "", `"half-open" && isProbed`, `"half-open" && false`],
  ])(
    "is refuted by the solver: %s, if %s",
    async (name, _, part, right, wrong) => {
      const result = await plainResultOf(await seeded(name, `src/${name}${part}.ts`, right, wrong), { maxStates: 1 })
      expect(result).toMatchObject({ verdict: "not-inductive", counterexample: { step: {} } })
      expect(result).not.toHaveProperty("counterexample.contradictsSolver")
    },
  )

  // dprint-ignore
  it.each([
      ["lock/pessimistic-lock/exclusion", "a retransmission restarts the term", "", "extension: asked }))", "extension: asked }), setTimer(timerOf(asked), term))"],
      ["lock/pessimistic-lock/exclusion", "a client ignores its timers", "", "{ even: onTermEnd, odd: onTermEnd }", "{ even: () => ignore, odd: () => ignore }"],
      ["service/idempotency-key/requests", "a client's new key replaces its earlier ones", "", "[...unexpired(state, context), {", "[...state.done.filter((one) => one.client !== client), {"],
    ["service/idempotency-key/requests", "a completed request is not compared", "", "if (!isSameValue(known.request", `if (!("result" in known) && !isSameValue(known.request`],
    ["service/idempotency-key/requests", "a reused key is forgotten", "", `next(state, send(from, { _tag: "KeyReused"`, `next({ ...state, done: state.done.filter((one) => one.key !== key) }, send(from, { _tag: "KeyReused"`],
    ["service/circuit-breaker/threshold", "it ignores reported failures", "", "Failed: end,", "Failed: () => ignore,"],
    ["service/circuit-breaker/threshold", "it opens 1,000 failures late", "", "+ 1 === threshold", "+ 1 === threshold + 1_000"],
    ["service/circuit-breaker/probe", "it closes without a probe", "", `next(transition("half-open", state))`, `next(transition("closed", state))`],
    ["lock/pessimistic-lock/exclusion", "the server is given the term", "/constructors", "pessimisticLockServer(lease)", "pessimisticLockServer(term)"],
    ["lock/optimistic-lock/outcome", "a client that gives up reports success", "", `phase: "givenUp", refusals`, `phase: "updated", refusals`],
    ["replication/redundant-workers", "the workers are given no key", "/constructors", `"service", keyOf, attempts`, `"service", keyOf: "nothing", attempts`],
  ])("is refuted by the solver: %s, if %s", async (name, _, part, right, wrong) => {
    const path = `src/${suiteOf({ name })}${part}.ts`
    const result = await plainResultOf(await seeded(name, path, right, wrong), { maxStates: 1 })
    expect(result).toMatchObject({ verdict: "not-inductive", counterexample: { step: {} } })
    expect(result).not.toHaveProperty("counterexample.contradictsSolver")
  })

  const [CALL, PAYLOADS] = ["src/service/call.ts", ["spec/service/call-payloads.ts"]]
  // dprint-ignore
  it.each([
    { name: "lock/optimistic-lock/once", bug: "a restarted client updates again", handler: "c restarts", goal: "noLostUpdate", right: `next({ ...state, phase: "unknown" })`, wrong: `next(state, send(store, { _tag: "Read" }))` },
    // The solver needs half a minute to refute this one.
    ...all ? [{ name: "lock/optimistic-lock/once", bug: "the store accepts an older version", handler: "store receives CompareAndSet", goal: "noLostUpdate", right: "read[compares] === record[compares]", wrong: "read[compares] <= record[compares]" }] : [],
    { name: "consensus/single-decree-paxos", bug: "the proposers share ballots", handler: "p restarts", goal: "ballotsAreOwn", right: "index + Math.ceil((state.highest + 1 - index) / proposers) * proposers", wrong: "state.highest + 1" },
    { name: "service/transactional-outbox/orders", bug: "a sample is opened instead of the order", handler: "service input begin", goal: "asGiven", right: "{ id, order }] }", wrong: "{ id, order: orders[0] }] }" },
    { name: "service/circuit-breaker/cool-down", bug: "it cools down for its timeout", handler: "breaker receives Failed", goal: "coolDownLasts", right: `setTimer("rest", coolDown)`, wrong: `setTimer("rest", timeout)` },
    { name: "service/circuit-breaker/payload", bug: "a caller sends a sample instead of its request", handler: "c input call", goal: "ownRequest", path: CALL, users: PAYLOADS, right: "caller: self, id, request }", wrong: "caller: self, id, request: requests[0] }" },
    { name: "service/retry-budget/payload", bug: "a falsy request is forwarded as null", handler: "retrier receives Call", goal: "ownRequest", right: "send(service, call),", wrong: "send(service, { ...call, request: call.request || null })," },
  ])("fails the proof $name, if $bug", async ({ goal, handler, name, path, right, users, wrong }) => {
    const proof = await seeded(name, path ?? `src/${suiteOf({ name })}.ts`, right, wrong, users)
    const outcome = await outcomeOfHandler(proof, handler)
    expect(outcome).toMatchObject({ counterexample: { obligation: { goal: { name: goal } } } })
  })

  // dprint-ignore
  it.each([
    { bug: "the deadline skips the current step", handler: "g timer deadline", right: "({ at }) => backwards(at)", wrong: "({ at }) => backwards(at - 1)" },
    ...longRows([
      { bug: "an early undo is not recorded", handler: "s receives UndoStep", right: "return { ...log, steps }", wrong: "return log" },
      { bug: "it may abort at the pivot", handler: "g input begin", right: "slice(0, at + 1)", wrong: "slice(0, at)" },
      { bug: "it may abort at a later step that has a compensation", handler: "g restarts", right: "slice(0, at + 1)", wrong: "slice(at, at + 1)" },
    ]),
  ])("fails the proof of sagas, if $bug", async ({ handler, right, wrong }) => {
    const proof = await seeded("service/saga", "src/service/saga.ts", right, wrong)
    expect(await outcomeOfHandler(proof, handler)).toMatchObject({ kind: "refuted" })
  })

  // The search for a counterexample ends at five names.
  long("fails the proof of sagas, if a rejection of the eighth step compensates nothing", async () => {
    const wrong = "backwards(state.at < 7 ? state.at - 1 : -1)"
    const proof = await seeded("service/saga", "src/service/saga.ts", "backwards(state.at - 1)", wrong)
    expect(await outcomeOfHandler(proof, "g receives StepRefused")).toMatchObject({ kind: "unknown" })
  }, 1_800_000)

  const [CHAIN, TIMEOUT] = ["service/deadline", "service/deadline/timeout"]
  // dprint-ignore
  it.each([
    { name: TIMEOUT, bug: "a call keeps the deadline of the one that it replaces", handler: "s receives TimedCall", lemma: "deadlinesAreEarly", right: "until: now + left", wrong: "until: earlier?.until ?? now + left" },
    ...longRows([
      { name: TIMEOUT, bug: "a call keeps the timer of the one that it replaces", handler: "s receives TimedCall", lemma: "deadlinesAreEarly", right: "setTimer(callTimer(caller), left)", wrong: "earlier ? [] : setTimer(callTimer(caller), left)" },
      { name: TIMEOUT, bug: "the allowance is a tick too small", handler: "c input call", lemma: "callsAreEarly", right: "max + 1", wrong: "max" },
      { name: CHAIN, bug: "the allowance is a tick too small", handler: "c input call", lemma: "callsAreAwaited", right: "max + 1", wrong: "max" },
      { name: CHAIN, bug: "a service subtracts no allowance", handler: "s input work", lemma: "callsAreAwaited", right: "until - now - allowance)", wrong: "until - now)" },
      { name: CHAIN, bug: "the eighth caller's call gets no allowance", handler: "s input work", lemma: "callsAreAwaited", right: "until - now - allowance)", wrong: "until - now - (callers.indexOf(caller) < 7 ? allowance : 0))" },
      { name: CHAIN, bug: "one response ends all calls", handler: "s receives Answer", lemma: "workIsAwaited", right: "next({ underWay }, send(ended.from", wrong: "next({ underWay: {} }, send(ended.from" },
    ]),
  ])("fails the proof $name, if $bug", async ({ handler, lemma, name, right, wrong }) => {
    const proof = await seeded(name, "src/service/deadline.ts", right, wrong)
    expect(await isPreserved(proof, lemma, handler)).toBe(false)
  })

  it.each([
    ["the allowance is a tick too small", "max + 1", "max"],
    ["a service subtracts no allowance", "until - now - allowance)", "until - now)"],
  ])("violates notInVain in an instance of its proof, if %s", async (_, right, wrong) => {
    const proof = await seeded(CHAIN, "src/service/deadline.ts", right, wrong)
    const values = { c: 1, maxDelay: 0, excess: 0, "timeout shift": { c1: 0 } }
    expect(await exploreInstance(proof, values, { maxStates: 10_000 }, "notInVain")).toMatchObject({
      violated: "notInVain",
    })
  })

  const [ROUND_ROBIN, RANDOM, RETRIES] = ["balance/round-robin", "balance/uniform-random", "service/retry-budget"]
  const IN_BALANCER = { path: "src/balance/balancer.ts", users: ["src/balance/built-in.ts"] }
  const IN_CHAIN = { path: "src/service/retry-budget/constructors.ts" }
  const WEIGHT_ZERO = {
    ...IN_BALANCER,
    right: "({ weight }) => weight > 0) }",
    wrong: "({ weight }) => weight >= 0) }",
  }
  // Without a goal, the handler throws. The solver finds no counterexample that needs eight names, and must give up.
  // dprint-ignore
  it.each<{ name: string; bug: string; handler: string; goal?: string; isLarge?: boolean; path?: string; users?: ReadonlyArray<string>; right: string; wrong: string }>([
    { name: ROUND_ROBIN, bug: "a join resets the index", handler: "router input join", goal: "keepsTurn", right: "  leave: (", wrong: "  join: ({ members }, backend) => ({ members: [...members, backend], next: 0 }),\n  leave: (" },
    { name: RANDOM, bug: "a backend of weight 0 is a candidate", handler: "router input route", goal: "onlyHealthy", ...WEIGHT_ZERO },
    { name: `${RANDOM}/chances`, bug: "weights from 256 count as 0", handler: "router input draw", goal: "uniform", ...WEIGHT_ZERO, wrong: "({ weight }) => weight > 0 && weight < 256) }" },
    { name: RETRIES, bug: "any credit pays for a retry", handler: "s receives Failed", goal: "creditIsEarned", right: "state.credit < price", wrong: "state.credit < 1" },
    ...longRows([
      { name: ROUND_ROBIN, bug: "a leave moves no index", handler: "router input leave", goal: "keepsTurn", right: "index < next ? next - 1 : next", wrong: "next" },
      { name: ROUND_ROBIN, bug: "a leave moves no index from 7", handler: "router input leave", goal: "keepsTurn", isLarge: true, right: "index < next ?", wrong: "index < next && next < 7 ?" },
      { name: ROUND_ROBIN, bug: "the index advances by one after a skip", handler: "router input route", goal: "leaderWaits", right: "(turn + 1)", wrong: "(next + 1)" },
      { name: ROUND_ROBIN, bug: "a backend of weight 0 is a candidate", handler: "router input route", goal: "onlyHealthy", ...WEIGHT_ZERO },
      { name: RANDOM, bug: "all members have a chance", handler: "router input route", right: "(_, { candidates }) => equallyLikely(candidates.map(({ name }) => name))", wrong: "({ members }) => equallyLikely(members)" },
      { name: RANDOM, bug: "a leave removes the other members", handler: "router input leave", ...IN_BALANCER, right: "member !== backend", wrong: "member === backend" },
      { name: `${RANDOM}/chances`, bug: "the first candidate is always taken", handler: "router input draw", goal: "uniform", right: "backend: choice })", wrong: "backend: _.candidates[0].name })" },
      { name: RETRIES, bug: "a retry costs at most 10", handler: "s receives Failed", goal: "creditIsEarned", right: ": [budget.callsPerRetry,", wrong: ": [Math.min(budget.callsPerRetry, 10)," },
      { name: RETRIES, bug: "the eighth retrier has no budget", handler: "s receives Failed", goal: "creditIsEarned", isLarge: true, ...IN_CHAIN, right: "?? last, ...retries }", wrong: "?? last, ...retries, budget: index < 7 ? retries.budget : undefined }" },
      { name: RETRIES, bug: "attempts are unlimited", handler: "s receives Failed", goal: "withinAttempts", right: " || tried.attempt === attempts", wrong: "" },
      { name: RETRIES, bug: "a retry sets its timer again", handler: "s timer call-c", goal: "creditIsEarned", right: "send(service, tried.call))", wrong: "send(service, tried.call), setTimer(callTimer(caller), 1))" },
    ]),
  ])("is not proved: $name, if $bug", async ({ goal, handler, isLarge, name, path, right, users, wrong }) => {
    const proof = await seeded(name, path ?? `src/${suiteOf({ name })}.ts`, right, wrong, users)
    const outcome = await outcomeOfHandler(proof, handler)
    const failed = outcome.kind === "refuted" ? [outcome.counterexample.obligation] : Reflect.get(outcome, "open")
    expect({ kind: outcome.kind, goals: failed?.map(({ goal }: Obligation) => goal?.name) })
      .toEqual({ kind: isLarge ? "unknown" : "refuted", goals: expect.arrayContaining([goal]) })
  }, 1_800_000)

  const [PAYLOAD, VALUES] = ["commit/two-phase-commit/payload", "consensus/single-decree-paxos/values"]
  // dprint-ignore
  it.each([
    [PAYLOAD, "a second payload is accepted", "state.work !== null || state.aborted", "state.aborted"],
    [PAYLOAD, "the payload is erased before the decision", `state.decision === "none" || state.work`, "state.work"],
    [VALUES, "a second value is accepted", "state.own === null ? rules.restart", "true ? rules.restart"],
  ])("is refuted by the solver: %s, if %s", async (name, _, right, wrong) => {
    const path = name === PAYLOAD ? "src/commit/two-phase-commit-with-payload.ts" : "src/consensus/paxos-with-values.ts"
    const result = await plainResultOf(await seeded(name, path, right, wrong), { maxStates: 1 })
    expect(result).toMatchObject({ verdict: "not-inductive", counterexample: { step: {} } })
    expect(result).not.toHaveProperty("counterexample.contradictsSolver")
  })

  it("fails the proof of acknowledgements, if a participant acknowledges before it has applied the outcome", async () => {
    const [path, users] = ["src/commit/acknowledgements.ts", ["src/commit/two-phase-commit-with-payload.ts"]]
    const proof = await seeded("commit/two-phase-commit/acknowledgements", path, " && work === null", "", users)
    const outcome = await outcomeOfHandler(proof, "p receives Commit")
    expect(outcome).toMatchObject({ counterexample: { obligation: { goal: { name: "ackIsApplied" } } } })
  })

  it("fails the proof of Paxos, if a proposer reports its own value instead of the decision", async () => {
    const [path, users] = ["src/consensus/single-decree-paxos.ts", ["src/consensus/paxos-with-values.ts"]]
    const proof = await seeded(VALUES, path, `"Decided", value: state.decided`, `"Decided", value: own`, users)
    const outcome = await outcomeOfHandler(proof, "p restarts")
    expect(outcome).toMatchObject({ counterexample: { obligation: { goal: { name: "truthful" } } } })
  })

  it("is rejected by the solver: failover, if a replica copies the sessions but not the object", async () => {
    const users = ["spec/replication/failover/adapter.ts", "src/replication/failover/server.ts"]
    const right = "applyOnce(object, sessions, request), count"
    const wrong = "{ ...applyOnce(object, sessions, request), object: sessions.object }, count"
    const proof = await seeded(FAILOVER, "src/replication/primary-backup/server.ts", right, wrong, users)
    const outcome = await outcomeOfHandler(proof, "s receives Copy")
    const failed = outcome.kind === "refuted" ? [outcome.counterexample.obligation] : Reflect.get(outcome, "open")
    expect(failed?.map(({ goal }: Obligation) => goal?.name)).toEqual(["objectsRecord"])
  }, 1_800_000)

  long("fails the proof of Multi-Paxos, if a candidate drops the reported votes", async () => {
    const roles = [`src/${MULTI_PAXOS}/server.ts`]
    const [right, wrong] = ["withVotes(role.votes, votes)", "role.votes"]
    const proof = await seeded(MULTI_PAXOS, `src/${MULTI_PAXOS}/leader.ts`, right, wrong, roles)
    const result = await plainResultOf(proof, { maxStates: 1 })
    const failed = result.verdict === "unknown" ? result.open : [Reflect.get(result, "counterexample")]
    expect(new Set(failed.map(({ handler }) => handler))).toEqual(new Set(["s receives Promise"]))
    expect(result).not.toHaveProperty("counterexample.contradictsSolver")
  }, 1_800_000)

  long("is refuted by the solver: Multi-Paxos, if a leader retransmits chosen entries in the wrong slots", async () => {
    const roles = [`src/${MULTI_PAXOS}/server.ts`]
    const proof = await seeded(MULTI_PAXOS, `src/${MULTI_PAXOS}/heartbeats.ts`, "start + index", "index", roles)
    const outcome = await outcomeOfHandler(proof, "s receives HeartbeatAck")
    expect(outcome).toMatchObject({ counterexample: { obligation: { goal: { name: "learnedIsChosen" } } } })
  }, 1_800_000)

  long("in a lemma of Multi-Paxos gets a trace", async () => {
    const path = `spec/${MULTI_PAXOS}-proof.ts`
    const proof = await seeded(MULTI_PAXOS, path, "ballot <= s.state(voter)", "ballot < s.state(voter)")
    expect(await usersResultOf(proof)).toMatchObject({
      counterexample: { statement: "votesArePromised", reachability: { verdict: "violated" } },
    })
  })
})

const SHARED = new Map([["lock/fenced-lease", ["src/lock/resource.ts"]]])

/** Whether the model checker finds a violation of a claim. A mutant that throws does not count. */
const isRejected = (proof: Proof): boolean => {
  try {
    const model = proof.model(2)
    const claims = Object.fromEntries(claimsOf(proof).map((name) => [name, model.properties[name]]))
    return Effect.runSync(check(model.withProperties!(claims), { maxStates: 3_000 })).verdict === "violated"
  } catch {
    return false
  }
}

// Finding the mutants needs the compiler, which alone takes longer than the other tests.
describe.each(all ? ["a mutant for which the model checker violates a proved claim"] : [])("%s", () => {
  it("is not proved", { timeout: 7_200_000 }, async () => {
    const [{ default: ts }, { mutantsOf }] = await Promise.all([
      import("typescript"),
      import("../../mutation/mutants.ts"),
    ])
    const root = fileURLToPath(ROOT)
    const filesOf = (
      { name }: Proof,
    ) => [...globSync([`src/${name}.ts`, `src/${name}/*.ts`], { cwd: root }), ...SHARED.get(name) ?? []]
    const options = { strict: true, module: ts.ModuleKind.NodeNext, allowImportingTsExtensions: true, types: [] }
    const program = ts.createProgram(WITH_SUITE_BUGS.flatMap(filesOf).map((path) => root + path), options)
    const mutants = WITH_SUITE_BUGS.flatMap((proof) =>
      filesOf(proof).flatMap((path) => mutantsOf(program.getSourceFile(root + path)!, program.getTypeChecker(), path))
        .map((mutant) => ({ proof, mutant }))
    )
    // The seed chooses a sample of the mutants. Each is tried at most once, and a wrong verdict does not end the run.
    const untried =
      (await fc.sample(fc.shuffledSubarray(mutants, { minLength: mutants.length }), { seed: replay.seed, numRuns: 1 }))[
        0
      ]
    const verdicts: Array<readonly [mutant: string, verdict: string]> = []
    const triesNext = fc.property(fc.constant(undefined), async () => {
      const next = untried.pop()
      if (next === undefined) return
      const { mutant: { file, name, text }, proof } = next
      const mutated = await withText(proof, filesOf(proof), file, text).catch(() => undefined)
      if (mutated === undefined || !isRejected(mutated)) return
      verdicts.push([`${file}: ${name}`, (await plainResultOf(mutated, { maxStates: 1 })).verdict])
    })
    await fc.assert(triesNext, reaching(500, { rejected: 20 }, () => ({ rejected: verdicts.length })))
    expect(verdicts.filter(([, verdict]) => verdict === "proved")).toEqual([])
  })
})
