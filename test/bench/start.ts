/**
 * `npm run bench:start`: the processor time that `touchstone check` takes for a model of twelve states, which is all start.
 *
 * It takes turns with a Node that does nothing, so the ratio holds where the speed of the machine varies.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { median } from "simple-statistics"
import { columns } from "../../model-check/report/text.ts"

/** Times that each is measured. */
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

/** The seconds of all threads of a Node, in its own code and in the system's. */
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
  // In the first round Node compiles what it keeps for the others.
  const rounds = Array.from({ length: 1 + ROUNDS }, () => programs.map(([, args]) => secondsOf(args))).slice(1)
  const rows = programs.map(([name], index) => {
    const seconds = rounds.map((round) => round[index] as number)
    const ratio = median(rounds.map((round) => (round[index] as number) / (round[0] as number)))
    return [name, Math.min(...seconds).toFixed(3), median(seconds).toFixed(3), ratio.toFixed(1)]
  })
  console.log(columns(["program", "least cpu s", "median", "ratio"], rows))
} finally {
  rmSync(folder, { recursive: true })
}
