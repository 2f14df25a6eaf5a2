import { firstFrom } from '../../model/ascending.ts';
import { clientLibraries, tunedOptions } from '../../model/client/catalogue.ts';
import {
  type ClientMode,
  type ClientName,
  clientModes,
  clientNames,
} from '../../model/client/library.ts';
import { optionCode } from '../../model/client/option-code.ts';
import { formatMs } from '../../model/duration.ts';
import type { ClientLibraryEvent } from '../../model/event/client.ts';
import { canonicalJson } from '../../model/json-value.ts';
import { isTimeout, notHeard, notSent } from '../../model/operation.ts';
import type { ClientResult, ClientSymptom } from '../../model/report.ts';
import { escapeControls } from '../../model/text/printable.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { victimKeys } from '../availability/outage/victim-downtime.ts';
import type { History, OpIndex } from '../history.ts';
import { during, ofKind, type RunIndex } from '../run-index.ts';
import type { ClientOutage } from './client-outage.ts';

/** Fewer requests than this show no pattern. */
const leastRequests = 5;
/** A request that was answered sooner than this had no time to run into a library's timeout, µs. */
const leastTimeoutUs = 250_000;
const maxMessageLength = 200;

export function errorOf(history: History, index: OpIndex): string | null {
  return history.errors[history.error[index] ?? 0] ?? null;
}

/** The client's most frequent error, with the library's message for it. */
export function topError({ history, events }: RunIndex): ClientResult['topError'] {
  const counts = new Map<string, number>();
  for (let index = 0; index < history.size; index++) {
    const error = errorOf(history, index);
    if (error !== null && error !== notSent) counts.set(error, (counts.get(error) ?? 0) + 1);
  }
  const ranked = [...counts]
    .sort(([, a], [, b]) => b - a)
    .map(([error, count]) => ({ error, count, message: messageOf(events, error) }));
  // Our own timeouts are nearly always the most frequent, and say nothing about the library.
  const top = ranked.find(({ message }) => message !== null) ?? ranked[0];
  if (!top) return null;
  return { ...top, error: oneLine(top.error), message: top.message && oneLine(top.message) };
}

function messageOf(events: RunIndex['events'], error: string): string | null {
  return ofKind(events, 'client-error').find((event) => event.error === error)?.message ?? null;
}

/** Text of a library or its pod, bounded and safe to print. */
export function oneLine(text: string): string {
  const line = escapeControls(text.replaceAll(/\s+/g, ' ').trim());
  return line.length > maxMessageLength
    ? `${line.slice(0, maxMessageLength).toWellFormed()}…`
    : line;
}

/** The load never sends a request twice, so the library did. */
export function retrySymptom({ history }: RunIndex, duplicates: readonly OpIndex[]) {
  const slow = duplicates.filter(
    (index) => (history.endUs[index] ?? 0) - (history.startUs[index] ?? 0) >= leastTimeoutUs,
  );
  const evidence = `${slow.length} of the ${duplicates.length} writes that were applied twice had waited for an answer`;
  return slow.length === 0 ? [] : [{ id: 'retry-after-timeout', evidence } as const];
}

/** `findings` are those of the client's workload. */
export function consumerSymptom(findings: readonly Finding[]): readonly ClientSymptom[] {
  const stuck = findings.find(
    ({ verdict, symptoms = [] }) =>
      verdict === 'fail' &&
      symptoms.some((one) => one.kind === 'consumer-stopped' && one.consumer === 'group'),
  );
  return stuck ? [{ id: 'consumer-stuck', evidence: stuck.observed }] : [];
}

/** What an outage that failed the client shows. `applied` are its failed requests in a ledger. */
export function outageSymptoms(
  run: RunIndex,
  outage: ClientOutage,
  applied: readonly OpIndex[],
): readonly ClientSymptom[] {
  return [routingSymptom(run, outage), queueSymptom(run, outage, applied)].flatMap(
    (symptom) => symptom ?? [],
  );
}

/** Reads the answers that the victim's keys got after the new master had begun to take writes. */
function routingSymptom(
  run: RunIndex,
  { account, gap, figures }: ClientOutage,
): ClientSymptom | null {
  const { fault, victims } = account;
  const { promotedUs = null, firstAckUs = null } = victims[0]?.moments ?? {};
  if (gap === null || promotedUs === null || firstAckUs === null) return null;
  const { history, events } = run;
  const keys = victimKeys(run, fault);
  const errors: string[] = [];
  const end = firstFrom(history.startUs, gap.toUs);
  for (let index = firstFrom(history.startUs, firstAckUs); index < end; index++) {
    const error = errorOf(history, index);
    const isHit = keys.includes(history.keys[history.key[index] ?? 0] ?? '');
    if (isHit && error !== null && error !== notSent) errors.push(error);
  }
  if (errors.length < leastRequests) return null;
  const after = `for ${formatMs((gap.toUs - firstAckUs) / 1000)} after the new master took writes`;
  const isMost = (matches: (words: string) => boolean) => {
    const matching = [...new Set(errors)].filter((error) =>
      matches(`${error} ${messageOf(events, error) ?? ''}`),
    );
    return errors.filter((error) => matching.includes(error)).length > errors.length / 2;
  };
  if (errors.filter((error) => error === notHeard).length > errors.length / 2) {
    const evidence = `${after}, Redis accepted messages that the subscriber missed`;
    return { id: 'subscriber-not-listening', evidence };
  }
  if (isMost(saysReplica)) {
    return { id: 'stale-slot-map', evidence: `${after}, its requests went to a replica` };
  }
  const timedOut = isMost(saysTimeout);
  if (wentSilent(run, account) && timedOut) {
    const waited = figures.recovered && gap.toUs >= (fault.releaseUs ?? Number.POSITIVE_INFINITY);
    const until = waited ? '; it resumed only after the old master was back' : '';
    const evidence = `the old master went silent without closing its connections, and ${after}, requests still timed out${until}`;
    return { id: 'dead-socket', evidence };
  }
  if (isMost((words) => fault.targets.some(({ ip }) => namesAddress(words, ip)))) {
    return { id: 'stale-slot-map', evidence: `${after}, its errors named the old master` };
  }
  if (!timedOut || figures.healthyShardsStalled !== false) return null;
  const evidence = `it kept writing to the other shards, but ${after}, it did not reach that one`;
  return { id: 'stale-slot-map', evidence };
}

function saysReplica(words: string): boolean {
  return /\b(MOVED|READONLY)\b/.test(words);
}

function namesAddress(words: string, ip: string): boolean {
  return ip !== '' && words.split(/[^\d.]+/).includes(ip);
}

function saysTimeout(words: string): boolean {
  return isTimeout(words.replaceAll(' ', ''));
}

/** Whether the observer's own connection to the victim timed out, as opposed to being closed. */
function wentSilent({ events }: RunIndex, { fault }: ClientOutage['account']): boolean {
  const lost = during(ofKind(events, 'view'), fault).find(
    ({ view }) => view.status !== 'ok' && fault.targets.some(({ uid }) => uid === view.uid),
  );
  return lost !== undefined && saysTimeout(lost.view.error ?? '');
}

/** A request that began and failed while its shard had no master can only have been kept. */
function queueSymptom(
  run: RunIndex,
  { account: { fault, victims } }: ClientOutage,
  applied: readonly OpIndex[],
): ClientSymptom | null {
  const { stoppedUs = null, promotedUs = null } = victims[0]?.moments ?? {};
  // A silent master never stops.
  const goneUs = stoppedUs ?? fault.injectedUs;
  if (goneUs === null || promotedUs === null) return null;
  const { history } = run;
  const keys = victimKeys(run, fault);
  const kept = applied.filter(
    (index) =>
      (history.startUs[index] ?? 0) > goneUs &&
      (history.endUs[index] ?? 0) < promotedUs &&
      keys.includes(history.keys[history.key[index] ?? 0] ?? ''),
  );
  if (kept.length < leastRequests) return null;
  const evidence = `${kept.length} requests that had failed for the caller before the promotion were applied after it`;
  return { id: 'offline-queue', evidence };
}

const symptomNames: Readonly<Record<ClientSymptom['id'], string>> = {
  'dead-socket': 'Waiting on a dead socket',
  'stale-slot-map': 'Stale slot map or master address',
  'retry-after-timeout': 'A retry after a timeout',
  'offline-queue': 'An offline queue',
  'subscriber-not-listening': 'A subscriber that is not listening',
  'consumer-stuck': 'A consumer that does not take its jobs',
};

/** The proven options for a failed client, and a text with its symptoms and those options. */
export function adviceFor(
  { topologyName }: RunIndex,
  client: ClientLibraryEvent,
  symptoms: readonly ClientSymptom[],
): Required<Pick<ClientResult, 'fix' | 'advice'>> & Pick<ClientResult, 'fixCode'> {
  const advice = (text: string) => `${symptomsText(symptoms)}. ${text}`;
  // The tuned options were proven for writes, not for subscriptions.
  if (symptoms.some(({ id }) => id === 'subscriber-not-listening')) {
    return {
      fix: null,
      advice: advice(
        'No known fix among the options: PING on its connection, and subscribe on a new one after a timeout',
      ),
    };
  }
  const name = clientNames.find((known) => known === client.name);
  const mode = client.mode ?? usualMode(topologyName);
  const fix = name && tunedOptions(name, mode);
  if (!name || !fix) return { fix: null, advice: advice('No known fix') };
  const isSet = ([option, value]: [string, unknown]) =>
    option in client.options && canonicalJson(client.options[option]) === canonicalJson(value);
  if (Object.entries(fix).every(isSet)) {
    return { fix: null, advice: advice('No known fix: it already ran with the tuned options') };
  }
  const fixCode = optionCode({ name, version: client.version, mode }, fix);
  return { fix, fixCode, advice: advice(fixSummary(name)) };
}

function symptomsText(symptoms: readonly ClientSymptom[]): string {
  const seen = symptoms.map(({ id, evidence }) => `${symptomNames[id]}: ${evidence}`);
  return seen.join('. ') || 'The evidence shows no known symptom';
}

function fixSummary(name: ClientName): string {
  return `Create the client with the options of --client ${name}:tuned, proven with ${clientLibraries[name].version}`;
}

/** What a failed client's check says. `failure` names the client and how it failed. */
export function explainedFailure(
  failure: string,
  { name, advice, symptoms, fixCode }: ClientResult,
): Pick<Finding, 'why' | 'explanation' | 'fix'> {
  const why = `${failure}. ${advice}`;
  const library = clientNames.find((known) => known === name);
  if (!library || !fixCode) return { why };
  const fix = { summary: fixSummary(library), snippet: fixCode };
  return { why, explanation: `${failure}. ${symptomsText(symptoms)}`, fix };
}

/** The options that a client ran with, as code; nothing for the library's defaults. */
export function codeOfOptions(
  { topologyName }: RunIndex,
  { name, version, mode = usualMode(topologyName), options }: ClientLibraryEvent,
): Pick<ClientResult, 'optionsCode'> {
  const library = clientNames.find((known) => known === name);
  if (!library || Object.keys(options).length === 0) return {};
  return { optionsCode: optionCode({ name: library, version, mode }, options) };
}

function usualMode(topology: RunIndex['topologyName']): ClientMode {
  return clientModes.find((mode) => topology.startsWith(mode)) ?? 'single';
}
