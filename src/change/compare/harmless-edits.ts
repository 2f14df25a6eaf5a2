/** The edits that no run could tell from the base: comments, and a policy that admits more. Pure. */
import { isDeepStrictEqual } from 'node:util';
import { withoutHash } from '../../kube/kustomize/words.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { asList, asMap, isMap, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { parseShell } from '../../model/text/shell.ts';
import { isDirective } from '../../redis/directive-names.ts';
import { serversOf } from '../../source/server/server.ts';
import { withoutComments } from '../../source/server/texts.ts';

/** `restart` is a checksum or a generated name, which follows a file and makes its pods start anew. */
type Edit = 'comment' | 'policy' | 'restart' | 'other' | { readonly inConfiguration: string };

/**
 * Says what changes, if nothing else does; otherwise null.
 * @param old all that a run reads of the base, and `now` the same of the change
 * @param objects all objects of the change
 */
export function harmlessEdits(
  old: unknown,
  now: unknown,
  objects: readonly KubeObject[],
): string | null {
  const edits = new Set(
    editsBetween(old, now, '', []).map((edit) => {
      if (typeof edit === 'string') return edit;
      return isOnlyLoaded(edit.inConfiguration, objects) ? 'comment' : 'other';
    }),
  );
  const hasComments = edits.has('comment');
  if (edits.has('other') || (edits.has('restart') && !hasComments)) return null;
  const clauses = [
    hasComments && 'comments change',
    edits.has('policy') && 'a NetworkPolicy admits more',
  ].filter(Boolean);
  if (clauses.length === 0) return null;
  return `only ${clauses.join(' and ')}${edits.has('restart') ? ', but deploying that restarts pods' : ''}`;
}

/** Whether servers alone read a configuration. To a script that searches or edits it, a comment is a line. */
function isOnlyLoaded(key: string, objects: readonly KubeObject[]): boolean {
  const servers = serversOf(objects);
  const readers = objects.flatMap((workload) =>
    containersOf(objects, workload)
      .filter(({ files }) => files.values().some((file) => file.key === key))
      .map((container) => ({ workload, container })),
  );
  const loadsDirectly = ({ workload, container }: (typeof readers)[number]): boolean => {
    const { command: _, args: __, volumeMounts: ___, ...rest } = container.spec;
    const files = container.files.values().map(({ text }) => withoutComments(text));
    const server = servers.find(
      (one) => one.workload === workload && one.container.name === container.name,
    );
    return (
      server?.start.isComplete === true &&
      server.start.steps.length === 1 &&
      ![...textsIn(rest), ...files].some((text) => text.includes(key))
    );
  };
  return readers.length > 0 && readers.every(loadsDirectly);
}

function editsBetween(old: unknown, now: unknown, kind: string, path: readonly string[]): Edit[] {
  if (isDeepStrictEqual(old, now)) return [];
  if (typeof old === 'string' && typeof now === 'string') return [textEdit(old, now, kind, path)];
  if (Array.isArray(old) && Array.isArray(now) && old.length === now.length)
    return old.flatMap((one, at) => editsBetween(one, now[at], kind, path));
  if (!isMap(old) || !isMap(now)) return ['other'];
  const isObject = kind === '' && typeof old.kind === 'string' && 'apiVersion' in old;
  const own = isObject ? `${old.apiVersion} ${old.kind}` : kind;
  if (own === 'networking.k8s.io/v1 NetworkPolicy' && !isObject && path.join() === 'spec')
    return [admitsMore(old, now) ? 'policy' : 'other'];
  return [...new Set([...Object.keys(old), ...Object.keys(now)])].flatMap((key) =>
    editsBetween(old[key], now[key], own, [...(isObject ? [] : path), key]),
  );
}

function textEdit(old: string, now: string, kind: string, path: readonly string[]): Edit {
  const [field, key = ''] = path;
  if (kind === 'v1 ConfigMap' && field === 'data') return fileEdit(key, old, now);
  // The pods of a Job cannot change.
  if (!/ (ConfigMap|StatefulSet|Deployment|DaemonSet|CronJob)$/.test(kind)) return 'other';
  const isChecksum =
    path.slice(-4, -1).join() === 'template,metadata,annotations' &&
    [old, now].every((text) => /^[\da-f]{32,}$/.test(text));
  const isRenamed = path.at(-1) === 'name' && withoutHash(old) === withoutHash(now);
  return isChecksum || isRenamed ? 'restart' : 'other';
}

function fileEdit(key: string, old: string, now: string): Edit {
  const linesOf = (text: string) =>
    text.split('\n').filter((line, at) => !/^[ \t]*#/.test(line) || (at === 0 && line[1] === '!'));
  const lines = linesOf(now);
  if (!isDeepStrictEqual(linesOf(old), lines)) return 'other';
  // A line within quotes or a here-document, or after a backslash, changes a command.
  const commandsOf = (text: string) => parseShell(text).map(({ line: _, ...command }) => command);
  if (key.endsWith('.sh') || /^#!.*\b(ba|da|a)?sh\b/.test(now))
    return isDeepStrictEqual(commandsOf(old), commandsOf(now)) ? 'comment' : 'other';
  // An ACL file has only users, and may have no comment.
  const names = lines.flatMap((line) => line.trim().toLowerCase().split(/\s/, 1)).filter(Boolean);
  const isConfiguration =
    names.every((name) => name === 'sentinel' || isDirective(name)) &&
    names.some((name) => name !== 'user');
  return isConfiguration ? { inConfiguration: key } : 'other';
}

/** An empty list of rules admits nothing, and an empty list in a rule admits all, so neither may grow. */
function admitsMore(old: Record<string, unknown>, now: Record<string, unknown>): boolean {
  const grows = (before: unknown, after: unknown, isKept = isDeepStrictEqual) =>
    isDeepStrictEqual(before, after) ||
    (asList(before).length > 0 &&
      asList(before).every((one) => asList(after).some((other) => isKept(one, other))));
  const keysOf = (one: unknown, other: unknown) => Object.keys({ ...asMap(one), ...asMap(other) });
  const isRuleKept = (one: unknown, other: unknown) =>
    keysOf(one, other).every((key) => grows(asMap(one)[key], asMap(other)[key]));
  return keysOf(old, now).every((key) =>
    ['ingress', 'egress'].includes(key)
      ? grows(old[key], now[key], isRuleKept)
      : isDeepStrictEqual(old[key], now[key]),
  );
}
