/** `init --snapshot` and `init --live`: a plan for objects that no file of the repository renders. */

import { dirname, sep } from 'node:path';
import { stringify } from 'yaml';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { inputLabel } from '../../platform/input-text.ts';
import { learnSecrets } from '../../platform/outlet.ts';
import { privateFolder } from '../../platform/private-folder.ts';
import { assumptionLines } from '../../report/text/assumptions.ts';
import { manifestsOf } from '../../source/source.ts';
import type { InitResult } from '../init-text.ts';
import { requireAbsent, writeNew } from '../new-files.ts';
import { type Advisers, completePlan } from '../plan/complete-plan.ts';
import { namedPlanPath, planText, snapshotPath, snapshotPlanPath } from '../plan/plan-file.ts';
import { operatorChart, severalSetups } from './choose-setup.ts';
import { exportLive } from './live-export.ts';
import { liveComments, liveValues } from './live-facts.ts';
import { clusterNote, type Snapshot, snapshotOf } from './snapshot.ts';

const noCheck =
  'No workflow is written, because a required check would never see a snapshot change.';

/**
 * @param input a path as for `--manifests`
 * @throws UsageError, with nothing written, when a file exists or the set-up is not clear
 */
export async function initSnapshot(
  root: string,
  input: string,
  { selector, namespace, ...others }: PlanValues,
  advisers: Advisers,
  signal: AbortSignal,
): Promise<InitResult> {
  if (Object.keys(others).length > 0) {
    throw new UsageError(
      '--snapshot is the whole source; give only --selector and --namespace beside it',
    );
  }
  for (const path of [snapshotPlanPath, snapshotPath]) requireAbsent(root, path);
  const { objects } = await manifestsOf(input, { signal }, true);
  const snapshot = snapshotOf(objects, selector ?? null, namespace ?? null);
  const values = { manifests: snapshotPath, ...(selector && { selector }) };
  const taken = { name: 'snapshot', label: inputLabel(input), objects, snapshot, values };
  return writeSnapshot(root, taken, advisers, signal);
}

/** @throws UsageError, with nothing written, when a file exists or the flags name not exactly one Redis */
export async function initLive(
  root: string,
  flags: PlanValues,
  advisers: Advisers,
  signal: AbortSignal,
): Promise<InitResult> {
  const { context = null, kubeconfig = null, namespace, selector = null, ...rest } = flags;
  const { auth = null, authUser = null, sentinelAuth = null, ...others } = rest;
  if (Object.keys(others).length > 0) {
    throw new UsageError(
      '--live: the cluster is the whole source; give no files or chart beside it',
    );
  }
  if (namespace === undefined) {
    throw new UsageError(
      '--live: add --namespace NAME; redis-k8s-chaos lint --live prints the command for each Redis',
    );
  }
  if (authUser !== null && auth === null) {
    throw new UsageError('--auth-user: the user needs its password; add --auth');
  }
  const login = { auth, authUser, sentinelAuth };
  const live = await exportLive({ context, kubeconfig, namespace, selector, ...login }, signal);
  const { objects, redis } = live;
  learnSecrets(objects);
  const snapshot = snapshotOf(objects, selector, namespace);
  // No namespace has a dot in its name, so each Redis of a cluster gets its own files.
  const id = `${namespace}.${redis.workloads[0]?.metadata.name}`;
  const values = {
    manifests: `${dirname(snapshotPath)}/${id}.yaml`,
    ...(selector && { selector }),
    ...liveValues(live, snapshot.objects),
  };
  const notes = [
    ...snapshot.notes.filter(
      (note) => note !== clusterNote || values.clusterReplicas === undefined,
    ),
    ...live.notes.map((note) => `warning: ${note}`),
    ...assumptionLines(values.assumes),
  ];
  const label = `the namespace ${namespace} of ${live.context}`;
  const taken = {
    name: `snapshot-${id}`,
    label,
    objects,
    snapshot: { ...snapshot, notes },
    values,
  };
  return writeSnapshot(root, taken, advisers, signal);
}

interface Taken {
  /** Of the plan. */
  readonly name: string;
  /** The input in words. */
  readonly label: string;
  readonly objects: readonly KubeObject[];
  readonly snapshot: Snapshot;
  readonly values: PlanValues & { readonly manifests: string };
}

async function writeSnapshot(
  root: string,
  { name, label, objects, snapshot, values }: Taken,
  advisers: Advisers,
  signal: AbortSignal,
): Promise<InitResult> {
  const planPath = namedPlanPath(name);
  const text = snapshotText(snapshot);
  // The plan is checked on a copy, so that a refusal leaves nothing behind.
  await using copy = privateFolder();
  writeNew(copy.path, { [values.manifests]: text });
  const around = { operators: [], commonValues: [], operatorChart: operatorChart(objects) };
  const plan = await completePlan(copy.path, values, around, advisers, signal);
  const fromRoot = (line: string): string => line.replaceAll(copy.path + sep, '');
  const problem = plan.problem && fromRoot(plan.problem);
  const selectors = plan.setups?.flatMap((setup) => setup.selector ?? []) ?? [];
  if (selectors.length > 1)
    throw severalSetups(selectors.map((labels) => `--selector ${shellWord(labels)}`));
  if (plan.needsOtherSource) throw new UsageError(`init: ${problem}`);
  const texts = {
    [planPath]: planText(
      planPath,
      plan.values,
      { ...liveComments, ...plan.comments },
      plan.clients,
    ),
    [values.manifests]: text,
  };
  signal.throwIfAborted();
  writeNew(root, texts);
  const found = `${snapshot.description} in ${label}`;
  const notes = [
    ...snapshot.standIns.map((line) => `stand-in: ${line}`),
    ...snapshot.notes,
    ...plan.notes.map(fromRoot),
  ];
  const { status } = plan;
  return {
    found,
    plans: [{ name, path: planPath, found, status, problem, notes }],
    invalid: [],
    skipped: [],
    unplanned: [],
    written: Object.keys(texts),
    next: [
      ...(status === 'accepted'
        ? []
        : [`Supply what is named above, then check the plan: redis-k8s-chaos plan ${planPath}`]),
      `Find known mistakes: redis-k8s-chaos lint ${planPath}`,
      `Try it: redis-k8s-chaos run ${planPath}${plan.needsKind ? ' --provider kind' : ''}`,
      `Read both files and commit them. ${noCheck}`,
      'After a change to production, remove both and take a new snapshot.',
    ],
    otherWays: [],
  };
}

function snapshotText({ objects, standIns }: Snapshot): string {
  const head = [
    'A snapshot by `redis-k8s-chaos init`, for tests only. Never apply it to production.',
    ...(standIns.length > 0 ? ['Stand-ins for what only production has:'] : []),
    ...standIns.map((line) => `- ${line.replaceAll(/\s+/g, ' ')}`),
  ];
  // Kubernetes reads YAML 1.1, where `yes` and `0555` need quotes.
  const options = { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false } as const;
  const documents = objects.map((object) => `---\n${stringify(object, options)}`);
  return [...head.map((line) => `# ${line}\n`), ...documents].join('');
}
