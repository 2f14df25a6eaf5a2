/** The addresses in a container's variables, command and files, with the settings that go with them. */

import { type Variable, withValues } from '../select/pod-texts.ts';
import { type Container, linesBelow, type Origin } from '../server/pod.ts';
import { commandOf } from '../server/texts.ts';

/** What precedes a host, a pod's name, the host and its port. The user name of a URL does not match. */
export const addressPattern =
  /(:\/\/|@|\s-h\s+|"value":"|[\s"'=,])(?:([\w-]+-\d+)\.)?([a-z][\w.-]*)(?::(\d+))?(?=[\s"',/?;]|$)/g;

/** A comment up to the end of its line, or a quoted text, in which none begins. */
export const quotedOrComment = /("[^"\n]*"|'[^'\n]*')|(?<!\S)(?:#|\/\/\s).*/g;

export interface ClientAddress {
  /** For a message: `variable REDIS_URL`. */
  readonly setting: string;
  readonly origin: Origin;
  /** The name of the variable that holds it; empty in a command or a file. */
  readonly variable: string;
  /** Empty unless it is in a URL. */
  readonly scheme: string;
  /** A URL's `user:password`. It must not be printed. */
  readonly login: string;
  readonly host: string;
  readonly port: number | null;
  /** The variable that gives the port, if that is another one. */
  readonly portVariable: Variable | undefined;
  /** What follows the hosts: a URL's path and query, or a connection string's options. */
  readonly options: string;
  /** The variables that are named like its own, as `CACHE_PASSWORD` is like `CACHE_HOST`. */
  readonly related: readonly Variable[];
}

const redisScheme = /redis|valkey|sentinel/;
const addressName =
  /(host(_?name)?|addr(ess(es)?)?|server|endpoint|node|ur[il]|sentinel|(redis|sentinel)_service)s?$/i;
/** The words that say which part of a connection a variable holds, but not of which connection. */
const partWord =
  /^((host(name)?|addr(ess(es)?)?|server|endpoint|node|ur[il]|sentinel)s?|port|pass(word|wd)?|auth|user(name)?|master(name|set)?|name|set|group|service|cluster|tls|ssl|use|enabled?)$/;
/** Without a scheme, a lower number is more likely an image's tag, as in `redis:7`. */
const lowestPort = 1024;
/** Longer lines are data or minified code. */
const maxLineLength = 4096;

function connectionOf(variable: string): string {
  const words = variable.toLowerCase().split(/[^a-z\d]+/);
  return words.filter((word) => !partWord.test(word)).join();
}

/** Those that may be of Redis. `mention` matches the names of its Services, and finds the lines to read. */
export function clientAddresses(
  container: Container,
  variables: ReadonlyMap<string, Variable>,
  mention: RegExp,
): ClientAddress[] {
  const texts = [
    ...[...variables.values()].map(({ name, value, origin }) => ({
      setting: `variable ${name}`,
      variable: name,
      text: withValues(value ?? '', variables),
      origin,
    })),
    {
      setting: `the command of container ${container.name}`,
      variable: '',
      text: withValues(commandOf(container), variables),
      origin: container.origin,
    },
    ...[...container.files.values()].map(({ key, text, origin }) => ({
      setting: `file ${key}`,
      variable: '',
      text,
      origin,
    })),
  ];
  return texts.flatMap(({ setting, variable, text, origin }) => {
    const isRead = (part: string) => mention.test(part) || mention.test(variable);
    if (!isRead(text)) return [];
    const connection = connectionOf(variable);
    const related = [...variables.values()].filter(
      ({ name }) => variable !== '' && connectionOf(name) === connection,
    );
    const portName = variable
      .replace(/(host(_?name)?|addr(ess)?|server|service)s?$/i, 'port')
      .toLowerCase();
    // A bare PORT is the one that the app listens on.
    const paired = related.find(
      ({ name, value }) =>
        name.toLowerCase() === portName && portName !== 'port' && /^\d+$/.test(value ?? ''),
    );
    return text.split('\n').flatMap((line, position) => {
      if (line.length > maxLineLength || !isRead(line)) return [];
      return addressesIn(line, addressName.test(variable)).map((found) => {
        const portVariable = found.port === null ? paired : undefined;
        const port = portVariable ? Number(portVariable.value) : found.port;
        return {
          ...found,
          port,
          portVariable,
          setting,
          variable,
          related,
          origin: linesBelow(origin, position),
        };
      });
    });
  });
}

function addressesIn(
  line: string,
  mayBeBareHost: boolean,
): Pick<ClientAddress, 'scheme' | 'login' | 'host' | 'port' | 'options'>[] {
  const text = ` ${line.replaceAll(quotedOrComment, '$1')}`;
  return [...text.matchAll(addressPattern)].flatMap((match) => {
    const [whole, before = '', pod, name = '', digits] = match;
    const head = text.slice(0, match.index + before.length);
    const tail = text.slice(match.index + whole.length);
    // This is a part of a password, with the host still to come.
    if (/^(?:(?!:\/\/)[^\s"'?])*@/.test(tail) && !/^,\w+=/.test(tail)) return [];
    const start = head.lastIndexOf('://');
    const url = start < 0 ? null : /^(?:(\S*)@)?(?:[\w.:-]+,)*$/.exec(head.slice(start + 3));
    const scheme = url
      ? (head
          .slice(0, start)
          .split(/[^\w+-]|:-/)
          .at(-1) ?? '')
      : '';
    const flag = before.includes('-h') ? /^\s+-p\s+(\d+)\b/.exec(tail)?.[1] : undefined;
    const port = Number(digits ?? flag) || null;
    const isWhole = mayBeBareHost && /^[\w.,:-]+$/.test(line.trim());
    const isAddress = url ? redisScheme.test(scheme) : isWhole || (port ?? 0) >= lowestPort;
    if (!isAddress) return [];
    const options = /^(?:,[\w.-]+:\d+)*([^\s"';]*)/.exec(tail)?.[1] ?? '';
    return { scheme, login: url?.[1] ?? '', host: pod ? `${pod}.${name}` : name, port, options };
  });
}
