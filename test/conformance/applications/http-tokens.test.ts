import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { simulate } from "../../../model-check/simulation/index.ts"
import { listening } from "../../model-check/simulation/loopback.ts"

/** A schedule that 0.7.0 found, with the notes that its scenario logged. */
interface Stored {
  readonly name: string
  readonly replay: string
  readonly notes: ReadonlyArray<string>
}

const folder = new URL("../../compatibility/0.7.0/", import.meta.url)
const { scenario } = await import(new URL("http-scenarios.mjs", folder).href)
const stored = readFileSync(new URL("http-tokens.jsonl", folder), "utf8").trim().split("\n")
  .map((line): Stored => JSON.parse(line))

it.each(stored)("a token of 0.7.0 replays its schedule with $name: $replay", async ({ name, notes, replay }) => {
  await using server = await listening()
  let noted: Array<string> = []
  const result = await simulate((world) => {
    noted = []
    return scenario(name, server.origin, (text: string) => void noted.push(text))(world)
  }, { replay })
  expect(result).toMatchObject({ verdict: "violated", violation: { kind: "check" }, replay })
  // The fetch of 0.7.0 sent no user agent.
  expect(noted).toEqual(notes.map((note) => note.replace("undefined", "node")))
})
