import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { type AnyModel, register, unordered } from "../../../src/index.ts"
import { chainReplication, raftCluster } from "../../../src/replication/index.ts"
import { all } from "../../support/replay.ts"

const writer = { operations: [{ _tag: "Write", value: 1 }], requests: 1 }
const reader = { operations: [{ _tag: "Read" }], requests: 1 }
const common = { object: register(0), servers: ["s1", "s2"], clients: [writer], obsolete: true }
const crashOf = (name: string) => ({ crashRecovery: { total: 1, of: [name] } })

const raft = (options: Partial<Parameters<typeof raftCluster>[0]>): AnyModel =>
  raftCluster({ ...common, terms: { s1: 2, s2: 0 }, network: unordered({ duplication: "unbounded" }), ...options })
    .model()
const chain = (options: Partial<Parameters<typeof chainReplication>[0]>): AnyModel =>
  chainReplication({ ...common, detector: "perfect", network: unordered(), ...options }).model()

// The checker verifies a declaration on every state that it explores, so a part of each state space is a test already.
it.each(Object.entries({
  "Raft with pre-vote, check-quorum and a crash": () => raft({ clients: [], faults: crashOf("s1") }),
  "Raft with reads": () => raft({ clients: [reader], reads: { isRead: ({ _tag }) => _tag === "Read" } }),
  "Raft with a learner": () =>
    raft({ clients: [], members: ["s1"], changes: 1, checkQuorum: false, faults: crashOf("s1") }),
  "Raft with a lost disk": () => raft({ clients: [], faults: { replacement: { total: 1, of: ["s2"] } } }),
  "a chain whose head restarts": () => chain({ clients: [writer, { ...reader, readsAt: 0 }], faults: crashOf("s1") }),
  "a chain whose client restarts": () => chain({ members: ["s1"], faults: crashOf("c1") }),
  "a chain whose sessions expire": () => chain({ members: ["s1"], maxSessions: 1 }),
}))("accepts the obsolete messages of %s", (_, modelOf) => {
  const { remarks, verdict } = Effect.runSync(check(modelOf(), { maxStates: all ? 40_000 : 1_500 }))
  expect(verdict).not.toBe("violated")
  expect(remarks?.at(-1)).toMatch(/count as one; [1-9]\d* distinct messages? became obsolete/)
})
