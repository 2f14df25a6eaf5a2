import { existsSync, readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { parse, YAMLError } from 'yaml';
import { describeError, InfrastructureError, UsageError } from '../../model/errors.ts';
import { asList, asMap, asText, changeAt, isMap, type JsonMap } from '../../model/json-value.ts';

/** One context, with the fields of its cluster and its user as a kubeconfig spells them. */
export interface KubeContext {
  readonly name: string;
  readonly namespace: string | null;
  readonly server: string;
  readonly cluster: JsonMap;
  readonly userName: string;
  readonly user: JsonMap;
  readonly isInCluster: boolean;
}

interface ConfigFile {
  readonly path: string;
  readonly content: JsonMap;
  readonly isInCluster?: boolean;
}

/** The files that kubectl would merge, in its order. Contacts no cluster. */
export function readKubeconfigs(
  kubeconfig: string | null,
  env: NodeJS.ProcessEnv = process.env,
  accountFolder = '/var/run/secrets/kubernetes.io/serviceaccount',
): readonly ConfigFile[] {
  if (kubeconfig !== null) return [readConfigFile(kubeconfig, false)];
  const list = env.KUBECONFIG || join(env.HOME ?? homedir(), '.kube', 'config');
  const files = [...new Set(list.split(delimiter))].map((path) => readConfigFile(path, true));
  return currentContext(files) ? files : [...files, ...serviceAccount(accountFolder, env)];
}

function readConfigFile(path: string, mayBeMissing: boolean): ConfigFile {
  try {
    const options = { merge: true, uniqueKeys: false, logLevel: 'error' } as const;
    const content: unknown = parse(readFileSync(path, 'utf8'), options) ?? {};
    if (!isMap(content)) throw new Error('it is not a YAML map');
    return { path, content };
  } catch (error) {
    if (mayBeMissing && asMap(error).code === 'ENOENT') return { path, content: {} };
    // The parser's message quotes the line, which may hold a token.
    const line = error instanceof YAMLError ? (error.linePos?.[0].line ?? 1) : null;
    const reason = line === null ? describeError(error) : `line ${line} is not valid YAML`;
    throw new InfrastructureError(`cannot read the kubeconfig ${path}: ${reason}`);
  }
}

/** The pod's service account as a kubeconfig; none outside a pod. */
function serviceAccount(folder: string, env: NodeJS.ProcessEnv): ConfigFile[] {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  const [path, namespaceFile] = [join(folder, 'token'), join(folder, 'namespace')];
  if (!host || !port || !existsSync(path)) return [];
  const name = 'inClusterContext';
  const server = `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
  const namespace = existsSync(namespaceFile) ? readFileSync(namespaceFile, 'utf8').trim() : null;
  const content = {
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name, namespace } }],
    clusters: [{ name, cluster: { server, 'certificate-authority': 'ca.crt' } }],
    users: [{ name, user: { tokenFile: path } }],
  };
  return [{ path, content, isInCluster: true }];
}

/**
 * The first file's current context, as in kubectl; `''` for none.
 * @throws UsageError if faults follow and the files disagree, because either cluster may be meant
 */
export function currentContext(files: readonly ConfigFile[], deploys = false): string {
  const names = new Set(files.flatMap(({ content }) => asText(content['current-context']) || []));
  if (deploys && names.size > 1) {
    throw new UsageError(
      `the files in KUBECONFIG have different current contexts (${[...names].join(', ')}); choose one with --context`,
    );
  }
  return [...names][0] ?? '';
}

export function contextNames(files: readonly ConfigFile[]): readonly string[] {
  const entries = files.flatMap(({ content }) => asList(content.contexts));
  return [...new Set(entries.flatMap((entry) => asText(asMap(entry).name) ?? []))];
}

/** Takes each entry whole from the first file that has its name, and looks at no unused entry. */
export function resolveContext(
  files: readonly ConfigFile[],
  given: string | null,
  deploys = false,
): KubeContext {
  const name = given ?? currentContext(files, deploys);
  const contexts = definitions(files, 'context', name);
  const [context = {}] = contexts;
  const [cluster = {}] = definitions(files, 'cluster', context.cluster);
  const serverOf = (entry: JsonMap) => asText(entry.server)?.replace(/\/$/, '');
  const server = serverOf(cluster);
  const called = `the kubeconfig ${files.map(({ path }) => path).join(delimiter)}`;
  if (!server) {
    const lack = name
      ? `has no cluster for context ${name}`
      : 'is missing or has no current context';
    throw new InfrastructureError(`${called} ${lack}; choose with --kubeconfig and --context`);
  }
  // --allow-context and the undo journal know only a name, which must therefore mean one cluster.
  const clusters = contexts.flatMap((one) => definitions(files, 'cluster', one.cluster));
  if (deploys && clusters.some((one) => serverOf(one) !== server)) {
    throw new UsageError(
      `${called} has several servers for context ${name}; set KUBECONFIG to the one file that you mean`,
    );
  }
  const [user = {}] = definitions(files, 'user', context.user);
  const isInCluster = files.some((file) => file.isInCluster && currentContext([file]) === name);
  const [namespace, userName] = [asText(context.namespace), asText(context.user) || '(none)'];
  return { name, namespace, server, cluster, userName, user, isInCluster };
}

const pathFields = ['certificate-authority', 'client-certificate', 'client-key', 'tokenFile'];

/** Each file's entry of that name, with the paths resolved from that file's folder. */
function definitions(files: readonly ConfigFile[], kind: string, name: unknown): JsonMap[] {
  return files.flatMap(({ path, content }) => {
    const entry = asList(content[`${kind}s`]).find((one) => asMap(one).name === name);
    if (!entry) return [];
    const absolute = (value: unknown) => value && resolve(dirname(path), String(value));
    const fields = changeAt(asMap(asMap(entry)[kind]), ['exec', 'command'], (command) =>
      asText(command)?.includes('/') ? absolute(command) : command,
    );
    return [pathFields.reduce((all, field) => changeAt(all, [field], absolute), fields)];
  });
}
