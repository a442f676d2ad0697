/**
 * Entry points on disk that can import the packages of this folder.
 *
 * @module
 */
import { symlinkSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { project } from "../../model-check/simulation/project.ts"

/** An HTTP server, with the code before it and the body of its handler, which sees `url`. */
export const application = (prelude: string, handler: string): URL => {
  const url = project({
    "main.js": `import { createServer } from "node:http"
${prelude}
createServer(async ({ url }, response) => {
  ${handler}
  response.end()
}).listen(3000)`,
  })
  symlinkSync(`${import.meta.dirname}/node_modules`, fileURLToPath(new URL("node_modules", url)))
  return url
}

/** The code that gives an application its `pool`. */
export const POOL = `import pg from "pg"
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })`
