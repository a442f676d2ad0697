/**
 * The speed of the transfer in `docs/runtime.md`, on two PostgreSQL servers with fsync:
 * `npm run bench -- transfer [COUNT] [CLIENTS] [ACCOUNTS]`. A transfer ends when both servers have applied it.
 *
 * @module
 */
import { randomInt, randomUUID } from "node:crypto"
import { startBank } from "../conformance/postgres/bank.ts"

const [count = 1_000, clients = 8, accounts = 1_000] = process.argv.slice(2).map(Number)
const ROUNDS = 3

await using bank = await startBank(accounts, "on")
console.log("| committed | aborted | commits per second |\n|--:|--:|--:|")
for (let round = 0; round < ROUNDS; round++) {
  let started = 0
  let committed = 0
  const before = performance.now()
  await Promise.all(Array.from({ length: clients }, async () => {
    while (started++ < count) {
      const transfer = { id: randomUUID(), from: randomInt(accounts), to: randomInt(accounts), amount: 1 }
      if (await bank.transact(transfer) === "committed") committed++
    }
  }))
  const rate = committed / (performance.now() - before) * 1_000
  console.log(`| ${committed} | ${count - committed} | ${Math.round(rate)} |`)
}
