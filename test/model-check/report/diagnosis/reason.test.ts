import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { reasonOf } from "../../../../model-check/report/diagnosis/reason.ts"
import { type AnyModel, bag, list, names, record, set, variables } from "../../../../src/index.ts"

const keys = names("k", 2)
const { action, always, deadlockFree, model, refines, step } = variables({
  lit: record(keys, Schema.Boolean),
  seen: set(keys),
  sent: bag(keys),
  queue: list(keys, 2),
})

const hall = model({
  name: "hall",
  initial: { lit: () => false, seen: [], sent: [], queue: [] },
  actions: {
    light: action(
      { k: keys },
      (s, { k }) =>
        !s.lit[k] && { lit: { [k]: true }, seen: [...s.seen, k], sent: [...s.sent, k], queue: [...s.queue, k] },
    ),
  },
})

const reasons = (properties: AnyModel["properties"]): ReadonlyArray<string | undefined> => {
  const checked = { ...hall, properties }
  return Effect.runSync(check(checked, { keepGoing: true })).properties.map((result) => reasonOf(checked, result))
}

describe("the explanation of a violation", () => {
  it("lists the values that the property read in the last state", () => {
    expect(reasons({
      dark: always((s) => !s.lit.k2),
      each: always({ k: keys }, (s, { k }) => k === "k1" || !s.lit[k]),
      unseen: always((s) => !s.seen.has("k1")),
      sentFirst: always((s) => !s.lit.k1 || s.sent.has("k2")),
      never: always((s) => s.seen.size < 2),
      known: always((s) => !s.lit.k1 || s.seen.some("k2")),
      short: always((s) => s.queue.length < 2),
      order: always((s) => s.queue[0] !== "k2"),
    })).toEqual([
      "dark is false, since lit.k2 = true",
      "each(k: k2) is false, since lit.k2 = true",
      "unseen is false, since seen has k1",
      "sentFirst is false, since lit.k1 = true, sent has no k2",
      "never is false, since seen has k1, k2",
      "known is false, since lit.k1 = true, seen has no matching element",
      "short is false, since queue.length = 2",
      "order is false, since queue[0] = k2",
    ])
  })

  it("names the fields that the property read, not the whole value", () => {
    const Role = Schema.TaggedUnion({ Follower: {}, Leader: { next: Schema.Int } })
    const Server = Schema.Struct({
      term: Schema.Int,
      role: Role,
      log: Schema.Array(Schema.Int),
      lease: Schema.optionalKey(Schema.Int),
    })
    const { action, always, model, step } = variables({ server: record(keys, Server) })
    const elected = model({
      name: "elected",
      initial: { server: () => ({ term: 0, role: { _tag: "Follower" }, log: [] }) },
      actions: {
        lead: action({ k: ["k1"] }, (_, { k }) => ({
          server: { [k]: { term: 1, role: { _tag: "Leader", next: 3 }, log: [7, 8] } },
        })),
      },
      properties: {
        tag: always(({ server }) => server.k1.role._tag !== "Leader" || server.k1.term === server.k2.term),
        length: always((s) => s.server.k1.log.length < 2),
        items: always((s) => !s.server.k1.log.includes(8)),
        absent: always((s) => s.server.k1.term === 0 || s.server.k1.lease !== undefined),
        whole: always((s) => JSON.stringify(s.server.k1.role).length < 20),
        cloned: always((s) => structuredClone(s.server.k1).term === 0),
        still: step((before, after) => before.server.k1.term === after.server.k1.term),
      },
    })
    const { properties } = Effect.runSync(check(elected, { keepGoing: true }))
    expect(properties.map((result) => reasonOf(elected, result))).toEqual([
      "tag is false, since server.k1.role._tag = Leader, server.k1.term = 1, server.k2.term = 0",
      "length is false, since server.k1.log.length = 2",
      "items is false, since server.k1.log = [7, 8]",
      "absent is false, since server.k1.term = 1, server.k1 has no lease",
      "whole is false, since server.k1.role = Leader{next: 3}",
      "cloned is false, since server.k1 = {term: 1, role: Leader{next: 3}, log: [7, 8]}",
      "still is false, since before the last step server.k1.term = 0, and after it server.k1.term = 1",
    ])
  })

  it("lists the reads before and after the step for a step property", () => {
    expect(reasons({
      still: step((before, after) => before.lit.k1 === after.lit.k1),
      dark: step((_, after) => !after.lit.k1),
      always: step((before) => before.lit.k1),
    })).toEqual([
      "still is false, since before the last step lit.k1 = false, and after it lit.k1 = true",
      "dark is false, since lit.k1 = true",
      "always is false, since before the last step lit.k1 = false",
    ])
  })

  it("lists the abstract changes of the last step for a refinement", () => {
    const { action, model } = variables({ lights: Schema.Literals([0, 1, 2]), of: record(keys, Schema.Boolean) })
    const off = model({ name: "off", initial: { lights: 0, of: () => false }, actions: { never: action(() => false) } })
    const counted = { lights: (s: any) => keys.filter((k) => s.lit[k]).length, of: () => () => false }
    expect(reasons({
      off: refines(off, counted as any),
      on: refines({ ...off, initial: [{ lights: 2, of: () => false }] }, counted as any),
    })).toEqual(["lights: 0 → 1", "lights = 0, of.k1 = false, of.k2 = false"])
  })

  it("says why a deadlocked state is not a valid final state", () => {
    expect(reasons({ ends: deadlockFree((s) => s.seen.has("k1") && s.queue.length < 2) })).toEqual([
      "it is not a valid final state, since seen has k1, queue.length = 2",
    ])
  })

  it("is absent if the property holds or reads nothing", () => {
    expect(reasons({ ends: deadlockFree(), holds: always((s) => s.seen.size < 3), wrong: always(() => false) }))
      .toEqual([undefined, undefined, undefined])
  })
})
