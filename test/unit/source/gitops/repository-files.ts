import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { DeclaredRelease } from '../../../../src/source/gitops/declared-release.ts';
import { findReleases } from '../../../../src/source/gitops/find-releases.ts';
import { folderOf } from '../../kube/manifest-files.ts';

/** A text, a document, or several documents. A text that starts with `->` is a symbolic link. */
export type Files = Readonly<Record<string, string | object | readonly object[]>>;

/** A Git checkout with these files. Beside it are `../outside.yaml` and the chart `../cache`. */
export async function checkoutOf(files: Files): Promise<string> {
  const texts = Object.entries(files).map(([name, content]): [string, string] => [
    `repo/${name}`,
    typeof content === 'string'
      ? content
      : [content]
          .flat()
          .map((document) => stringify(document))
          .join('---\n'),
  ]);
  const top = await folderOf({
    'outside.yaml': 'leaked: true\n',
    'cache/Chart.yaml': 'apiVersion: v2\nname: cache\nversion: 1.0.0\n',
    'repo/.git/config': '[remote "origin"]\n  url = https://git.invalid/team/infra.git\n',
    ...Object.fromEntries(
      texts.map(([name, text]) => [text.startsWith('->') ? `${name}.keep` : name, text]),
    ),
  });
  for (const [name, text] of texts) {
    if (text.startsWith('->')) await symlink(text.slice(2), join(top, name));
  }
  return join(top, 'repo');
}

export async function releasesOf(files: Files): Promise<DeclaredRelease[]> {
  return findReleases(await checkoutOf(files), Object.keys(files));
}

export async function releaseOf(files: Files): Promise<DeclaredRelease> {
  const [release, other] = await releasesOf(files);
  if (release === undefined || other !== undefined) throw new Error('not exactly one release');
  return release;
}

/** Each as `FILE:LINE SETTING: MESSAGE`, with paths from the checkout. */
export function problemsOf({ problems }: DeclaredRelease): string[] {
  return problems.map(({ position: { file, line }, suppliedBy, message }) =>
    `${file}:${line} ${suppliedBy}: ${message}`.replaceAll(/\S*\/repo\//g, ''),
  );
}

export function helmRelease(spec: object = {}, name = 'store'): object {
  const sourceRef = { kind: 'HelmRepository', name: 'charts' };
  return {
    apiVersion: 'helm.toolkit.fluxcd.io/v2',
    kind: 'HelmRelease',
    metadata: { name, namespace: 'data' },
    spec: { chart: { spec: { chart: 'cache', version: '1.2.3', sourceRef } }, ...spec },
  };
}

export function fluxSource(kind: string, spec: object): object {
  const metadata = { name: 'charts', namespace: 'data' };
  return { apiVersion: 'source.toolkit.fluxcd.io/v1', kind, metadata, spec };
}

/** Applies the folder `app`. */
export function fluxKustomization(postBuild: object): object {
  return {
    apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
    kind: 'Kustomization',
    metadata: { name: 'app', namespace: 'data' },
    spec: { path: './app', sourceRef: { kind: 'GitRepository', name: 'flux-system' }, postBuild },
  };
}

export function dataObject(kind: 'ConfigMap' | 'Secret', name: string, data: object): object {
  const metadata = { name, namespace: 'data' };
  return { apiVersion: 'v1', kind, metadata, [kind === 'Secret' ? 'stringData' : 'data']: data };
}

export const encrypted = 'ENC[AES256_GCM,data:AA==,iv:AA==,tag:AA==,type:str]';

export function application(spec: object): object {
  return {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: { name: 'store' },
    spec: { destination: { namespace: 'data' }, ...spec },
  };
}
