/** Coverage gaps across the configurations of a suite. */
import { describe, expect, it } from "vitest"
import { type Tested, unreachableText, untested } from "../../../../model-check/report/outcome/coverage-gaps.ts"
import { suite } from "../../../../model-check/suite-definition/suite.ts"
import { touchstone } from "../../touchstone.ts"

const nothing: Tested = { coverage: [], properties: [], vacuous: [], reached: [] }
const never = (kind: "property" | "action" | "milestone", name: string): Tested => ({
  ...nothing,
  vacuous: [{ kind, name, reason: "it never was" }],
})
const none = { unreachable: {} }

describe("a suite", () => {
  it.each<readonly [string, Tested, Tested]>([
    ["a property", never("property", "p"), { ...nothing, properties: [{ name: "p" }] }],
    ["an action", never("action", "p"), { ...nothing, coverage: [{ name: "p", enabled: 1, fresh: 0 }] }],
    ["a milestone", never("milestone", "p"), { ...nothing, reached: ["p"] }],
  ])("covers %s if any configuration exercises it", (_, without, within) => {
    const gaps = ["p is not exercised by any configuration that holds: it never was"]
    expect(untested(none, [without])).toEqual(gaps)
    expect(untested(none, [without, without])).toEqual(gaps)
    expect(untested(none, [without, within])).toEqual([])
    expect(untested(none, [within, without])).toEqual([])
  })

  it("distinguishes a milestone from an action of the same name", () => {
    expect(untested(none, [never("action", "p"), { ...nothing, reached: ["p"] }])).toHaveLength(1)
  })

  it("does not cover an action that is never enabled, or a vacuous property", () => {
    const idle = { ...never("action", "p"), coverage: [{ name: "p", enabled: 0, fresh: 0 }] }
    const empty = { ...never("property", "q"), properties: [{ name: "q" }] }
    expect(untested(none, [idle, empty])).toHaveLength(2)
  })

  it("may declare a name unreachable only if it exists and is never reached", () => {
    const excused = { unreachable: { p: "by design" } }
    expect(untested(excused, [never("milestone", "p")])).toEqual([])
    expect(untested(excused, [never("milestone", "p"), { ...nothing, reached: ["p"] }])).toEqual([
      "p is declared unreachable, but is reached",
    ])
    expect(untested(excused, [nothing])).toEqual(["p is declared unreachable, but does not exist"])
  })

  it("need not explain a gap caused by another gap", () => {
    const needing = (needs: string): Tested => ({
      ...nothing,
      vacuous: [{ kind: "milestone", name: "a: timer nap", reason: "it never was", needs }],
    })
    expect(untested(none, [never("action", "timeout"), needing("timeout")])).toEqual([
      "timeout is not exercised by any configuration that holds: it never was",
    ])
    expect(untested({ unreachable: { timeout: "nobody waits" } }, [never("action", "timeout"), needing("timeout")]))
      .toEqual([])
    expect(untested(none, [needing("timeout")])).toHaveLength(1)
  })

  it("reports no gaps if long-running configurations were skipped", () => {
    expect(untested(none, [never("action", "p")], true)).toEqual([])
    expect(untested({ unreachable: { p: "by design" } }, [nothing], true)).toEqual([])
    expect(untested({ unreachable: { p: "by design" } }, [{ ...nothing, reached: ["p"] }], true)).toHaveLength(1)
  })

  it("gets a pasteable unreachable block with existing reasons and new gaps", () => {
    expect(
      unreachableText({ unreachable: { "a \"b\"": "by design" } }, [never("action", "p"), never("action", "a \"b\"")]),
    ).toBe(
      `unreachable: {\n  "a \\"b\\"": "by design",\n  "p": "", // it never was\n},`,
    )
    expect(unreachableText(none, [nothing])).toBeUndefined()
  })

  it("must give a reason for each unreachable entry", () => {
    const about = { name: "mine", description: "", source: "", constants: {}, configurations: [] }
    expect(() => suite({ ...about, unreachable: { "a: timer nap": " " } })).toThrow(
      "the suite mine lists a: timer nap as unreachable without a reason",
    )
  })
})

describe.concurrent("touchstone check", () => {
  const file = "test/model-check/fixtures/idle.ts"
  const runCheck = (...args: ReadonlyArray<string>) => touchstone("check", ...args)

  it("reports the coverage gaps of a whole suite", async () => {
    const { status, stderr, stdout } = await runCheck(`${file}/idle`)
    expect(stdout).toContain("2 configurations: 2 as expected, 0 not")
    expect(stderr).toBe(
      ["a", "b"].map((name) =>
        `touchstone: idle: ${name}: timer nap is not exercised by any configuration that holds: its handler never returned \`next\`\n`
      ).join("") + [
        "idle: if this is intended, give the reasons in the suite:",
        "unreachable: {",
        ...["a", "b"].map((name) => `  "${name}: timer nap": "", // its handler never returned \`next\``),
        "},\n",
      ].join("\n"),
    )
    expect(status).toBe(1)
  })

  it("reports no gaps that are declared unreachable, or for a partly checked suite", async () => {
    const excused = runCheck(`${file}/excused`)
    for (const run of [excused, runCheck(`${file}/idle/ringing`), runCheck(`${file}/idle`, "--max-states", "1")]) {
      expect((await run).stderr).not.toContain("is not exercised")
    }
    expect((await excused).status).toBe(0)
  })

  it("reports stale unreachable entries, based on the configurations checked", async () => {
    const { status, stderr } = await runCheck(`${file}/excuses`, "--json")
    expect(stderr).toBe(
      "skipped long-running configurations (--all includes them): excuses/ringing\n" +
        "touchstone: excuses: a receives Ping is declared unreachable, but is reached\n",
    )
    expect(status).toBe(1)
    const all = await runCheck(`${file}/excuses`, "--all")
    for (const name of ["a: timer alarm", "b: timer alarm", "timeout"]) {
      expect(all.stderr).toContain(`excuses: ${name} is declared unreachable, but is reached\n`)
    }
    expect(all.stderr).toContain("c receives Ping is declared unreachable, but does not exist\n")
  })
})
