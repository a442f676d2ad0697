/** For `world.load` under each test runner: a package that is an ES module, and both kinds of timers. */
import { setTimeout as sleep } from "node:timers/promises"
import pLimit from "p-limit"

const limit = pLimit(1)

export const run = async (): Promise<void> => {
  await limit(() => sleep(5))
  await new Promise((resolve) => setTimeout(resolve, 7))
  throw new Error("oops")
}
