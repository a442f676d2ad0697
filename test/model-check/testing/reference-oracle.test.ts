import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, expectTypeOf, it } from "vitest"
import { type RoleStep, stepsOf } from "../../../model-check/testing/fast-check/index.ts"
import { assertConforms } from "../../../model-check/testing/testing.ts"
import { twoPhaseCommit } from "../../../src/commit/index.ts"
import { majority, singleDecreePaxos } from "../../../src/consensus/index.ts"
import { connections, fifo, ignore, machine, named, names, react, system, unordered } from "../../../src/index.ts"
import { optimisticLock, optimisticStore, pessimisticLock } from "../../../src/lock/index.ts"
import { callsThroughBreaker } from "../../../src/service/index.ts"
import { reaching } from "../../support/reaching.ts"
import { replay } from "../../support/replay.ts"
import { runDetails } from "../../support/run-details.ts"
import { slow, slowRows } from "../../support/slow.ts"

const proposals = [{ value: "x", rounds: 1 }, { value: "y", rounds: 1 }]
const paxos = singleDecreePaxos({ proposals, quorums: majority(names("a", 5)), network: unordered() })

describe("stepsOf", () => {
  const commit = twoPhaseCommit({
    participants: 2,
    maxDecisionRequests: 1,
    network: unordered({ duplication: "unbounded" }),
  })

  it.each(slowRows(["swarm", "focused"] as const))(
    "%s has the ignored duplicates, and shrinks to them",
    async (scheduler) => {
      const votesOnce = fc.property(
        stepsOf(commit, "coordinator", { scheduler }),
        (steps) =>
          steps.filter(({ event }) => event._tag === "Message" && event.from === "p1" && event.message._tag === "Yes")
            .length < 2,
      )
      const [steps] = (await runDetails(votesOnce, { seed: replay.seed, numRuns: 1_000 })).counterexample!
      const vote = `{"_tag":"Message","from":"p1","message":{"_tag":"Yes"}}`
      expect(fc.stringify(steps)).toBe(`\n  {"_tag":"Start"}\n  ${vote}\n  ${vote}\n`)
      expect(steps[2]).toEqual({ ...steps[1], sends: [], timers: { p2: null } })
    },
  )

  slow("makes focused runs that depend only on the seed, and counts only those", async () => {
    const runsOf = (options: object) => stepsOf(commit, "p1", { depth: 20, scheduler: "focused", ...options })
    const runs = runsOf({ mustReach: ["Commit is sent"] })
    expect(runs.unseen).toEqual(runsOf({}).unseen)
    const sample = await fc.sample(runs, { seed: 1, numRuns: 30 })
    expect(runs.unseen.actions).toEqual(["restart"])
    expect(runs.unseen.milestones).not.toContain("Commit is sent")
    expect(await fc.sample(runsOf({}), { seed: 1, numRuns: 30 })).toEqual(sample)
  })

  it.each(["swarm", "focused"] as const)("%s tells a process that its connection has closed", async (scheduler) => {
    const { next, process, send } = machine({ messages: Schema.TaggedUnion({ Hello: {} }) })
    const greet = () => next({}, send("p", { _tag: "Hello" }))
    const processes = [
      named("p", process({ initial: {}, receive: { Hello: () => ignore } })),
      named("q", process({ initial: {}, start: greet, receive: { Hello: () => ignore }, closed: greet })),
    ]
    const reconnecting = system({ name: "reconnecting", processes, network: connections({ disconnects: 1 }) })
    const steps = (await fc.sample(stepsOf(reconnecting, "q", { depth: 9, scheduler }), { seed: 1, numRuns: 10 }))
      .flat()
    expect(steps.map(({ event }) => event)).toContainEqual({ _tag: "Closed", from: "p" })
  })

  it("names the action whose handler throws in a focused run", async () => {
    const { input, next, process } = machine({ volatile: { n: Schema.Int }, messages: Schema.Never })
    const go = input(({ n }) => next({ n: n < 9 ? n + 1 : JSON.parse("{") }))
    const processes = [named("p", process({ initial: { n: 0 }, inputs: { go } }))]
    const runs = stepsOf(system({ name: "faulty", processes, network: unordered() }), "p", { scheduler: "focused" })
    await expect(fc.sample(runs, { numRuns: 1 })).rejects.toThrow(/p\.go.*JSON/s)
  })

  it.each(
    [
      [{}, "swarm"],
      [{ horizon: 9 }, "swarm"],
      [{}, "focused"],
      [{ horizon: 9 }, "focused"],
    ] as const,
  )("fires a timer at its due time, with the clock %o and the scheduler %s", async (clock, scheduler) => {
    const { next, process, setTimer } = machine({ messages: Schema.Never, timers: ["beat"] })
    const beat = () => next({}, setTimer("beat", 2))
    const processes = [named("p", process({ initial: {}, start: beat, timers: { beat } }))]
    const seen = { twice: 0 }
    const runs = stepsOf(system({ name: "heart", processes, network: unordered(), clock }), "p", {
      depth: 9,
      scheduler,
    })
    await fc.assert(
      fc.property(runs, (steps) => {
        seen.twice += Number(steps.length > 2)
        expect(steps.map(({ now, timers }) => [now, timers.beat])).toEqual(steps.map((_, at) => [2 * at, 2 * at + 2]))
      }),
      reaching(5, { twice: 1 }, () => seen),
    )
  })

  slow("waits for a timer that is longer than the depth", async () => {
    const breaker = callsThroughBreaker({
      callers: 2,
      calls: "unbounded",
      outages: "unbounded",
      failures: 5,
      coolDown: 120,
      timeout: 10,
      network: unordered(),
      clock: {},
    })
    const neverRecovers = fc.property(
      stepsOf(breaker, "breaker"),
      (steps) => !steps.map(({ state }) => state.circuit).join().includes("half-open,closed"),
    )
    const { counterexample } = await runDetails(neverRecovers, { seed: replay.seed, numRuns: 300, endOnFailure: true })
    expect(counterexample?.[0].at(-1)?.now).toBeGreaterThanOrEqual(120)
  })

  it.each([
    { clock: {}, network: unordered() },
    ...slowRows([
      { clock: { horizon: 12_000 }, network: fifo({ delay: { min: 0, max: 2 } }) },
      { clock: { rate: { min: 2, max: 3 } }, network: unordered() },
      { clock: { rate: { min: 2, max: 3 }, horizon: 9_000 }, network: unordered() },
    ]),
  ])("skips to the end of a long lease, with the clock $clock", async ({ clock, network }) => {
    const lease = { term: 2_000, lease: 5_000 }
    const lock = pessimisticLock({ clients: 1, lease, requests: 1, extensions: 0, network, clock })
    const seen = { expired: 0 }
    const isOnTime = fc.property(stepsOf(lock, "server", { depth: 20 }), (steps) => {
      const at = steps.findIndex(({ event }) => event._tag === "Timer")
      if (at < 0) return
      seen.expired++
      // A fast clock can pass the due time by less than its rate.
      expect(steps[at].now - steps[at - 1].timers.expire!).toBeOneOf("rate" in clock ? [0, 1, 2] : [0])
    })
    await fc.assert(isOnTime, reaching(5, { expired: 1 }, () => seen))
  })

  it("keeps the runs of a released seed, if no timer is far away", async () => {
    const lease = { term: 3, lease: 7 }
    const lock = pessimisticLock({ clients: 1, lease, requests: 2, extensions: 0, network: unordered(), clock: {} })
    const runs = await fc.sample(stepsOf(lock, "server", { depth: 30 }), { seed: 2, numRuns: 3 })
    expect(runs.map((steps) => steps.map(({ now }) => now).join())).toEqual(["0,3,3,3,6", "0,0,1,2,4", "0,0,0,0,7,7"])
  })

  slow("often lets a timer overtake the last of the messages that would cancel it", async () => {
    const network = unordered({ loss: "unbounded", duplication: "unbounded" })
    const lossy = twoPhaseCommit({ participants: 3, maxDecisionRequests: 2, network })
    let late = 0
    const isRare = fc.property(stepsOf(lossy, "coordinator"), (steps) => {
      const votes = steps.flatMap(({ event }) =>
        event._tag === "Message" && event.message._tag === "Yes" ? [event.from] : []
      )
      if (new Set(votes).size === 3 && !steps.at(-1)!.state.committed) late++
      return late <= 60
    })
    await runDetails(isRare, { seed: replay.seed, numRuns: 1_600, endOnFailure: true })
    // In all 1,600 runs, the mean is about 105, and the standard deviation 10.
    expect(late).toBeGreaterThan(60)
  })

  slow("shows a Paxos proposer two different votes for one ballot, the older one first", async () => {
    const duel = singleDecreePaxos({
      proposals: [{ value: "x", rounds: 2 }, { value: "y", rounds: 2 }],
      quorums: majority(names("a", 3)),
      network: unordered({ duplication: "unbounded" }),
    })
    const seen = { overruled: 0 }
    const isRare = fc.property(stepsOf(duel, "p1"), (steps) => {
      const messages = steps.flatMap(({ event }) => event._tag === "Message" ? [event.message] : [])
      for (const { message: accept } of steps.flatMap(({ sends }) => sends.slice(0, 1))) {
        if (accept._tag !== "Accept") continue
        const [first] = messages.flatMap((one) =>
          one._tag === "Promise" && one.ballot === accept.ballot && one.vote || []
        )
        if (first !== undefined && first.value !== accept.value) seen.overruled++
      }
      return seen.overruled <= 3
    })
    await runDetails(isRare, { seed: replay.seed, numRuns: 600, endOnFailure: true })
    expect(seen.overruled).toBeGreaterThan(3)
  })

  it("types the state by role, and gives each run its own copy", async () => {
    const runs = stepsOf(paxos, "p1", { depth: 1 })
    const [[{ state }]] = await fc.sample(runs, { numRuns: 1 })
    expectTypeOf(state).toHaveProperty("highest")
    Object.assign(state, { highest: 99 })
    expect((await fc.sample(runs, { numRuns: 1 }))[0][0].state).not.toEqual(state)
  })

  it("types the inputs by role, and still compiles code that treats them as unknown", async () => {
    const describeInput = ({ event }: RoleStep): string => event._tag === "Input" ? event.input : ""
    for (const step of (await fc.sample(stepsOf(commit, "p1", { depth: 1 }), { numRuns: 1 }))[0]) {
      const { event } = step
      describeInput(step)
      if (event._tag !== "Input") continue
      expectTypeOf<"Vote">().not.toExtend<typeof event.input>()
      expectTypeOf(event.args["other"]).toBeUnknown()
      if (event.input === "vote") expectTypeOf(event.args.yes).toEqualTypeOf<boolean>()
      else expectTypeOf(event.input).toBeString()
    }
    for (const { event } of (await fc.sample(stepsOf(commit, "coordinator", { depth: 1 }), { numRuns: 1 }))[0]) {
      if (event._tag === "Input") expectTypeOf(event.input).toEqualTypeOf<string>()
    }
  })

  it("rejects a model, an unknown role and an unknown option", () => {
    expect(() => stepsOf(commit.model() as never, "p1")).toThrow("takes a system, not its model")
    expect(() => stepsOf(commit, "p3")).toThrow("there is no process p3; expected one of: coordinator, p1, p2")
    expect(() => stepsOf(commit, "p1", { guided: true } as never)).toThrow("guided")
    expect(() => stepsOf(commit, "p1", { scheduler: "uniform" } as never)).toThrow("focused")
  })
})

describe("assertConforms on a system", () => {
  it("compares only the observed fields of a process", async () => {
    const observing = (observed: (version: number) => { version?: number }) =>
      assertConforms(optimisticLock({ updates: [1], maxAttempts: 1, network: unordered() }).model(), {
        system: () => ({ version: 0 }),
        actions: {
          deliver: (store, { envelope }) => store.version += Number(envelope.message._tag === "CompareAndSet"),
        },
        observe: ({ version }) => ({ state: { store: observed(version) } }),
        walks: 1,
      })
    await expect(observing((version) => ({ version }))).resolves.toMatchObject({ steps: 4 })
    await expect(observing(() => ({ version: 0 }))).rejects.toThrow("state.store.version is 0, expected 1")
    await expect(observing(() => ({ versoin: 0 } as never))).rejects.toThrow("state.store.versoin, which the model")
    await expect(observing(() => ({}))).rejects.toThrow("state.store.version is undefined, expected 0")
  })

  const { input, next, process } = machine({
    volatile: { count: Schema.Int, isOn: Schema.Boolean, last: Schema.optionalKey(Schema.Int) },
    messages: Schema.Never,
  })
  const counter = process({
    initial: { count: 0, isOn: true },
    inputs: {
      add: input((state) => state.count < 30 ? next({ ...state, count: state.count + 1, last: state.count }) : ignore),
      stop: input((state) => state.count < 30 ? ignore : next({ ...state, isOn: false })),
    },
  })
  const counting = (observed: (count: number) => object) =>
    assertConforms(system({ name: "counter", processes: [named("p", counter)], network: unordered() }).model(), {
      system: () => ({ count: 0 }),
      actions: { "p.add": (mine) => mine.count++, "p.stop": () => expect.unreachable(), deliver: () => {} },
      observe: ({ count }) => ({ state: { p: observed(count) } }),
      unreachable: { "p.stop": "it needs more than 20 steps", deliver: "there are no messages" },
      walks: 1,
    })

  it("notices a field that the system loses, or an optional one that it never sets", async () => {
    await expect(counting((count) => count < 2 ? { count } : { isOn: true })).rejects.toThrow("p.count is undefined")
    await expect(counting((count) => ({ count, isOn: true }))).rejects.toThrow("p.last is undefined, expected 0")
  })

  it("stops before an action that is unreachable in 20 steps, and listed as such", async () => {
    expect(await counting((count) => ({ count }))).toMatchObject({ steps: 30 })
  })

  slow("starts each default walk with the 20 steps that its seed gives at that depth", async () => {
    const walksOf = async (options: { depth?: number }) => {
      const walks: Array<Array<unknown>> = []
      await assertConforms(paxos.model(), {
        system: () => walks[walks.push([]) - 1],
        actions: { deliver: (walk, { envelope }) => walk.push(envelope), timeout: () => {} },
        observe: () => ({}),
        unreachable: { timeout: "each proposer has one round" },
        walks: 6,
        seed: 7,
        ...options,
      })
      return walks
    }
    expect((await walksOf({})).map((walk) => walk.slice(0, 20))).toEqual(await walksOf({ depth: 20 }))
  })

  it("walks deep enough by default for two ballots to end", async () => {
    const model = paxos.model()
    const actions = Object.fromEntries(Object.keys(model.actions).map((name) => [name, () => {}]))
    const unreachable = { timeout: "each proposer has one round" }
    const { steps } = await assertConforms(model, {
      system: () => 0,
      actions,
      observe: () => ({}),
      walks: 1,
      unreachable,
    })
    expect(steps).toBeGreaterThanOrEqual(30)
  })
})

it("react takes and returns the messages of its process", () => {
  const store = optimisticStore("version")
  const { state } = store.start
  const reaction = react(
    "store",
    store,
    state,
    { _tag: "Message", message: { _tag: "CompareAndSet", attempt: 3, read: state, value: 1 } },
    { now: 0, from: "c1" },
  )
  const [sent] = reaction._tag === "Next" ? reaction.commands : []
  expect(sent._tag === "Send" && sent.message._tag === "Written" && sent.message.attempt).toBe(3)
})

it("react takes one of several processes with different messages", () => {
  for (const process of [optimisticStore("version"), paxos.definition.processes[0].process]) {
    expect(react("p", process, process.start.state as any, { _tag: "Restart" }, { now: 0 })._tag).toBe("Next")
  }
})
