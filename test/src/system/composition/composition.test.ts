import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  composedProcess,
  composedSystem,
  fifo,
  ignore,
  machine,
  named,
  react,
  type Reaction,
  SharedMessage,
  subsystem,
  system,
  unordered,
} from "../../../../src/index.ts"
import type { AnyProcess, Command, MessageContext, Next } from "../../../../src/system/process/process.ts"
import {
  checked,
  namesOf,
  randomSystem,
  type SystemDescription,
  systemDescription,
  systemOf,
} from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { slow, slowGroup } from "../../../support/slow.ts"
import { capturedWarnings } from "../../../support/warnings.ts"

/** Larger systems take too long to check. */
const MAX_STATES = 500

type Behaviour = SystemDescription["behaviours"][number]

/** Maps the commands of a behaviour, and drops those that map to undefined. */
const mapCommands = (behaviour: Behaviour, change: (command: any) => object | undefined): Behaviour =>
  JSON.parse(
    JSON.stringify(behaviour, (key, value) =>
      key === "commands"
        ? value.flatMap((one: object) => change(one) ?? [])
        : value),
  )

/** Redirects or drops messages to oneself, which a role cannot send. */
const toOthers = (description: SystemDescription): SystemDescription => ({
  ...description,
  behaviours: description.behaviours.map((behaviour, self, { length }) =>
    mapCommands(behaviour, (command) => {
      if (command.kind !== "send") return command
      const to = command.to === "back" ? 0 : command.to % length
      if (to !== self) return command
      return length === 1 ? undefined : { ...command, to: (to + 1) % length }
    })
  ),
})

describe("a system that is the only subsystem of another", () => {
  slow("has the same states, steps and verdicts, up to renaming", async () => {
    await fc.assert(
      fc.property(systemDescription, (description) => {
        const { definition } = systemOf(description)
        const alone = checked(randomSystem(description), MAX_STATES)
        fc.pre(alone.distinct < MAX_STATES)
        const { clock, network } = definition
        const whole = composedSystem({
          name: "whole",
          subsystems: [subsystem("part", definition)],
          network,
          ...(clock !== undefined && { clock }),
        })
        expect(checked(randomSystem(description, whole, (name) => `part.${name}`))).toEqual(alone)
      }),
      { numRuns: models(10), ...replay },
    )
  })

  it("has the same states and steps if outer processes play all its processes", async () => {
    await fc.assert(
      fc.property(systemDescription, (described) => {
        const description = { ...described, recorded: null, ghosts: {} }
        const { definition } = systemOf(description)
        const { properties: _, ...alone } = checked(systemOf(description).model(), MAX_STATES)
        fc.pre(alone.distinct < MAX_STATES)
        const { clock, network } = definition
        const players = Object.fromEntries(namesOf(description).map((name) => [name, `${name}'s player`]))
        const part = subsystem("part", definition, players)
        const whole = composedSystem({
          name: "whole",
          subsystems: [part],
          processes: Object.entries(part.roles).map(([name, role]) =>
            named(`${name}'s player`, composedProcess({ role: role as AnyProcess }))
          ),
          network,
          ...(clock !== undefined && { clock }),
        })
        expect(checked(whole.model())).toEqual({ ...alone, properties: {} })
      }),
      { numRuns: models(20), ...replay },
    )
  })
})

/** Exactly two processes: roles that receive only from their own process would have ambiguous messages. */
const pairOf = ({ behaviours: [one, other = one] }: SystemDescription) => [one, other] as ReadonlyArray<Behaviour>

slowGroup("two independent subsystems", () => {
  /** Systems without anything that subsystems would share: network budgets, clock, detector or replies. */
  const independent = systemDescription.map((description): SystemDescription => ({
    ...toOthers({
      ...description,
      behaviours: pairOf(description).map((behaviour) =>
        mapCommands(behaviour, (command) => ["reply", "now"].includes(command.kind) ? undefined : command)
      ),
    }),
    network: { ...description.network, order: "fifo", loss: 0, duplication: 0, partitions: 0, links: 0 },
    clock: null,
    detector: null,
    recorded: null,
    ghosts: {},
  }))
  const sizeOf = (model: Parameters<typeof checked>[0]) => {
    const { depth, distinct } = checked(model, MAX_STATES)
    fc.pre(distinct < MAX_STATES)
    return { depth, distinct }
  }

  it("have the product of their state spaces, each with its own faults", async () => {
    await fc.assert(
      fc.property(independent, independent, (one, other) => {
        const [first, second] = [one, other].map((description) => sizeOf(systemOf(description).model()))
        fc.pre(first.distinct * second.distinct < 4 * MAX_STATES)
        const whole = composedSystem({
          name: "whole",
          subsystems: [subsystem("one", systemOf(one).definition), subsystem("other", systemOf(other).definition)],
          network: fifo(),
        })
        const { depth, distinct } = checked(whole.model())
        expect({ depth, distinct }).toEqual({
          depth: first.depth + second.depth - 1,
          distinct: first.distinct * second.distinct,
        })
      }),
      { numRuns: models(20), ...replay },
    )
  })

  it("have the product of their state spaces if one fault-free process plays a role in each", async () => {
    const spared = independent.map((description): SystemDescription => ({
      ...description,
      faults: { crashStop: 0, crashRecovery: 0, replacement: 0, pause: 0 },
    }))
    await fc.assert(
      fc.property(spared, spared, (one, other) => {
        const [first, second] = [one, other].map((description) => sizeOf(systemOf(description).model()))
        fc.pre(first.distinct * second.distinct < 4 * MAX_STATES)
        const [a, b] = [
          subsystem("a", systemOf(one).definition, { p: "both" }),
          subsystem("b", systemOf(other).definition, { p: "both" }),
        ]
        const whole = composedSystem({
          name: "whole",
          subsystems: [a, b],
          processes: [named("both", composedProcess({ a: a.roles.p, b: b.roles.p }))],
          network: fifo(),
        })
        expect(checked(whole.model()).distinct).toBe(first.distinct * second.distinct)
      }),
      { numRuns: models(20), ...replay },
    )
  })
})

describe("a process whose roles have wires between them", () => {
  type Role = "a" | "b"
  /**
   * A direct implementation of the wired process. The reply "done" of `a` triggers `b.go`, and a numeric reply of `b`
   * triggers `a.put`.
   */
  const byHand = (roles: { readonly [role in Role]: AnyProcess }): AnyProcess => {
    const step = (state: any, role: Role, reaction: Reaction<any>): Reaction<any> => {
      if (reaction._tag !== "Next") return reaction
      const other = role === "a" ? "b" : "a"
      const commands: Array<Command> = []
      let now = { ...state, [role]: reaction.state }
      for (const command of reaction.commands) {
        const isWired = command._tag === "SendReply" && (role === "a") === (command.value === "done")
        if (isWired) {
          const [input, args] = role === "a" ? ["go", {}] : ["put", { n: command.value, by: "a" }]
          const then = step(now, other, roles[other].inputs[input].on(now[other], args, { now: 0 }))
          if (then._tag !== "Next") continue
          now = then.state
          commands.push(...then.commands)
        } else commands.push("timer" in command ? { ...command, timer: `${role} ${command.timer}` } : command)
      }
      return { _tag: "Next", state: now, commands }
    }
    const { a, b } = roles
    const both = (of: (role: Role, process: AnyProcess) => ReadonlyArray<readonly [string, any]>) =>
      Object.fromEntries([...of("a", a), ...of("b", b)])
    const onMessage = (state: any, message: any, context: MessageContext) => {
      const role = context.from.startsWith("a") ? "a" : "b"
      return step(state, role, roles[role].receive[message._tag](state[role], message, context))
    }
    const starts = (["a", "b"] as const).map((role) => step({}, role, { ...roles[role].start }) as Next<any>)
    return {
      ...a,
      durable: {},
      unforced: {},
      volatile: { a: Schema.Any, b: Schema.Any },
      peers: undefined,
      observed: [],
      start: {
        _tag: "Next",
        state: { a: a.start.state, b: b.start.state },
        commands: starts.flatMap(({ commands }) => commands),
      },
      receive: Object.fromEntries(Object.keys(a.receive).map((tag) => [tag, onMessage])),
      timers: both((role, { timers }) =>
        Object.entries(timers).map(([timer, on]) => [
          `${role} ${timer}`,
          (state: any, context: any) => step(state, role, (on as any)(state[role], context)),
        ])
      ),
      inputs: both((role, { inputs }) =>
        Object.entries(inputs).filter(([input]) => (role === "a") !== (input === "put")).map(([input, given]) => [
          `${role} ${input}`,
          {
            ...given,
            on: (state: any, args: any, context: any) => step(state, role, given.on(state[role], args, context)),
          },
        ])
      ),
      closed: undefined,
      awaits: {},
    }
  }

  it("behaves like a direct implementation", async () => {
    // The process without composition discards the replies that it passes on.
    capturedWarnings()
    const chatty = systemDescription.map((description): SystemDescription => ({
      ...toOthers({
        ...description,
        behaviours: pairOf(description).map((behaviour) => ({
          ...behaviour,
          onClosed: undefined,
          // Replies on start cannot be wired.
          starts: { ...behaviour.starts, commands: behaviour.starts.commands.filter(({ kind }) => kind === "set") },
        })),
      }),
      network: { ...description.network, order: "fifo", loss: 0, duplication: 0, partitions: 0, links: 0 },
      faults: { crashStop: 0, crashRecovery: 0, replacement: 0, pause: 0 },
      clock: null,
      detector: null,
      recorded: null,
      ghosts: {},
    }))
    let wired = 0
    await fc.assert(
      fc.property(chatty, chatty, (one, other) => {
        const a = subsystem("a", systemOf(one).definition, { p: "both" })
        const b = subsystem("b", systemOf(other).definition, { p: "both" })
        const whole = (both: AnyProcess) =>
          composedSystem({ name: "whole", subsystems: [a, b], processes: [named("both", both)], network: fifo() })
            .model()
        const roles = { a: a.roles.p, b: b.roles.p }
        const hand = checked(whole(byHand(roles)), MAX_STATES)
        fc.pre(hand.distinct < MAX_STATES)
        const wires = {
          "b.go": { a: (reply: unknown) => reply === "done" ? {} : undefined },
          "a.put": { b: (reply: unknown) => reply === "done" ? undefined : { n: reply, by: "a" } },
        }
        expect(checked(whole(composedProcess(roles, wires)))).toEqual(hand)
        if (hand.distinct !== checked(whole(composedProcess(roles)), MAX_STATES).distinct) wired++
      }),
      reaching(20, { wired: 1 }, () => ({ wired })),
    )
  })
})

describe("a process that plays several roles", () => {
  const Message = Schema.TaggedUnion({ Order: { price: Schema.Int }, Paid: {} })
  const taking = machine({
    volatile: { taken: Schema.Int },
    messages: Message,
    timers: ["bank"],
    replies: Schema.Struct({ price: Schema.Int }),
  })
  const taker = taking.process({
    initial: { taken: 0 },
    start: (state) => taking.next(state, taking.setTimer("bank", 3)),
    receive: { Order: ({ taken }, { price }) => taking.next({ taken: taken + 1 }, taking.reply({ price })) },
    timers: { bank: (_, { isDue }) => isDue?.("bank") ? taking.next({ taken: -1 }) : ignore },
  })
  const paying = machine({
    durable: { charged: Schema.Int },
    messages: Message,
    replies: Schema.Literals(["paid", "again"]),
    peers: ["bank"],
  })
  const payer = paying.process({
    initial: { charged: 0 },
    inputs: {
      charge: paying.input({ price: [1, 2] }, ({ charged }, { price }) =>
        charged > 2
          ? ignore
          : paying.next({ charged: charged + price }, paying.reply("paid"), paying.send("bank", { _tag: "Paid" }))),
      audit: paying.input((state) => paying.next(state, paying.reply("again"))),
    },
    receive: { Paid: (state) => paying.next(state, paying.reply("paid")) },
    observed: ["charged"],
    exhausted: ({ charged }) => charged > 2,
  })
  const clerk = composedProcess(
    { taker, payer },
    { "payer.charge": { taker: ({ price }) => price > 0 ? { price } : undefined } },
    { mayIgnore: ["payer.charge"] },
  )
  const deliver = (message: typeof Message.Type, from = "ann", state = clerk.start.state) =>
    react("clerk", clerk, state, { _tag: "Message", message }, { now: 0, from })

  it("runs the inputs that a reply triggers in the same step", () => {
    expect(deliver({ _tag: "Order", price: 2 })).toEqual({
      _tag: "Next",
      state: { "taker.taken": 1, "payer.charged": 2 },
      commands: [
        { _tag: "SendReply", value: "paid" },
        { _tag: "Send", to: "bank", message: { _tag: "Paid" } },
      ],
    })
  })

  it("drops a reply whose wired input is ignored, and passes an unwired reply to the environment", () => {
    const spent = { "taker.taken": 0, "payer.charged": 3 }
    expect(deliver({ _tag: "Order", price: 2 }, "ann", spent)).toEqual({
      _tag: "Next",
      state: { "taker.taken": 1, "payer.charged": 3 },
      commands: [],
    })
    expect(deliver({ _tag: "Order", price: 0 })).toMatchObject({
      commands: [{ _tag: "SendReply", value: { price: 0 } }],
    })
  })

  it("prefixes fields, timers and inputs with the role name, and exposes only unwired inputs", () => {
    expect(clerk.start).toEqual({
      _tag: "Next",
      state: { "taker.taken": 0, "payer.charged": 0 },
      commands: [{ _tag: "SetTimer", timer: "taker.bank", after: 3 }],
    })
    expect(Object.keys(clerk.timers)).toEqual(["taker.bank"])
    expect(Object.keys(clerk.inputs)).toEqual(["payer.audit"])
    expect(clerk.observed).toEqual(["payer.charged"])
    expect([clerk.durable, clerk.volatile].map((fields) => Object.keys(fields))).toEqual([
      ["payer.charged"],
      ["taker.taken"],
    ])
    expect(clerk.exhausted?.({ "taker.taken": 0, "payer.charged": 3 })).toBe(true)
    const due = (timer: string) => timer === "taker.bank"
    expect(react("clerk", clerk, clerk.start.state, { _tag: "Timer", timer: "taker.bank" }, { now: 0, isDue: due }))
      .toMatchObject({ state: { "taker.taken": -1 } })
  })

  it("routes a message to the role that has the sender as a peer", () => {
    expect(deliver({ _tag: "Paid" }, "bank")).toMatchObject({ commands: [{ _tag: "SendReply", value: "paid" }] })
    expect(() => deliver({ _tag: "Paid" }, "ann")).toThrow(
      "the process ann sends Paid to a process in which only the role payer handles it, and only from other peers",
    )
    expect(() => composedProcess({ one: taker, other: taker })).toThrow(SharedMessage)
    expect(() => composedProcess({ one: taker, other: taker })).toThrow(
      "the roles one and other of a process both handle Order from the same sender",
    )
  })

  it("rejects wires with unknown ends, wrong arguments, cycles or replies on start", () => {
    const wired = (wires: object) => () => composedProcess({ taker, payer }, wires as {})
    expect(wired({ "payr.charge": {} })).toThrow(
      "a wire leads to payr.charge, but there is no role payr; expected one of: taker, payer",
    )
    expect(wired({ "payer.chrage": {} })).toThrow("there is no input chrage of payer; expected one of: charge, audit")
    expect(wired({ "payer.audit": { clerk: () => ({}) } })).toThrow("there is no source role clerk")
    expect(() => composedProcess({ "a.b": taker })).toThrow("the role a.b contains a dot")
    const misspelt = composedProcess({ taker, payer }, { "payer.charge": { taker: ({ price }) => ({ pric: price }) } })
    const order = { _tag: "Message", message: { _tag: "Order", price: 2 } } as const
    expect(() => react("clerk", misspelt, misspelt.start.state, order, { now: 0, from: "ann" })).toThrow(
      "and its wire calls payer.charge with pric, but that input takes price",
    )
    const circle = composedProcess({ payer }, { "payer.audit": { payer: () => ({}) } })
    expect(() =>
      react(
        "clerk",
        circle,
        { "payer.charged": 0 },
        { _tag: "Message", message: { _tag: "Paid" } },
        { now: 0, from: "bank" },
      )
    )
      .toThrow("is in a cycle of wires: its replies trigger its own inputs forever")
    const eager = taking.process({
      initial: { taken: 0 },
      start: (state) => taking.next(state, taking.reply({ price: 1 })),
      timers: { bank: () => ignore },
    })
    expect(() => composedProcess({ eager, payer }, { "payer.charge": { eager: () => ({ price: 1 }) } })).toThrow(
      "the role eager replies on start, and a wire leads from that reply to payer; let payer act in its own start handler instead",
    )
  })
})

describe("a subsystem", () => {
  const { next, process, send, setTimer } = machine({
    volatile: { pinged: Schema.Int },
    messages: Schema.TaggedStruct("Ping", {}),
    timers: ["b", "a"],
  })
  const pinging = (to: string) =>
    process({
      initial: { pinged: 0 },
      start: (state) => next(state, send(to, { _tag: "Ping" }), setTimer(to === "a" ? "a" : "b")),
      receive: { Ping: () => next({ pinged: 1 }) },
      timers: { a: (state) => next(state), b: (state) => next(state) },
    })
  const processes = [named("a", pinging("b")), named("b", pinging("a"))] as const
  const given = { name: "pings", processes, network: unordered() }
  const { definition } = system(given)
  const whole = (other: object, subsystems = [subsystem("x", definition)]) => () =>
    composedSystem({ name: "whole", subsystems, network: unordered(), ...other })

  it("translates inner process names, and rejects messages from outside", () => {
    const { processes: [a] } = subsystem("x", definition)
    expect(a?.name).toBe("x.a")
    expect(a?.process.start.commands[0]).toEqual({ _tag: "Send", to: "x.b", message: { _tag: "Ping" } })
    expect(whole({ processes: [named("c", pinging("x.a"))] })).toThrow(
      "to x.a, which does not accept it: its declared peers are: x.a, x.b",
    )
  })

  it("rejects a player for an unknown process, and one player for two processes", () => {
    expect(() => subsystem("x", definition, { c: "clerk" })).toThrow("the players of x: unknown process c")
    expect(() => subsystem("x", definition, { a: "clerk", b: "clerk" })).toThrow("clerk plays two processes of x")
  })

  it("cannot be embedded in a system with weaker guarantees than it assumes", () => {
    const made = (other: object) => [subsystem("x", system({ ...given, ...other }).definition)] as any
    expect(whole({ network: unordered({ loss: 1 }) })).toThrow(
      "the subsystem x assumes a network with loss: 0, but the composed system's has 1; use the same in both",
    )
    expect(whole({}, made({ network: fifo() }))).toThrow(
      "assumes a network that is fifo, but the composed system's is unordered",
    )
    expect(whole({ network: fifo() })).not.toThrow()
    expect(whole({}, made({ clock: { late: 1 } }))).toThrow(
      "the subsystem x assumes a clock that the composed system does not have",
    )
    expect(whole({ detector: "unreliable" }, made({ detector: "perfect" }))).toThrow(
      "the subsystem x has a detector that is perfect, but the composed system has one that is unreliable",
    )
    expect(
      whole({}, [
        ...made({ detector: "perfect" }),
        subsystem("y", system({ ...given, detector: "failStop" }).definition),
      ]),
    )
      .toThrow("the subsystem y has a detector that is failStop, but x has one that is perfect")
    const recording = { invocation: () => undefined, response: () => undefined }
    expect(whole({}, [...made({ recording }), subsystem("y", system({ ...given, recording }).definition)]))
      .toThrow(
        "the subsystems x and y both have a recording, but a system has only one history; give the composed system its own recording",
      )
  })

  slow("is limited by its own fault budgets and by those of the composed system", () => {
    const crashing = system({ ...given, faults: { crashStop: 1 } }).definition
    const subsystems = [subsystem("x", crashing), subsystem("y", crashing)]
    const holdingProperties = (faults: object) => {
      const { always, model } = composedSystem({ name: "whole", subsystems, network: unordered(), faults })
      const stopped = (s: any) => ["x.a", "x.b", "y.a", "y.b"].filter((name) => s.status[name] === "stopped")
      const { properties } = checked(model({
        two: always((s) => stopped(s).length < 2),
        three: always((s) => stopped(s).length < 3),
        apart: always((s) => stopped(s).length < 2 || stopped(s)[0][0] !== stopped(s)[1][0]),
      }))
      return Object.entries(properties).filter(([, { verdict }]) => verdict === "holds").map(([name]) => name)
    }
    expect(holdingProperties({})).toEqual(["three", "apart"])
    expect(holdingProperties({ crashStop: 1 })).toEqual(["two", "three", "apart"])
  })
})
