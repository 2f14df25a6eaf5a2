import type { exposables, providerNames, topologyNames } from './schema/names.ts';
import type { TypeOf } from './schema/nodes.ts';
import type { plan } from './schema/plan.ts';

// biome-ignore lint/performance/noBarrelFile: the names belong to these types, which are derived from them
export { exposables, providerNames, topologyNames } from './schema/names.ts';
export type { CertificateSource, KeyPairSource } from './schema/plan.ts';

export type ProviderName = (typeof providerNames)[number];
export type TopologyName = (typeof topologyNames)[number];
export type Exposable = (typeof exposables)[number];

/**
 * What a run should do, with all defaults filled in and all durations parsed. Its fields are declared
 * and described in `schema/plan.ts`.
 */
export type Plan = TypeOf<typeof plan>;

export type ProviderPlan = Plan['provider'];
export type SetupPlan = Plan['setup'];
export type LoadPlan = Plan['load'];
export type AssertPlan = Plan['assert'];

/**
 * Something that must exist before the set-up is created, usually an operator. It has one of
 * `manifests`, `chart` and `command`.
 */
export type SetupStep = NonNullable<SetupPlan['steps']>[number];

export type RenderPlan = NonNullable<SetupPlan['render']>;

/**
 * What a plan with `setup.render` has in place of its manifests' paths. It names no file, so code
 * that knows nothing of the command can take neither files nor the shipped manifests for the set-up.
 */
export const renderingPath = '<rendering>';

/** An object and the status condition that must be True. */
export type AwaitedObject = NonNullable<SetupStep['waitFor']>[number];

/** A client library that gets load beside the app. */
export type ClientPlan = NonNullable<LoadPlan['clients']>[number];

/** As `--client` takes it: `ioredis:tuned@5.11.1`. */
export function clientText({ name, tuned, version }: ClientPlan): string {
  return `${name}${tuned ? ':tuned' : ''}${version ? `@${version}` : ''}`;
}

/** The app's Service when the plan names no other. */
export const defaultAppService = 'hit-counter-lb';

/** Whether the set-up consists of our shipped manifests. */
export function isShipped({
  manifests,
  chart,
  existing = false,
}: Pick<SetupPlan, 'manifests' | 'chart' | 'existing'>): boolean {
  return manifests === null && chart === null && !existing;
}

/** False for manifests from standard input or from a command, which no patch can edit. */
export function isInFiles({ manifests }: Pick<SetupPlan, 'manifests'>): boolean {
  return !manifests?.split('\n').some((path) => path === '-' || path === renderingPath);
}

/** The settings that belong to a chart, in the set-up and in a step. */
export const chartSettings = [
  'repo',
  'chartVersion',
  'releaseName',
  'values',
  'set',
  'setString',
  'setFile',
] as const;

/** Whether the set-up, or a step before it, is a Helm chart. */
export function hasChart({ chart, steps = [] }: Pick<SetupPlan, 'chart' | 'steps'>): boolean {
  return chart !== null || steps.some((step) => step.chart !== undefined);
}

/** Whether the plan names a set-up to roll out. */
export function hasUpgrade({ faults }: Plan): boolean {
  const { toManifests, toChart, toChartVersion, toValues, toSet, toSteps } = faults;
  return (toManifests ?? toChart ?? toChartVersion ?? toValues ?? toSet ?? toSteps) !== undefined;
}
