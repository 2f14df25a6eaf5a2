// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Flux's variables

import { type Files, helmRelease } from './repository-files.ts';

const sourceRef = { kind: 'GitRepository', name: 'flux-system' };

export function applier(path: string, spec: object = {}): object {
  const postBuild = { substituteFrom: [{ kind: 'ConfigMap', name: 'vars' }] };
  return {
    apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
    kind: 'Kustomization',
    metadata: { name: path.replaceAll('/', '-'), namespace: 'data' },
    spec: { path, sourceRef, postBuild, ...spec },
  };
}

export function release(spec: object = {}): object {
  const values = { pods: '${PODS}', size: '${SIZE}' };
  return helmRelease({ chart: { spec: { chart: './store', sourceRef } }, values, ...spec });
}

const merging = [{ name: 'vars', behavior: 'merge', envs: ['vars.env'] }];

/** Production's kustomization, with these fields. */
export function live(fields: object = {}): Files {
  const own = { resources: ['../../base', 'sync.yaml'], configMapGenerator: merging, ...fields };
  return { 'clusters/prod/kustomization.yaml': own };
}

export const server = (pods: string) => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store}
spec:
  replicas: ${pods}
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      containers: [{name: main, image: 'redis:8', args: [--maxmemory, 100mb]}]
---
{apiVersion: v1, kind: Service, metadata: {name: store}, spec: {selector: {app: store}, ports: [{port: 6379}]}}
`;

/** Two clusters that merge their own variables into a base's. Production's root applies itself. */
export const fleet: Files = {
  'store/Chart.yaml': 'apiVersion: v2\nname: store\nversion: 1.0.0\n',
  'store/templates/redis.yaml': server('{{ .Values.pods }}'),
  'app/release.yaml': release(),
  'app/kustomization.yaml': { resources: ['release.yaml'] },
  'base/apply.yaml': applier('app'),
  'base/vars.env': 'PODS=2\nSIZE=100mb\n',
  'base/kustomization.yaml': {
    resources: ['apply.yaml'],
    configMapGenerator: [{ name: 'vars', envs: ['vars.env'] }],
  },
  ...live(),
  'clusters/prod/sync.yaml': applier('clusters/prod', { postBuild: undefined }),
  'clusters/prod/vars.env': 'PODS=3\n',
  'clusters/dev/kustomization.yaml': { resources: ['../../base'], configMapGenerator: merging },
  'clusters/dev/vars.env': 'PODS=1\n',
};
