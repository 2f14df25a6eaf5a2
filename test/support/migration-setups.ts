/** Set-ups whose patches need each of the migration procedures. */
import { readFileSync } from 'node:fs';
import { parseAllDocuments, stringify } from 'yaml';

export const password = 'quince-heron-7-ladder';

const secret = (name) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  stringData: { password },
});
const asYaml = (objects) =>
  objects
    .map((one) => stringify(one, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 }))
    .join('---\n');
const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

/** @param volume `claim`, `emptyDir` or null */
export function singleServer({
  kind = 'Deployment',
  image = 'redis:8.0',
  volume = null,
  config = [],
  container = {},
  initContainers = undefined,
}) {
  const labels = { app: 'kv' };
  const hasTemplate = volume === 'claim' && kind === 'StatefulSet';
  const source =
    volume === 'claim' ? { persistentVolumeClaim: { claimName: 'kv' } } : { emptyDir: {} };
  const metadata = { name: 'kv' };
  const pod = {
    terminationGracePeriodSeconds: 2,
    initContainers,
    containers: [
      {
        name: 'redis',
        image,
        args: ['/conf/redis.conf', '--requirepass', '$(PASS)'],
        env: [{ name: 'PASS', valueFrom: { secretKeyRef: { name: 'kv', key: 'password' } } }],
        ports: [{ containerPort: 6379 }],
        readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 },
        resources: { requests: { memory: '64Mi' } },
        volumeMounts: [
          { name: 'conf', mountPath: '/conf' },
          ...(volume ? [{ name: 'data', mountPath: '/data' }] : []),
        ],
        ...container,
      },
    ],
    volumes: [
      { name: 'conf', configMap: metadata },
      ...(volume && !hasTemplate ? [{ name: 'data', ...source }] : []),
    ],
  };
  const spec = {
    ...(kind === 'StatefulSet' && { serviceName: 'kv' }),
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
    ...(hasTemplate && {
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec }],
    }),
  };
  return asYaml([
    secret('kv'),
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata,
      data: { 'redis.conf': [...config, 'port 6379', 'dir /data', ''].join('\n') },
    },
    ...(volume === 'claim' && !hasTemplate
      ? [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: claimSpec }]
      : []),
    { apiVersion: 'apps/v1', kind, metadata, spec },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { selector: labels, ports: [{ port: 6379 }] },
    },
  ]);
}

function shippedWithoutAof(name, edit = (text) => text) {
  const text = readFileSync(new URL(`../../manifests/${name}.yaml`, import.meta.url), 'utf8');
  return parseAllDocuments(edit(text).replace(/^( +appendonly) yes/m, '$1 no'), {
    version: '1.1',
  }).map((one) => one.toJS());
}

export function sentinelsWithoutAof() {
  const objects = shippedWithoutAof('sentinel-claims');
  const pod = objects.find(({ kind }) => kind === 'StatefulSet').spec.template.spec;
  // The other sidecars need the code that only a run supplies.
  pod.containers = pod.containers.slice(0, 2);
  // The patch adds it again, and so changes the pod template.
  pod.affinity = undefined;
  pod.volumes = pod.volumes.filter(({ name }) => name !== 'app');
  return asYaml([secret('redis-sentinel-auth'), ...objects]);
}

export function orderedClusterWithoutAof() {
  const edit = (text) =>
    text
      .replace('podManagementPolicy: Parallel', 'podManagementPolicy: OrderedReady')
      .replaceAll(' --user "$REDIS_USER" ping', ' ping');
  return asYaml([secret('redis-cluster-auth'), ...shippedWithoutAof('cluster-auth', edit)]);
}

/** The steps of a migration.md, with the commands and the line that it says to expect. */
export function printedSteps(markdown) {
  return markdown
    .split(/^### /m)
    .slice(1)
    .map((text) => ({
      isWayBack: text.startsWith('B'),
      title: /^\w+\. (.*)/.exec(text)[1],
      commands: /^```sh\n(.*?)\n```$/ms.exec(text)?.[1],
      expected: /^Expected last line: `(.*)`/m.exec(text)?.[1],
    }));
}
