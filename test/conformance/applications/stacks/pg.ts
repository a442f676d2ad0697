import { Pool } from "pg"

const pool = new Pool({ connectionString: process.env["DATABASE_URL"] })

export const deposit = async (isFixed: boolean): Promise<unknown> => {
  if (isFixed) return await pool.query("update wallet set balance = balance + 10")
  const { rows } = await pool.query("select balance from wallet")
  return await pool.query("update wallet set balance = $1", [rows[0].balance + 10]) // lost update
}

export const query = (text: string): Promise<unknown> => pool.query(text)
