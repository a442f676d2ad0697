import { Schema } from "effect"
import { expect, it } from "vitest"
import { JointTrees } from "../../../../model-check/engine/step/joint-trees.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import { range, set, variables } from "../../../../src/index.ts"

it("finds the enabled instances, and flags those whose decision tree misses", () => {
  const { action, model } = variables({ n: range(0, 3), sent: set(Schema.Int) })
  const steps = model({
    name: "steps",
    initial: [{ n: 0, sent: [] }, { n: 1, sent: [] }, { n: 1, sent: [7] }],
    actions: {
      from: action({ n: range(0, 3) }, (s, { n }) => s.n === n && { n: 0 }),
      wait: action((s) => s.n === 1 && s.sent.size === 0 && {}),
    },
    properties: {},
  })
  const transitions = compile(steps)
  const joint = new JointTrees(transitions)
  const tree = joint.addTree()
  transitions.instances.forEach((_, instance) => joint.add(tree, instance))
  const asked = (words: Int32Array) =>
    transitions.instances.flatMap((_, instance) => {
      const outcome = transitions.outcome(instance, words, 0)
      return outcome === 0 ? [] : [[instance, outcome]]
    })
  const found = (words: Int32Array) =>
    Array.from({ length: joint.walk(tree, words, 0) }, (_, at) => [joint.instances[at], joint.outcomes[at]])
  for (const index of steps.initial.keys()) {
    // The third state has a new element, so the learned paths do not apply to it.
    const words = transitions.initial(steps, index)
    const unknown = found(words).filter(([, outcome]) => outcome === -1)
    expect(unknown.length).toBeGreaterThan(0)
    const enabled = asked(words)
    expect(found(words)).toEqual(enabled)
  }
})
