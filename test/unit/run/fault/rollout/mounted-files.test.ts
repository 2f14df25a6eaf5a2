import { expect, test } from 'vitest';
import { awaitMountedFiles } from '../../../../../src/run/fault/rollout/mounted-files.ts';

const config = (conf: string) => ({ kind: 'ConfigMap', metadata: { name: 'c' }, data: { conf } });
const spec = {
  containers: [{ name: 'redis', volumeMounts: [{ name: 'v', mountPath: '/etc' }] }],
  volumes: [{ name: 'v', configMap: { name: 'c' } }],
};
const store = { kind: 'StatefulSet', metadata: { name: 'store' }, spec: { template: { spec } } };
const ownerReferences = [{ kind: 'StatefulSet', name: 'store' }];

test.each([
  ['is there at once', 0, 0, 0, []],
  ['arrives late', 80, 0, 80, []],
  ['never arrives', Infinity, 0, 120, ['/etc/conf in store-0']],
  ['cannot be read', 0, 127, 120, []],
])(
  'the wait on a simulated clock for a file that %s',
  async (_, arrivesS, exitCode, waitedS, late) => {
    let nowS = 0;
    const context = {
      setup: { objects: [config('old')], upgrade: { objects: [config('new')] } },
      provider: {
        list: async () => [{ metadata: { name: 'store-0', uid: 'u', ownerReferences } }],
        exec: async () => ({ exitCode, stdout: nowS >= arrivesS ? 'new' : 'old', stderr: '' }),
      },
      recorder: { events: [], nowUs: () => nowS * 1e6 },
      clock: {
        async sleep(ms: number) {
          nowS += ms / 1000;
        },
      },
      progress: { status() {} },
    };
    expect(await awaitMountedFiles(context, [store])).toEqual(late);
    expect(nowS).toBe(waitedS);
  },
);
