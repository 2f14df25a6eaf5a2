/** How Bitnami's image starts a server. */

import { bitnamiProduct } from '../../kube/original-image.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { asList } from '../../model/json-value.ts';

/** These scripts only define functions. */
export const bitnamiLibrary = /^\/opt\/bitnami\/scripts\/lib(os|log|validations|file)\.sh$/;

interface Written {
  readonly text: string;
  readonly origin: Origin;
}

export interface BitnamiStart {
  /** The lines that the entry point writes into the configuration. */
  readonly lines: readonly Written[];
  /** Command-line flags, which override `lines`. */
  readonly flags: readonly Written[];
  /** The directives that depend on the image's version, or on variables that are not followed. */
  readonly undecided: readonly string[];
}

/** Null unless Bitnami's entry point starts the server, with the image's own configuration. */
export function bitnamiStart(
  container: Container,
  lookUp: (name: string) => Written | null,
): BitnamiStart | null {
  const { spec, origin, unknownSources } = container;
  const family = /^(redis|valkey)$/.exec(bitnamiProduct(String(spec.image)) ?? '')?.[1];
  const [program = '/run.sh', ...args] = asList(spec.args).map(String);
  if (!family || asList(spec.command).length > 0 || !program.endsWith('/run.sh')) return null;
  const mounts = container.mounts.map(({ path }) => path);
  const overrides = `/opt/bitnami/${family}/mounted-etc/overrides.conf`;
  const variable = (name: string): Written | null => lookUp(`${family.toUpperCase()}_${name}`);
  const hasOwnFiles = mounts.some(
    (path) =>
      path !== overrides && /^\/opt\/bitnami(?!.*\/(tmp|logs|secrets|certs)\b)|run\.sh$/.test(path),
  );
  if (hasOwnFiles || unknownSources.length > 0 || variable('OVERRIDES_FILE')) return null;
  const appendOnly = variable('AOF_ENABLED') ?? { text: 'yes', origin };
  const policy = variable('RDB_POLICY');
  const isMaster = /^(master|primary)$/.test(variable('REPLICATION_MODE')?.text ?? 'master');
  return {
    lines: [
      { text: `dir /bitnami/${family}/data\nsave ""`, origin },
      ...(policy
        ? [{ ...policy, text: policy.text.replaceAll(/\S+/g, 'save $&\n').replaceAll('#', ' ') }]
        : []),
      { ...appendOnly, text: `appendonly ${appendOnly.text}` },
      ...(mounts.includes(overrides) ? [{ text: `include ${overrides}`, origin }] : []),
    ],
    flags: [
      variable('EXTRA_FLAGS') ?? [],
      { text: args.map((word) => word || '""').join(' '), origin },
    ].flat(),
    undecided: [
      'port bind protected-mode requirepass masterauth masteruser aclfile rename-command io-threads',
      'replica-announce-ip replica-announce-port tls-port tls-replication tls-auth-clients',
      isMaster ? '' : 'replicaof',
      /:[1-5]\./.test(String(spec.image)) ? 'save' : '',
      variable('DATA_DIR') ? 'dir' : '',
    ],
  };
}
