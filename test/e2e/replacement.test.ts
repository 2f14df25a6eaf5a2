import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  clusterSetup,
  config,
  login,
  password,
  sentinelSetup,
  textOf,
} from '../support/hand-written.ts';
import { openWorkspace, readReport, startTool } from '../support/run-tool.ts';
import { openAuditedCluster } from './audited-cluster.ts';
import { installFile, shellOn } from './install-hardened.ts';
import { findLab } from './lab.ts';

/** Goal: a replacement passes on kind, its commands install it, and a client of the old set-up works unchanged. */
const lab = findLab();

const askSentinel =
  'env -u REDISCLI_AUTH redis-cli -h watch-0.watch -p 5000 sentinel get-master-addr-by-name shop';

/** Only the servers' ConfigMap is missing, so the files show that the Sentinels have no password. */
function withSentinelConfig(objects) {
  const { spec } = objects.find(
    (one) => one.kind === 'StatefulSet' && one.metadata.name === 'watch',
  );
  spec.template.spec.volumes[0].configMap.name = 'watch';
  return [...objects, { ...config(), metadata: { name: 'watch' } }];
}

describe.skipIf(lab.missing !== null)('the replacement', { tags: 'nightly' }, () => {
  test.each([
    [
      'sentinel',
      withSentinelConfig(sentinelSetup()),
      'watch-1',
      `-h "$(${askSentinel} | head -n 1)"`,
    ],
    ['cluster', clusterSetup(), 'store-1', '-c -h entry -p 7000'],
  ])(
    'of a %s set-up without its configuration',
    { timeout: 900_000 },
    async (kind, objects, pod, address) => {
      using workspace = openWorkspace();
      const { dir, reportDir } = workspace;
      writeFileSync(join(dir, 'old.yaml'), textOf(objects));
      const flags = '--manifests old.yaml --only-redis --provider kind --rate 60';
      const { exitCode, stderr } = await startTool(workspace, ['fix', ...flags.split(' ')]).result;
      expect(exitCode, stderr).toBe(64);
      expect(stderr.replaceAll(/\s+/g, ' ')).toContain('found no client that must change');
      const { report } = readReport(join(reportDir, 'replacement'));
      expect([report.verdict, report.environment.provider]).toEqual(['pass', 'kind']);
      expect(report.routes).toMatchObject([{ workload: 'Deployment/web', after: 'writes' }]);

      const cluster = openAuditedCluster(lab.nodeImage, dir);
      try {
        const text = readFileSync(join(reportDir, 'replacement.yaml'), 'utf8');
        writeFileSync(join(dir, 'login.yaml'), textOf([login]));
        installFile(cluster, dir, {
          name: 'replacement',
          text,
          first: 'kubectl apply -f login.yaml',
        });
        writeFileSync(
          join(dir, 'client.sh'),
          `REDISCLI_AUTH=${password} redis-cli ${address} set ${kind} 1`,
        );
        const write = () =>
          shellOn(cluster, dir, `kubectl exec -i ${pod} -c redis -- sh < client.sh`);
        await expect.poll(write, { timeout: 60_000, interval: 1000 }).toBe('OK');
      } finally {
        cluster.close();
      }
    },
  );
});
