import { classesLike } from '../../../kube/storage-classes.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { StandIn } from '../../../model/report.ts';
import type { Setup } from '../../../source/setup.ts';
import type { RunContext } from '../../context.ts';

/**
 * Puts the stand-ins in place, before a chart's hooks and `lookup` need them. What a step's command
 * has created meanwhile is real, and stays.
 * @returns the set-up without the stand-ins for those
 */
export async function supplyStandIns({
  setup,
  provider,
  progress,
  recorder,
  signal,
}: Pick<RunContext, 'setup' | 'provider' | 'progress' | 'recorder' | 'signal'>): Promise<Setup> {
  if (setup.standIns === undefined) return setup;
  const hasClasses = provider.traits.hasStorageClasses;
  const listed = async (kind: string): Promise<readonly KubeObject[]> =>
    (await provider.list(kind, null, signal)).map((object) => ({ ...object, kind }));
  const classes = hasClasses ? await listed('StorageClass') : [];
  const existing = [
    ...classes,
    ...(await listed('Secret')),
    ...(await listed('PersistentVolumeClaim')),
  ];
  const real = setup.standIns.filter((one) => existing.some((object) => isFor(one, object)));
  const standIns = setup.standIns.filter((one) => !real.includes(one));
  for (const { text } of standIns) progress.say(`stand-in: ${text}`, 'detail');
  for (const login of setup.assumedLogins ?? []) {
    const isReal = real.some(({ kind, name }) => kind === 'secret' && name === login.secret);
    if (!isReal) recorder.record({ kind: 'assumed-login', ...login });
  }
  const names = standIns.filter(({ kind }) => kind === 'storage-class').map(({ name }) => name);
  const copies = classesLike(classes, [...new Set(names)]);
  if (hasClasses && names.length > 0 && copies.length === 0) {
    throw new InfrastructureError(
      `the cluster has no StorageClass standard that could stand in for ${names.join(', ')}; use a node image of kind that has one`,
    );
  }
  const madeUp = setup.applied.filter((object) => standIns.some((one) => isFor(one, object)));
  if (copies.length + madeUp.length > 0) await provider.apply([...copies, ...madeUp], signal);
  if (setup.nodeLabels !== undefined) {
    const workers = workersOf(await provider.list('Node', null, signal));
    for (const [index, node] of workers.entries()) {
      await provider.labelNode?.(node, setup.nodeLabels[index] ?? {}, signal);
    }
  }
  const isNeeded = (object: KubeObject): boolean => !real.some((one) => isFor(one, object));
  const objects = setup.objects.filter(isNeeded);
  return { ...setup, objects, applied: setup.applied.filter(isNeeded), standIns };
}

function isFor(standIn: StandIn, { kind, metadata }: KubeObject): boolean {
  const kinds = {
    secret: 'Secret',
    'storage-class': 'StorageClass',
    'node-label': null,
    claim: 'PersistentVolumeClaim',
  };
  return kinds[standIn.kind] === kind && standIn.name === metadata.name;
}

/** The names of the nodes that take pods, in the order in which they got their zones. */
function workersOf(nodes: readonly KubeObject[]): readonly string[] {
  const isWorker = ({ metadata }: KubeObject): boolean =>
    nodes.length === 1 || !('node-role.kubernetes.io/control-plane' in asMap(metadata.labels));
  return nodes
    .filter(isWorker)
    .map(({ metadata }) => metadata.name)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}
