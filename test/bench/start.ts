/**
 * `npm run bench -- start`: the startup cost of `touchstone check`, as its CPU time on a model of twelve states.
 *
 * Runs alternate with an empty Node process, so the ratio is stable even if the machine's speed varies.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { median } from "simple-statistics"
import { columns } from "../../model-check/report/text/table.ts"

const ROUNDS = 41

const CLOCK = `import { Schema } from "effect"
import { range, variables } from "touchstone"

const { action, always, model } = variables({ hour: Schema.Literals(range(1, 12)) })

export const clock = model({
  name: "HourClock",
  initial: { hour: 1 },
  actions: { tick: action((s) => ({ hour: s.hour % 12 + 1 })) },
  properties: { inRange: always((s): boolean => s.hour <= 12) },
})
`

/** The user and system CPU seconds of a Node process, over all threads. */
const secondsOf = (args: ReadonlyArray<string>): number => {
  const timed = `TIMEFORMAT="%U %S"; time "$@" > /dev/null`
  const { status, stderr } = spawnSync("bash", ["-c", timed, "-", process.execPath, ...args], {
    encoding: "utf8",
    env: { ...process.env, LC_ALL: "C" },
  })
  if (status !== 0) throw new Error(stderr)
  return stderr.split(" ").reduce((sum, part) => sum + Number(part), 0)
}

const folder = mkdtempSync(join(tmpdir(), "touchstone-start-"))
try {
  const [main, file] = [
    fileURLToPath(new URL("../../dist/model-check/main.js", import.meta.url)),
    join(folder, "clock.ts"),
  ]
  writeFileSync(file, CLOCK)
  const programs = [["node alone", ["--eval", ""]], ["touchstone check", [main, "check", file]]] as const
  // Discard the first round, which fills Node's compile cache.
  const rounds = Array.from({ length: 1 + ROUNDS }, () => programs.map(([, args]) => secondsOf(args))).slice(1)
  const rows = programs.map(([name], index) => {
    const seconds = rounds.map((round) => round[index])
    const ratio = median(rounds.map((round) => round[index] / round[0]))
    return [name, Math.min(...seconds).toFixed(3), median(seconds).toFixed(3), ratio.toFixed(1)]
  })
  console.log(columns(["program", "least cpu s", "median", "ratio"], rows))
} finally {
  rmSync(folder, { recursive: true })
}
