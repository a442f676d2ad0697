import { expect, it } from "vitest"
import { droppedFeatures } from "../../../model-check/check/dropped-features.ts"
import type { CheckOptions } from "../../../model-check/check/options.ts"
import { TwoPhase } from "../../../spec/tla/index.ts"
import { majority, singleDecreePaxos } from "../../../src/consensus/index.ts"
import { names, unordered } from "../../../src/index.ts"

const proposals = [{ value: "v1", rounds: 1 }]
const paxos = singleDecreePaxos({ proposals, quorums: majority(names("a", 3)), network: unordered() })
const valid = paxos.always(({ decided }) => decided["p1"] !== "v2")
const MODELS = {
  safety: paxos.model({ valid }),
  liveness: paxos.model({ valid, decides: paxos.eventually(({ decided }) => decided["p1"] === "v1") }),
  "no network": TwoPhase({ rms: 2 }),
}

const checkpoint = { folder: "unused" }
const threads = { count: 2, module: "unused" }

it.each<readonly [keyof typeof MODELS, CheckOptions, ReadonlyArray<RegExp>]>([
  ["safety", { reduceAll: true }, []],
  ["liveness", { reduceAll: true }, []],
  ["no network", { reduceAll: true, checkpoint }, []],
  ["no network", { reduce: true }, [/^dead messages are not removed/]],
  ["safety", { reduceAll: true, checkpoint }, [/^dead messages are not removed: a checkpoint/]],
  ["liveness", { reduceAll: true, checkpoint }, [/not removed: a checkpoint/, /reduced graph: a checkpoint/]],
  ["safety", { reduceAll: true, maxDepth: 9 }, [/not decoupled: it has a depth limit/]],
  ["safety", { symmetry: true, exact: true }, [/^symmetry reduction is off: the exact option/]],
  ["safety", { reduceAll: true, symmetry: false }, []],
  ["safety", { reduceAll: true, threads }, [/runs on a single thread: dead messages/]],
  ["safety", { reduceAll: true, threads: { ...threads, isDefault: true } }, []],
  ["liveness", { symmetry: true }, [/only to the safety phase: decides needs/]],
  // The check itself rejects this.
  ["safety", { search: "dfs", checkpoint }, []],
])("names the features that a model with %s loses under %j", (model, options, expected) => {
  expect(droppedFeatures(MODELS[model], options).map(({ text }) => text))
    .toEqual(expected.map((pattern) => expect.stringMatching(pattern)))
})
