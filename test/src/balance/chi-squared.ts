/**
 * Pearson's chi-squared test of goodness of fit, with the critical values of `simple-statistics`.
 *
 * @module
 */
import { chiSquaredDistributionTable } from "simple-statistics"

/** The probability of rejecting a correct distribution. */
const SIGNIFICANCE = 0.005

const isListed = (freedom: number): freedom is keyof typeof chiSquaredDistributionTable =>
  freedom in chiSquaredDistributionTable

/**
 * Whether the observed counts fit the expected ones, at the significance level {@link SIGNIFICANCE}.
 *
 * @param observed - the count in each of at most 101 categories.
 * @param expected - the expected counts. The approximation needs each to be at least about 5.
 */
export const fits = (observed: ReadonlyArray<number>, expected: ReadonlyArray<number>): boolean => {
  const statistic = observed.reduce((sum, count, index) => {
    const due = expected[index]
    return sum + (count - due) ** 2 / due
  }, 0)
  const freedom = observed.length - 1
  if (!isListed(freedom)) throw new Error(`there is no critical value for ${freedom} degrees of freedom`)
  return statistic <= chiSquaredDistributionTable[freedom][SIGNIFICANCE]
}
