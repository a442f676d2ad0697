/**
 * The memo of handler results that a search lends to the function that it is calling. Several actions run the same
 * handler on the same local state, but the engine memoises only whole actions.
 *
 * @module
 */

/** A call of a handler. All parts are compared with `===`, and the objects must be immutable. */
export interface HandlerCall {
  readonly process: object
  readonly state: object
  readonly event: object | string
  readonly from: string | undefined
}

/** A bounded cache of results. */
export interface HandlerMemo {
  get(call: HandlerCall): object | undefined
  /** Stores a copy of the result, if there is room. */
  set(call: HandlerCall, result: object): void
}

/** The functions of a model are synchronous, so one variable serves all searches. */
let current: HandlerMemo | undefined

/** The memo of the running call, if it has one. */
export const handlerMemo = (): HandlerMemo | undefined => current

/** Replaces the memo, and returns the previous one, which the caller must restore. */
export const lendHandlerMemo = (memo: HandlerMemo | undefined): HandlerMemo | undefined => {
  const previous = current
  current = memo
  return previous
}
