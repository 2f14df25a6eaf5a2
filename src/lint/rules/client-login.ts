/** Rules about what a client sends once it is connected: the master's name and the password. */
import { unescape as percentDecoded } from 'node:querystring';
import { chartOriginOf, objectName } from '../../kube/manifest-source.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import { podTexts, type Variable, variablesOf } from '../../source/select/pod-texts.ts';
import { isEncrypted, type SourceIndex, textsIn } from '../../source/select/source-index.ts';
import { below } from '../../source/server/pod.ts';
import { commandOf } from '../../source/server/texts.ts';
import { namesPassword } from '../../source/stand-ins/secret-uses.ts';
import type { Client, ClientProblem, ClientRule, Route } from '../clients.ts';
import { isDefault, originOf, wordsOf } from '../rule.ts';
import type { Subject } from '../subject.ts';
import { placeholder } from './changed-password.ts';
import { lacksKey } from './removed-sources.ts';

/** A value with the name of its setting for a message. */
type Given = Pick<Route, 'setting'> & Pick<Variable, 'value' | 'origin'>;

function given({ name, value, origin }: Variable): Given {
  return { setting: `variable ${name}`, value, origin };
}

/** Whether the value reaches the pod as the source has it. */
function isLiteral({ value, origin }: Pick<Variable, 'value' | 'origin'>): boolean {
  return (
    !!value && !/[$`]/.test(value) && !placeholder.test(value.trim()) && !isEncrypted(origin.object)
  );
}

const masterVariable = /master_?(name|set|group)$|sentinel_+(master|service_?name)$/i;
const masterOption =
  /[?&,](?:master_?name|sentinelMasterId|serviceName|redis_sentinel|master)=([^&,#]+)/i;
const monitor = /\bsentinel["']?\s+monitor\s+["']?([^\s"']+)/gi;

function wrongMasterName(route: Route, { index }: Client): ClientProblem | null {
  const { reached, related, options, scheme } = route;
  if (reached.length === 0 || reached.some(({ kind }) => kind !== 'sentinel')) return null;
  const inPath = /sentinel/.test(scheme)
    ? /(?:^\/(?:\d+\/)?|#)([a-z][\w.-]*)(?=[/?]|$)/i.exec(options)
    : null;
  const inUrl = (masterOption.exec(options) ?? inPath)?.[1];
  const asked = inUrl
    ? [{ ...route, value: inUrl }]
    : related.filter(({ name }) => masterVariable.test(name)).map(given);
  const [first] = asked;
  if (!first || !asked.every(isLiteral)) return null;
  const namesIn = (text: string) => [...text.matchAll(monitor)].map(([, name = '']) => name);
  const text = reached.map(({ workload }) => podTexts(index, workload).configuration).join('\n');
  const isSet = reached.every((one) => wordsOf(one, 'sentinel monitor')[0]);
  const own = isSet
    ? reached.flatMap(({ settings }) =>
        settings.directives.flatMap(({ name, words }) =>
          name === 'sentinel monitor' ? (words[0] ?? '') : [],
        ),
      )
    : namesIn(text);
  const mayFit = (name: string) =>
    !/^[a-z][\w.-]*$/.test(name) || asked.some(({ value }) => value?.trim() === name);
  if (own.length === 0 || own.some(mayFit)) return null;
  // A Job may register a master, and a script may put the client's name into a template.
  const others = index.workloads.filter((one) => !reached.some(({ workload }) => workload === one));
  if (others.some((one) => /-cli\b.*\bmonitor\b/i.test(podTexts(index, one).script))) return null;
  const mayBeReplaced = text
    .split('\n')
    .some((line) => /\b(sed|awk)\b/.test(line) && own.some((name) => line.includes(name)));
  if (mayBeReplaced && text.includes(String(first.value))) return null;
  const isShown = first.origin.object.kind !== 'Secret';
  return {
    origin: first.origin,
    severity: route.isSure && !mayBeReplaced ? 'error' : 'warning',
    message: `${first.setting} asks for ${isShown ? `master ${first.value}` : 'a master'}, which the Sentinels do not monitor`,
    hint: isShown && isSet ? ` (only ${[...new Set(own)].join(', ')})` : '',
  };
}

/** A password's variable whose key is not in the Secret that the source creates. */
function missingKey(route: Route, { container, index, variables }: Client): ClientProblem | null {
  const reader = container.origin.object;
  const written = variables.get(route.variable)?.value ?? '';
  for (const [position, entry] of asList(container.spec.env).map(asMap).entries()) {
    const variable = String(entry.name);
    const { name, key, optional } = asMap(valueAt(entry, ['valueFrom', 'secretKeyRef']));
    if (typeof name !== 'string' || optional || variables.get(variable)?.value !== null) continue;
    const isOfRoute =
      /redis|valkey/i.test(variable) ||
      written.includes(`$(${variable})`) ||
      route.related.some((one) => one.name === variable);
    if (
      !isOfRoute ||
      !namesPassword(variable) ||
      !lacksKey(index, { kind: 'Secret', name, reader }, String(key))
    )
      continue;
    return {
      origin: below(container.origin, 'env', position),
      severity: 'error',
      message: `variable ${variable} reads key ${key}`,
      // The name may hold a hash of the content.
      hint: `, which Secret ${name} does not have, so the container cannot start`,
    };
  }
  return null;
}

/** The only password that a server accepts; null when the source does not show it. */
function passwordOf(server: Subject, index: SourceIndex): Omit<Given, 'setting'> | null {
  const [value] = wordsOf(server, 'requirepass');
  if (value === undefined || !isDefault(server, 'user', 'aclfile')) return null;
  if (server.namespace.mentions(setsUser)) return null;
  if (value !== null) return { value, origin: originOf(server, 'requirepass') };
  const text = `${commandOf(server.container)}\n${server.start.text}`;
  const name = /requirepass\s+["']?\$[({]?(\w+)[)}]?["']?(?!\S)/.exec(text)?.[1] ?? '';
  return text.includes(`${name}=`)
    ? null
    : (variablesOf(index, server.container).get(name) ?? null);
}

const setsUser = /\bacl\W+setuser\b/i;

/** A chart may draw a password anew in each rendering, and look the real one up in a cluster. */
function mayBeDrawn({ value, origin }: Omit<Given, 'setting'>): boolean {
  const chart = chartOriginOf(origin.object);
  return (
    !!chart && !textsIn([...chart.values.values()]).some((text) => text.includes(String(value)))
  );
}

/** Not the password of a Sentinel or a TLS key, nor one whose name has no word of the address's. */
function isLoginFor(address: string, name: string): boolean {
  const [own = [], words = []] = [address, name].map((one) => one.toLowerCase().split(/[\W_]+/));
  return (
    /_pass(word|wd)?$/i.test(name) &&
    !/sentinel|(tls|ssl)_pass/i.test(name) &&
    words.some((word) => own.includes(word))
  );
}

function differentPassword(
  route: Route,
  { container, index, variables }: Client,
): ClientProblem | null {
  const { reached, related, login } = route;
  const [server] = reached;
  if (!server || reached.some(({ kind }) => kind !== 'data')) return null;
  const inUrl = /^(?:default)?:(.+)/.exec(login)?.[1];
  // A URL may get its password from another variable.
  const source = [...variables.values()].find(({ value }) => value === inUrl) ?? route;
  const sent = [
    ...(inUrl ? [{ setting: route.setting, value: inUrl, origin: source.origin }] : []),
    ...related.filter(({ name }) => isLoginFor(route.variable, name)).map(given),
  ];
  const [first] = sent;
  if (!first) return null;
  const accepted = reached.flatMap((one) => passwordOf(one, index) ?? []);
  const all = [...sent, ...accepted];
  if (accepted.length < reached.length || !all.every(isLiteral)) return null;
  const forms = sent.flatMap(({ value }) => [String(value).trim(), percentDecoded(String(value))]);
  if (accepted.some(({ value }) => forms.includes(String(value).trim())) || all.some(mayBeDrawn))
    return null;
  const mayBeOverridden =
    route.variable === '' ||
    (first.origin.object.kind === 'ConfigMap' &&
      asList(container.spec.envFrom).some((one) => asMap(one).secretRef));
  // A Secret in a repository is often a sample that is replaced on the way to the cluster.
  const secrets = new Set(
    all.map(({ origin: { object } }) => (object.kind === 'Secret' ? object : null)),
  );
  return {
    origin: first.origin,
    severity: route.isSure && !mayBeOverridden && secrets.size === 1 ? 'error' : 'warning',
    message: `${first.setting} has another password than ${objectName(server.workload)} requires`,
  };
}

/** Kubernetes expands `$(NAME)` only from envFrom and from the variables before it. */
function unexpandedLogin(route: Route, { container: { spec } }: Client): ClientProblem | null {
  const env = asList(spec.env).map(asMap);
  const position = env.findLastIndex(({ name }) => name === route.variable);
  const name = /:\$\((\w+)\)@/.exec(String(env[position]?.value))?.[1];
  if (!name || env.findIndex((one) => one.name === name) <= position) return null;
  const mayBeInherited = asList(spec.envFrom).length > 0;
  return {
    origin: route.origin,
    severity: route.isSure && !mayBeInherited ? 'error' : 'warning',
    message: `${route.setting} comes before ${name}, so Kubernetes leaves $(${name}) in it unexpanded`,
    ...(mayBeInherited && { onlyIfNew: true }),
  };
}

/** Never an error, because the app may get its password from its image or a secret store. */
function noPassword(route: Route, { index, variables }: Client): ClientProblem | null {
  const { reached, related, login, options } = route;
  const isOfRedis = (name: string) => /redis|valkey/i.test(name) && namesPassword(name);
  const server = reached.find((one) =>
    one.setting('requirepass').state === 'hidden'
      ? [...variablesOf(index, one.container).keys()].some(isOfRedis)
      : wordsOf(one, 'requirepass').some((word) => word !== ''),
  );
  const hasOne =
    login !== '' ||
    /pass/i.test(options) ||
    related.some(({ name }) => namesPassword(name)) ||
    [...variables.keys()].some(isOfRedis);
  if (!server || hasOne) return null;
  return {
    origin: route.origin,
    severity: 'warning',
    message: `${route.setting} has no password, nor has a variable beside it`,
    hint: `, but ${objectName(server.workload)} has one`,
    onlyIfNew: true,
  };
}

export const clientLoginRules: readonly ClientRule[] = [
  {
    id: 'client-master-name-wrong',
    description: 'a client asks the Sentinels for a master name that they do not monitor',
    severity: { errorWhen: "the address is surely theirs, and no script edits the name's line" },
    fix: {
      summary:
        'Use the name that follows sentinel monitor; if the app does not use this setting, suppress this rule',
    },
    confirm: 'redis-cli -p 26379 sentinel masters',
    of: 'client',
    check: wrongMasterName,
  },
  {
    id: 'client-password-wrong',
    description:
      "a client's password differs from the server's, or is in a key that its Secret lacks",
    severity: {
      errorWhen:
        'the key is missing, its variable is defined too late, or both passwords are in the same Secret or in none and cannot be overridden',
    },
    fix: {
      summary:
        'Read the Secret and the key that the server reads; if the value is replaced elsewhere, suppress this rule',
    },
    confirm: 'redis-cli acl log',
    of: 'client',
    comparedBy: 'secret-or-configmap-removed',
    check: (route, client) =>
      route.service
        ? (missingKey(route, client) ??
          unexpandedLogin(route, client) ??
          differentPassword(route, client) ??
          noPassword(route, client))
        : null,
  },
];
