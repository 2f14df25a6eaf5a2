import { describe, expect, test } from 'vitest';
import { outlivesPod } from '../../../../src/source/parts/restart-data-loss.ts';

const mounted = (mounts: readonly string[], volumes: readonly object[] = []) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'redis' },
  spec: {
    template: {
      spec: {
        containers: [
          { name: 'exporter' },
          {
            name: 'redis',
            volumeMounts: mounts.map((mountPath, at) => ({ name: `v${at}`, mountPath })),
          },
        ],
        volumes,
      },
    },
  },
});

describe('outlivesPod', () => {
  const at = (workload: ReturnType<typeof mounted>) => outlivesPod(workload, 'redis', '/data');
  test('is true on a claim template or a named claim', () => {
    expect(at(mounted(['/data']))).toBe(true);
    const named = [{ name: 'v0', persistentVolumeClaim: { claimName: 'redis' } }];
    expect(at(mounted(['/data/'], named))).toBe(true);
  });
  test('is false in an emptyDir, in the container, or outside the claim', () => {
    expect(at(mounted(['/data'], [{ name: 'v0', emptyDir: {} }]))).toBe(false);
    expect(at(mounted([]))).toBe(false);
    expect(at(mounted(['/database', '/var/lib/redis']))).toBe(false);
  });
  test('the innermost volume decides', () => {
    const inner = [{ name: 'v1', emptyDir: {} }];
    expect(outlivesPod(mounted(['/data', '/data/aof'], inner), 'redis', '/data/aof')).toBe(false);
    expect(outlivesPod(mounted(['/data', '/data/aof'], inner), 'redis', '/data')).toBe(true);
  });
  test('is unknown without a workload', () => {
    expect(outlivesPod(undefined, 'redis', '/data')).toBeNull();
  });
});
