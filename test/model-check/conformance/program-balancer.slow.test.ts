import { describe, expect, it } from "vitest"
import {
  type BalancerSubject,
  checkBalancer,
  type KitOptions,
  withProgram,
} from "../../../model-check/conformance/index.ts"
import { type Edit, python } from "./subjects/programs.ts"

type Policy = BalancerSubject["policy"]

const sourceOf = (policy: Policy): string => `
import json, random, sys, time

def choose():
    up = [name for name in weights if name not in down and weights[name] > 0]
    if not up: raise LookupError("no backend")
    if "Robin" in "${policy}":
        while names[0] not in up: names.append(names.pop(0))
        names.append(names.pop(0))
        return names[-1]
    if "Connections" in "${policy}":
        name = min(up, key=lambda name: active[name] / weights[name])
        active[name] += 1
        return name
    return rng.choices(up, [weights[name] for name in up])[0]

def pick(count): return [choose() for _ in range(count)]
def setHealth(name, healthy): (down.discard if healthy else down.add)(name)
def setWeight(name, weight): weights[name] = weight
def release(name): active[name] -= 1

for event in map(json.loads, sys.stdin):
    commands = []
    if event["type"] == "start":
        weights = {backend["name"]: backend["weight"] for backend in event["backends"]}
        names, down, active, rng = list(weights), set(), dict.fromkeys(weights, 0), random.Random(event["seed"])
    else:
        try: commands = [{"type": "return", "id": event["id"], "value": globals()[event["method"]](*event["args"])}]
        except LookupError as error: commands = [{"type": "fail", "id": event["id"], "error": str(error)}]
    sys.stdout.write(json.dumps(commands) + "\\n")
    sys.stdout.flush()`

const check = (policy: Policy, options: KitOptions, edit?: Edit, stallSeconds = 60) =>
  withProgram(
    python(sourceOf(policy), edit),
    (_node, _commit, create) =>
      checkBalancer({ policy, create, dynamicWeights: policy.startsWith("weighted") }, options),
    { stallSeconds },
  )

/** Replaces what the program does if no backend is healthy. */
const ifAllDown = (statement: string): Edit => [`raise LookupError("no backend")`, statement]

it.each<readonly [Policy, number]>([
  ["roundRobin", 0.1],
  ["weightedLeastConnections", 0.05],
])("passes a correct program with the policy %s", async (policy, effort) => {
  expect(await check(policy, { effort })).toMatchObject({ verdict: "passed" })
})

it("passes a correct random program, with long runs of the full length", async () => {
  expect(await check("weightedRandom", { effort: 0.1 })).toMatchObject({
    verdict: "passed",
    detectableBias: expect.closeTo(0.0107, 4),
  })
})

it.each<readonly [Policy, bug: string, property: string, Edit]>([
  ["roundRobin", "never restores a backend", "progress", ["down.discard if healthy", "str if healthy"]],
  ["leastConnections", "forgets releases", "leastLoaded", ["-= 1", "-= 0"]],
  ["weightedRandom", "ignores the weights", "fairShare", ["[weights[name] for", "[1 for"]],
  ["roundRobin", "exits if no backend is healthy", "noUncaughtError", ifAllDown("1 % len(up)")],
])("finds and replays a %s program that %s", async (policy, _, property, edit) => {
  const found = await check(policy, {}, edit)
  expect(found).toMatchObject({ property })
  expect(await check(policy, { replay: found.replay! }, edit)).toMatchObject({ property })
})

describe("if no backend is healthy", () => {
  it("reports a program that loops", async () => {
    await expect(check("leastConnections", {}, ifAllDown("time.sleep(600)"), 2)).rejects.toMatchObject({
      reason: "stalled",
      message: expect.stringMatching(/silent for 2 s .*none may be healthy/),
    })
  })

  it("waits for a slow program for longer than for a function", async () => {
    const edit = ifAllDown(`time.sleep(globals().get("delay", 1.2)); globals()["delay"] = 0; return "nowhere"`)
    expect(await check("leastConnections", {}, edit)).toMatchObject({ property: "onlyHealthy" })
  })
})

it.each<readonly [string, Edit]>([
  ["is not deterministic", [`random.Random(event["seed"])`, "random.Random()"]],
  ["with []; a balancer must print exactly one return or fail", ["try: commands = ", "try: "]],
  ["return an array with that many names", ["[choose() for _ in range(count)]", "choose()"]],
  ["with the id 0", [`"id": event["id"]`, `"id": 7`]],
  ["a balancer must print []", ["commands = []", `commands = [{"type": "timer", "name": "t", "after": 1}]`]],
])("rejects a program with the message: %s", async (text, edit) => {
  await expect(check("random", {}, edit)).rejects.toThrow(text)
})
