/**
 * Layers of handlers. Where `roles` runs all handlers of an event, a layer replaces the one below it.
 *
 * @module
 */

type Tables = { readonly receive?: object; readonly timers?: object }
type Merged<R extends Tables> = R & Required<Pick<R, keyof Tables>>

/** Merges sets of handlers. Each event gets the handler of the last layer that has one. */
export const overriding = <R extends Tables>(
  ...layers: ReadonlyArray<R>
): Merged<R> =>
  Object.assign({}, ...layers, {
    receive: Object.assign({}, ...layers.map(({ receive }) => receive)),
    timers: Object.assign({}, ...layers.map(({ timers }) => timers)),
  })
