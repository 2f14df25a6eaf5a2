/** This vitest tag moves a test of `integration` or `e2e` to the nightly tier. */
export const nightlyTag = 'nightly';

export interface Part {
  /** Its projects in vitest.config.ts. */
  readonly projects: readonly string[];
  /** Whether it runs the tests with the nightly tag or those without. By default it runs both. */
  readonly nightly?: boolean;
  readonly needs?: 'embedded' | 'browser' | 'kind';
}

const integration: Part = { projects: ['integration', 'integration-alone'], needs: 'embedded' };
const e2e: Part = { projects: ['e2e-clusters', 'e2e'], needs: 'kind' };

/** The parts of the tests. `checks` is lint and types. */
export const parts = {
  checks: { projects: [] },
  unit: { projects: ['unit'] },
  smoke: { projects: ['smoke'], needs: 'embedded' },
  slow: { projects: ['unit-slow', 'bundle'] },
  integration: { ...integration, nightly: false },
  browser: { projects: ['browser'], needs: 'browser' },
  e2e: { ...e2e, nightly: false },
  'nightly-runs': { ...integration, nightly: true },
  'nightly-e2e': { ...e2e, nightly: true },
} satisfies Record<string, Part>;
export type PartName = keyof typeof parts;

/** The parts of `npm test`, `test:full` and `test:nightly`, in the order in which they report. */
export const tiers: Readonly<Record<'quick' | 'full' | 'nightly', readonly PartName[]>> = {
  quick: ['checks', 'unit', 'smoke'],
  full: ['slow', 'integration', 'browser', 'e2e'],
  nightly: ['nightly-runs', 'nightly-e2e'],
};

/** Whether a part runs a test of its projects that has these tags. */
export function selects({ nightly }: Part, tags: readonly string[]): boolean {
  return nightly === undefined || nightly === tags.includes(nightlyTag);
}

/** The arguments that make vitest run a part. */
export function vitestArguments({ projects, nightly }: Part): string[] {
  return [
    ...projects.map((project) => `--project=${project}`),
    ...(nightly === undefined ? [] : [`--tagsFilter=${nightly ? '' : '!'}${nightlyTag}`]),
  ];
}
