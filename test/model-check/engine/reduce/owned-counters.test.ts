import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { growingIn } from "../../../../model-check/report/diagnosis/growth.ts"
import {
  type AnyModel,
  bag,
  type CounterAbstraction,
  fair,
  fifo,
  list,
  names,
  record,
  set,
  struct,
  UnsoundView,
  variables,
  view,
} from "../../../../src/index.ts"
import { callsThroughBreaker } from "../../../../src/service/index.ts"
import { naiveInitial, naiveState, naiveSteps, plain, type State, text } from "../../../support/naive-twin.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

const checked = (model: AnyModel, options: CheckOptions = {}) => Effect.runSync(check(model, options))
const errorOf = (model: AnyModel): string => Effect.runSync(Effect.flip(check(model, { maxStates: 200 }))).message

const C: ReadonlyArray<string> = names("c", 2)
const Request = Schema.Struct({ client: Schema.String, id: Schema.Int })
const Numbered = Schema.Struct({ id: Schema.Int })
const channel = (client: string) => `${client} → server`
const { action, always, each, eventually, model } = variables({
  id: record(C, Schema.Int),
  sent: set(Request),
  copies: bag(Request),
  history: list(Request, 2),
  channels: record(C.map(channel), Schema.Array(Numbered)),
  latest: Schema.Record(Schema.String, Numbered),
})
const initial = { id: () => 1, sent: [], copies: [], history: [], channels: () => [], latest: {} }
const per = { owners: C, fields: ["client"] }

/** Each number of a plain state with its owner, by a walk that knows the variables. */
const numbersIn = (s: any): ReadonlyArray<readonly [owner: string, holder: any, key: string]> => [
  ...C.map((c) => [c, s.id, c] as const),
  ...[...s.sent, ...s.copies, ...s.history].map((one) => [one.client, one, "id"] as const),
  ...C.flatMap((c) => [...s.channels[channel(c)], s.latest[c] ?? []].flat().map((one) => [c, one, "id"] as const)),
]

/** Where a client's current number may be copied to, how copies are dropped, and whether one of them is current. */
const STORES = {
  sent: {
    put: (s, client, id) => s.sent.size < 2 && { sent: { add: [{ client, id }] } },
    drop: (s, client) => ({ sent: { remove: s.sent.where({ client }) } }),
    has: (s, client, id) => s.sent.where({ id }).some((one: any) => one.client === client),
  },
  copies: {
    put: (s, client, id) => s.copies.size < 2 && { copies: { add: [{ client, id }] } },
    drop: (s, client) => ({ copies: { remove: s.copies.where({ client }) } }),
    has: (s, client, id) => s.copies.count({ client, id }) > 0,
  },
  history: {
    put: (s, client, id) => s.history.length < 2 && { history: [...s.history, { client, id }] },
    drop: (s) => ({ history: s.history.slice(1) }),
    has: (s, client, id) => s.history.some((one: any) => one.client === client && one.id === id),
  },
  channels: {
    put: (s, client, id) => s.channels[channel(client)].length < 1 && { channels: { [channel(client)]: [{ id }] } },
    drop: (_, client) => ({ channels: { [channel(client)]: [] } }),
    has: (s, client, id) => s.channels[channel(client)][0]?.id === id,
  },
  latest: {
    put: (s, client, id) => ({ latest: { ...s.latest, [client]: { id } } }),
    drop: () => ({ latest: {} }),
    has: (s, client, id) => s.latest[client]?.id === id,
  },
} satisfies { readonly [store: string]: { readonly [use: string]: (s: State, client: string, id: number) => unknown } }

const description = fc.record({
  kind: fc.constantFrom("order" as const, "difference" as const),
  isOwned: fc.boolean(),
  store: fc.constantFrom(...Object.keys(STORES) as Array<keyof typeof STORES>),
  other: fc.constantFrom("channels" as const, "latest" as const, undefined, undefined),
  /** A function that mixes the numbers of two owners. */
  mistake: fc.constantFrom("copies", "compares", "looks up", undefined, undefined, undefined),
})

slow(
  "explores one state per class of renumberings, and rejects functions that mix the numbers of two owners",
  async () => {
    const seen = { owned: 0, rejected: 0 }
    await fc.assert(
      fc.property(description, ({ isOwned, kind, mistake, other, store }) => {
        const rival = (c: string) => C.find((one) => one !== c) as string
        const scale = (s: unknown, c: string) =>
          numbersIn(s).filter(([owner]) => !isOwned || owner === c).map(([, holder, key]): number => holder[key])
        const stores = [...new Set([store, ...other === undefined || !isOwned ? [] : [other]])]
        const unviewed: AnyModel = model({
          name: "clients",
          initial,
          actions: {
            next: action({ c: C }, (s, { c }) => {
              const numbers = scale(s, c)
              const id = Math.max(...numbers) + 1
              return (kind === "order" || id - Math.min(...numbers) < 2 || !isOwned && new Set(numbers).size === 2 &&
                  s.id[c] === Math.min(...numbers)) && { id: { [c]: kind === "order" ? id : s.id[c] + 1 } }
            }),
            ...Object.fromEntries(stores.flatMap((name) => {
              const { drop, has, put } = STORES[name] as (typeof STORES)["sent"]
              const idOf = (s: State, c: string, isWrong: boolean): number => s.id[isWrong ? rival(c) : c]
              return [
                [`put ${name}`, action({ c: C }, (s, { c }) => put(s, c, idOf(s, c, mistake === "copies")) as {})],
                [
                  `drop ${name}`,
                  action({ c: C }, (s, { c }) => !has(s, c, idOf(s, c, mistake === "looks up")) && drop(s, c)),
                ],
              ]
            })),
          },
          properties: {
            level: always((s) => mistake !== "compares" || s.id["c1"] <= s.id["c2"]),
          },
        })
        const viewed = view(unviewed, { [kind]: ["id"], ...isOwned && { per } })
        const explore = () => {
          const search = new ExplicitSearch(viewed, { keepGoing: true, maxStates: 2_000 })
          while (!search.run(60_000));
          return search.report()
        }
        if (isOwned && mistake !== undefined) {
          // oxlint-disable-next-line vitest/no-conditional-expect -- `seen` shows that both cases are reached
          expect(explore).toThrow(UnsoundView)
          seen.rejected++
          return
        }
        const lowered = (state: State): State => {
          const copy = JSON.parse(JSON.stringify(plain(state)))
          const images = numbersIn(copy).map(([owner, holder, key]) => {
            const all = [...new Set(scale(copy, owner))]
            const image = kind === "order"
              ? all.filter((one) => one <= holder[key]).length
              : holder[key] - Math.min(...all)
            return [holder, key, image] as const
          })
          for (const [holder, key, image] of images) holder[key] = image
          return naiveState(unviewed, copy)
        }
        // An initial state is explored as it is given.
        const states = new Map(naiveInitial(unviewed).map((state) => [text(state), state]))
        let generated = 1
        for (const state of states.values()) {
          for (const step of naiveSteps(unviewed, state)) {
            const next = lowered(step.state)
            states.set(text(next), next)
            generated++
          }
          fc.pre(states.size < 400)
        }
        expect(explore()).toMatchObject({ distinct: states.size, generated })
        if (isOwned) seen.owned++
      }),
      reaching(48, { owned: 2, rejected: 2 }, () => seen),
    )
  },
  7_200_000,
)

const count = action({ c: C }, (s, { c }) => ({ id: { [c]: s.id[c] + 1 } }))
const counting = model({ name: "counting", initial, actions: { count } })

describe("a wrong declaration of owners", () => {
  const send = action({ client: C }, (s, { client }) => ({ sent: [{ client, id: s.id[client] }] }))
  const sending = model({ name: "sending", initial, actions: { count, send } })

  it.each<readonly [CounterAbstraction["per"], string]>([
    [{ owners: C }, "the view cannot tell which of c1, c2 owns the number at sent.id; list the field"],
    [{ ...per, owners: ["c1", "c3"] }, "the view cannot tell which of c1, c3 owns the number at id.c2"],
  ])("is reported with the number that has no owner: %j", (wrong, message) => {
    expect(errorOf(view(sending, { difference: ["id"], per: wrong! }))).toContain(message)
  })

  it.each<readonly [unknown, string]>([
    [C, "per of the view is [\"c1\",\"c2\"]; expected { owners"],
    [{ owners: [] }, "per.owners of the view is empty"],
    [{ owners: "c1" }, "the owners of the view are"],
    [{ owners: C, field: ["client"] }, "field"],
    [{ owners: C, counters: ["ballot"] }, "needs ballot to be listed under order or difference"],
  ])("is rejected if it is malformed: %j", (wrong, message) => {
    expect(() => view(counting, { difference: ["id"], per: wrong as typeof per })).toThrow(message)
  })

  it("is rejected if the owner is a variable of its own", () => {
    const { model } = variables({ last: struct({ client: C, id: Schema.Int }) })
    const split = model({ name: "split", initial: { last: { client: "c1", id: 0 } }, actions: {} })
    expect(() => view(split, { difference: ["id"], per })).toThrow("the variable last.client cannot name an owner")
  })

  slow("is caught by the audit if it matters only at a distance that no renumbering tries", () => {
    const properties = { near: always((s) => s.id["c1"] - s.id["c2"] !== 9) }
    expect(errorOf(view({ ...counting, properties }, { difference: ["id"], per }))).toContain("without the view")
  })

  it("is caught between any two of many owners", () => {
    const many = names("c", 7)
    const { always, model } = variables({ id: record(many, Schema.Int) })
    for (const holds of [(s: State) => s.id.c1 <= s.id.c7, (s: State) => s.id.c1 >= s.id.c7]) {
      const level = model({ name: "level", initial: { id: () => 0 }, actions: {}, properties: { p: always(holds) } })
      expect(errorOf(view(level, { difference: ["id"], per: { owners: many } }))).toContain("after renumbering")
    }
  })
})

slow("keeps counters that are not listed in `per` on one shared scale", () => {
  const { action, always, model } = variables({ id: record(C, Schema.Int), epoch: record(C, Schema.Int) })
  const epochs = model({
    name: "epochs",
    initial: { id: () => 0, epoch: () => 0 },
    actions: {
      count: action({ c: C }, (s, { c }) => ({ id: { [c]: s.id[c] + 1 } })),
      advance: action(
        { c: C },
        (s, { c }) => C.every((d) => s.epoch[c] <= s.epoch[d]) && { epoch: { [c]: s.epoch[c] + 1 } },
      ),
    },
    properties: { near: always((s) => Math.abs(s.epoch["c1"] - s.epoch["c2"]) <= 1) },
  })
  expect(checked(view(epochs, { difference: ["id", "epoch"], per: { owners: C, counters: ["id"] } })))
    .toMatchObject({ verdict: "holds", distinct: 3 })
})

slow("does not let the renumbering of one owner satisfy the fairness for the request of another", () => {
  const serve = action({ request: each("sent") }, (_, { request }) => ({ sent: { remove: [request] } }))
  const waiting = (client: string) =>
    model({
      name: "waiting",
      initial: { ...initial, sent: [{ client: "c1", id: 1 }] },
      actions: {
        serve: fair(serve, "weak"),
        // Its request, if it has one, is replaced by the next.
        count: action((s) => {
          const id = s.id[client] + 1
          return { id: { [client]: id }, sent: [...s.sent].map((one) => one.client === client ? { client, id } : one) }
        }),
      },
      properties: { served: eventually((s) => s.sent.size === 0) },
    })
  expect(["c2", "c1"].map((client) => checked(view(waiting(client), { difference: ["id"], per })).verdict))
    .toEqual(["holds", "violated"])
})

/** Two callers that call forever. */
const callers = (): AnyModel => {
  const { leadsTo, model } = callsThroughBreaker({
    callers: 2,
    calls: "unbounded",
    isDue: true,
    outages: 0,
    timeout: 3,
    network: fifo({ delay: { min: 0, max: 1 } }),
    clock: {},
  })
  return model({ told: leadsTo((s) => s.waits.c1 === true, (s) => !s.waits.c1) })
}

slow("makes the state space finite for two callers that number their own calls", () => {
  const { assumptions, verdict } = checked(
    view(callers(), { difference: ["id"], per: { owners: C, fields: ["caller"] } }),
  )
  expect(verdict).toBe("holds")
  expect(assumptions?.map(({ description }) => description).join()).toContain("each of c1, c2 counts id independently")
})

slow("reports call ids, not replies, as growing if the view has no owners", () => {
  const search = new ExplicitSearch(view(callers(), { difference: ["id"] }), { maxStates: 1_500 })
  while (!search.run(60_000));
  const growing = growingIn(callers(), search.samples())
  expect(growing.map(({ variable }) => variable)).toContainEqual(expect.stringMatching(/^state\.c\d\.id$/))
  expect(growing.filter(({ variable }) => !variable.endsWith(".id"))).toEqual([])
})
