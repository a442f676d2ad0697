/** The differences of Bun and Deno from Node that affect a check, reproduced on Node. */
import { Session } from "node:inspector"
import { expect, it, vi } from "vitest"
import { isHeapFull } from "../../model-check/check/process-memory.ts"
import { builtInAmong } from "../../model-check/engine/transfer/built-in.ts"
import { identityOf } from "../../model-check/engine/transfer/identity.ts"
import { Consensus } from "../../spec/tla/index.ts"

it("ignores the heap limit that Bun reports, which its heap may exceed", () => {
  expect(isHeapFull(0)).toBe(true)
  process.versions["bun"] = "1.5.0"
  try {
    expect(isHeapFull(0)).toBe(false)
  } finally {
    delete process.versions["bun"]
  }
})

it("counts all functions as the user's if the inspector does not respond synchronously", () => {
  const post = vi.spyOn(Session.prototype, "post").mockImplementation(() => {})
  try {
    expect(builtInAmong([isHeapFull])).toEqual(new Set())
  } finally {
    post.mockRestore()
  }
  expect(builtInAmong([isHeapFull])).toEqual(new Set([isHeapFull]))
})

it("identifies a search without findPackageJSON, which Bun lacks", () => {
  const builtIn = vi.spyOn(process, "getBuiltinModule").mockReturnValue({})
  try {
    expect(identityOf(Consensus({ values: 1 }), {})).toMatchObject({ "the model": "Consensus" })
  } finally {
    builtIn.mockRestore()
  }
})
