import { ContainerConfigError } from '../container/environment.ts';
import { imageName } from '../image/image-match.ts';
import type { Image } from '../image/images.ts';
import type { Container, Pod } from '../store/pod-objects.ts';

/** The user, groups and capabilities of a container's processes. */
export interface Credentials {
  readonly uid: number;
  readonly gid: number;
  /** The arguments of setpriv(1) that apply them. */
  readonly setpriv: readonly string[];
}

/**
 * What containerd allows root in a container, except mknod, because there is no device cgroup here.
 */
const defaultCapabilities = [
  'chown',
  'dac_override',
  'fowner',
  'fsetid',
  'kill',
  'setgid',
  'setuid',
  'setpcap',
  'net_bind_service',
  'net_raw',
  'sys_chroot',
  'audit_write',
  'setfcap',
];

/** Capabilities that a manifest may add. All others could affect things outside the container. */
const grantable = [...defaultCapabilities, 'net_admin', 'ipc_lock', 'sys_nice', 'sys_resource'];

/**
 * Applies the rules of the pod's and the container's securityContext.
 * @param rootless there is only one user, so ids stay as they are, but capabilities are still
 * dropped
 * @throws ContainerConfigError when runAsNonRoot forbids it, or a capability is not available
 */
export function containerCredentials(
  pod: Pod,
  container: Container,
  rootless: boolean,
  { user, accounts }: Pick<Image, 'user' | 'accounts'> = { user: null, accounts: [] },
): Credentials {
  const own = container.securityContext ?? {};
  const shared = pod.spec.securityContext ?? {};
  const uid = own.runAsUser ?? shared.runAsUser ?? user?.uid ?? 0;
  // A user whom the image does not know has group 0, as in container runtimes.
  const gid =
    own.runAsGroup ?? shared.runAsGroup ?? accounts.find((one) => one.uid === uid)?.gid ?? 0;
  const mustBeOther = own.runAsNonRoot ?? shared.runAsNonRoot;
  // The kubelet cannot tell whether a name stands for root.
  if (mustBeOther && user?.name && (own.runAsUser ?? shared.runAsUser) === undefined) {
    throw new ContainerConfigError(
      `container has runAsNonRoot and image has non-numeric user (${user.name}), cannot verify user is non-root`,
    );
  }
  if (mustBeOther && uid === 0) {
    throw new ContainerConfigError(
      own.runAsUser === 0 || shared.runAsUser === 0
        ? "container's runAsUser breaks non-root policy"
        : `container has runAsNonRoot and image ${imageName(container.image)} will run as root`,
    );
  }
  const groups = [
    ...new Set([
      ...(shared.fsGroup === undefined ? [] : [shared.fsGroup]),
      ...(shared.supplementalGroups ?? []),
    ]),
  ];
  const capabilities = capabilitiesOf(container);
  const bounding = ['-all', ...capabilities.map((name) => `+${name}`)].join(',');
  const setpriv = [`--bounding-set=${bounding}`, '--inh-caps=-all'];
  if (own.allowPrivilegeEscalation === false) setpriv.push('--no-new-privs');
  if (rootless) return { uid: 0, gid: 0, setpriv };
  setpriv.push(`--reuid=${uid}`, `--regid=${gid}`);
  setpriv.push(groups.length > 0 ? `--groups=${groups.join(',')}` : '--clear-groups');
  return { uid, gid, setpriv };
}

function capabilitiesOf(container: Container): string[] {
  const names = (list: readonly string[] = []) =>
    list.map((name) => name.toLowerCase().replace(/^cap_/, ''));
  const add = names(container.securityContext?.capabilities?.add);
  const drop = names(container.securityContext?.capabilities?.drop);
  const refused = add.find((name) => !grantable.includes(name));
  if (refused !== undefined) {
    throw new ContainerConfigError(
      `capability ${refused} is not given to containers of the embedded provider; run with --provider kind`,
    );
  }
  const kept = drop.includes('all') ? [] : defaultCapabilities.filter((n) => !drop.includes(n));
  return [...new Set([...kept, ...add])];
}
