import { afterAll, beforeAll, describe, expect, it, vi } from "vitest"
import { BALANCE, NAMES, startBank, type Transfer } from "./bank.ts"

const ACCOUNTS = [0, 1, 2]
const PATIENCE = { timeout: 120_000 }

describe("the transfer of the runtime's guide", () => {
  let bank: Awaited<ReturnType<typeof startBank>>
  beforeAll(async () => void (bank = await startBank(ACCOUNTS.length, "off")))
  afterAll(() => bank.disposeAsync())

  const outcomes = new Map<Transfer, string>()
  let count = 0
  /** Each transfer has an amount of its own, so that a lost one and an extra one do not cancel out. */
  const transfer = async (fields: Partial<Transfer> = {}): Promise<string> => {
    const next = { id: `Ann's ${++count}`, from: count % 3, to: count % 2, amount: count * (-1) ** count, ...fields }
    const outcome = await bank.transact(next)
    outcomes.set(next, outcome)
    return outcome
  }
  const committed = () => [...outcomes.keys()].filter((one) => outcomes.get(one) === "committed")
  const moved = (side: "from" | "to", account: number): number =>
    committed().reduce((sum, one) => sum + (one[side] === account ? one.amount : 0), 0)
  const expectExactMoney = () =>
    vi.waitFor(async () => {
      const balances = "select balance from accounts order by id"
      expect(await bank.prepared()).toBe(0)
      expect(await bank.databases.p1.column(balances)).toEqual(ACCOUNTS.map((id) => BALANCE - moved("from", id)))
      expect(await bank.databases.p2.column(balances)).toEqual(ACCOUNTS.map((id) => BALANCE + moved("to", id)))
    }, PATIENCE)

  it("aborts an overdraft, and a transfer to an unknown account", async () => {
    expect([await transfer({ amount: 2 * BALANCE }), await transfer({ to: 99 })]).toEqual(["aborted", "aborted"])
    await expectExactMoney()
  })

  it.each(NAMES)("applies exactly the reported commits on shared rows, if %s is killed", async (name) => {
    const load = new AbortController()
    const clients = Array.from({ length: 4 }, async () => {
      while (!load.signal.aborted) await transfer()
    })
    const progress = (before = committed().length) => vi.waitUntil(() => committed().length > before + 10, PATIENCE)
    try {
      // A kill counts only if it leaves a transaction in doubt.
      for (let wasInDoubt = false; !wasInDoubt; bank.start(name)) {
        await progress()
        await bank.kill(name)
        wasInDoubt = await bank.prepared() > 0
      }
      await progress()
    } finally {
      load.abort()
    }
    await Promise.all(clients)
    await expectExactMoney()
    expect(await Promise.all(outcomes.keys().map(bank.transact))).toEqual([...outcomes.values()])
  })

  it("continues after a server has closed its connections", async () => {
    await bank.databases.p2.column(
      "select pg_terminate_backend(pid) from pg_stat_activity where datname = 'postgres' and pid <> pg_backend_pid()",
    )
    await expect.poll(() => transfer(), PATIENCE).toBe("committed")
    await expectExactMoney()
  })

  it("ends the session of a killed participant that could still prepare", async () => {
    const { column } = bank.databases.p1
    await column("create function stall() returns trigger language plpgsql as 'begin perform pg_sleep(600); end'")
    // A deferred trigger runs within the request that prepares.
    await column(
      "create constraint trigger stall after update on accounts initially deferred for each row execute function stall()",
    )
    const stalled = () => column("select pid from pg_stat_activity where wait_event = 'PgSleep'")
    const outcome = transfer()
    await expect.poll(stalled, PATIENCE).toHaveLength(1)
    await bank.kill("p1")
    expect(await stalled()).toHaveLength(1)
    bank.start("p1")
    expect(await outcome).toBe("aborted")
    await expect.poll(stalled, PATIENCE).toHaveLength(0)
    await expectExactMoney()
  })
})
