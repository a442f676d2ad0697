/**
 * The mark of a disposable database of PostgreSQL: a comment, which only its owner can set. All of this runs outside
 * the simulation.
 *
 * @module
 */
import { invalid } from "../base/simulation-error.ts"
import { notDisposable } from "../control/disposable.ts"
import { type Pool, rowsOf } from "./driver.ts"
import { syntaxAt, type Tokens } from "./sql.ts"

type Client = Pick<Pool, "query">

/** The query for the name of a database, if it exists and lacks the mark. */
const unmarked = (name: string): string => `select quote_ident(datname) as name from pg_catalog.pg_database
  where datname = ${name} and shobj_description(oid, 'pg_database') is distinct from 'disposable'`

/** A write to a foreign table changes another database, whose own mark is out of reach. */
const UNMARKED_SERVERS = `select quote_ident(srvname) as name
  from pg_foreign_table join pg_foreign_server as server on server.oid = ftserver
    join pg_foreign_data_wrapper as wrapper on wrapper.oid = srvfdw
  where case when fdwhandler <> 0 and obj_description(server.oid, 'pg_foreign_server') is distinct from 'disposable'
    then pg_relation_is_updatable(ftrelid, false) <> 0 end`

const markOf = (database: string): string => `comment on database ${database} is 'disposable'`

const recipesFor = (database: string): Record<string, string> => {
  const mark = JSON.stringify(markOf(database))
  const psql = `psql -U "\${POSTGRES_USER:-postgres}" postgres -c "$0"`
  const script = "/docker-entrypoint-initdb.d/mark.sql"
  return {
    "As its owner, after each create database, even from a template": markOf(database),
    "Docker Compose, with that statement in mark.sql, and a new data volume": `volumes: ["./mark.sql:${script}"]`,
    "GitHub Actions, if the service has a health check and the job runs directly on the runner":
      `- run: docker exec \${{ job.services.postgres.id }} sh -c '${psql}' ${mark}`,
    Testcontainers: `.withCopyContentToContainer([{ content: ${mark}, target: "${script}" }])`,
  }
}

/** Rejects unless a client's database is marked as disposable, with all that it can change through foreign tables. */
export const requireMark = async (client: Client): Promise<void> => {
  const [database] = await rowsOf<{ name: string }>(client, unmarked("current_database()"))
  if (database) throw notDisposable(`the database ${database.name}`, recipesFor(database.name))
  const [server] = await rowsOf<{ name: string }>(client, UNMARKED_SERVERS)
  if (server === undefined) return
  throw invalid(
    `a simulation may change or delete any data behind the foreign server ${server.name}, which is not marked as ` +
      `disposable. If you need that data, run: alter server ${server.name} options (updatable 'false'). ` +
      `Otherwise run: comment on server ${server.name} is 'disposable'`,
  )
}

/** Rejects a statement that drops or alters a database without the mark. It can do that from any other database. */
export const requireMarkOfTarget = async (client: Client, tokens: Tokens): Promise<void> => {
  const verb = syntaxAt(tokens, 0)
  if (!/^(?:drop|alter)$/.test(verb) || syntaxAt(tokens, 1) !== "database") return
  const target = tokens.at(syntaxAt(tokens, 2) === "if" && syntaxAt(tokens, 3) === "exists" ? 4 : 2)?.value ?? ""
  // The server may treat a backslash in a plain string in either way.
  const literal = `e'${target.replaceAll(/['\\]/g, "$&$&")}'::name`
  const [database] = await rowsOf<{ name: string }>(client, unmarked(literal))
  if (database === undefined) return
  throw invalid(
    `${verb} database would reach the database ${database.name}, which is not marked as disposable. If you need its ` +
      `data, correct the name. Otherwise mark it where you create it: ${markOf(database.name)}`,
  )
}

const IDENTITY = `select concat_ws(' ', extract(epoch from pg_postmaster_start_time()), oid) as identity
  from pg_catalog.pg_database where datname = current_database()`

/** Identifies a client's database until its server restarts, through any address. */
export const identityOf = async (client: Client): Promise<string> =>
  (await rowsOf<{ identity: string }>(client, IDENTITY))[0].identity
