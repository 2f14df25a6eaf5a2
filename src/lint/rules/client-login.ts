/** Rules about what a client sends once it is connected: the master's name and the password. */

import { isDeepStrictEqual } from 'node:util';
import { mayBeInjected } from '../../kube/file-tests.ts';
import { chartOriginOf, objectName } from '../../kube/manifest-source.ts';
import { isEncrypted } from '../../kube/resolved/objects.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { wholeReferences } from '../../kube/resolved/references.ts';
import { asList, asMap, textsIn } from '../../model/json-value.ts';
import { monitoredNames } from '../../source/routes/peer-names.ts';
import { mayOnlyWait, otherHeirs, placeholder, type Setting } from '../../source/routes/route.ts';
import { podReferences } from '../../source/select/related-objects.ts';
import { isUnfilled } from '../../source/select/supporting-workloads.ts';
import {
  commandOf,
  plainValueOf,
  podTexts,
  revealedValueOf,
  revealedValues,
} from '../../source/server/texts.ts';
import { namesPassword } from '../../source/stand-ins/secret-uses.ts';
import { type ClientProblem, type ClientRule, routingIn, type Target } from '../clients.ts';
import { isDefault, originOf, wordsOf } from '../rule.ts';
import type { Subject } from '../subject.ts';
import { lacksKey } from './removed-sources.ts';

type SettingValue = Pick<Setting, 'value' | 'origin'>;

function revealedVariables(
  container: Container,
): readonly (SettingValue & { readonly name: string })[] {
  return [...container.variables.values()].map(({ name, origin }) => ({
    name,
    origin,
    value: revealedValueOf(container, name) ?? null,
  }));
}

/** Whether the value reaches the pod as the source has it. */
function isLiteral({ value, origin }: SettingValue): boolean {
  return (
    !!value && !/[$`]/.test(value) && !placeholder.test(value.trim()) && !isEncrypted(origin.object)
  );
}

function wrongMasterName({
  reached,
  masterName: asked,
  isCertain,
  index,
}: Target): ClientProblem | null {
  if (reached.length === 0 || reached.some(({ kind }) => kind !== 'sentinel')) return null;
  if (!asked || !isLiteral(asked)) return null;
  const text = reached.map(({ workload }) => podTexts(index, workload).configuration).join('\n');
  const isSet = reached.every((one) => wordsOf(one, 'sentinel monitor')[0]);
  const own = monitoredNames(index, reached);
  const written = own.filter((name) => /^[a-z][\w.-]*$/.test(name));
  const name = String(asked.value).trim();
  if (written.length === 0 || written.includes(name)) return null;
  // A name that a script computes may be that of a second master. The Sentinels then decide.
  const isComplete = written.length === own.length;
  if (!isComplete && text.includes(name)) return null;
  // A Job may register a master, and a script may put the client's name into a template.
  const others = index.workloads.filter((one) => !reached.some(({ workload }) => workload === one));
  if (others.some((one) => /-cli\b.*\bmonitor\b/i.test(podTexts(index, one).script))) return null;
  const mayBeReplaced = text
    .split('\n')
    .some((line) => /\b(sed|awk)\b/.test(line) && written.some((one) => line.includes(one)));
  if (mayBeReplaced && text.includes(name)) return null;
  const isShown = asked.origin.object.kind !== 'Secret';
  return {
    origin: asked.origin,
    severity: isCertain && isComplete && !mayBeReplaced ? 'error' : 'warning',
    message: `${asked.label} asks for ${isShown ? `master ${name}` : 'a master'}, which the Sentinels do not monitor`,
    hint: isShown && isSet ? ` (only ${[...new Set(own)].join(', ')})` : '',
  };
}

/** A password's variable whose key is not in the Secret that the source creates. */
function missingKey({ container, index, setting, related }: Target): ClientProblem | null {
  const reader = container.origin.object;
  const written = plainValueOf(container, setting.name) ?? '';
  for (const { name: variable, value, entry, from } of container.variables.values()) {
    if (!entry || from?.kind !== 'Secret' || from.optional || value[0]?.kind !== 'hidden') continue;
    const { name, key } = from;
    const isOfRoute =
      /redis|valkey/i.test(variable) ||
      written.includes(`$(${variable})`) ||
      related.some((one) => one.name === variable);
    if (
      !isOfRoute ||
      !namesPassword(variable) ||
      !lacksKey(index, { kind: 'Secret', name, reader }, key)
    )
      continue;
    return {
      origin: entry,
      severity: 'error',
      message: `variable ${variable} reads key ${key}`,
      summary: `Add the key ${key} to the Secret, or name a key that the Secret has`,
      // The name may hold a hash of the content.
      hint: `, which Secret ${name} does not have, so the container cannot start`,
    };
  }
  return null;
}

/** The only password that a server accepts; null when the source does not show it. */
function passwordOf(server: Subject): SettingValue | null {
  const [value] = wordsOf(server, 'requirepass');
  if (value === undefined || !isDefault(server, 'user', 'aclfile')) return null;
  if (server.namespace.mentions(setsUser)) return null;
  if (value !== null) return { value, origin: originOf(server, 'requirepass') };
  const text = `${commandOf(server.container)}\n${server.start.text}`;
  const name = /requirepass\s+["']?\$[({]?(\w+)[)}]?["']?(?!\S)/.exec(text)?.[1] ?? '';
  return text.includes(`${name}=`)
    ? null
    : (revealedVariables(server.container).find((variable) => variable.name === name) ?? null);
}

const setsUser = /\bacl\W+setuser\b/i;

/**
 * Whether a chart may have generated the password: such a value changes with each rendering, and
 * the chart looks up the real value in the cluster.
 */
function mayBeDrawn({ value, origin }: SettingValue): boolean {
  const chart = chartOriginOf(origin.object);
  return (
    !!chart && !textsIn([...chart.values.values()]).some((text) => text.includes(String(value)))
  );
}

function differentPassword(target: Target): ClientProblem | null {
  const {
    reached,
    related,
    login: { password },
    setting,
    container,
  } = target;
  const [server] = reached;
  if (!server || !password || reached.some(({ kind }) => kind !== 'data')) return null;
  // A URL may get its password from another variable.
  const isInAddress = password.label === setting.label;
  const source = revealedVariables(container).find(
    ({ value }) => isInAddress && value === password.value,
  );
  const first = { ...password, origin: (source ?? password).origin };
  const sent = [
    first,
    ...related.filter(
      ({ name, value }) => namesPassword(name) && value !== '' && !/sentinel/i.test(name),
    ),
  ];
  const accepted = reached.flatMap((one) => passwordOf(one) ?? []);
  const all = [...sent, ...accepted];
  if (accepted.length < reached.length || !all.every(isLiteral)) return null;
  const forms = sent.map(({ value }) => String(value).trim());
  if (accepted.some(({ value }) => forms.includes(String(value).trim())) || all.some(mayBeDrawn))
    return null;
  const mayBeOverridden =
    setting.kind !== 'variable' ||
    !(isInAddress || related.includes(password)) ||
    (first.origin.object.kind === 'ConfigMap' &&
      wholeReferences(container).some(({ kind }) => kind === 'Secret'));
  // A Secret in a repository is often a sample that is replaced on the way to the cluster.
  const secrets = new Set(
    all.map(({ origin: { object } }) => (object.kind === 'Secret' ? object : null)),
  );
  return {
    origin: first.origin,
    severity: target.isCertain && !mayBeOverridden && secrets.size === 1 ? 'error' : 'warning',
    message: `${first.label} has another password than ${objectName(server.workload)} requires`,
  };
}

function brokenUrl({ container, defect, setting, isCertain }: Target): ClientProblem | null {
  if (defect?.kind !== 'url') return null;
  const isOutOfOrder = setting.unexpanded && setting.origin.object === container.origin.object;
  return {
    origin: setting.origin,
    severity: isCertain ? 'error' : 'warning',
    message: `${setting.label} is no valid address: ${defect.text}`,
    summary: setting.unexpanded
      ? 'Define the variable in env before the entry that uses it'
      : 'Percent-encode the password in the URL, as in %23 for #, or give the client its password apart from the URL',
    hint: setting.unexpanded ? '; only env[].value is expanded, from the variables before it' : '',
    // A password in a repository may be a sample, and an app may expand a variable itself.
    ...(!isOutOfOrder && { errorIfNew: true }),
  };
}

/** Whether a container runs the program of the base, and has no setting that could supply the password. */
function cannotKnow({ container, index, before }: Target, server: Subject): boolean {
  const programOf = ({ spec, pod }: Container): unknown => [
    spec.image,
    spec.command,
    spec.args,
    pod.serviceAccountName,
  ];
  if (!before || !isDeepStrictEqual(programOf(container), programOf(before.container)))
    return false;
  const password = passwordOf(server);
  if (!password || password.value === '' || mayBeInjected(container)) return false;
  const hasHiddenSource = podReferences(container.origin.object).some((one) =>
    isUnfilled(index, container.origin.object, one),
  );
  const texts = [
    ...revealedValues(container),
    ...[...container.files.values()].map(({ text }) => text),
    commandOf(container),
  ];
  return (
    !hasHiddenSource &&
    !asList(container.pod.volumes).some((one) => asMap(one).csi) &&
    [...container.variables.values()].every(
      ({ name, entry }) => !entry || before.container.variables.has(name),
    ) &&
    !texts.some((text) => password.value !== null && text.includes(password.value.trim()))
  );
}

/** An app may get its password from its image or a secret store, so only a change counts. */
function noPassword(target: Target): ClientProblem | null {
  const { reached, related, setting, container, isCertain } = target;
  if (!isCertain || mayOnlyWait(target)) return null;
  const isOfRedis = (name: string) => /redis|valkey/i.test(name) && namesPassword(name);
  // A Sentinel's client also logs in to the master.
  const masters =
    target.mode === 'sentinel' && target.before?.login.password
      ? target.release.servers.filter(({ sentinels }) =>
          reached.some((one) => sentinels.includes(one)),
        )
      : [];
  const server = [...masters, ...reached].find((one) =>
    one.login().by === 'unknown'
      ? !isDefault(one, 'requirepass') && [...one.container.variables.keys()].some(isOfRedis)
      : one.login().by !== 'none',
  );
  const hasOne =
    target.login.password !== null ||
    [...related, ...revealedVariables(container).filter(({ name }) => isOfRedis(name))].some(
      ({ name, value }) => namesPassword(name) && value !== '' && value !== 'null',
    );
  if (!server || hasOne) return null;
  // An heir may have no use for the address, and a check of the port needs no login.
  const mayBeUnused =
    otherHeirs(target, routingIn(target.release).clients).some(({ login }) => login.password) ||
    target.scheme === 'tcp';
  return {
    origin: setting.origin,
    severity:
      server.kind === 'data' &&
      target.client.role !== 'tool' &&
      !mayBeUnused &&
      cannotKnow(target, server)
        ? 'error'
        : 'warning',
    message: `${setting.label} has no password, nor has a variable beside it`,
    summary:
      'Give the client the password, from the Secret and the key that the server reads; if it gets one elsewhere, suppress this rule',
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
    valuesOf: ({ masterName }) => masterName?.value,
    check: wrongMasterName,
  },
  {
    id: 'client-password-wrong',
    description:
      "a client's password differs from the server's, or is in a key that its Secret lacks",
    severity: {
      errorWhen:
        'the key is missing, its variable is defined too late, a change makes its URL invalid or leaves it no way to know the password, or both passwords are in the same Secret or in none and cannot be overridden',
    },
    fix: {
      summary:
        'Read the Secret and the key that the server reads; if the value is replaced elsewhere, suppress this rule',
    },
    confirm: 'redis-cli acl log',
    of: 'client',
    comparedBy: 'secret-or-configmap-removed',
    valuesOf: ({ login: { user, password } }) =>
      [user, password].map((one) => one && [one.value, one.origin.path.at(-1)]),
    check: (target) =>
      target.service
        ? (missingKey(target) ??
          brokenUrl(target) ??
          differentPassword(target) ??
          noPassword(target))
        : null,
  },
];
