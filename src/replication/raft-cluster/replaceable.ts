/**
 * Marks the functions that an option can replace: see `variants.ts`. With the options of a deployment, each runs as it
 * is written.
 *
 * @module
 */

type Rule = (settings: any, ...args: ReadonlyArray<any>) => unknown

/** By the name of a function, its replacement, which may call the deployed one. */
export type Replacements = { readonly [name: string]: ((deployed: any) => Rule) | undefined }

/** The function `deployed`, unless the settings in its first argument replace it. */
export const replaceable = <F extends Rule>(name: string, deployed: F): F =>
  ((settings: { readonly replacements: Replacements }, ...args) => {
    const replace = settings.replacements[name]
    return (replace === undefined ? deployed : replace(deployed))(settings, ...args)
  }) as F
