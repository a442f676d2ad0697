const db = require("knex")({ client: "pg", connection: process.env.DATABASE_URL })

exports.deposit = (isFixed) =>
  db.transaction(async (tx) => {
    const { balance } = await (isFixed ? tx("wallet").forUpdate() : tx("wallet")).first()
    await tx("wallet").update({ balance: balance + 10 }) // lost update
  })

exports.query = (text) => db.raw(text)
