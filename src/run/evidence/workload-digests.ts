/** Describes an operator's workloads, so that two runs can compare them without storing a value. */

import { isClaimSize } from '../../expectations/arrival.ts';
import { suggestsSecret } from '../../kube/helm/chart-values.ts';
import {
  type OwnedWorkload,
  ownedKinds,
  ownedWorkloads,
  podFields,
} from '../../kube/owned-workloads.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { bytesOf } from '../../kube/validation/quantity.ts';
import type { FieldDigests, WorkloadDigests } from '../../model/event/settings.ts';
import { textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { sha256 } from '../../platform/sha256.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import type { RunContext } from '../context.ts';

/** Times, UUIDs, IPv4 addresses, checksums and long numbers, which differ between two installs. */
const generated =
  /\d{4}-\d\d-\d\d[T ][\d:.]+|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|\d+(\.\d+){3}|(?<!sha256:)\b(?=\d*[a-f]|\d{13})[\da-f]{8,}\b/g;
/** A number with its unit, or a switch. An operator may derive one, but does not draw it. */
const plainWord = /^(\d{1,7}[a-z]{0,2}|true|false|yes|no)$/i;

/** The workloads of the servers' operator; none unless the run has installed that. */
export async function listOwnedWorkloads({
  setup,
  provider,
  signal,
}: Pick<RunContext, 'setup' | 'provider' | 'signal'>): Promise<readonly OwnedWorkload[]> {
  if (setup.before === undefined) return [];
  const lists = await Promise.all(ownedKinds.map((kind) => provider.list(kind, null, signal)));
  return ownedWorkloads(lists.flat(), serversIn(setup.objects));
}

/** @param declared the objects from which the operator has made the workloads */
export function workloadDigests(
  workloads: readonly OwnedWorkload[],
  declared: readonly KubeObject[],
  { runId, redact }: Pick<RunContext, 'runId' | 'redact'>,
): WorkloadDigests {
  const texts = new Set(textsIn(declared.filter(isCustomResource)));
  const words = new Set([...texts].flatMap(wordsOf));
  const portable = (text: string): string => {
    const shown = redact(text).replaceAll(runId, 'RUN');
    return texts.has(text) ? shown : shown.replaceAll(generated, 'ID');
  };
  const digestsOf = ([path, value]: readonly [string, string]): [string, FieldDigests] => {
    if (isClaimSize(path)) {
      const bytes = String(bytesOf(value));
      return [portable(path), [bytes, bytes]];
    }
    // The digest of a password could be guessed.
    const variable = /env\[([^\]]+)\]\.value$/.exec(path)?.[1] ?? '';
    const text = suggestsSecret(variable) ? '' : portable(value);
    const explained = wordsOf(text).filter((word) => words.has(word) || plainWord.test(word));
    return [portable(path), [digestOf(text), digestOf(explained.sort().join())]];
  };
  return Object.fromEntries(
    workloads.map((one) => [
      portable(one.name),
      Object.fromEntries([...podFields(one)].map(digestsOf)),
    ]),
  );
}

function wordsOf(text: string): string[] {
  return text.match(/[a-z\d]+/gi) ?? [];
}

function digestOf(text: string): string {
  return sha256(text).slice(0, 8);
}
