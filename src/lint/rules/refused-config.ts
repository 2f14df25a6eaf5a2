/** Configurations at which a server exits. Redis 6.2, 7.0 and 8.8 and Valkey 9.1 were asked. */
import { isIP } from 'node:net';
import { declaredPodNames } from '../../kube/declared-pods.ts';
import { operatorOwner } from '../../kube/owned-workloads.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import { redisConf, type Snippet, sentinelConf } from '../../model/verdict/fix.ts';
import { lineAt } from '../../patch/edits.ts';
import { shownDirective } from '../../redact/invalid-directives.ts';
import { versionsByDirective } from '../../redis/versions.ts';
import { type LineGoal, refTo } from '../../remedy/goal.ts';
import * as remedies from '../../remedy/remedies.ts';
import { isConfigReadOnly } from '../../source/server/mistakes.ts';
import { type Server, settingValue } from '../../source/server/server.ts';
import { canonical, type Directive, wordsOf } from '../../source/server/settings.ts';
import { redisWord } from '../../source/server/signs.ts';
import { surelyHas } from '../../source/server/version.ts';
import type { LintRule } from '../rule.ts';
import { objectsAround } from '../subject.ts';
import { changedDefaultRules } from './changed-defaults.ts';
import { unknownDirectiveRule } from './unknown-directive.ts';

/** Whether the server gets a directive as we read it: no program rewrites the text on its way. */
function isAsRead({ beforeStart }: Server, { isVerbatim }: Directive): boolean {
  const edits = beforeStart.steps.some(({ program }) =>
    /^(sed|awk|perl|grep|cut|tr|python3?)$/.test(program),
  );
  return isVerbatim || (beforeStart.isComplete && !edits);
}

/** How many words a directive takes that may begin with `#`, as a password may. */
function freeWords(name: string): number {
  if (name === 'sentinel rename-command') return 3;
  return /^(rename-command|sentinel auth-(pass|user))$/.test(name) ? 2 : 1;
}

/** The index of the word that starts a comment at which the server exits; -1 without one. */
function commentIndex(server: Server, directive: Directive): number {
  const { name, words } = directive;
  const index = words.findIndex(
    (word, at) =>
      at >= freeWords(name) &&
      word?.startsWith('#') &&
      // In an ACL rule this is the hash of a password.
      !(name === 'user' && /^#[\da-f]{64}$/.test(word)),
  );
  // A module gets these words, and decides for itself.
  if (index < 0 || name === 'loadmodule' || name.includes('.')) return -1;
  // Before 7.0, a save line with further words is skipped.
  if (name === 'save' && !surelyHas(server, 'strict-save-line')) return -1;
  // The words pass for addresses, so only the bind in force fails.
  if (name === 'bind' && !isInForce(server, directive)) return -1;
  return isAsRead(server, directive) ? index : -1;
}

function isInForce(server: Server, { name, origin }: Directive): boolean {
  const setting = server.setting(name);
  return setting.state === 'set' && setting.origin === origin;
}

/** The line without its comment; null when it may hold a secret, or cannot be written as it was. */
function withoutComment({ name, words }: Directive, index: number): string | null {
  const kept = words.slice(0, index);
  const maybeSecret = /pass|auth|user|rename|secret/.test(name) || !versionsByDirective.has(name);
  // The name is in its newest form, which an older server may not know.
  const maybeSynonym = /replica|master/.test(name);
  if (maybeSecret || maybeSynonym || kept.some((word) => word === null || /["'\\\s#]/.test(word)))
    return null;
  return [name, ...kept.map((word) => word || '""')].join(' ');
}

function correctedLines(server: Server, lines: readonly (string | null)[]): Snippet | null {
  const known = lines.filter((line) => line !== null);
  if (known.length < lines.length) return null;
  const where = `# in place of the ${lines.length === 1 ? 'line' : 'lines'} with a comment`;
  return (server.kind === 'sentinel' ? sentinelConf : redisConf)(where, ...known);
}

/** Moves the comment above its directive, if that has a line of a file or a here-document to itself. */
function commentAbove({ name, origin }: Directive, index: number): LineGoal | null {
  const from = lineAt(origin) ?? '';
  const kept = name.split(' ').length + index;
  const at = [...from.matchAll(/\s+#/g)].find(
    ({ index: end }) =>
      wordsOf(from.slice(0, end)).join(' ') === wordsOf(from).slice(0, kept).join(' '),
  )?.index;
  if (at === undefined || !canonical(wordsOf(from).join(' ')).startsWith(name)) return null;
  const to = [`${/^\s*/.exec(from)?.[0]}${from.slice(at).trim()}`, from.slice(0, at)];
  return { kind: 'line', object: refTo(origin.object), path: origin.path, from, to };
}

function isHostName(word: string | null | undefined): boolean {
  return typeof word === 'string' && /^[a-z\d][a-z\d.-]*$/i.test(word) && isIP(word) === 0;
}

/** Whether all of a Sentinel's pods may resolve a name without a dot, although no Service has it. */
function resolvesWithoutService(
  { container, workload, replicas, inPod }: Server,
  host: string,
): boolean {
  const { hostname, hostAliases, hostNetwork, dnsPolicy, dnsConfig } = container.pod;
  const { name } = workload.metadata;
  // A pod knows its own host name, and not those of the StatefulSet's other pods.
  const ownNames: Readonly<Record<string, unknown>> = {
    StatefulSet: replicas === 1 && declaredPodNames(workload)[0],
    Pod: hostname ?? name,
  };
  const aliases = asList(hostAliases).flatMap((alias) => asList(asMap(alias).hostnames));
  const hasOtherDns =
    asList(asMap(dnsConfig).searches).length > 0 ||
    /^(None|Default)$/.test(String(dnsPolicy)) ||
    hostNetwork === true;
  return (
    ['localhost', ownNames[workload.kind] ?? hostname, ...aliases].includes(host) ||
    hasOtherDns ||
    inPod.text.includes('/etc/hosts')
  );
}

/** An operator's Services are in no manifest. */
function mayProvide(object: KubeObject, host: string): boolean {
  const { kind, metadata } = object;
  if (kind === 'Service') return metadata.name === host;
  return isCustomResource(object) && (redisWord.test(kind) || metadata.name === host);
}

export const monitoredNameRule: LintRule = {
  id: 'monitored-name-unknown',
  description: 'a Sentinel monitors a name without a dot that no Service of its namespace has',
  severity: 'warning',
  isAdvisory: true,
  fix: {
    summary:
      "Monitor the first master as POD.SERVICE, with its StatefulSet's headless Service, or add the missing Service",
  },
  confirm: '--fault noop',
  of: 'sentinel',
  check(server, _, leftOut) {
    if (server.replicas === 0 || operatorOwner(server.workload)) return null;
    for (const directive of server.settings.directives) {
      const { name, words, origin } = directive;
      const host = words[1]?.toLowerCase() ?? '';
      // A Service's name is a DNS label that begins with a letter.
      if (name !== 'sentinel monitor' || !/^[a-z][a-z\d-]*$/.test(host)) continue;
      if (!isAsRead(server, directive) || resolvesWithoutService(server, host)) continue;
      if (objectsAround(server, leftOut).some((one) => mayProvide(one, host))) continue;
      const shown = origin.object.kind === 'Secret' ? 'a host' : `the host ${host}`;
      return {
        origin,
        message: `the Sentinel monitors ${shown}, for which these manifests have no Service in its namespace: a Sentinel that cannot resolve the name finds no master`,
      };
    }
    return null;
  },
};

export const refusedConfigRules: readonly LintRule[] = [
  unknownDirectiveRule,
  ...changedDefaultRules,
  {
    id: 'comment-after-directive',
    description: 'a comment follows a directive on the same line',
    severity: 'error',
    fix: { summary: 'Remove the comment, or move it to a line of its own' },
    confirm: '--fault noop',
    of: 'both',
    check(server) {
      const found = server.settings.directives
        .map((directive) => ({ directive, index: commentIndex(server, directive) }))
        .filter(({ index }) => index >= 0);
      const [first] = found;
      if (first === undefined) return null;
      const names = [...new Set(found.map(({ directive }) => shownDirective(directive.name)))].join(
        ', ',
      );
      const goals = found.flatMap(({ directive, index }) => commentAbove(directive, index) ?? []);
      return {
        origin: first.directive.origin,
        message: `the server exits at its start: it takes the comment after ${names} for arguments, because # starts a comment only at the start of a line`,
        correction: {
          title: 'Move each comment to a line of its own',
          goals: goals.length === found.length ? goals : [],
        },
        // The edits repeat the comments, which may hold a secret.
        snippet: correctedLines(
          server,
          found.map(({ directive, index }) => withoutComment(directive, index)),
        ),
      };
    },
  },
  {
    id: 'host-name-not-resolved',
    description: 'a Sentinel of 6.2 or newer monitors a host name without resolve-hostnames',
    severity: 'error',
    fix: {
      summary: 'Let the Sentinel resolve host names',
      remedy: remedies.resolveHostNames,
    },
    confirm: '--fault noop',
    of: 'sentinel',
    check(server) {
      // Older Sentinels resolve the name once, and refuse the setting.
      if (!surelyHas(server, 'resolve-hostnames')) return null;
      if (settingValue(server, 'sentinel resolve-hostnames') !== false) return null;
      const monitor = server.settings.directives.find(
        (one) =>
          one.name === 'sentinel monitor' && isHostName(one.words[1]) && isAsRead(server, one),
      );
      if (monitor === undefined) return null;
      return {
        origin: monitor.origin,
        message: `the Sentinel exits at its start with "Can't resolve instance hostname": since 6.2, the host name ${monitor.words[1]} needs sentinel resolve-hostnames yes`,
      };
    },
  },
  {
    id: 'sentinel-file-read-only',
    description: "a Sentinel's configuration is a read-only file, such as that of a ConfigMap",
    severity: 'error',
    fix: {
      summary:
        'Copy the file to a writable volume at each start, and start the Sentinel from there',
      remedy: remedies.writableSentinelConf,
    },
    confirm: '--fault noop',
    of: 'sentinel',
    check(server) {
      const { launch, settings } = server;
      if (launch === null || !isConfigReadOnly(server)) return null;
      return {
        origin: launch.wordOrigins?.[1] ?? launch.origin,
        message: `the Sentinel exits at its start: it saves its state in ${plainWord(settings.file) ?? 'its configuration'}, which is mounted read-only, as every file of a ConfigMap or Secret is`,
      };
    },
  },
];
