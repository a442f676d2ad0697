import { expect, it } from "vitest"
import { backends, haproxyRoundRobin } from "../../../src/balance/index.ts"

/**
 * The sequence of selected backends. A step is a number of requests, `-a` to disable a server, or `+a` to enable it.
 */
const turns = (weights: { readonly [name: string]: number }, steps: ReadonlyArray<number | string>): string => {
  const all = backends(weights)
  const out = new Set<string>()
  let state = haproxyRoundRobin.start(all)
  return steps.map((step) => {
    if (typeof step === "string") {
      if (step.startsWith("-")) out.add(step.slice(1))
      else out.delete(step.slice(1))
      return step
    }
    return Array.from({ length: step }, () => {
      const chosen = haproxyRoundRobin.choose(
        state,
        { key: "k", candidates: all.filter(({ name }) => !out.has(name)) },
        null,
      )
      state = chosen.state
      return chosen.backend
    }).join("")
  }).join(" ")
}

// Recorded from HAProxy 2.6.12, with sequential requests.
it.each<[{ readonly [name: string]: number }, ReadonlyArray<number | string>, string]>([
  [{ a: 5, b: 1, c: 1 }, [14], "aaabaacaaabaac"],
  [{ a: 5, b: 6, c: 3 }, [14, 14], "bababcabbacbab cababcabbacbab"],
  [{ a: 1, b: 1, c: 1 }, [4, "-b", 4, "+b", 6], "abca -b caca +b cabcab"],
  [
    { a: 3, b: 4, c: 2 },
    [7, "-b", 6, "+b", 9, "-a", 1, "-c", 5, "+a", 9, "+c", 20],
    "babcabb -b acacaa +b cababcbac -a b -c bbbbb +a babbababa +c babcbabcababcbabcaba",
  ],
  [
    { a: 9, b: 1, c: 1 },
    [150, "-b", 5, "-a", 1, "+b", 12, "+a", 30],
    `${"aaaaabaaaac".repeat(13)}aaaaaba -b aaaac -a c +b cbcbcbcbcbcb +a cabaaaaacaaaabaaaaacaaaabaaaaa`,
  ],
])("reproduces HAProxy's sequence for the weights %j", (weights, steps, chosen) => {
  expect(turns(weights, steps)).toBe(chosen)
})

it("gives a backend less than its share for some weights, as HAProxy does", () => {
  const round = turns({ a: 3, b: 3, c: 2 }, [128])
  expect(["a", "b", "c"].map((name) => round.split(name).length - 1)).toEqual([49, 48, 31])
})

it("drops a backend that leaves, and schedules a new one within one turn", () => {
  const { choose, join, leave, start } = haproxyRoundRobin
  const request = { key: "k", candidates: backends({ a: 1, b: 1 }) }
  const { state } = choose(start(request.candidates), request, null)
  const alone = leave(state, "b")
  expect(alone).toMatchObject({ members: ["a"], waiting: [], rest: { a: 0 } })
  expect(choose(join(alone, "b"), request, null)).toMatchObject({
    backend: "a",
    state: { due: [{ name: "b" }, { name: "a" }] },
  })
})
