/**
 * Models whose liveness property is false, but would hold on a reduced graph that broke one condition of its soundness.
 */
import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { searchOf } from "../../../../../model-check/check/phase-search.ts"
import { plan } from "../../../../../model-check/check/plan.ts"
import { progressMessaging } from "../../../../../model-check/engine/explore/progress-search.ts"
import {
  type AnyModel,
  eventuallySynchronous,
  fair,
  fifo,
  ignore,
  isQuiet,
  longTimeouts,
  machine,
  named,
  names,
  set,
  symmetric,
  system,
  timersWhen,
  unordered,
  variables,
  variant,
  view,
} from "../../../../../src/index.ts"
import type { ProgressMessaging } from "../../../../../src/model/reduction/messaging.ts"
import { lower } from "../../../../support/thresholds.ts"
import { finished } from "../live-models.ts"

/** The verdicts of the unreduced search, and of the progress phase alone. */
const verdicts = (model: AnyModel) => {
  const options = { reduceAll: true, maxStates: 300 }
  const { full, progress } = plan(model, options)
  return [full, progress!].map((phase) => finished(searchOf(phase, options)).verdict)
}

const { due, input, next, process, send, setTimer } = machine({
  durable: { n: Schema.Int },
  messages: Schema.TaggedUnion({ Dead: {}, Live: {}, Back: {} }),
  timers: ["done", "q"],
})
const [dead, live, back] = (["Dead", "Live", "Back"] as const).map((_tag) => send("q", { _tag }))
const move = (from: number, to: number) => ({ n }: { n: number }) => n === from ? next({ n: to }) : ignore
const starting = (...commands: Array<any>) => ({ start: (s: any) => next(s, commands) })

/** Two processes. They ignore every event for which they are given no handler. */
const pair = (p: any, q: any, environment: object = {}): any =>
  system({
    name: "pair",
    processes: Object.entries({ p, q }).map(([name, own]) =>
      named(
        name,
        process({
          initial: { n: 0 },
          ...own,
          receive: { Dead: () => ignore, Live: () => ignore, Back: () => ignore, ...own.receive },
          timers: {
            done: () => ignore,
            q: () => ignore,
            ...own.timers,
          },
        }),
      )
    ),
    network: unordered(),
    ...environment,
  })
const reaches = ({ eventually, model }: any, name: string, n = 1): AnyModel =>
  model({ goal: eventually((s: any) => s.state[name].n === n) })

/** The goal needs the timer `done`, and an input may send dead messages forever. */
const littering = (environment = {}): AnyModel => {
  const inputs = { litter: input((s) => next(s, dead)) }
  return reaches(pair({ ...starting(setTimer("done", 1)), timers: { done: move(0, 1) }, inputs }, {}, environment), "p")
}

/** `q` reaches 1 by `Live` or by its own input, unless something takes it to 2 first. */
const racing = (sent: Array<any>, q: any, network: unknown) =>
  pair(
    starting(...sent),
    { inputs: { go: due(input(move(0, 1))) }, ...q, receive: { Live: move(0, 1), ...q.receive } },
    {
      network,
    },
  )

const SYSTEMS: { [title: string]: () => AnyModel } = {
  "dead messages starve a long timer": () => longTimeouts(littering()),
  "dead messages starve a timer under eventual synchrony": () => eventuallySynchronous(littering()),
  "faults keep one dead message from arriving": () => {
    const inputs = { go: due(input(({ n }) => n === 0 ? next({ n: 1 }, dead, setTimer("done")) : ignore)) }
    const faults = { crashRecovery: { total: "unbounded", of: ["q"] } }
    const sending = pair(
      { inputs, timers: { done: move(1, 2) } },
      {},
      { faults, network: unordered({ partitions: "unbounded" }) },
    )
    return timersWhen(reaches(sending, "p", 2), "quiet", isQuiet)
  },
  "a channel delivers only its dead messages": () => {
    const environment = { network: fifo(), faults: { crashRecovery: { total: "unbounded", of: ["p"] } } }
    return reaches(pair(starting(dead, dead, live), { receive: { Live: move(0, 1) } }, environment), "q")
  },
  "duplicates that trigger each other and a dead message need not arrive": () => {
    const p = { ...starting(live), receive: { Back: (s: any) => next(s, live, dead) } }
    const answer = ["Back", "Dead"].map((_tag: any) => send("p", { _tag }))
    const q = {
      inputs: { go: due(input(move(0, 1))) },
      receive: { Live: (s: any) => s.n === 0 ? next(s, answer) : next({ n: 2 }) },
    }
    return reaches(pair(p, q, { network: unordered({ duplication: "unbounded" }) }), "q", 2)
  },
  "a message comes alive after it was removed": () => {
    const p = { inputs: { go: input(({ n }) => n < 2 ? next({ n: n + 1 }, [live, back][n]) : ignore) } }
    const q = { receive: { Back: move(0, 1), Live: move(1, 3) } }
    const { eventuallyAlways, model } = pair(p, q)
    return model({ goal: eventuallyAlways((s: any) => s.state.q.n !== 3) })
  },
  "a timer that changes nothing postpones another": () => {
    const set = [setTimer("done"), setTimer("q")]
    return reaches(pair({ ...starting(...set), timers: { done: move(0, 1), q: (s: any) => next(s, set) } }, {}), "p")
  },
  "a goal reads a message that is lost early": () => {
    const { leadsTo, model } = racing([live], {}, unordered({ loss: 1 }))
    return model({ goal: leadsTo((s: any) => s.state.q.n === 0 && !s.network.some({ to: "q" }), () => false) })
  },
  "an early loss lets a long timer fire": () => {
    const q = { ...starting(setTimer("done")), timers: { done: move(0, 2) } }
    return longTimeouts(reaches(racing([live], q, unordered({ loss: 1 })), "q"))
  },
  "two early losses enable a guarded input": () => {
    const q = { inputs: { go: due(input(move(0, 1))), quit: input(move(0, 2)) }, receive: { Back: move(0, 1) } }
    const model = reaches(racing([live, back], q, unordered({ loss: 2 })), "q")
    const quit = model.actions["q.quit"]
    const run = (s: any, args: any) => isQuiet(s) && quit.run(s, args)
    return variant(model, "guarded", () => ({ actions: { "q.quit": { ...quit, run } } }))
  },
  "an early loss lets a message overtake": () =>
    reaches(racing([live, back], { receive: { Back: move(0, 2) } }, fifo({ loss: 1 })), "q"),
  "a process keeps running after a loss": () => {
    const p = { ...starting(live), inputs: { toggle: due(input(({ n }) => next({ n: 1 - n }))) } }
    return reaches(pair(p, { receive: { Live: move(0, 1) } }, { network: unordered({ loss: 1 }) }), "q")
  },
  "two messages are lost": () => {
    const q = { receive: { Live: move(0, 1), Back: move(0, 1) } }
    return reaches(pair(starting(live, back), q, { network: unordered({ loss: 2 }) }), "q")
  },
  "a message is lost although duplication is unbounded": () => {
    const network = unordered({ loss: 1, duplication: "unbounded" })
    return reaches(pair(starting(live), { receive: { Live: move(0, 1) } }, { network }), "q")
  },
}

const c = symmetric(names("c", 2))
const other = (name: string) => name === "c1" ? "c2" : "c1"
const token = variables({ holder: [...c, "nobody"], done: Schema.Boolean })
/** Either name starts with the token. */
const passing = (actions: object, more: object = {}): AnyModel =>
  token.model({
    name: "passing",
    initial: c.map((holder) => ({ holder, done: false })),
    // The parameter declares the names symmetric.
    actions: { ...actions, never: token.action({ c }, () => false) },
    properties: { goal: token.eventually((s) => s.done) },
    ...more,
  })
const finishes = (name: string) => token.action((s) => s.holder === name && { done: true })

const PLAIN: { [title: string]: () => AnyModel } = {
  "one name starves, while another is served in the same orbit": () =>
    passing(
      {
        take: fair(token.action({ c }, (s, { c }) => s.holder === "nobody" && { holder: c }), "weak"),
        release: fair(token.action(() => ({ holder: "nobody" })), "weak"),
      },
      { properties: { goal: token.infinitelyOften({ c }, (s, { c }) => s.holder === c) } },
    ),
  "a goal alternates between the names": () =>
    passing(
      { pass: fair(token.action({ c }, (s, { c }) => s.holder === c && { holder: other(c) }), "weak") },
      { properties: { goal: token.leadsToAlways({ c }, (s, { c }) => s.holder === c, (s, { c }) => s.holder === c) } },
    ),
  "the names fulfil their obligations in turns": () =>
    passing({
      act: fair(token.action({ c }, (s, { c }) => s.holder === c ? { holder: other(c) } : { done: true }), "weak"),
    }),
  "the names disable their obligations in turns": () =>
    passing({
      pass: token.action({ c }, (s, { c }) => s.holder === c && { holder: other(c) }),
      finish: fair(token.action({ c }, (s, { c }) => s.holder === c && { done: true }), "weak"),
    }),
  "only one name's action is fair": () =>
    passing({ "c1 ends": fair(finishes("c1"), "weak"), "c2 ends": finishes("c2") }),
  "only one name has a fair group": () =>
    passing(
      { "c1 ends": finishes("c1"), "c2 ends": finishes("c2") },
      { fairness: { "c1 works": { actions: ["c1 ends"], strength: "weak" } } },
    ),
  "a recurring goal is met only at first": () =>
    passing(
      { end: token.action(() => ({ done: true })) },
      { properties: { goal: token.infinitelyOften((s) => !s.done) } },
    ),
}

it.each(Object.entries({ ...SYSTEMS, ...PLAIN }))("finds the lasso if %s", (_, model) => {
  expect(verdicts(model())).toEqual(["violated", "violated"])
})

it.each(Object.entries({
  "before its goal": token.eventually((s) => s.holder === "nobody"),
  "after a recurring goal": token.infinitelyOften((s) => s.done),
}))("proves nothing if the constraint cuts a behaviour off %s", (_, goal) => {
  const end = fair(token.action((s) => !s.done && { done: true }), "weak")
  const model = passing({ end }, { properties: { goal }, constraint: (s: any) => !s.done })
  expect(verdicts(model)).toEqual(["incomplete", "incomplete"])
})

it("proves nothing on a part of the graph", () => {
  lower({ SUSPECTS_BUDGET: 1 })
  expect(verdicts(SYSTEMS["a message comes alive after it was removed"]())).toEqual(["violated", "violated"])
  lower({})
})

it("keeps the dead messages if a goal reads which have been delivered", () => {
  const { eventuallyAlways, model } = pair(
    { inputs: { litter: input(({ n }) => next({ n: 1 - n }, live)) } },
    { receive: { Live: (s: any) => next(s, send("p", { _tag: "Dead" })) } },
    { network: unordered({ duplication: "unbounded" }) },
  )
  const reading = model({ goal: eventuallyAlways((s: any) => s["yet to arrive"].size === 0) })
  expect(verdicts(reading)).toEqual(["violated", "incomplete"])
})

/**
 * Three names rotate through three seats, and back. Both orbits are stored with the same seating, so each step records a
 * rotation, and the cycle as a whole permutes nothing. No name can finish in both states.
 */
const rotating = (seat: "left" | "middle"): AnyModel => {
  const three = symmetric(names("c", 3))
  const { action, eventually, model } = variables({
    left: three,
    middle: three,
    right: three,
    isTurned: Schema.Boolean,
    done: Schema.Boolean,
  })
  const seatings = three.flatMap((left) =>
    three.flatMap((middle) => three.map((right) => ({ left, middle, right })))
      .filter((seating) => new Set(Object.values(seating)).size === 3)
  )
  return model({
    name: "rotating",
    initial: seatings.flatMap((seating) => [false, true].map((isTurned) => ({ ...seating, isTurned, done: false }))),
    actions: {
      turn: action((s) =>
        s.isTurned
          ? { left: s.right, middle: s.left, right: s.middle, isTurned: false }
          : { left: s.middle, middle: s.right, right: s.left, isTurned: true }
      ),
      finish: fair(action({ c: three }, (s, { c }) => s[s.isTurned ? seat : "left"] === c && { done: true }), "weak"),
    },
    properties: { goal: eventually((s) => s.done) },
  })
}

it.each(["left", "middle"] as const)("follows a rotation of three names to the %s seat", (seat) => {
  expect(verdicts(rotating(seat))).toEqual(["violated", "violated"])
})

it("lets a view fulfil an obligation that only a permuted state enables", () => {
  const { action, each, eventually, model } = variables({
    tickets: set(Schema.Struct({ owner: Schema.Literals(c), ballot: Schema.Int })),
    isLate: Schema.Boolean,
    done: Schema.Boolean,
  })
  const start = (owner: "c1" | "c2", isLate: boolean) => ({
    tickets: [1, 2].map((ballot) => ({ owner, ballot })),
    isLate,
    done: false,
  })
  // The newer ticket wins if it is used early. Otherwise the older one is used, and replaced.
  const use = action({ ticket: each("tickets") }, (s, { ticket }) => {
    const isOlder = s.tickets.has({ ...ticket, ballot: ticket.ballot + 1 })
    if (!s.isLate) return !isOlder && { done: true }
    return isOlder && { tickets: { remove: [ticket], add: [{ ...ticket, ballot: ticket.ballot + 2 }] }, isLate: false }
  })
  const tickets = model({
    name: "tickets",
    // The two orbits are stored with different owners.
    initial: [start("c1", false), start("c2", true), start("c1", true), start("c2", false)],
    actions: { use: fair(use, "strong"), wait: action(() => ({ isLate: true })), never: action({ c }, () => false) },
    properties: { goal: eventually((s) => s.done) },
  })
  expect(verdicts(view(tickets, { difference: ["ballot"] }))).toEqual(["violated", "violated"])
})

it("proves nothing if time stands still while a message is too young", () => {
  const spin = setTimer("done", 0)
  const standing = pair(
    {
      ...starting(send("p", { _tag: "Live" }), spin),
      receive: { Live: move(0, 1) },
      timers: { done: (s: any) => next(s, spin) },
    },
    {},
    {
      network: unordered({ delay: { min: 1, max: 1 } }),
      clock: {},
      // With endless faults, the delivery of a young message is a pending obligation.
      faults: { crashRecovery: { total: "unbounded", of: ["q"] } },
    },
  )
  expect(verdicts(reaches(standing, "p"))).toEqual(["incomplete", "incomplete"])
})

it("ends a refuted round at the state limit", () => {
  const counting = { ...starting(live), inputs: { count: input(({ n }) => next({ n: n + 1 })) } }
  const late = { inputs: { go: due(input(move(0, 1))) }, receive: { Live: move(1, 2) } }
  const options = { reduceAll: true, maxStates: 100 }
  const search = searchOf(plan(reaches(pair(counting, late), "q", 3), options).progress!, options)
  let most = 0
  while (!search.run(0)) most = Math.max(most, search.progress().distinct)
  expect(most).toBeLessThan(200)
})

describe("the definition of a system", () => {
  const changed = (model: AnyModel, name: string, change: (action: any) => any) =>
    variant(model, model.name, () => ({ actions: { [name]: change(model.actions[name]) } }))
  const crashing = littering({ faults: { crashRecovery: 1 } })

  it.each(Object.entries({
    "both loss and duplication are unbounded": () =>
      littering({ network: unordered({ loss: "unbounded", duplication: "unbounded" }) }),
    "a variant changes the fairness of deliver": () => changed(crashing, "deliver", (one) => fair(one, "weak", [])),
    "the model has fair groups": () => ({ ...crashing, fairness: { all: { actions: ["timeout"], strength: "weak" } } }),
  }))("keeps the dead messages if %s", (reason, model) => {
    expect(progressMessaging(model() as AnyModel)).toBe(reason)
  })

  it.each(Object.entries({
    timeout: { faults: { crashRecovery: 1 }, detector: { kind: "failStop", of: ["q"] } },
    tick: { clock: {}, network: unordered({ delay: { min: 0, max: 1 } }) },
  }))("makes %s fragile if it waits for messages", (action, environment) => {
    const isFragile = (model: AnyModel) => (progressMessaging(model) as ProgressMessaging<AnyModel>).isFragile(action)
    expect([crashing, littering(environment)].map(isFragile)).toEqual([false, true])
  })

  it("postpones no loss under eventual synchrony", () => {
    const lossy = littering({ network: unordered({ loss: 1 }) })
    expect([lossy, eventuallySynchronous(lossy)].map((model) => progressMessaging(model)))
      .toMatchObject([{ postponed: 1 }, { postponed: 0 }])
  })
})
