/**
 * A model with enough states for two threads, whose invariant needs plain objects. Workers load it from here.
 *
 * @module
 */
import { Schema } from "effect"
import { type AnyModel, type IdentityDependent, variables } from "../../../../src/index.ts"

const Text = Schema.Struct({ version: Schema.Int })
const { action, always, model } = variables({
  draft: Text,
  saved: Text,
  x: Schema.Int,
  y: Schema.Int,
  z: Schema.Finite,
})

/** The model whose invariant makes this distinction. The sign varies only in the last level, after all other calls. */
export const load = (distinction: IdentityDependent["distinction"]): AnyModel =>
  model({
    name: "editor",
    initial: { draft: { version: 0 }, saved: { version: 0 }, x: 0, y: 0, z: 0 },
    actions: {
      save: action((s) => ({ saved: s.draft })),
      right: action((s) => s.x < 12 && { x: s.x + 1 }),
      down: action((s) => s.y < 12 && { y: s.y + 1 }),
      wrap: action((s) => s.x === 12 && s.y === 12 && { x: 0, z: -0 }),
    },
    properties: {
      p: always((s) => s.x !== 6 || (distinction === "identity" ? s.draft !== s.saved : 1 / s.z > 0)),
    },
  })
