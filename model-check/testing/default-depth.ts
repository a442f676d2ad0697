/**
 * The default length of a walk in a model-based test.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"

/** A system takes a step for each message, so two rounds of Paxos alone exceed the depth that suits a plain model. */
export const defaultDepth = ({ processes }: AnyModel): number => processes === undefined ? 20 : 100
