/**
 * `npm run test:long`, for nightly runs and releases: every configuration of the suites, and the slow, long, browser
 * and package tests, with a new seed and ten times the random cases. `--shard=i/n` runs one of n pieces. Other arguments go to
 * Vitest, and leave the suites out.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { randomInt } from "node:crypto"

const env = {
  TOUCHSTONE_SEED: String(randomInt(2 ** 31)),
  TOUCHSTONE_TIMES: "10",
  TOUCHSTONE_ALL: "true",
  TOUCHSTONE_MOMENTS: "20",
  ...process.env,
}

const run = (command: string, ...args: ReadonlyArray<string>): void => {
  if (spawnSync(command, args, { env, stdio: "inherit" }).status !== 0) process.exitCode = 1
}

const args = process.argv.slice(2)
console.log(`TOUCHSTONE_SEED=${env.TOUCHSTONE_SEED}`)
if (/^(--shard[= ]\S+)?$/.test(args.join(" "))) run("npm", "run", "model-check", "--", "--all", ...args)
// The quick tier's random tests run in the slow tier too, and the command has checked the suites.
const projects = ["slow*", "browser", "package"].map((name) => `--project=${name}`)
run("vitest", "run", ...projects, "--exclude=**/suites.slow.test.ts", ...args)
