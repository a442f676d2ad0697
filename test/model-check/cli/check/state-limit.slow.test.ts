import { describe, expect, it } from "vitest"
import { touchstoneWith } from "../../touchstone.ts"

const hook = new URL("../../fixtures/growing-cursor.ts", import.meta.url)

const withGrowingCursor = async (...flags: Array<string>) => {
  const words = ["check", "round-robin/stable", "--json", ...flags]
  const { status, stdout } = await touchstoneWith({ NODE_OPTIONS: `--import=${hook.href}` }, ...words)
  return { status, ...JSON.parse(stdout) }
}

describe.concurrent("a shipped configuration whose states a bug has made infinite", () => {
  it("stops far beyond its 63 recorded states, and does not pass", async () => {
    expect(await withGrowingCursor())
      .toMatchObject({ status: 2, verdict: "incomplete", stopped: "max-states", distinct: 630 })
  })

  it("continues up to --max-states", async () => {
    expect(await withGrowingCursor("--max-states", "700")).toMatchObject({ status: 2, distinct: 700 })
  })

  it("is summarised among others, without its full report", async () => {
    const words = ["check", "round-robin/stable", "two-phase/3-rms"]
    const { status, stdout } = await touchstoneWith({ NODE_OPTIONS: `--import=${hook.href}` }, ...words)
    expect(status).toBe(2)
    expect(stdout).toMatch(/\nViolated guarantees: none found\nOther unexpected .*round-robin\/stable\n.*max-states/)
    expect(stdout).not.toContain("NOT AS EXPECTED")
  })

  it("still passes as a seeded bug that reaches the limit under --keep-going", async () => {
    const words = ["check", "round-robin/sabotage-zero-is-default", "two-phase/3-rms", "--keep-going"]
    const { status, stdout } = await touchstoneWith({ NODE_OPTIONS: `--import=${hook.href}` }, ...words)
    expect(stdout).toContain("2 as expected")
    expect(stdout).not.toContain("Violated")
    expect(status).toBe(0)
  })
})
