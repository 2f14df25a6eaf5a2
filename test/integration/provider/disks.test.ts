import { describe, expect, onTestFinished, test } from 'vitest';
import { runProcess } from '../../../src/platform/process.ts';
import { canaryProof, diskScript, fillProof } from '../../../src/provider/disk.ts';
import { findTools } from '../../../src/provider/embedded/agent/image/tools.ts';
import { inNewNode, isRootless } from '../../../src/provider/embedded/namespaces.ts';
import { openEmbedded } from '../../../src/provider/embedded/provider.ts';
import {
  dataClaim,
  dataMount,
  idle,
  shell,
  statefulSet,
  statusOf,
  Workbench,
} from '../../contract/workbench.ts';

/** The claims' disks on embedded, as a pod sees them. */
const claim = 'data-disk-0';
const timer = { faultId: 'f1', healAfterMs: 60_000 };

async function podWithDisk(losesPower: boolean | null) {
  const bench = new Workbench();
  const { signal } = bench;
  const undo = { record: async () => 'undo', done: async () => {} };
  const provider = await openEmbedded({ namespace: 'disks', undo, nodes: 2, log() {}, signal });
  onTestFinished(() => provider.dispose());
  bench.provider = provider;
  if (losesPower !== null)
    await provider.provideDisks?.({ sizeBytes: 2 ** 30, losesPower }, signal);
  await bench.apply(
    statefulSet(
      'disk',
      {},
      {
        replicas: 1,
        volumeClaimTemplates: [dataClaim({})],
        pod: { containers: [{ ...shell(idle), volumeMounts: [dataMount] }] },
      },
    ),
  );
  const pod = await bench.ready('disk-0');
  const sh = async (script: string) => {
    const argv = ['sh', '-c', `exec 2>&1; cd /data && ${script}`];
    return `${(await provider.exec('disk-0', 'main', argv, { timeoutMs: 20_000 }, signal)).stdout}`;
  };
  const ref = { name: 'disk-0', uid: pod.metadata.uid ?? '' };
  const fill = () => provider.disturb?.(ref, { how: 'fill', claim }, timer, signal);
  return { bench, provider, signal, sh, fill };
}

test('a claim without a disk is not filled', async () => {
  const { fill } = await podWithDisk(null);
  await expect(fill()).rejects.toThrow('has no disk that this run made');
});

test.each(isRootless() ? [false] : [false, true])(
  'a disk is full, and then has its space again (ext4: %s)',
  async (losesPower) => {
    const { fill, sh, signal } = await podWithDisk(losesPower);
    expect(await sh('ls -A; head -c 1M /dev/zero > old; sync old')).toBe('');
    const filled = await fill();
    expect(await filled?.proof(signal)).toMatchObject({ hit: true });
    expect(await sh('head -c 1 /dev/zero > new')).toContain('No space left');
    await sh('rm old; sync .');
    expect(await filled?.proof(signal)).toMatchObject({ hit: true });
    expect(await sh('head -c 1 /dev/zero > new')).toContain('No space left');
    expect(await filled?.heal(signal)).toBe(true);
    expect(await sh('fallocate -l 48M new')).toBe('');
  },
);

test.skipIf(isRootless())('each power loss drops only what was not synced', async () => {
  const { bench, provider, signal, sh } = await podWithDisk(true);
  expect(await provider.powerLossProof?.(claim, signal)).toMatchObject({ hit: false });
  await sh('echo first > config');
  await provider.syncDisks?.(signal);
  for (const expected of ['first\nsynced\n', 'first\nsynced\nsynced\n']) {
    const { podIP } = statusOf(await bench.ready('disk-0'));
    await sh('echo synced >> log; sync log .; echo unsynced >> log');
    await provider.cutPower?.('embedded-worker', timer, signal);
    await provider.healNode?.('embedded-worker', signal);
    expect(await provider.powerLossProof?.(claim, signal)).toMatchObject({ hit: true });
    await bench.pod('disk-0', 'a new address', (_, status) => status.podIP !== podIP);
    await bench.ready('disk-0');
    expect(await sh('cat config log')).toBe(expected);
  }
});

test.each(['written', ''])('the answer "%s" proves no full disk', (printed) => {
  expect(fillProof(printed).hit).toBe(false);
});

test.each(['kept kept', 'gone gone', ''])('the canaries "%s" prove nothing', (printed) => {
  expect(canaryProof(printed).hit).toBe(false);
});

describe('a folder whose disk is not mounted', () => {
  /** The folder is on a scratch file system, which is all that a broken guard could harm. */
  async function actOn(mount: string, action: string) {
    const script = `set -e; PATH=$PATH:/usr/sbin; mount -t tmpfs tmpfs /run; cd /run; mkdir other
${mount}; mkdir other/claim
perl -e "$1" ${action} other/claim /run/claim.disk 2>&1 || echo intact > other/claim/file
ls -A other/claim`;
    const [command, args] = inNewNode(findTools().tools, script, [diskScript]);
    const { signal } = new AbortController();
    return `${(await runProcess(command, args, { timeoutMs: 20_000, signal })).stdout}`;
  }

  test('is not filled', async () => {
    const mount = 'mount -t tmpfs -o size=1m /run/other.disk other';
    expect(await actOn(mount, 'fill')).toMatch(/left alone\nfile\n$/);
  });

  test.skipIf(isRootless())('is not shut down', async () => {
    const mount = 'truncate -s 16M image; mkfs.ext4 -q image; mount -o loop image other';
    expect(await actOn(mount, 'cut')).toMatch(/left alone\nfile\n$/);
  });
});
