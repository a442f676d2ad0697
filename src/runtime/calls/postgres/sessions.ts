/**
 * Connections to PostgreSQL, from a pool of the package `pg`. The application creates the pool, so this needs only its shape.
 *
 * @module
 */
import { Data, Effect, Exit, type Scope } from "effect"
import { showThrown } from "../../../model/values/show.ts"

/**
 * PostgreSQL cannot be reached, or has rejected a statement. The `cause` is the error of `pg`.
 *
 * @category Errors
 */
export class PostgresFailed extends Data.TaggedError("PostgresFailed")<{ readonly cause: unknown }> {
  override get message(): string {
    return `a request to PostgreSQL has failed: ${showThrown(this.cause)}`
  }
}

/** The part of `pg`'s PoolClient that the participant uses. */
export interface Session {
  query(text: string): Promise<{ readonly command: string; readonly rows: ReadonlyArray<any> }>
  release(destroy: boolean): void
  on(event: "error", listener: () => void): unknown
}

/** The part of `pg`'s Pool that the participant uses. */
export interface SessionPool<S extends Session = Session> {
  connect(): Promise<S>
  /** The compiler pairs overloads from the last, so it infers `S` only if this one is declared too. */
  connect(callback: never): void
  on(event: "error", listener: () => void): unknown
  on(event: "connect", listener: (session: Session) => void): unknown
  end(): Promise<void>
}

/** Makes a call of `pg`. */
export const request = <A>(call: () => PromiseLike<A>): Effect.Effect<A, PostgresFailed> =>
  Effect.tryPromise({ try: call, catch: (cause) => new PostgresFailed({ cause }) })

/** Runs statements that have no parameters. Only a single statement has a result of the declared type. */
export const query = (session: Session, text: string) => request(() => session.query(text))

/**
 * `pg` reports a broken connection as an event, which would end the process if nothing listened. No failure is lost: the
 * pool discards an idle connection, and the current or next statement on any other one fails.
 */
const ignoreBrokenConnection = (): void => {}

/** Owns a new pool, until the scope closes. */
export const own = (pool: SessionPool): Effect.Effect<void, never, Scope.Scope> =>
  Effect.suspend(() => {
    pool.on("error", ignoreBrokenConnection)
    pool.on("connect", (session) => session.on("error", ignoreBrokenConnection))
    return Effect.addFinalizer(() => Effect.promise(() => pool.end()))
  })

/** A connection, until the scope closes. After a failure it is closed, since it may be in a transaction or a statement. */
export const sessionOf = <S extends Session>(pool: SessionPool<S>): Effect.Effect<S, PostgresFailed, Scope.Scope> =>
  Effect.acquireRelease(
    request(() => pool.connect()),
    (session, exit) => Effect.sync(() => session.release(Exit.isFailure(exit))),
  )
