import { PrismaPg } from "@prisma/adapter-pg"
import { PrismaClient } from "./generated/client.ts"

const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env["DATABASE_URL"] }) })
const where = { id: 1 }

export const deposit = (isFixed: boolean): Promise<void> =>
  prisma.$transaction(async (tx) => {
    const { balance } = await tx.wallet.findUniqueOrThrow({ where })
    await tx.wallet.update({ where, data: { balance: isFixed ? { increment: 10 } : balance + 10 } }) // lost update
  })

export const query = (text: string): Promise<unknown> => prisma.$executeRawUnsafe(text)

export const openAll = (ids: ReadonlyArray<number>): Promise<unknown> =>
  prisma.wallet.createMany({ data: ids.map((id) => ({ id, balance: 10 })), skipDuplicates: true })

export const close = (): Promise<void> => prisma.$disconnect()
