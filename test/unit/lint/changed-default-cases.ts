import { mounts, type Parts } from './build.ts';

/** A Sentinel whose file is mounted by itself into `folder`. */
export function singleFile(image: string, securityContext: object, folder = '/etc/kv'): Parts {
  const file = `${folder}/own.conf`;
  const volumeMounts = [...mounts, { name: 'run', mountPath: file, subPath: 'own.conf' }];
  const command = ['redis-sentinel', file];
  return { sidecar: { name: 'sentinel', image, command, securityContext, volumeMounts } };
}

/** Three Sentinels that dial over TLS, each beside a server. */
export function overTls(image: string, lines: string[] = [], more: Parts = {}): Parts {
  const start = 'cp /conf/s.conf /run/redis/; exec redis-sentinel /run/redis/s.conf';
  const own = ['tls-replication yes', 'tls-cert-file /conf/tls.crt', ...lines];
  return {
    replicas: 3,
    container: { image },
    sidecar: { name: 'sentinel', image, command: ['sh', '-c', start], volumeMounts: mounts },
    ...more,
    conf: ['tls-cert-file /conf/tls.crt', ...(more.conf ?? [])],
    files: {
      's.conf': [...own, 'sentinel monitor main 10.0.0.1 6379 2'].join('\n'),
      ...more.files,
    },
  };
}

export const withDefaultUser = (image: string, rules: string, appendOnly = 'yes'): Parts => ({
  conf: [`appendonly ${appendOnly}`, `user default ${rules}`],
  container: { image },
});

const inAclFile = (text: string): Parts => ({
  conf: ['appendonly yes', 'aclfile /conf/users.acl'],
  files: { 'users.acl': text },
});

export const changedDefaultCases = {
  'sentinel-refuses-certificate': {
    wrong: [
      overTls('redis:8.12'),
      overTls('redis:8'),
      // The replicas are still known by address.
      overTls('redis:8.12', ['sentinel announce-ip kv.example']),
    ],
    right: [
      overTls('redis:8.10'),
      overTls('valkey/valkey:9.2'),
      overTls('redis:8.12', ['tls-replication no']),
      overTls('redis:8.12', ['sentinel tls-verify-hostnames no']),
      overTls('redis:8.12', ['tls-expected-peer-name kv.example']),
      overTls('redis:8.12', ['sentinel announce-ip kv.example'], {
        conf: ['replica-announce-ip kv.example'],
      }),
    ],
  },
  'acl-drops-transactions': {
    wrong: [
      ...['7.0', '7', '8.2', '8.4', '8.4.3-alpine'].map((tag) =>
        withDefaultUser(`redis:${tag}`, 'off'),
      ),
      ...['7.2.14', '8.1.9', '9.1', '9.1.1'].map((tag) =>
        withDefaultUser(`valkey/valkey:${tag}`, 'off'),
      ),
      ...['on nopass +ping', 'off ~* +@all -@all', 'off ~a:* +@all', 'off ~* +@all reset'].map(
        (rules) => withDefaultUser('redis:8.0', rules),
      ),
      inAclFile('user default off\nuser app on nopass ~* +@all'),
    ],
    right: [
      ...['6.2', '8.4.4', '8.6', '8', 'latest'].map((tag) =>
        withDefaultUser(`redis:${tag}`, 'off'),
      ),
      ...['7.2.15', '8.1.10', '9.1.2', '9.2', '8'].map((tag) =>
        withDefaultUser(`valkey/valkey:${tag}`, 'off'),
      ),
      ...['off ~* &* +@all', 'off allkeys allcommands -flushall', 'on nopass ~a:* +set'].map(
        (rules) => withDefaultUser('redis:8.0', rules),
      ),
      withDefaultUser('redis:8.0', 'off', 'no'),
      inAclFile('user app on nopass ~a:* +get'),
    ],
  },
};
