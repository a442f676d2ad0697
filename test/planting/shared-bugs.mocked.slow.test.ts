/** The suites outside `--core` report the bugs in the rules that they share with failover. */
import { expect, it } from "vitest"
import { all } from "../support/replay.ts"
import { hasCounterexample } from "./detection.ts"
import { CHUNKS_OF_TWO_TRANSFERS, NO_VIEW_AFTER_LOST_DISK } from "./shared-bugs.ts"
import { type Edit, editedSuite } from "./source-edits.ts"

const reports = async (suite: string, configuration: string, bug: Edit): Promise<boolean> => {
  const row = (await editedSuite(`replication/${suite}`, [bug])).configurations.find(({ name }) =>
    name === configuration
  )!
  return hasCounterexample(row.model(row.constants), row)
}

/** Without `TOUCHSTONE_ALL`, only the first suite gets the bugs. */
const SUITES = ["primary-backup", "viewstamped-replication", "chain-replication"].slice(0, all ? undefined : 1)

it.each(SUITES)("%s reports a client that does not ask for the view after it has lost its disk", async (suite) => {
  expect(await reports(suite, "client-loses-disk", NO_VIEW_AFTER_LOST_DISK)).toBe(true)
})

it.each(SUITES)("%s reports a server that joins the chunks of two transfers", async (suite) => {
  expect(await reports(suite, "two-transfers", CHUNKS_OF_TWO_TRANSFERS)).toBe(true)
})
