import { addJobAdhoc, Logger, run } from "graphile-worker"
import { deposit } from "./pg.ts"

const options = { connectionString: process.env["DATABASE_URL"]!, logger: new Logger(() => () => {}) }

export const enqueue = (isFixed: boolean): Promise<unknown> => addJobAdhoc(options, "deposit", { isFixed })

export const startWorker = async (): Promise<() => Promise<void>> => {
  const runner = await run({ ...options, taskList: { deposit: async (job: any) => void await deposit(job.isFixed) } })
  return () => runner.stop()
}
