import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { parseImageName } from '../../kube/image-name.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { replicasOf } from '../../model/kube/workload.ts';

const controlPlaneTaint = 'node-role.kubernetes.io/control-plane';

/**
 * The images to pull ahead of the pods, by node. Left out are those for which the kubelet would not
 * make the same anonymous pull, and nodes that may never run them, because registries count pulls.
 */
export function imagesByNode(
  cluster: { readonly name: string; readonly nodes: number },
  objects: readonly KubeObject[],
  loaded: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const workers = cluster.nodes - 1;
  const accountsWithSecret = objects
    .filter((one) => one.kind === 'ServiceAccount' && asList(one.imagePullSecrets).length > 0)
    .map(({ metadata }) => metadata.name);
  const excluded = new Set(loaded.map(fullName));
  const [onControlPlane, onWorkers] = [new Set<string>(), new Set<string>()];
  for (const object of objects) {
    const path = podTemplatePath(object);
    if (path === null) continue;
    const pod = asMap(valueAt(object, [...path, 'spec']));
    const logsIn =
      asList(pod.imagePullSecrets).length > 0 ||
      accountsWithSecret.includes(String(pod.serviceAccountName ?? 'default'));
    const { suspend } = asMap(object.spec);
    const pods = object.kind === 'CronJob' || suspend === true ? 0 : replicasOf(object);
    const tolerates = asList(pod.tolerations).some((one) => asMap(one).key === controlPlaneTaint);
    for (const container of [...asList(pod.initContainers), ...asList(pod.containers)]) {
      const { image, imagePullPolicy } = asMap(container);
      if (typeof image !== 'string' || !/^\w[\w.:/@-]*$/.test(image)) continue;
      if (logsIn || imagePullPolicy === 'Never') excluded.add(fullName(image));
      else if (pods > 0 && (workers === 0 || tolerates)) onControlPlane.add(fullName(image));
      else if (pods > 0 && pods >= workers) onWorkers.add(fullName(image));
    }
  }
  const wanted = (images: ReadonlySet<string>) => [...images].filter((one) => !excluded.has(one));
  const nodes = Array.from({ length: cluster.nodes }, (_, index) =>
    index === 0
      ? ([`${cluster.name}-control-plane`, wanted(onControlPlane)] as const)
      : ([`${cluster.name}-worker${index === 1 ? '' : index}`, wanted(onWorkers)] as const),
  );
  return new Map(nodes.filter(([, images]) => images.length > 0));
}

/** The name under which containerd stores an image; `ctr` adds no defaults. */
function fullName(image: string): string {
  const { name, tag, digest } = parseImageName(image);
  const hasRegistry = /^(localhost|[^/]*[.:][^/]*)\//.test(name);
  const registry = hasRegistry ? '' : name.includes('/') ? 'docker.io/' : 'docker.io/library/';
  return `${registry}${name}${digest === null ? `:${tag ?? 'latest'}` : `@${digest}`}`;
}

/**
 * Pulls those of its arguments that the node lacks, until its input ends, which it also does when we
 * are killed. `ctr` follows the kubelet's mirrors only if they are in a hosts directory.
 */
const script = `set -m
(
  config=$(cat /etc/containerd/config.toml)
  ! grep -qE '^[^#]*(mirrors|registry.configs)' <<<"$config" || exit
  hosts=$(sed -nE 's/^ *config_path *= *.([^":]+).$/\\1/p' <<<"$config" | head -n 1)
  until present=$(ctr -n k8s.io images list -q); do sleep 0.2; done
  for image in "$@"; do
    grep -qxF "$image" <<<"$present" && continue
    ctr -n k8s.io images pull --hosts-dir "\${hosts:-/etc/containerd/certs.d}" "$image" >/dev/null && echo "$image" &
  done
  wait
) </dev/null &
read -r
kill -KILL -- -$!`;

/**
 * Pulls images into nodes that have just started, while Kubernetes is still being set up on them.
 * Nothing waits for it and its failures are ignored: the kubelet pulls what is missing, and reports
 * its own errors. Dispose of it before pods are created, because a pull that hangs would block the
 * kubelet's pull of the same layer. The layers that have arrived stay.
 */
export function startPrefetch(
  program: string,
  images: ReadonlyMap<string, readonly string[]>,
  log: (line: string) => void,
): Disposable {
  const children = [...images].map(([node, names]) => {
    const args = ['exec', '-i', node, 'bash', '-c', script, 'prefetch', ...names];
    const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'ignore'] });
    child.on('error', () => {});
    child.stdin.on('error', () => {});
    const lines = createInterface(child.stdout);
    lines.on('line', (image) => log(`prefetched ${image} on ${node}`));
    return child;
  });
  return {
    [Symbol.dispose]() {
      for (const child of children) {
        child.stdin.end();
        child.stdout.destroy();
        child.unref();
      }
    },
  };
}
