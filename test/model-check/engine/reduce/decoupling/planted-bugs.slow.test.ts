/**
 * Small systems with one planted bug each, which needs just the behaviour that a reduction of `reduceAll` might lose.
 */
import { Effect, Schema } from "effect"
import { beforeAll, expect, it } from "vitest"
import { check } from "../../../../../model-check/check/check.ts"
import {
  type AnyModel,
  ghost,
  ignore,
  longTimeouts,
  machine,
  named,
  type Observation,
  system,
  timersWhen,
  unordered,
  variant,
} from "../../../../../src/index.ts"
import { lower } from "../../../../support/thresholds.ts"

beforeAll(() => lower({ HEAD_START_BUDGET: 0, ORDINARY_TURN_BUDGET: 0 }))

const { input, next, process, reply, send, setTimer } = machine({
  durable: { n: Schema.Int },
  unforced: { logged: Schema.Boolean },
  volatile: { seen: Schema.Boolean },
  messages: Schema.TaggedUnion({ Request: {}, Ack: {} }),
  timers: ["retry"],
  replies: Schema.String,
})
type Definition = Partial<Parameters<typeof process>[0]>

const [REQUEST, ACK] = [{ _tag: "Request" }, { _tag: "Ack" }] as const
const idle = { initial: { n: 0, logged: false, seen: false }, timers: { retry: () => ignore } }
const crashes = (crashRecovery: unknown) => ({ faults: { crashRecovery } })

/** A model of these processes, whose invariant is that no state is bad. */
const never = (roles: Record<string, Definition>, environment: object, isBad: (s: any) => boolean): AnyModel => {
  const processes = Object.entries(roles).map(([name, role]) => named(name, process({ ...idle, ...role })))
  const { always, model }: any = system({ name: "planted", processes, network: unordered(), ...environment })
  return model({ never: always((s: any) => !isBad(s)) })
}

/** Sends one request, and counts the acknowledgements. It notes a timeout in `seen`. */
const client: Definition = {
  start: (s) => next(s, send("server", REQUEST), setTimer("retry")),
  receive: { Ack: (s) => next({ ...s, n: s.n + 1 }) },
  timers: { retry: (s) => next({ ...s, seen: true }) },
}
const retrying: Definition = { ...client, timers: { retry: (s) => next(s, send("server", REQUEST)) } }

const serving = (Request: NonNullable<NonNullable<Definition["receive"]>["Request"]>): Definition => ({
  receive: { Request },
})
const applying = serving((s) => next({ ...s, n: s.n + 1 }, send("client", ACK)))
const replying = serving((s) => next({ ...s, n: 1 }, reply("done")))
const deduplicating = serving((s) => next(s.seen ? s : { ...s, n: s.n + 1, seen: true }, send("client", ACK)))
const restarting: Definition = { restart: (s) => next({ ...s, n: s.n + 1 }) }

const isAppliedTwice = (s: any) => s.state.server.n === 2
const hasTimedOutInVain = (s: any) => s.state.client.seen && s.state.server.n === 0

const BUGS: { readonly [name: string]: () => AnyModel } = {
  // The status is both in its process and in the centre, where its two keys must not cancel in a fingerprint.
  "the restart of a symmetric process whose status is public": () =>
    never(
      { r1: {}, r2: {} },
      { ...crashes({ total: 2, maxConcurrent: 1 }), symmetric: [["r1", "r2"]] },
      (s) => s.left.crashRecovery === 0,
    ),
  "a retry after a crash has erased the record of the request": () =>
    never({ client: retrying, server: deduplicating }, crashes(1), isAppliedTwice),
  "a duplicate after such a crash": () =>
    never({ client, server: deduplicating }, { ...crashes(1), network: unordered({ duplication: 1 }) }, isAppliedTwice),
  "a retry that reaches a replaced server": () =>
    never(
      { client: retrying, server: serving((s) => s.n > 0 ? ignore : next({ ...s, n: 1 }, send("client", ACK))) },
      { faults: { replacement: { total: 1, of: ["server"] } } },
      (s) => s.state.client.n === 2,
    ),
  "a request that waits while its receiver is down": () =>
    never(
      { client, server: { ...restarting, ...serving((s) => s.n === 1 ? next({ ...s, n: 2 }) : ignore) } },
      crashes(1),
      isAppliedTwice,
    ),
  "an acknowledgement before the fsync": () =>
    never(
      { client, server: serving((s) => next({ ...s, logged: true }, send("client", ACK))) },
      crashes(1),
      (s) => s.state.client.n === 1 && !s.state.server.logged,
    ),
  "a crash between a write and its reply": () =>
    never({ client, server: replying }, crashes(1), (s) => s.state.server.n === 1 && s.replies.size === 0),
  "a crash between a write and a recorded message": () => {
    const invocation = (seen: Observation) =>
      seen._tag === "Sent" && seen.from === "server" ? { client: "server", operation: "ack" } : undefined
    return never(
      { client, server: applying },
      { ...crashes(1), recording: { invocation, response: () => undefined } },
      (s) => s.state.server.n === 1 && !("server" in s.history),
    )
  },
  "a crash within a step, where a variant forbids all others": () => {
    const model = never({ client, server: applying }, crashes(1), (s) => s.status.server === "down")
    return variant(model, "torn", () => ({ actions: { crash: { ...model.actions["crash"], run: () => false } } }))
  },
  "a retry that only a ghost notices": () => {
    const calls = ghost({ of: ["server"], schema: Schema.Int, initial: 0, next: (count) => count + 1 })
    return never(
      { client: retrying, server: serving((s) => next(s)) },
      { ghosts: { calls } },
      (s) => s.calls.server > 1,
    )
  },
  "one crash before a message, and one after it": () =>
    never(
      {
        client: { restart: (s) => next(s, send("server", REQUEST)) },
        server: { ...serving((s) => next({ ...s, n: 1 })), restart: (s) => next({ ...s, n: 2 * s.n }) },
      },
      crashes({ total: 2, each: 1 }),
      isAppliedTwice,
    ),
  "a crash that is left only if the other process has done without one": () =>
    never(
      {
        client: {
          restart: (s) => next({ ...s, n: 3 }),
          inputs: { work: input((s) => next({ ...s, n: (s.n + 1) % 4 })) },
        },
        server: restarting,
      },
      crashes(1),
      (s) => s.state.client.n === 3 && s.state.server.n === 1,
    ),
  "a long timeout, which fires early only after a loss": () =>
    longTimeouts(never({ client, server: applying }, { network: unordered({ loss: 1 }) }, hasTimedOutInVain)),
  "a timeout that waits for a reply of any process": () =>
    timersWhen(
      never({ client, server: replying }, {}, (s) => s.state.client.seen),
      "after a reply",
      (s: any) => s.replies.size > 0,
    ),
  "a request that is consumed without an effect": () =>
    never(
      { client, server: serving(() => ignore) },
      {},
      (s) => !s.network.some({ to: "server" }),
    ),
}

it.for(Object.entries(BUGS))("finds %s", ([, create]) => {
  const [full, reduced] = [false, true].map((reduceAll) => Effect.runSync(check(create(), { reduceAll })))
  expect([full.verdict, reduced.verdict]).toEqual(["violated", "violated"])
  expect(reduced.remarks).toContainEqual(expect.stringContaining("was decoupled"))
})
