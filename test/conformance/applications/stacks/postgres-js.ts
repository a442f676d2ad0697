import postgres from "postgres"

const sql = postgres(process.env["DATABASE_URL"]!)

export const deposit = (isFixed: boolean): Promise<void> =>
  sql.begin(async (tx) => {
    const [{ balance }] = await tx`select balance from wallet ${isFixed ? tx`for update` : tx``}`
    await tx`update wallet set balance = ${balance + 10}` // lost update
  })

export const query = (text: string): Promise<unknown> => sql.unsafe(text)
