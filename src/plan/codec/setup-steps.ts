import { type AwaitedObject, chartSettings, type SetupStep } from '../../model/plan.ts';
import { chartReach } from '../reach.ts';
import { type Codec, listOf, paths, text } from './codec.ts';
import { stepList } from './maps.ts';
import { chartReference, chartValues, chartVersion, dnsLabel, repositoryUrl } from './setup.ts';

const stepKinds = ['manifests', 'chart', 'command'] as const;

/**
 * `setup.steps`: what is created before the set-up, in this order; each step is awaited before the
 * next.
 */
export function setupStepsCodec(): Codec<readonly SetupStep[]> {
  return stepList<SetupStep>(
    {
      manifests: {
        key: 'manifests',
        reach: 'files',
        codec: paths(),
        description: 'Manifests to apply: files, folders, globs or kustomizations',
      },
      chart: {
        key: 'chart',
        reach: chartReach,
        codec: chartReference,
        description: 'A Helm chart to install',
      },
      repo: {
        key: 'repo',
        reach: chartReach,
        codec: repositoryUrl,
        description: 'The repository that has the chart',
      },
      chartVersion: {
        key: 'chartVersion',
        reach: 'nothing',
        codec: chartVersion,
        description: "The chart's version",
      },
      releaseName: {
        key: 'releaseName',
        reach: 'nothing',
        codec: dnsLabel,
        description: 'The name of its release',
      },
      command: {
        key: 'command',
        reach: 'program',
        codec: text(),
        description:
          'A command for a shell on this host, with KUBECONFIG and NAMESPACE set (kind only)',
      },
      namespace: {
        key: 'namespace',
        reach: 'nothing',
        codec: dnsLabel,
        description:
          "The step's own namespace; by default the one that its manifests name, or the run's",
      },
      values: {
        key: 'values',
        reach: 'file',
        codec: listOf(text()),
        description: "The chart's values files",
      },
      set: {
        key: 'set',
        reach: 'nothing',
        codec: chartValues(),
        description: 'Single values of the chart',
      },
      setString: {
        key: 'setString',
        reach: 'nothing',
        codec: chartValues(),
        description: 'Values that stay strings',
      },
      setFile: {
        key: 'setFile',
        reach: 'set-file',
        codec: chartValues(),
        description: 'Values read from files',
      },
      waitFor: {
        key: 'waitFor',
        reach: 'nothing',
        codec: listOf(awaitedObject()),
        description:
          "What must be ready before the next step, besides the step's own CustomResourceDefinitions and Deployments",
      },
    },
    {
      aliases: { run: 'command', wait: 'waitFor', version: 'chartVersion', release: 'releaseName' },
      conflict,
    },
  );
}

function conflict(step: Readonly<Record<string, unknown>>): string | null {
  const given = stepKinds.filter((kind) => (step[kind] ?? null) !== null);
  if (given.length !== 1) {
    const got = given.length === 0 ? 'none of them' : given.join(' and ');
    return `expected a step with one of ${stepKinds.join(', ')}, got ${got}`;
  }
  const ofChart = chartSettings.find((key) => (step[key] ?? null) !== null);
  return ofChart !== undefined && given[0] !== 'chart' ? `${ofChart} goes with a chart` : null;
}

/** The condition that shows an object of this kind to be ready, unless the user names another. */
const usualConditions: Readonly<Record<string, string>> = {
  CustomResourceDefinition: 'Established',
  Deployment: 'Available',
  Job: 'Complete',
};

/** The usual condition for a kind; `Ready` when it has no other. */
export function usualCondition(kind: string): string {
  return usualConditions[kind] ?? 'Ready';
}

/** `Deployment/redis-operator`, `RedisCluster/cache:Healthy`. */
function awaitedObject(): Codec<AwaitedObject> {
  const read = (value: unknown): AwaitedObject | undefined => {
    const pattern = /^([A-Z][A-Za-z0-9]*)\/([a-z0-9][a-z0-9.-]*)(?::([A-Za-z0-9./_-]+))?$/;
    const match = typeof value === 'string' ? pattern.exec(value) : null;
    const [, kind, name, condition] = match ?? [];
    return kind && name ? { kind, name, condition: condition ?? usualCondition(kind) } : undefined;
  };
  return {
    expected: 'KIND/NAME or KIND/NAME:CONDITION, e.g. Deployment/redis-operator',
    schema: {
      type: 'string',
      pattern: '^[A-Z][A-Za-z0-9]*/[a-z0-9][a-z0-9.-]*(:[A-Za-z0-9./_-]+)?$',
    },
    fromYaml: read,
    fromText: read,
    toYaml: ({ kind, name, condition }) =>
      condition === usualCondition(kind) ? `${kind}/${name}` : `${kind}/${name}:${condition}`,
    join: null,
    names: null,
    secret: false,
    hint: () => '',
  };
}
