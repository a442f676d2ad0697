/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `probabilitiesSumToOne`. */
  probabilitiesSumToOne as somethingHappens,
  /** @deprecated Use `probabilityMatchesWeight`. */
  probabilityMatchesWeight as asLikelyAsWeighted,
  /** @deprecated Use `samplingMatchesDistribution`. */
  samplingMatchesDistribution as thrownAsLikely,
} from "./distribution.ts"
export {
  /** @deprecated Use `envoyHealthProperties`. */
  envoyHealthProperties as asProbed,
} from "./envoy-health-check.ts"
export {
  /** @deprecated Use `balancerProperties`. */
  balancerProperties as chosenWell,
  /** @deprecated Use `noBackendStarves`. */
  noBackendStarves as nobodyStarves,
} from "./fairness.ts"
export {
  /** @deprecated Use `assignedWithinBound`. */
  assignedWithinBound as givenWithinBound,
  /** @deprecated Use `everyBackendHasKeys`. */
  everyBackendHasKeys as everybodyHasKeys,
  /** @deprecated Use `fewSlotsMove`. */
  fewSlotsMove as fewPlacesMove,
  /** @deprecated Use `minimalDisruption`. */
  minimalDisruption as onlyItsKeysMove,
  /** @deprecated Use `slotsClaimedInTurn`. */
  slotsClaimedInTurn as takenInTurn,
} from "./hashing.ts"
