// Races that happen after the processes have returned. `timer-tokens.jsonl` has what 0.11.0 printed for them.
import { join } from "node:path"
import { runInThisContext } from "node:vm"

// Functions whose frames are those of an installed package.
const { after, every } = runInThisContext(
  "({ after: (delay, run) => void setTimeout(run, delay), every: (delay, run) => void setInterval(run, delay) })",
  join(import.meta.dirname, "node_modules", "timing", "index.js"),
)

const increment = async (redis) => redis.set("count", Number(await redis.get("count")) + 1)

const twice = (start, expected) => (url, admin, Redis) => async (world) => {
  await admin.flushall()
  world.server(url)
  for (const name of "ab") world.process(name, () => start(new Redis(url)))
  return async () => await admin.get("count") === expected
}

export const debounced = twice((redis) => after(30_000, () => increment(redis)), "2")

// The job is due in the third round.
export const polled = twice((redis) => {
  const due = Date.now() + 5_000
  every(2_000, async () => {
    if (await redis.get("done") === null && Date.now() >= due) await redis.incr("count").then(() => redis.set("done", 1))
  })
  return due
}, "1")

export const subscribed = (url, admin, Redis) => async (world) => {
  await twice(increment, "2")(url, admin, Redis)(world)
  await new Redis(url).subscribe("__keyevent@0__:expired")
  await new Redis(url).set("hold", 1, "EX", 60)
  return async () => await admin.get("count") === "2"
}
