// Races of rare jobs. `timer-tokens.jsonl` has tokens of the formats 7, 8 (different periods) and 9 (cron schedulers).
import { join } from "node:path"
import { runInThisContext } from "node:vm"

// Functions whose frames are those of an installed package. As the schedulers of npm do, `cron` drops a late run.
const { cron, every } = runInThisContext(
  `({
    every: (period, run) => void setInterval(run, period),
    cron: function cron(period, run) {
      const due = (Math.floor(Date.now() / period) + 1) * period
      setTimeout(() => {
        if (Date.now() - due < 1_000) run()
        cron(period, run)
      }, due - Date.now())
    },
  })`,
  join(import.meta.dirname, "node_modules", "timing", "index.js"),
)

// Two jobs may both refund one hold. The final check notes the refunds.
const refunding = (schedule, delay, periods) => ({ newPool, real }, note) => async (world) => {
  await real.sql.query("update counter set n = 0, until = null")
  world.server(real.postgresUrl)
  for (const period of periods) {
    const pool = newPool()
    schedule(period, async () => {
      if ((await pool.query("select from counter where until <= now()")).rowCount === 0) return
      await pool.query("update counter set until = null, n = n + 1")
    })
  }
  world.process("a", () => newPool().query("update counter set until = now() + $1", [delay]))
  return async () => {
    const [{ n }] = (await real.sql.query("select n from counter")).rows
    note(n)
    return n === 1
  }
}

export const equalSweepers = refunding(every, "14.5 minutes", [60_000, 60_000])
export const sweepers = refunding(every, "14.5 minutes", [60_000, 300_000])
export const distantSweepers = refunding(every, "1439.5 minutes", [60_000, 300_000])
export const nightlyJobs = refunding(cron, "3 days", [86_400_000, 86_400_000])
