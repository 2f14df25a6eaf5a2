import { defaultFault } from '../model/fault.ts';
import { isReleaseFile } from '../model/release-file.ts';
import { hasJobs } from '../model/schema/workloads.ts';
import { planField } from './fields.ts';
import { itemError, type Origin, originError } from './plan-source.ts';
import type { PlanFieldId, PlanValues } from './plan-values.ts';
import { type OwnSource, ownSource } from './source-fields.ts';
import { checkUpgrade } from './upgrade.ts';

export type Origins = Readonly<Partial<Record<PlanFieldId, Origin>>>;

/**
 * Refuses settings that contradict each other, wherever they come from.
 * @throws UsageError that points to the one of the two that is easier to remove
 */
export function checkConsistency(values: PlanValues, origins: Origins): void {
  const refuse = (id: PlanFieldId, message: string) => {
    throw originError(origins[id], message);
  };
  const own = ownSource(values);

  if (values.render && own !== 'render') {
    refuse(
      'render',
      `it gives all the manifests, so leave ${own} out, or let the command print that too`,
    );
  }
  if (values.render && values.assumes === undefined) {
    refuse(
      'render',
      'list in setup.assumes what the command copies or guesses about production; write [] for nothing',
    );
  }
  if (values.values !== undefined && values.chart === undefined) {
    refuse('values', 'values belong to a chart, and no chart is given');
  }
  for (const id of ['set', 'setString', 'setFile'] as const) {
    if (values[id] === undefined || values.chart !== undefined) continue;
    refuse(id, 'it sets a value of a chart, and no chart is given');
  }
  for (const id of ['repo', 'chartVersion'] as const) {
    if (values[id] === undefined || values.chart !== undefined) continue;
    refuse(id, 'it says which chart to fetch, and no chart is given');
  }
  for (const id of ['runHelmfile', 'runRender'] as const) {
    if (origins[id]?.kind !== 'file') continue;
    refuse(id, `a file of the repository cannot allow that; give --${planField(id).flag}`);
  }
  const charts = [
    values.chart,
    values.toChart,
    ...[...(values.setupSteps ?? []), ...(values.toSteps ?? [])].map(({ chart }) => chart),
  ];
  if (values.helmfileEnvironment !== undefined && !charts.some(isReleaseFile)) {
    refuse(
      'helmfileEnvironment',
      'it belongs to a Helmfile, and none is given; name one with --chart',
    );
  }
  if (values.site !== undefined && !isReleaseFile(values.chart)) {
    refuse('site', 'it belongs to a Flux or Argo CD release; name its file with --chart');
  }
  const isPlainChart = !isReleaseFile(values.chart);
  if (isPlainChart && values.repo?.startsWith('oci:')) {
    refuse('repo', 'a chart in a registry is named whole: --chart oci://HOST/PATH/NAME');
  }
  if (isPlainChart && values.repo !== undefined && values.chart?.includes('/')) {
    refuse('repo', "with a repository, give only the chart's name, such as redis");
  }
  if (values.releaseName !== undefined && values.chart === undefined) {
    refuse('releaseName', 'it names the release of a chart, and no chart is given');
  }
  if (values.onlyRedis && !own) {
    refuse('onlyRedis', 'it chooses among your own objects; name them with --manifests or --chart');
  }
  if (values.include !== undefined && !values.onlyRedis) {
    refuse('include', 'it brings back an object that --only-redis leaves out; add --only-redis');
  }
  for (const name of values.exclude ?? []) {
    if (!own)
      refuse('exclude', 'it chooses among your own objects; name them with --manifests or --chart');
    if (values.include?.some((one) => one.toLowerCase() === name.toLowerCase()))
      refuse('exclude', `include names ${name} too; take it out of one of them`);
  }
  if (own && values.nodeTimeoutMs !== undefined) {
    refuse(
      'nodeTimeoutMs',
      `it sets the node timeout of the shipped manifests; with your own ${own} it would change what is tested, so set it there`,
    );
  }
  if (values.clusterReplicas !== undefined && values.form === 'self') {
    refuse('clusterReplicas', 'it is for a cluster that the tool forms, and form is self');
  }
  if (own && values.storageClass !== undefined) {
    refuse('storageClass', `it is for the shipped manifests; name it in your own ${own}`);
  }
  if (values.tlsClient !== undefined && values.tls === undefined) {
    refuse('tlsClient', 'a client certificate needs TLS; name the CA with --tls SOURCE');
  }
  checkFault(values, refuse);
  checkRestore(values, own, refuse);
  checkWorkload(values, refuse);
  checkGenerators(values, refuse);
  checkUpgrade(values, refuse);
  checkExisting(values, own, refuse);
  checkSetupSteps(values, own, origins, refuse);
  checkSteps(values, origins, refuse);
  const holdOverridden = origins.hold?.kind === 'option' && origins.awayMs?.kind === 'file';
  if (values.hold === 'none' && values.awayMs !== undefined && !holdOverridden) {
    refuse(
      'awayMs',
      'with hold none the pod is not kept down, so there is no time for it to stay away',
    );
  }
  checkCluster(values, origins, refuse);
}

type Refuse = (id: PlanFieldId, message: string) => void;

function checkFault(values: PlanValues, refuse: Refuse): void {
  const { fault, assertOnly = false } = values;
  if (assertOnly && fault !== undefined && fault !== 'none') {
    refuse('fault', `assert-only injects no fault, so this can only be none, not ${fault}`);
  }
  if (fault === 'none' && !assertOnly) {
    refuse('fault', 'none goes with --assert-only; a run under load without a fault is noop');
  }
  if (assertOnly && (values.failovers ?? 1) > 1) {
    refuse('failovers', 'assert-only injects no fault, so there is nothing to fail over');
  }
  for (const id of ['dataBytes', 'dataChurn'] as const) {
    if (assertOnly && values[id]) refuse(id, 'assert-only writes no data');
  }
  if (values.dataChurn && (values.dataBytes === 0 || (values.existing && !values.dataBytes))) {
    refuse('dataChurn', 'there is no data to rewrite; give a size with --data');
  }
  for (const id of ['target', 'steps', 'beside', 'minutes'] as const) {
    if (assertOnly && values[id] !== undefined) {
      refuse(id, 'assert-only injects no fault, so this setting has no effect');
    }
  }
}

function checkRestore(values: PlanValues, own: OwnSource, refuse: Refuse): void {
  for (const id of ['backup', 'restore', 'restoreLossMs'] as const) {
    if (values[id] === undefined) continue;
    if (values.provider === 'kubeconfig' || values.existing) {
      refuse(
        id,
        'on your own cluster a drill could reach the backup of production; use --provider kind or embedded',
      );
    }
    if (own === null && id !== 'restoreLossMs')
      refuse(id, 'it names a Job of your own; name the manifests or chart as well');
  }
  if (values.restoreLossMs !== undefined && values.loss === 'any') {
    refuse('restoreLossMs', 'with loss any no data has to come back; leave one of the two out');
  }
}

/** Refuses settings that the chosen workload would ignore. */
function checkWorkload(values: PlanValues, refuse: Refuse): void {
  const { workload = 'counter' } = values;
  if (workload === 'counter') return;
  if (values.assertOnly) refuse('workload', 'assert-only sends no load');
  for (const id of ['service', 'pattern', 'port', 'path', 'key'] as const) {
    if (values[id] === undefined) continue;
    refuse(
      id,
      `it describes your app's counter, and the ${workload} workload uses the built-in app`,
    );
  }
  if (values.waitReplicas !== undefined && workload === 'bullmq') {
    refuse('waitReplicas', 'BullMQ does not wait for replicas; use --workload queue');
  }
  if ((values.loadPods ?? 1) > 1 && hasJobs(workload)) {
    refuse('loadPods', `the ${workload} workload runs in one pod`);
  }
}

function checkGenerators({ generators, maxInFlight, assertOnly }: PlanValues, refuse: Refuse) {
  if (generators === undefined) return;
  if (assertOnly) refuse('generators', 'assert-only sends no load');
  if (maxInFlight !== undefined && maxInFlight < generators) {
    refuse('maxInFlight', `it is the total over ${generators} generators, and each needs one`);
  }
}

/** Steps are only allowed before a set-up of the user's own, on a cluster that is ours. */
function checkSetupSteps(
  values: PlanValues,
  own: OwnSource,
  origins: Origins,
  refuse: Refuse,
): void {
  if (values.setupSteps === undefined) return;
  if (own === null) {
    refuse('setupSteps', 'steps prepare a set-up of your own: name its manifests or chart as well');
  }
  if (values.provider === 'kubeconfig') {
    refuse(
      'setupSteps',
      'on your own cluster, take these steps yourself, and then test what is there with --existing',
    );
  }
  for (const [index, { command }] of values.setupSteps.entries()) {
    if (command === undefined || values.provider === 'kind') continue;
    throw itemError(
      origins.setupSteps,
      index,
      'a command needs an API server that programs of this host reach: --provider kind',
    );
  }
}

/** An existing set-up is tested as it is, so settings that would change it are refused. */
function checkExisting(values: PlanValues, own: OwnSource, refuse: Refuse) {
  const { assertOnly = false, existing = assertOnly && own === null } = values;
  if (values.provider !== 'kubeconfig') {
    if (values.existing) {
      refuse('existing', 'only your own cluster has an existing set-up: --provider kubeconfig');
    }
    return;
  }
  if (!existing) return;
  if (own !== null) refuse(own, 'an existing set-up is not deployed; leave one of the two out');
  const taken = 'an existing set-up is tested as it is';
  if (values.nodeTimeoutMs !== undefined) refuse('nodeTimeoutMs', taken);
  if (values.storageClass !== undefined) refuse('storageClass', taken);
  if (values.form === 'tool') refuse('form', taken);
  if (values.clusterReplicas !== undefined) refuse('clusterReplicas', taken);
}

function checkSteps(values: PlanValues, origins: Origins, refuse: Refuse): void {
  const { steps, beside, failovers, minutes, repetitions } = values;
  if (minutes !== undefined && failovers !== undefined) {
    refuse(
      'minutes',
      'minutes limits the faults by time, and failovers by number; use one of them',
    );
  }
  if (beside !== undefined && steps !== undefined) {
    refuse('beside', "the plan's steps already say which fault follows which");
  }
  if (beside === 'none') refuse('beside', 'none is not a fault to compare another with');
  if (steps === undefined) {
    if (repetitions !== undefined) {
      refuse(
        'repetitions',
        'it repeats the steps of a plan file, and there are none; give failovers',
      );
    }
    return;
  }
  if (failovers !== undefined) {
    refuse('failovers', 'with steps it is repetitions that says how often they are done');
  }
  if (minutes !== undefined && repetitions !== undefined) {
    refuse(
      'minutes',
      'minutes repeats the steps until a time, and repetitions a number of times; use one of them',
    );
  }
  if (origins.fault?.kind === 'option' && steps.every(({ fault }) => fault !== undefined)) {
    refuse('fault', 'each step of the plan names its own fault; change it there');
  }
  if (origins.target?.kind === 'option' && steps.every(({ target }) => target !== undefined)) {
    refuse('target', 'each step of the plan names its own target; change it there');
  }
  for (const [index, step] of steps.entries()) {
    if ((step.hold ?? values.hold) === 'none' && step.awayMs !== undefined) {
      throw itemError(
        origins.steps,
        index,
        'with hold none the pod is not kept down, so there is no time for it to stay away',
      );
    }
    const isDeletion = (step.fault ?? values.fault ?? defaultFault) === defaultFault;
    if (isDeletion && step.return) {
      const hold = step.return === 'before-election' ? 'none' : 'auto';
      const isAway = step.awayMs !== undefined && step.return !== 'after-election';
      if (isAway || (step.hold ?? hold) !== hold) {
        throw itemError(
          origins.steps,
          index,
          `return: ${step.return} decides how long the pod is kept down; leave out ${isAway ? 'away' : 'hold'}`,
        );
      }
    }
    if (step.fault === 'none') {
      throw itemError(
        origins.steps,
        index,
        'none goes with --assert-only; a step without a fault is noop',
      );
    }
  }
}

function checkCluster(values: PlanValues, origins: Origins, refuse: Refuse): void {
  const provider = values.provider ?? 'auto';
  const misplaced = (ids: readonly PlanFieldId[], owner: string) => {
    for (const id of ids) {
      if (values[id] === undefined) continue;
      // A flag may choose another provider than the plan file; what the file says about its own
      // provider is then ignored.
      const overridden = origins.provider?.kind === 'option' && origins[id]?.kind === 'file';
      if (!overridden) refuse(id, `it is for the ${owner} provider, not ${provider}`);
    }
  };
  if (provider !== 'kubeconfig') {
    misplaced(['kubeconfig', 'context', 'allowContext'], 'kubeconfig');
    misplaced(['expose', 'sourceRanges', 'serviceAnnotations'], 'kubeconfig');
  } else if (values.allowContext === undefined) {
    refuse(
      'provider',
      'the kubeconfig provider breaks things on your own cluster on purpose; name the context where it may: --allow-context NAME',
    );
  } else if (values.context !== undefined && values.context !== values.allowContext) {
    refuse('context', `${values.context} is not the allowed context ${values.allowContext}`);
  }
  if (provider === 'kubeconfig' && (values.nodes ?? 1) > 1)
    misplaced(['nodes'], 'kind or embedded');
  const { nodes, zones } = values;
  if (provider === 'kubeconfig') misplaced(['zones'], 'kind or embedded');
  else if (zones !== undefined && nodes !== undefined && nodes <= zones) {
    refuse(
      'zones',
      `each zone needs a worker, and the first node is the control plane; use --nodes ${zones + 1} or more`,
    );
  }
  if (provider !== 'embedded' && provider !== 'auto') {
    misplaced(['notReadyAfterMs', 'evictAfterMs'], 'embedded');
  }
  if (provider === 'kind' || provider === 'auto') return;
  misplaced(['nodeImage', 'kindVersion', 'loadImages', 'reuseCluster'], 'kind');
}
