const { DataTypes, Sequelize } = require("sequelize")

const db = new Sequelize(process.env.DATABASE_URL, { logging: false })
const Wallet = db.define("wallet", { balance: DataTypes.INTEGER }, { tableName: "wallet", timestamps: false })

exports.deposit = (isFixed) =>
  db.transaction(async (transaction) => {
    const wallet = await Wallet.findByPk(1, { transaction, lock: isFixed })
    await wallet.update({ balance: wallet.balance + 10 }, { transaction }) // lost update
  })

exports.query = (text) => db.query(text)

exports.openAll = (ids) => Wallet.bulkCreate(ids.map((id) => ({ id, balance: 10 })), { ignoreDuplicates: true })

exports.close = () => db.close()
