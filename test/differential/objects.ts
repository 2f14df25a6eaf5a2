/**
 * The objects of a drawn pod. Its containers, hooks and probes append what they see to a journal on
 * the node, which outlives the pod and a reboot. They wait for each other where Kubernetes does not.
 */
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import { barePod, idle } from '../contract/workbench.ts';
import type { DrawnContainer, DrawnPod, Trouble } from './draw.ts';

const image = 'node:26';
export const openPort = 7000;
/** Keeps a deleted pod in the API, with its exit codes. */
export const finalizer = 'redis-k8s-chaos.dev/differential';
const journal = { name: 'journal', hostPath: { path: '/var/journal', type: 'DirectoryOrCreate' } };
const journalMount = { name: 'journal', mountPath: '/journal' };

/** Reads the journals, and dials the pods. */
export const witness: KubeObject = barePod(
  'witness',
  {},
  {
    volumes: [journal],
    containers: [
      { name: 'main', image, command: ['sh', '-c', idle], volumeMounts: [journalMount] },
    ],
  },
);

export function objectsOf(pod: DrawnPod): KubeObject[] {
  const { name, config, restartPolicy, securityContext, shareProcessNamespace } = pod;
  const labels = { differential: name };
  const metadata = { name, labels };
  const data = {
    disk: { emptyDir: {} },
    memory: { emptyDir: { medium: 'Memory' } },
    claim: { persistentVolumeClaim: { claimName: name } },
  }[pod.volume];
  const isSecret = config.kind === 'secret';
  const source = { [isSecret ? 'secretName' : 'name']: name, defaultMode: config.defaultMode };
  const containers = (isMain: boolean) =>
    pod.containers
      .filter(({ role }) => (role === 'main') === isMain)
      .map((container) => containerOf(pod, container));
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    // By default kind provisions a hostPath, to which the kubelet applies no fsGroup.
    metadata: { ...metadata, annotations: { volumeType: 'local' } },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '16Mi' } } },
  };
  return [
    { apiVersion: 'v1', kind: isSecret ? 'Secret' : 'ConfigMap', metadata, data: { key: 'eA==' } },
    ...(pod.volume === 'claim' ? [claim] : []),
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { ...metadata, finalizers: [finalizer] },
      spec: {
        restartPolicy,
        securityContext,
        shareProcessNamespace,
        terminationGracePeriodSeconds: pod.graceSeconds,
        volumes: [journal, { name: 'data', ...data }, { name: 'config', [config.kind]: source }],
        initContainers: containers(false),
        containers: containers(true),
      },
    },
  ];
}

function containerOf(pod: DrawnPod, container: DrawnContainer): object {
  const { name, role, runAsUser, startup, liveness, readiness, preStop, trouble } = container;
  const file = `/journal/${pod.name}`;
  const functions = `now() { read -r up _ </proc/uptime; }
say() { now; echo "$up ${name} $run $*" >>${file}; }
once() { [ -e "/tmp/$*" ] || { : >"/tmp/$*"; say "$@"; }; }
troubled() { case $run in ${trouble?.runs.join('|') ?? 0}) true;; *) false;; esac; }`;
  const command = (script: string) => ['sh', '-c', `${functions}\n${script}`];
  /** A hook or probe may begin before the container's script does. */
  const exec = (script: string) => ({
    exec: {
      command: command(
        `until [ -s /tmp/run ]; do sleep 0.2; done; read -r run since </tmp/run\n${script}`,
      ),
    },
  });
  const has = (what: Trouble) => (trouble?.what === what ? 'troubled' : 'false');
  const doomed = trouble?.what === 'readiness' ? 'false' : 'troubled';
  /** In a run that is to end early, only the cause reports, because the others race with it. */
  const probe = (what: Trouble, timing: object, script = '') => ({
    ...timing,
    timeoutSeconds: 30,
    ...exec(`if ${has(what)}; then ${what === 'readiness' ? 'once' : 'say'} ${what} fails; exit 1; fi
${script}
${doomed} || once ${what} passes`),
  });
  const { passesAfterSeconds = 0, ...startupTiming } = startup ?? {};
  const server = `require("net").createServer((s) => s.on("error", () => {}).end("${pod.name}")).listen(${openPort}, () => require("fs").writeFileSync("/tmp/listens", ""))`;
  const inits = pod.containers
    .slice(0, pod.containers.indexOf(container))
    .filter((one) => one.role === 'init');
  const files = [name, ...inits.map((one) => one.name)].map((one) => `/volume/${one}`).join(' ');
  const script = `${container.onTerm === null ? '' : `trap 'say gets SIGTERM; sleep 0.3; say exits; exit ${container.onTerm}' TERM`}
run=$(($(grep -c ' ${name} [0-9]* starts' ${file}) + 1))
say starts; since=\${up%.*}
say sees user $(id -u) groups $(id -G) $(stat -L -c '%n=%a,%u:%g' /config /config/key /volume ${files} 2>/dev/null) runs $(cat /volume/${name} 2>/dev/null)
if { echo $run >>/volume/${name} && chmod ${container.fileMode} /volume/${name} && ${container.prepares} /volume; } 2>/dev/null; then say writes; else say cannot write; fi
${container.listens ? `${doomed} || { node -e '${server}' & until [ -e /tmp/listens ]; do sleep 0.2; done; }` : ''}
${role === 'init' ? '' : `${doomed} || say stays`}
echo $run $since >/tmp/run
if ${has('exits')}; then ${container.postStart ? 'until [ -e /tmp/hooked ]; do sleep 0.2; done; ' : ''}sleep 2; say exits early; exit 3; fi
${role === 'init' ? 'say exits' : 'while :; do sleep 3600 & wait $!; done'}`;
  const hookEnd = {
    passes: 'sleep 0.3; say preStop ends',
    fails: 'exit 1',
    hangs: 'exec sleep 3600',
  };
  return {
    name,
    image,
    command: command(script),
    ...(role === 'sidecar' && { restartPolicy: 'Always' }),
    ...(runAsUser !== null && { securityContext: { runAsUser } }),
    volumeMounts: [
      journalMount,
      { name: 'data', mountPath: '/volume', ...container.mount },
      { name: 'config', mountPath: '/config' },
    ],
    ...((container.postStart || preStop) && {
      lifecycle: {
        ...(container.postStart && {
          postStart: exec(`sleep 1; say postStart ends; : >/tmp/hooked; ! ${has('postStart')}`),
        }),
        ...(preStop && { preStop: exec(`say preStop begins; ${hookEnd[preStop]}`) }),
      },
    }),
    ...(startup && {
      startupProbe: probe(
        'startup',
        startupTiming,
        `now; [ $((\${up%.*} - since)) -ge ${passesAfterSeconds} ] || exit 1`,
      ),
    }),
    ...(liveness && { livenessProbe: probe('liveness', liveness) }),
    ...(readiness && { readinessProbe: probe('readiness', readiness) }),
  };
}
