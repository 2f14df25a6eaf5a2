import { posix } from 'node:path';
import type { Repository } from './repository.ts';
import { wordsIn } from './signs.ts';

/** The deployment stages that a path can suggest, in ranking order. */
export const stages = [
  'production',
  'unmarked',
  'staging',
  'development',
  'example',
  'archive',
  'test-data',
] as const;
export type Stage = (typeof stages)[number];

const testFolder =
  /^[_.]*(test[-_]?data|(test[-_]?)?fixtures?|golden|snapshots|tests?|testing|e2e|(unit|integration|e2e)[-_]?tests?)_*$/i;
/** A folder of this name may also be an environment. */
const testEnvironment = /^(test|testing|e2e)$/i;
const environmentsFolder = /^(overlays?|envs?|environments?|clusters?|stages?)$/i;
const environments = ['prod', 'production', 'staging', 'stage', 'dev', 'development'];
/** The first that matches decides, so an example of production is an example. */
const stageWords: readonly (readonly [Stage, RegExp])[] = [
  ['archive', /^(archived?|archives|attic|deprecated|disabled|legacy|old|obsolete|unused)$/],
  ['example', /^(examples?|samples?|demos?|tutorials?|docs?|contrib|vendor)$/],
  [
    'development',
    /^(dev|devel|develop|development|local|minikube|kind|tilt|sandbox|hack|ci|test|testing)$/,
  ],
  ['staging', /^(staging|stage|stg|qa|uat|preprod|nonprod|preview)$/],
  ['production', /^(prod|production|prd)$/],
];

export function stageOf(repository: Repository, path: string): Stage {
  const parts = path.split('/');
  const isTestData = parts.some((name, index) => {
    if (!testFolder.test(name)) return false;
    const parent = parts.slice(0, index).join('/') || '.';
    const isAmongEnvironments =
      environmentsFolder.test(posix.basename(parent)) ||
      environments.some((one) => repository.filesBelow(posix.join(parent, one)).length > 0);
    return !(testEnvironment.test(name) && isAmongEnvironments);
  });
  return isTestData ? 'test-data' : stageOfName(path);
}

export function stageOfName(name: string): Stage {
  const words = wordsIn(
    name.replaceAll(/(pre|non)[-_]prod(uction)?|e2e/gi, (word) =>
      /^e/i.test(word) ? 'test' : 'staging',
    ),
  );
  return (
    stageWords.find(([, pattern]) => words.some((word) => pattern.test(word)))?.[0] ?? 'unmarked'
  );
}

/** The name of a site often ends with its stage, as `euprod` does. */
export function stageOfSite(site: string): Stage {
  const own = stageOfName(site);
  if (own !== 'unmarked') return own;
  return stageOfName(
    site.replace(/\blive\b/i, 'prod').replace(/(pre|non)?prod|dev|staging/i, '-$&'),
  );
}

/** A path without what names an environment, so it is equal for the sites of one application. */
export function applicationOf(path: string): string {
  return path
    .split('/')
    .filter((_, index, parts) => !environmentsFolder.test(parts[index - 1] ?? ''))
    .flatMap((part) => part.split(/[._-]/))
    .filter((word) => stageOfName(word) === 'unmarked')
    .join('/');
}

export function stageRank(stage: Stage): number {
  return stages.indexOf(stage);
}

/**
 * Whether `stage` can represent `other`. An example cannot replace its base, nor a lower stage a
 * higher stage.
 */
export function countsFor(stage: Stage, other: Stage): boolean {
  const lowest = other === 'unmarked' ? 'development' : other;
  return stage === 'unmarked' || stageRank(stage) <= stageRank(lowest);
}
