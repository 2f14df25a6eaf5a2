/** Finds a changed password for which the server and its client do not both restart. */

import { isDeepStrictEqual } from 'node:util';
import { chartOriginOf, objectName } from '../../kube/manifest-source.ts';
import { isBatch } from '../../kube/object-facts.ts';
import { asksForReload } from '../../kube/reloader.ts';
import { isEncryptedSecret } from '../../kube/resolved/declared-secrets.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { asList, asMap, textsIn, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { placeholder } from '../../source/routes/route.ts';
import { indexWhole, suppliersOf } from '../../source/select/left-out.ts';
import { podReferences } from '../../source/select/related-objects.ts';
import { hasWord, podTexts } from '../../source/server/texts.ts';
import { secretUses } from '../../source/stand-ins/secret-uses.ts';
import { appsOf } from '../clients.ts';
import type { LintedRelease, ReleaseProblem } from '../rule.ts';
import type { Subject } from '../subject.ts';

interface Releases {
  readonly now: SourceIndex;
  readonly before: SourceIndex;
}

interface Rotation {
  readonly secret: KubeObject;
  readonly key: string;
  /** Null where only a ciphertext, a placeholder or a place in a store is known to change. */
  readonly values: { readonly from: string; readonly to: string } | null;
}

/** Commands with which a script may pass a new password to the other side. */
const updatesByScript = /\b(config\W+set|acl\W+(setuser|load)|rollout\W+restart)\b/i;

export function oneSidedPasswords(
  release: LintedRelease,
  previous: LintedRelease,
): ReleaseProblem[] {
  const both = { now: indexWhole(release), before: indexWhole(previous) };
  const { now, before } = both;
  const apps = appsOf(release, now).filter((one) => !isBatch(one) && counterpart(before, one));
  const problemsOf = (server: KubeObject, { secret, key, values }: Rotation): ReleaseProblem[] => {
    const old = counterpart(before, server);
    // A server under a new name starts with the new password.
    const serverRolls = !old || rolls(both, server, secret);
    const { configuration } = serverRolls ? podTexts(now, server) : podTexts(before, old);
    // A server can accept both passwords during a rotation.
    if (values && hasWord(configuration, serverRolls ? values.from : values.to)) return [];
    const isScripted = now.workloads.some((one) => updatesByScript.test(podTexts(now, one).script));
    return apps.flatMap((app) => {
      const use = secretUses(now.objects, app).find(
        ({ name, keys, isWhole }) =>
          name === secret.metadata.name && (isWhole || keys.includes(key)),
      );
      if (!use || !now.areNear(app, server)) return [];
      if (rolls(both, app, secret) === serverRolls) {
        if (serverRolls || !values || isScripted || use.variable === undefined) return [];
        // Open connections hide this from a run.
        return {
          origin: { object: server, path: ['metadata', 'name'] },
          severity: 'error',
          message: `key ${key} of ${objectName(secret)} changes, but nothing restarts this workload, so it will refuse the next pod of ${objectName(app)}`,
        };
      }
      const [rolled, stale] = serverRolls ? [server, app] : [app, server];
      // An app may read a file again, and an upgrade judges an app that it deploys.
      const isSure =
        values &&
        !isScripted &&
        use.variable !== undefined &&
        !(old && release.objects.includes(app));
      return {
        origin: { object: stale, path: ['metadata', 'name'] },
        severity: isSure ? 'error' : 'warning',
        message: `${values ? 'key' : 'the source of key'} ${key} of ${objectName(secret)} changes and ${objectName(rolled)} restarts, but nothing restarts this workload, so their passwords ${isSure ? 'will' : 'may'} differ`,
      };
    });
  };
  return release.servers.flatMap((server) =>
    rotationsOf(both, server).flatMap((rotation) => problemsOf(server.workload, rotation)),
  );
}

function counterpart(index: SourceIndex, object: KubeObject): KubeObject | undefined {
  return index.named(object, object.kind, object.metadata.name)[0];
}

function rotationsOf({ now, before }: Releases, { workload, container }: Subject): Rotation[] {
  const uses = secretUses(now.objects, workload).filter((use) => use.container === container.name);
  return uses.flatMap(({ name, keys, isWhole, isPassword, reads }) => {
    const [old, next] = [before, now].map(
      (index) => index.named(workload, 'Secret', name)[0] ?? suppliersOf(index, workload, name)[0],
    );
    // A move to another kind of source usually keeps the value.
    if (!old || !next || old.kind !== next.kind || isPlain(old) !== isPlain(next)) return [];
    const made = { ...asMap(valueAt(next, ['spec', 'target', 'template', 'metadata'])), name };
    const secret =
      next.kind === 'Secret' ? next : { apiVersion: 'v1', kind: 'Secret', metadata: made };
    const ofWhole = isWhole ? [...textsByKey(next).keys()].filter(reads) : [];
    return [...keys, ...ofWhole].filter(isPassword).flatMap((key): Rotation[] => {
      const [from, to] = [definitionOf(old, key), definitionOf(next, key)];
      if (!from || !to || isDeepStrictEqual(from, to)) return [];
      if (!isPlain(next)) return [{ secret, key, values: null }];
      const chart = chartOriginOf(next);
      const mayBeDrawn = chart && !textsIn([...chart.values.values()]).includes(String(to));
      if (mayBeDrawn) return [];
      const values = { from: String(from), to: String(to) };
      const isKnown = !Object.values(values).some((value) => placeholder.test(value.trim()));
      return [{ secret, key, values: isKnown ? values : null }];
    });
  });
}

function isPlain(source: KubeObject): boolean {
  return source.kind === 'Secret' && !isEncryptedSecret(source);
}

/** A key's value, its ciphertext, or its place in a secret store. */
function definitionOf(source: KubeObject, key: string): unknown {
  if (source.kind === 'Secret') return textsByKey(source).get(key);
  const { data, encryptedData } = asMap(source.spec);
  const fetched = asList(data).find((one) => asMap(one).secretKey === key);
  return asMap(fetched).remoteRef ?? asMap(encryptedData)[key];
}

/** Whether the release replaces the workload's pods, given that `source` changes. */
export function rolls(
  { now, before }: Releases,
  workload: KubeObject,
  source: KubeObject,
): boolean {
  const { template, updateStrategy } = asMap(workload.spec);
  if (asMap(updateStrategy).type === 'OnDelete') return false;
  if (!isDeepStrictEqual(template, asMap(counterpart(before, workload)?.spec).template))
    return true;
  const changed = podReferences(workload)
    .flatMap(({ kind, name }) => now.named(workload, kind, name))
    .filter((one) => !isDeepStrictEqual(textsByKey(one), textsByKey(counterpart(before, one))));
  return [source, ...changed].some((one) => asksForReload(workload, one, true));
}
