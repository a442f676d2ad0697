/**
 * Arbitraries for [fast-check](https://fast-check.dev): the behaviours of a model, and commands that drive a real
 * system through them. fast-check is an optional peer dependency; install it to use this entry point.
 *
 * @module touchstone/fast-check
 */
export { type BehaviourOptions, behaviours, type FuzzedBehaviour, type FuzzedBehaviours } from "./behaviours.ts"
export { commands, type CommandSequence } from "./commands.ts"
