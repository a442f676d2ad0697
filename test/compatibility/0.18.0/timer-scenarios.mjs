// Bugs in background jobs, for which 0.18.0 guessed how long time runs. `timer-tokens.jsonl` has what it printed.
import { join } from "node:path"
import { runInThisContext } from "node:vm"

// A function whose frame is that of an installed package.
const every = runInThisContext(
  "(delay, run) => void setInterval(run, delay)",
  join(import.meta.dirname, "node_modules", "timing", "index.js"),
)

// Two pollers may both refund one hold. The final check notes the refunds.
const refunding = (delay, period) => ({ newPool, real }, note) => async (world) => {
  await real.sql.query("update counter set n = 0, until = null")
  world.server(real.postgresUrl)
  for (const name of ["a", "b"]) {
    world.process(name, async () => {
      const pool = newPool()
      await pool.query("update counter set until = now() + $1 where n = 0", [delay])
      every(period, async () => {
        if ((await pool.query("select from counter where until <= now()")).rowCount === 0) return
        await pool.query("update counter set until = null, n = n + 1")
      })
    })
  }
  return async () => {
    const [{ n }] = (await real.sql.query("select n from counter")).rows
    note(n)
    return n === 1
  }
}

export const nextPoll = refunding("0 seconds", 2_000)
export const inThreeHours = refunding("3 hours", 5_000)
