/** For `world.start` under each test runner: an interval, a file, and a race across the call of an addon. */
import { readFile } from "node:fs/promises"
import { createServer } from "node:http"
import { createRequire } from "node:module"

const bcrypt = createRequire(import.meta.url)("bcrypt")

let count = 0
const server = createServer(async (_, response) => {
  const read = count
  await bcrypt.hash("secret", bcrypt.genSaltSync(4))
  response.end(String(count = read + 1))
})
setInterval(() => {}, 1_000)
void readFile(import.meta.filename).then(() => server.listen(3_000))
