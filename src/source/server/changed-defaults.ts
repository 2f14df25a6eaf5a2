/** Whether a set-up meets what some releases do differently. The table says which releases. */
import { X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import { mountAt } from '../../kube/resolved/mounts.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import { directiveValue } from '../../model/directives.ts';
import { asMap } from '../../model/json-value.ts';
import type { ChangedDefault, Setting } from '../../redis/changed-defaults.ts';
import { likelyLines, linesIn } from './likely.ts';
import { type Server, settingValue } from './server.ts';
import { fileAt } from './trace.ts';

export interface Exposure {
  /** `likely` lacks one fact that the manifests do not show. With `open`, only a run can tell. */
  readonly certainty: 'sure' | 'likely' | 'open';
  /** What to change, if that is not the setting in `when`. */
  readonly origin?: Origin;
}

/** Null where the set-up is safe. `watched` are a Sentinel's servers. */
type Condition = (server: Server, watched: readonly Server[]) => Exposure | null;

const open: Exposure = { certainty: 'open' };

/** The runtime creates the folder of a single mounted file for root, unless the image has it. */
const folderUnwritable: Condition = ({ container, settings: { file } }) => {
  const own = file?.startsWith('/') ? mountAt(container, file) : null;
  // Every release refuses a read-only file.
  if (own === null || own.path !== file || own.readOnly) return null;
  const folder = posix.dirname(file);
  const { runAsUser, readOnlyRootFilesystem } = {
    ...asMap(container.pod.securityContext),
    ...asMap(container.spec.securityContext),
  };
  const around = mountAt(container, folder);
  const isOfImage = ['/data', '/tmp'].includes(folder);
  if (around ? around.readOnly : readOnlyRootFilesystem === true)
    return { certainty: folder === '/data' && !around ? 'likely' : 'sure', origin: own.entry };
  return !around && runAsUser && !isOfImage ? { certainty: 'likely', origin: own.entry } : null;
};

/** The addresses in a certificate that a pod can have; null when it cannot be read. */
function podAddressesIn(server: Server): readonly string[] | null {
  const file = fileAt(server.container, settingValue(server, 'tls-cert-file') ?? '');
  try {
    const names = new X509Certificate(file?.text ?? '').subjectAltName?.split(', ') ?? [];
    return names.filter((name) => /^IP Address:(?!127\.|0:0:0:0:0:0:0:1$)/.test(name));
  } catch {
    return null;
  }
}

/** A peer that announces no name is dialled at its pod's address. */
const certificateLacksAddress: Condition = (sentinel, watched) => {
  if (sentinel.setting('tls-expected-peer-name').state !== 'default') return open;
  const dialledByAddress = [sentinel, ...watched].filter((one) => {
    const announced = one.setting(
      one === sentinel ? 'sentinel announce-ip' : 'replica-announce-ip',
    );
    const isAddress =
      announced.state === 'set' ? announced.isPodAddress : announced.state === 'default';
    return isAddress && one.replicas !== 1;
  });
  const carried = dialledByAddress.map(podAddressesIn);
  if (carried.some((addresses) => addresses?.length === 0)) return { certainty: 'sure' };
  return carried.includes(null) ? { certainty: 'likely' } : open;
};

/** A line for the default user replaces all its rights. Rules count from left to right. */
const defaultUserLacksRights: Condition = (server) => {
  const path = settingValue(server, 'aclfile');
  const file = fileAt(server.container, path ?? '');
  const lines = file ? linesIn(file, 'user') : likelyLines(server, 'user');
  const line = lines.findLast(({ words }) => words[0] === 'default');
  if (line === undefined || line.words.includes(null)) return null;
  const last = (pattern: RegExp) => line.words.findLastIndex((rule) => pattern.test(rule ?? ''));
  const noKeys = last(/^reset(keys)?$/);
  const noCommands = last(/^(reset|nocommands|-@(all|write))$/);
  const hasAll =
    last(/^(allkeys|~\*|%RW~\*)$/) > noKeys && last(/^(allcommands|\+@(all|write))$/) > noCommands;
  const hasSome = last(/^(allkeys$|[~%(])/) > noKeys && last(/^(allcommands$|[+(])/) > noCommands;
  // The rights of a user that is on may cover all that is written.
  if (hasAll || (hasSome && last(/^on$/) > last(/^(off|reset)$/))) return null;
  const isRead = file !== undefined || server.setting('user').state === 'set';
  return { certainty: isRead && !hasSome ? 'sure' : 'likely', origin: line.origin };
};

const conditions: Readonly<Record<NonNullable<ChangedDefault['given']>, Condition>> = {
  'folder-unwritable': folderUnwritable,
  'certificate-lacks-address': certificateLacksAddress,
  'default-user-lacks-rights': defaultUserLacksRights,
};

/**
 * How surely the server meets a default, on a release that has it; null if it does not.
 * @param mayBeSet whether something could set a directive that the manifests hide
 */
export function exposureTo(
  server: Server,
  { of, when, unless = [], optOut, given }: ChangedDefault,
  { watched = [], mayBeSet }: { watched?: readonly Server[]; mayBeSet?(name: string): boolean },
): Exposure | null {
  const isOn = ([name, value]: Setting): boolean => {
    const [own, wanted] = [settingValue(server, name), directiveValue(name, value)];
    if (own !== null || !mayBeSet) return own === wanted;
    const written = server.settings.directives.findLast((one) => one.name === name);
    // A script may write the line in a branch, which gives no directive.
    return written
      ? directiveValue(name, written.words[0]) === wanted
      : mayBeSet(`${name} ${value}`);
  };
  const isOff = ([name, value]: Setting): boolean => {
    const own = settingValue(server, name);
    return own === null ? mayBeSet?.(name) === false : own !== directiveValue(name, value);
  };
  if (server.kind !== of || (when && !isOn(when))) return null;
  if (!unless.every(isOff) || (optOut && !isOff(optOut))) return null;
  return given ? conditions[given](server, watched) : { certainty: 'sure' };
}
