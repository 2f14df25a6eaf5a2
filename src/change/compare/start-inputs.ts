/** Whether a change alters how the pods of servers and Sentinels start. Pure. */
import { isDeepStrictEqual } from 'node:util';
import { objectName } from '../../kube/manifest-source.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { mountsOf } from '../../kube/resolved/mounts.ts';
import { asMap, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type Server, serversOf } from '../../source/server/server.ts';
import { isScript, mountedFiles, withoutComments } from '../../source/server/texts.ts';
import { exporterOf } from '../../source/server-facts.ts';

type Objects = readonly KubeObject[];
type Input = readonly [what: string, value: unknown];

const podNameLabel = 'statefulset.kubernetes.io/pod-name';

/**
 * The commands, scripts, mounts and naming Services that differ, each in words that quote no value.
 * @param renderings two of the head, which differ in what a chart draws anew
 */
export function changedStartInputs(
  base: Objects,
  head: Objects,
  renderings: readonly [Objects, Objects] = [head, head],
): readonly string[] {
  const drawn = differing(...renderings);
  return differing(base, head).filter((what) => !drawn.includes(what));
}

function differing(one: Objects, other: Objects): readonly string[] {
  const known = new Set(one.map(objectName));
  // An added workload, such as a second Redis, has no start to compare with.
  const [old, now] = [inputsOf(one, known), inputsOf(other, known)];
  const all = new Set([...now.keys(), ...old.keys()]);
  return [...all].filter((what) => !isDeepStrictEqual(old.get(what), now.get(what)));
}

function inputsOf(objects: Objects, known: ReadonlySet<string>): ReadonlyMap<string, unknown> {
  const servers = serversOf(objects).filter(({ workload }) => known.has(objectName(workload)));
  const workloads = [...new Set(servers.map(({ workload }) => workload))];
  const inputs = workloads.flatMap((workload): Input[] => {
    const of = objectName(workload);
    const own = servers.filter((one) => one.workload === workload);
    const exporters = own.flatMap((server) => exporterOf(server)?.name ?? []);
    const starting = containersIn(workload).filter(({ name }) => !exporters.includes(name));
    const scripts = scriptsOf(objects, own);
    return [
      ...scripts
        .filter(([key]) => !isOnlyForStop(key, workload, scripts, own))
        .map(([key, text]): Input => [`the script ${key}`, text]),
      ...starting.flatMap((container): Input[] => {
        const { name, spec } = container;
        // A generated ConfigMap is renamed with each edit, so only the kind of a volume counts.
        const mounts = mountsOf(container).map(({ path, subPath, source, readOnly }) =>
          JSON.stringify([path, subPath, source, readOnly]),
        );
        const command = [spec.command, spec.args, asMap(spec.lifecycle).postStart];
        return [
          [`the command of ${name} in ${of}`, command],
          [`the mounts of ${name} in ${of}`, mounts.toSorted()],
        ];
      }),
      [`the Services that name the pods of ${of}`, namingServices(objects, workload)],
    ];
  });
  return Map.groupBy(inputs, ([what]) => what);
}

/** Whether a preStop hook names the script, and nothing else in the pod names or runs it. */
function isOnlyForStop(
  key: string,
  workload: KubeObject,
  scripts: ReturnType<typeof scriptsOf>,
  servers: readonly Server[],
): boolean {
  const specs = containersIn(workload).map(({ spec }) => spec);
  const names = (value: unknown) => textsIn(value).some((text) => text.includes(key));
  const elsewhere = [
    specs.map(({ lifecycle, ...spec }) => [spec, asMap(lifecycle).postStart]),
    scripts.flatMap(([other, text]) => (other === key ? [] : text)),
  ];
  return (
    names(specs.map(({ lifecycle }) => asMap(lifecycle).preStop)) &&
    !names(elsewhere) &&
    servers.every(
      ({ beforeStart: { isComplete, steps } }) =>
        isComplete && steps.every(({ origin }) => origin.path.at(-1) !== key),
    )
  );
}

/** The scripts that the pods of these servers mount, by their keys and without comments. */
export function scriptsOf(
  objects: Objects,
  servers: readonly Server[],
): readonly (readonly [key: string, text: string])[] {
  const origins = servers.flatMap(({ inPod }) => inPod.steps.map(({ origin }) => origin));
  return [...new Set(servers.map(({ workload }) => workload))]
    .flatMap((workload) => mountedFiles(objects, workload))
    .filter(
      ({ key, text, origin }) =>
        isScript(text) ||
        origins.some(({ object, path }) => object === origin.object && path.at(-1) === key),
    )
    .map(({ key, text }) => [key, withoutComments(text).replaceAll(/\n+/g, '\n')]);
}

/** The governing Service of a StatefulSet, and those that lead to one of its pods. */
function namingServices(objects: Objects, { metadata, spec }: KubeObject): unknown {
  const { serviceName } = asMap(spec);
  const services = objects.flatMap((object) => {
    const { selector, clusterIP, publishNotReadyAddresses = false } = asMap(object.spec);
    const pod = String(asMap(selector)[podNameLabel]);
    const isNaming =
      object.metadata.name === serviceName || pod.replace(/-\d+$/, '') === metadata.name;
    return object.kind === 'Service' && isNaming
      ? JSON.stringify([object.metadata.name, clusterIP === 'None', publishNotReadyAddresses])
      : [];
  });
  return [serviceName, services.toSorted()];
}
