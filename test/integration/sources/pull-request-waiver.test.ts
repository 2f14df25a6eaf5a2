import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openActionStep } from '../../support/action-step.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { readReport } from '../../support/run-tool.ts';
import { toolProgram } from '../../support/tool-program.ts';

const server = ({ ciphertext = 'AgAAAAAA', appendonly = 'no', ignore = '' }): string => `
apiVersion: bitnami.com/v1alpha1
kind: SealedSecret
metadata: {name: login}
spec: {encryptedData: {password: ${ciphertext}}}
---
apiVersion: v1
kind: Service
metadata: {name: kv}
spec: {selector: {app: kv}, ports: [{port: 6379}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv, annotations: {redis-k8s-chaos/lint-ignore: '${ignore}'}}
spec:
  serviceName: kv
  selector: {matchLabels: {app: kv}}
  template:
    metadata: {labels: {app: kv}}
    spec:
      containers:
        - name: redis
          image: redis:7.0
          command: [redis-server, --dir, /data, --appendonly, '${appendonly}', --requirepass, $(PASSWORD)]
          env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}]
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;

test.for([
  {
    change: 'turns appendonly on and suppresses the rule',
    head: server({ appendonly: 'yes', ignore: 'appendonly-switched-on' }),
    ofRun: 'fail',
    says: /^## ⚠️ Pass, \d+ warnings: .*a waiver accepts.*Deploying it can lose writes.*\*\*Waiver:.*\*\*Waived:\*\* data-kept/s,
  },
  {
    change: 'seals its Secret again',
    head: server({ ciphertext: 'AgBBBBBB' }),
    ofRun: 'inconclusive',
    says: /^## ⚠️ Pass, \d+ warnings?:.*Not tested: the source of key password/s,
  },
])('a pull request that $change passes', { tags: ['nightly'] }, async ({ head, ofRun, says }) => {
  using _slot = await takeRunSlot('few');
  await using step = openActionStep({
    main: toolProgram('action'),
    post: toolProgram('post'),
    inputs: {
      provider: 'embedded',
      base: 'base',
      manifests: 'kv.yaml',
      'only-redis': 'true',
      clients: 'none',
      crash: 'false',
      rate: '60',
    },
  });
  mkdirSync(join(step.dir, 'base'));
  writeFileSync(join(step.dir, 'base/kv.yaml'), server({}));
  writeFileSync(join(step.dir, 'kv.yaml'), head);
  const { exitCode, output } = await step.startMain().ended;
  expect(exitCode, output).toBe(0);
  expect(step.outputs()).toMatchObject({ verdict: 'pass', 'upgrade-verdict': 'pass' });
  expect(readReport(join(step.dir, 'report/upgrade')).report.verdict).toBe(ofRun);
  expect(readFileSync(join(step.dir, 'report/comment.md'), 'utf8')).toMatch(says);
});
