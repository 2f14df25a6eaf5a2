import { unescape as percentDecoded } from 'node:querystring';
import type { ProbePlan, ProbeTarget } from '../model/application/probes/probe.ts';
import type { Plan } from '../model/plan.ts';
import {
  hideUrlSecrets,
  parametersOf,
  redactionMark,
  urlPattern,
} from '../model/text/hidden-values.ts';
import { cautiousPasswordWord } from '../model/text/password-names.ts';
import { base64Forms } from '../model/text/secret-encodings.ts';
import {
  commandSecrets,
  hideCommandSecrets,
  secretFields,
  urlPassword,
} from './command-secrets.ts';
import { hidingAll } from './literals.ts';
import { between } from './matcher.ts';
import type { Redact } from './redact.ts';

/** The probe to show or store: without its query values, header values, body and passwords. */
export function hideProbeSecrets(probe: ProbePlan, redact: Redact): ProbePlan {
  const { target } = probe;
  if (target.kind !== 'url') {
    return { ...probe, target: { ...target, command: hideCommandSecrets(target.command, redact) } };
  }
  const hidden = {
    path: redact(hideUrlSecrets(target.path)),
    headers: Object.fromEntries(Object.keys(target.headers).map((name) => [name, redactionMark])),
    body: target.body && redactionMark,
    expect: target.expect && redact(target.expect),
  };
  return { ...probe, target: { ...target, ...hidden } };
}

/**
 * A URL's default name is made of its path. Where that has a secret, the probe is numbered instead.
 * Events refer to the name, so it cannot be redacted later.
 */
export function withSafeProbeNames(plan: Plan, redact: Redact): Plan {
  if (!plan.probes) return plan;
  const taken = new Set(plan.probes.map(({ name }) => name));
  const probes = plan.probes.map((probe): ProbePlan => {
    if (!isNamedAfterSecret(probe, redact)) return probe;
    let number = 1;
    while (taken.has(`probe-${number}`)) number++;
    taken.add(`probe-${number}`);
    return { ...probe, name: `probe-${number}` };
  });
  return { ...plan, probes };
}

function isNamedAfterSecret({ name, target }: ProbePlan, redact: Redact): boolean {
  if (target.kind !== 'url') return false;
  const [path = ''] = target.path.split('?');
  const begins = (text: string): boolean =>
    `${target.service.split('.')[0]}${text}`
      .replaceAll(/\W+/g, '-')
      .startsWith(name.replace(/-\d\d?$/, ''));
  return begins(path) && !begins(redact(path));
}

/** A shorter part of a value is more likely a word than a credential. */
const minPartLength = 8;
/** These describe the request, and their values are all over any log. */
const describingHeaders = /^(accept(-\w+)?|content-(type|encoding|language)|host|user-agent)$/i;
/** The short values of `auth=1` and `author=me` must not be hidden all over a log. */
const secretParameter = new RegExp(`(?!auth)${cautiousPasswordWord}`, 'i');

/**
 * The values to redact wherever they appear. An app may log or echo a part alone, such as the token
 * after `Bearer`, one cookie or one field, and may have decoded it.
 */
export function probeSecrets(probes: readonly ProbePlan[] = []): readonly string[] {
  const urls = probes.flatMap(({ target }) => urlsOf(target));
  const paths = urls.map((url) => url.split('?')[0]).join(' ');
  // Hiding the value of `limit=500` everywhere would also hide a status.
  const ofQueries = urls
    .flatMap(parametersOf)
    .filter(
      ({ name, value }) =>
        secretParameter.test(name) || (value.length >= minPartLength && !paths.includes(value)),
    )
    .map(({ value }) => value);
  const ofUrls = [...ofQueries, ...urls.map(urlPassword)].filter((value) => !isVariable(value));
  const sent = probes
    .flatMap(({ target }) => sentValues(target))
    .flatMap((value) => [
      value,
      ...basicPassword(value),
      ...partsOf(value),
      ...secretFields(value),
    ]);
  return [...new Set([...ofUrls, ...sent].flatMap(decodingsOf))].filter((value) => value !== '');
}

/** Hides each query value of the probes where it follows its name, however short it is. */
export function redactProbeQueries(probes: readonly ProbePlan[] = []): Redact {
  const pairs = probes
    .flatMap(({ target }) => urlsOf(target))
    .flatMap(parametersOf)
    .filter(({ value }) => value !== '' && !isVariable(value))
    .flatMap(({ name, value }) => {
      const place = between(
        `(?<=[?&]${name && `${RegExp.escape(name)}=`})`,
        String.raw`(?!\w)`,
        'i',
      );
      const forms = decodingsOf(value).flatMap((one) => [one, ...base64Forms(one)]);
      return forms.map((form) => ({ value: form, place }));
    });
  return hidingAll(pairs);
}

function isVariable(value: string): boolean {
  return /^\$\{?[A-Z_][A-Z\d_]*\}?$/.test(value);
}

function urlsOf(target: ProbeTarget): readonly string[] {
  if (target.kind === 'url') return [target.path];
  return [target.command].flat().flatMap((text) => text.match(urlPattern) ?? []);
}

function sentValues(target: ProbeTarget): readonly string[] {
  if (target.kind !== 'url') return commandSecrets(target.command);
  const headers = Object.entries(target.headers).filter(([name]) => !describingHeaders.test(name));
  return [...headers.map(([, value]) => value), target.body ?? ''];
}

/** A name before `=` or `":` is left out. */
function partsOf(value: string): readonly string[] {
  return [...value.matchAll(/([^\s"'&;,=:{}[\]]+)(=(?=[^=\s])|"\s*:)?/g)].flatMap(
    ([, part = '', name]) => (name === undefined && part.length >= minPartLength ? part : []),
  );
}

function basicPassword(header: string): readonly string[] {
  const login = Buffer.from(/^Basic +(\S+)$/i.exec(header)?.[1] ?? '', 'base64').toString();
  return /:(.+)/.exec(login)?.slice(1) ?? [];
}

function decodingsOf(value: string): readonly string[] {
  return [
    value,
    percentDecoded(value),
    percentDecoded(value.replaceAll('+', ' ')),
    jsonDecoded(value),
  ];
}

function jsonDecoded(value: string): string {
  try {
    return String(JSON.parse(`"${value}"`));
  } catch {
    return value;
  }
}
