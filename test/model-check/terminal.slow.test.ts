import { describe, expect, it } from "vitest"
import { onTerminal, PROGRESS, start } from "./touchstone.ts"

const ESC = "\u001b"
/** The escape sequence that erases the progress line. */
const ERASED = `${ESC}[1G${ESC}[2K`
/** Strips escape sequences and carriage returns. */
const visible = (sent: string): string =>
  // oxlint-disable-next-line no-control-regex -- escape sequences are what is taken out
  sent.replaceAll(/\u001b\[[\d?;]*[A-Za-z]/g, "").replaceAll("\r", "")

it.concurrent("prints progress every ten seconds without a terminal", async () => {
  const { child, run } = start("check", "test/model-check/fixtures/slow.ts/slow", "--max-seconds", "12")
  let output = ""
  child.stderr?.on("data", (text) => output += String(text))
  expect((await run).stderr).not.toContain("generated/s")
  expect(output.match(PROGRESS)?.[0]).toMatch(
    /^\d+:\d\d · [\d.KM]+ distinct · [\d.KM]+ generated\/s · test.*slow \S+ /,
  )
}, 120_000)

describe.concurrent("on a terminal", () => {
  it("shows live progress on standard error, and erases it afterwards", async () => {
    const sent = await onTerminal(["check", "two-phase/7-rms"], ">/dev/null")
    const lines = sent.split(ERASED).map(visible).filter((line) => line !== "")
    const counted = lines.filter((line) => !line.includes(" · starting · "))
    expect(counted.length).toBeGreaterThan(0)
    for (const line of counted) {
      expect(line).toMatch(
        /^\d+:\d\d · [\d.KM]+ distinct · [\d.KM]+ generated\/s · tla\/two-phase\/7-rms · depth \d+ · queue [\d.KM]+( · [\d.]+ (B|[KMG]iB))?$/,
      )
      expect(line.length).toBeLessThan(100)
    }
    expect(sent.trimEnd().endsWith(ERASED)).toBe(true)
  })

  it("shows progress even if the terminal's size is unknown", async () => {
    expect(visible(await onTerminal(["check", "two-phase/7-rms"], ">/dev/null", { size: "cols 0 rows 0" }))).toContain(
      " · tla/two-phase/7-rms",
    )
  })

  const SEEDED = ["check", "two-phase/sabotage-one-missing-2-rms"]
  let uncoloured: Promise<string> | undefined
  const withoutColours = () => uncoloured ??= onTerminal(SEEDED, "2>/dev/null")

  it("shows a readable result without colours", async () => {
    const sent = await withoutColours()
    expect(sent).not.toContain(ESC)
    expect(sent.replaceAll("\r", "")).toMatch(
      /^tla\/two-phase\/sabotage-one-missing-2-rms with rms=2\n {2}Seeded bug: [^]*\n {2}violated {3}consistent \(always for rm1: rm2, rm2: rm1, 5 steps\)\n {4}Expected: .*\n {4}0 {2}All resource managers are working\.\n/,
    )
  })

  it("prints the same text with and without colours", async () => {
    const [coloured, plain] = [await onTerminal(SEEDED, "2>/dev/null", { colour: true }), await withoutColours()]
    expect(coloured).toContain(`${ESC}[32mviolated  ${ESC}[39m`)
    const untimed = (text: string) => visible(text).replaceAll(/[\d.]+ (s|[KM]iB)/g, "#")
    expect(untimed(coloured)).toBe(untimed(plain))
  })

  it("tells a shipped row's story within the width, and shows its variables on request", async () => {
    const shown = async (...flags: ReadonlyArray<string>) =>
      visible(
        await onTerminal(["check", "optimistic-lock/lost-update", ...flags], "2>/dev/null", {
          colour: true,
          size: "cols 60 rows 30",
        }),
      )
    const story = await shown()
    expect(story).toContain("\n  Flawed variant: Concurrent writes lose an update.")
    expect(story).toContain("    0  ●     │    ●   Each client wants to update the\n       │     │    │   record.\n")
    expect(story).not.toMatch(/sends|is false, since/)
    expect(await shown("--set", "maxAttempts=2")).toMatch(/\n {2}Flawed variant\.\n[^]* sends c1 → store: Read/)
    for (const flag of ["--verbose", "--show=phase"]) {
      expect(await shown(flag)).toContain("\n        network: + store → c1:")
    }
  })

  it("describes the configurations of a suite", async () => {
    expect(visible(await onTerminal(["list", "optimistic-lock"], "2>/dev/null")))
      .toContain("\n    Flawed variant: Concurrent writes lose an update.\n")
  })

  it("fits the help and the table of --size into 80 columns", async () => {
    const shown = async (...args: ReadonlyArray<string>) =>
      visible(await onTerminal(["check", ...args], "2>/dev/null", { colour: true, size: "cols 80 rows 30" }))
    const [help, table] = [await shown("--help"), await shown("round-robin", "--size", "3")]
    expect(help).toMatch(/\n {2}--size integer {10}checks .*\n {26}\w/)
    expect(table).toMatch(/\nevenly +holds with 3 backends +safety\n/)
    expect(`${help}\n${table}`.split("\n").filter((line) => line.length > 80)).toEqual([])
  })

  it("wraps long lines, and truncates very long ones unless --full is set", async () => {
    const args = ["check", "test/model-check/fixtures/long-lines.ts"]
    const size = { size: "cols 60 rows 30" }
    const linesWith = async (...flags: ReadonlyArray<string>) =>
      (await onTerminal([...args, ...flags], "2>/dev/null", size)).replaceAll("\r", "").split("\n")
    const [cut, full] = [await linesWith(), await linesWith("--full")]
    for (const lines of [cut, full]) {
      expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(60)
      expect(lines).toContain("        text = \"a0, a1, a2, a3, a4, a5, a6, a7, a8, a9,")
    }
    expect(cut).toContain("  lines ending in … are truncated; --full shows them in full")
    expect(full.join("\n")).not.toContain("…")
    expect(full.join("\n")).toContain("a99")
  })

  it("prints JSON on standard output only, though progress is shown", async () => {
    const sent = await onTerminal(["check", "two-phase/3-rms", "--json"], "2>/dev/null", { colour: true })
    expect(JSON.parse(sent)).toMatchObject({ suite: "tla/two-phase", verdict: "holds", distinct: 288 })
  })
})
