import { gzipSync } from 'node:zlib';
import type { ProgramSearch } from '../../../kube/kustomize/program.ts';
import { clientLibraries } from '../../../model/client/catalogue.ts';
import { asList, asMap, changeAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { clientFolder, type PackageContext } from '../../client-package/client-package.ts';
import { packLibrary } from '../../client-package/node-package.ts';
import { appFiles } from '../../client-package/script-files.ts';

export const bullmqVersion = '6.9.14';

/** The app's own ConfigMap stays, because the observer mounts it too. */
const filesName = 'hit-counter-app-bullmq';

/**
 * The ioredis options under BullMQ, by topology. With its defaults ioredis may never leave a silent
 * master, which would be blamed on Redis.
 */
const connection = { connectTimeout: 1000 };
const options = {
  // A Worker that reconnects while the cluster is down waits for ever for a failed ready check.
  cluster: { enableReadyCheck: false, slotsRefreshInterval: 1000, redisOptions: connection },
  sentinel: {
    ...connection,
    failoverDetector: true,
    sentinelCommandTimeout: 1000,
    socketTimeout: 2500,
  },
  single: { ...connection, socketTimeout: 2500 },
};

/**
 * Makes the built-in app run clients/ioredis/bullmq.cjs on its stock image.
 * @throws UsageError without npm, which fetches BullMQ once
 */
export async function withBullmq(
  app: readonly KubeObject[],
  search: Partial<ProgramSearch>,
): Promise<KubeObject[]> {
  const context: PackageContext = {
    provider: 'kubeconfig', // the files are the same for every provider
    env: search.env ?? process.env,
    signal: search.signal ?? new AbortController().signal,
    progress: search.log ?? (() => {}),
  };
  const bullmq = await packLibrary('bullmq', bullmqVersion, context, ['ioredis', 'pg', 'redis']);
  const ioredis = await packLibrary('ioredis', clientLibraries.ioredis.version, context);
  const data = {
    ...(await appFiles(['ioredis'], '.cjs')),
    'bullmq.js': compressed(bullmq.code),
    'ioredis.js': ioredis.code,
  };
  const variables = [
    { name: 'NODE_PATH', value: clientFolder },
    { name: 'CLIENT_OPTIONS', value: JSON.stringify(options) },
  ];
  return app.flatMap((object) => {
    if (object.kind === 'ConfigMap') {
      return [object, { ...object, metadata: { ...object.metadata, name: filesName }, data }];
    }
    if (object.kind !== 'Deployment') return object;
    return changeAt(object, ['spec', 'template', 'spec'], (spec) => ({
      ...asMap(spec),
      containers: asList(asMap(spec).containers).map((container) => ({
        ...asMap(container),
        command: ['node', `${clientFolder}/server.cjs`],
        env: [...asList(asMap(container).env), ...variables],
      })),
      volumes: [{ name: 'app', configMap: { name: filesName } }],
    })) as KubeObject;
  });
}

/** A module that unpacks `code` when it is loaded. BullMQ is larger than a ConfigMap otherwise. */
function compressed(code: string): string {
  const bytes = `Buffer.from('${gzipSync(code).toString('base64')}', 'base64')`;
  return `module._compile(require('node:zlib').gunzipSync(${bytes}).toString(), __filename);\n`;
}
