/** The one reader of addresses: which hosts a setting names, and in which form. */

import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { indexOf } from '../../kube/resolved/objects.ts';
import { resolvePod } from '../../kube/resolved/pod.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { partOfName } from './connection.ts';
import type { Setting } from './route.ts';
import { settingsOf, withSettings } from './settings.ts';
import { keysIn } from './text-keys.ts';

export interface WrittenHost {
  readonly host: string;
  /** NaN for a placeholder. */
  readonly port: number | null;
}

/** A URL, a connection string, a list of hosts, or one host in a line of text. */
export interface WrittenAddress {
  readonly hosts: readonly WrittenHost[];
  /** False for a word that may as well name a driver or a file. */
  readonly isCertain: boolean;
  readonly scheme: string;
  /** `user:password`, which must not be printed. */
  readonly userInfo: string;
  /** A URL's path and query, or a connection string's options. */
  readonly options: string;
}

const mark = String.raw`\$\{[^}]*\}|\$\([^)]*\)|\{\{[^}]*\}\}|<[\w-]+>|%\w+%|\$(?=\w)`;
const host = String.raw`(?:${mark}|[\w.-])+`;
const hostAndPort = new RegExp(String.raw`(${host})(?::(\d+|${mark}))?`, 'g');
const hostList = String.raw`${hostAndPort.source}(?:(?:[,;] ?|(?<=:\d+) )${hostAndPort.source}(?![\w=]))*`;
/** The last `@` ends the login, unless an option has begun. */
const addressParts = new RegExp(
  String.raw`^(?:(?<userInfo>(?:(?![?,] ?\w+=)\S)*)@)?(?<hosts>${hostList})(?<options>[/?#]\S*|, ?\w+=.*)?$`,
);
/** As in `network=tcp,addr=kv:6379,db=0`. */
const addressAsOption = /^((?:\w+=[^,]*,)*?)addrs?=([^,]+)/;
const url = new RegExp(
  String.raw`(?<![\w+])([a-z][\w+-]*):\/\/((?:${mark}|(?![,;][\w+]+:\/\/)[^\s"'\x60])*)`,
  'g',
);
const hostInText = new RegExp(
  String.raw`(?<lookup>\b(?:nslookup|getent a?hosts|dig|ping)\s+["']?)?(?<![\w.$<{%-])(?<name>${host})(?::(?<port>\d+|${mark})|(?=[\s"',]+(?<near>\d{2,5})\b)|)`,
  'g',
);
/** In `sentinel down-after-milliseconds NAME 5000` the master's name looks like a host with a port. */
const sentinelDirective = /\bsentinel[ \t]+(?!announce)[a-z-]+[ \t]+\S+/;
const withDomain = /^[^.]+\.(?!(conf|sh|log|pid|sock|io)\b)\D/;
/** Without a scheme, a lower number is more likely an image's tag, as in `redis:7`. */
const lowestPort = 1024;
export const clusterDomain = /\.svc(\.cluster\.local\.?)?$/;

export function addressesIn({
  kind,
  name,
  value,
}: Pick<Setting, 'kind' | 'name' | 'value'>): WrittenAddress[] {
  // Parsers of URLs drop the line end that a Secret's password may have.
  const text = value?.trim().replace('\n@', '@') ?? '';
  if (text === '') return [];
  const urls = [...text.matchAll(url)].flatMap(([, scheme = '', rest = '']) => {
    const parts = partsOf(rest.replace(/[,;)\]\\]+$/, ''));
    return parts ? { ...parts, scheme, isCertain: true } : [];
  });
  const whole = name !== '' && !text.includes('://') ? partsOf(text) : null;
  if (whole === null) return [...urls, ...hostsInText(text.replaceAll(url, ''))];
  const isCertain =
    partOfName(name) === 'address' ||
    whole.options.startsWith(',') ||
    whole.hosts.some((one) => (one.port ?? 0) >= lowestPort || clusterDomain.test(one.host));
  const isWord = kind === 'variable' && /^[\w-]+$/.test(text);
  const mayBeHost = isCertain || isWord || whole.hosts.some((one) => withDomain.test(one.host));
  return mayBeHost ? [{ ...whole, scheme: '', isCertain }] : [];
}

/** Whether a host, or a label of it, has a placeholder that the manifests do not resolve. */
export function hasVariable(name: string): boolean {
  return /[^a-z\d.-]/.test(name);
}

/** As a template renders an address whose host is an unset value. */
export function hasEmptyHost({ value }: Pick<Setting, 'value'>): boolean {
  return value !== null && /^(\w+:\/\/(\S*@)?)?(:\d*)?(\/\d*)?([?,]\w+=.*)?$/.test(value.trim());
}

function partsOf(text: string): Omit<WrittenAddress, 'scheme' | 'isCertain'> | null {
  const {
    userInfo = '',
    hosts,
    options = '',
  } = addressParts.exec(text.replace(addressAsOption, '$2,$1').replaceAll(/,(?=,\w+=|$)/g, ''))
    ?.groups ?? {};
  if (hosts === undefined) return null;
  return {
    userInfo,
    options,
    hosts: [...hosts.matchAll(hostAndPort)].map(([, name = '', port]) => ({
      host: name,
      port: port === undefined ? null : Number(port),
    })),
  };
}

function hostsInText(text: string): WrittenAddress[] {
  return [...text.replace(sentinelDirective, '').matchAll(hostInText)].flatMap(
    ({ groups = {} }) => {
      const { lookup, name = '', port, near } = groups;
      const number = port ?? near;
      if (!lookup && (number ?? '').length < 2 && !withDomain.test(name)) return [];
      return {
        hosts: [{ host: name, port: number === undefined ? null : Number(number) }],
        isCertain: Number(port) >= lowestPort || clusterDomain.test(name),
        scheme: '',
        userInfo: '',
        options: '',
      };
    },
  );
}

/** Whether a host begins with one of the names, alone or after the name of a pod or an SRV record. */
export function isHostOf(written: string, names: readonly string[]): boolean {
  const [first = '', second = ''] = written.replace(/^_[\w-]+\._tcp\./, '').split('.');
  const isPod = /[\d})%>]$|\$/.test(first);
  const candidates = [first, ...(isPod ? [first.replace(/-(\d+|\W.*)$/, ''), second] : [])];
  return candidates.some((one) => names.includes(one));
}

/** Matches a text that has any of these names. */
export function mentionOf(names: readonly string[]): RegExp {
  return new RegExp(names.filter((name) => /^[\w.-]+$/.test(name)).join('|') || '$^', 'i');
}

/** Whether a workload is configured with a host of one of these Services or StatefulSets. */
export function namesHost(
  index: SourceIndex,
  workload: KubeObject,
  names: readonly string[],
  counts: (setting: Setting) => boolean = () => true,
): boolean {
  const mention = mentionOf(names);
  return resolvePod(index, workload)
    .flatMap((container) => settingsOf(index, container, mention))
    .some(
      (setting) => counts(setting) && mention.test(setting.value ?? '') && hasHost(setting, names),
    );
}

/** As `namesHost`, for a part of Redis. Two set-ups may inherit each other's addresses from one ConfigMap. */
export function isConfiguredWith(
  objects: readonly KubeObject[],
  workload: KubeObject | undefined,
  names: readonly string[],
): boolean {
  const index = indexOf(objects);
  return (
    workload !== undefined && namesHost(index, workload, names, ({ isInherited }) => !isInherited)
  );
}

export function scriptNamesHost(script: string, name: string): boolean {
  return (
    script.includes(name) &&
    keysIn(withSettings(script, new Map()), false).some((key) =>
      hasHost({ ...key, kind: 'file' }, [name]),
    )
  );
}

function hasHost(setting: Parameters<typeof addressesIn>[0], names: readonly string[]): boolean {
  return addressesIn(setting).some(({ hosts }) => hosts.some((one) => isHostOf(one.host, names)));
}

export const loopbackHost = /^(localhost|127\.[\d.]+)$/;
