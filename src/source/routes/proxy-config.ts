/** The one reader of a proxy's configuration. */

import type { Origin } from '../../kube/resolved/origin.ts';
import { linesBelow } from '../../kube/resolved/origin.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { commandOf, plainValues, withVariables } from '../server/texts.ts';

export interface ProxyLine {
  readonly words: readonly string[];
  readonly origin: Origin;
}

/**
 * A section of haproxy.cfg. Its lines begin with those of the defaults before it. The configuration
 * of another proxy is one section, whose head has no words.
 */
export interface Section {
  readonly head: ProxyLine;
  readonly lines: ProxyLine[];
}

export interface Listener {
  /** NaN where a variable hides it. */
  readonly port: number;
  readonly isLocal: boolean;
  readonly hasTls: boolean;
  readonly isHttp: boolean;
}

/** The configuration may be in a mounted file, in a variable, or in the script that writes the file. */
export function sectionsOf(container: Container): readonly Section[] {
  const { origin, files } = container;
  const inline = [commandOf(container), ...plainValues(container)];
  return [...inline.map((text) => ({ text, origin })), ...files.values()].flatMap((one) =>
    sectionsIn(one.text, one.origin, container),
  );
}

function sectionsIn(text: string, origin: Origin, container: Container): readonly Section[] {
  const sections: Section[] = [{ head: { words: [], origin }, lines: [] }];
  for (const [line, content] of text.split('\n').entries()) {
    const own = {
      words: withVariables(content.replace(/#.*/, ''), container).trim().split(/\s+/),
      origin: linesBelow(origin, line),
    };
    const [keyword = ''] = own.words;
    if (!/^(global|defaults|frontend|backend|listen|resolvers|peers)$/.test(keyword)) {
      sections.at(-1)?.lines.push(own);
      continue;
    }
    const from = own.words.at(-2) === 'from' ? own.words.at(-1) : undefined;
    const defaults = sections.findLast(
      ({ head: { words } }) =>
        words[0] === 'defaults' && (from ? words[1] === from : keyword !== 'defaults'),
    );
    sections.push({ head: own, lines: [...(defaults?.lines ?? [])] });
  }
  return sections;
}

/** HAProxy's `bind`, Predixy's `Bind`, or a Sentinel proxy's `-listen`: the addresses, then the options. */
const listenSetting = /(?:(?<![\w-])[Bb]ind |-listen[= ])(\S+)(?=(.*))/g;
/** No other pod reaches a loopback address or a Unix socket. */
const localAddress = /^(ipv[46]@)?(127\.|localhost:|\[?::1\]?:)|^(unix@|abns@|\/)/;

export function listenersOf(container: Container): readonly Listener[] {
  return sectionsOf(container).flatMap(({ lines }) => {
    const isHttp = lines.findLast(({ words }) => words[0] === 'mode')?.words[1] === 'http';
    return lines
      .flatMap(({ words }) => [...words.join(' ').matchAll(listenSetting)])
      .flatMap(([, list = '', options = '']) =>
        list
          .replaceAll(/["']/g, '')
          .split(',')
          .map((address) => ({
            port: Number(address.split(':').at(-1)),
            isLocal: localAddress.test(address),
            hasTls: /\sssl(\s|$)/.test(options),
            isHttp,
          })),
      );
  });
}

const unitsMs: Readonly<Record<string, number>> = {
  '': 1,
  ms: 1,
  s: 1e3,
  m: 6e4,
  h: 36e5,
  d: 864e5,
};

/** A time in HAProxy's notation; NaN for any other word, such as a variable. */
export function durationMsOf(word: string): number {
  const [, digits, unit = ''] = /^(\d+)([a-z]*)$/.exec(word) ?? [];
  return Number(digits) * (unitsMs[unit] ?? Number.NaN);
}
