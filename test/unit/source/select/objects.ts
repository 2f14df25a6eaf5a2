import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';

type Fields = Readonly<Record<string, unknown>>;

const apiVersions: Readonly<Record<string, string>> = {
  Deployment: 'apps/v1',
  StatefulSet: 'apps/v1',
  Job: 'batch/v1',
  NetworkPolicy: 'networking.k8s.io/v1',
  PodDisruptionBudget: 'policy/v1',
  StorageClass: 'storage.k8s.io/v1',
  PriorityClass: 'scheduling.k8s.io/v1',
  CustomResourceDefinition: 'apiextensions.k8s.io/v1',
};

export function object(kind: string, name: string, fields: Fields = {}): KubeObject {
  const apiVersion = /Role/.test(kind) ? 'rbac.authorization.k8s.io/v1' : apiVersions[kind];
  return { apiVersion: apiVersion ?? 'v1', kind, metadata: { name }, ...fields };
}

export function withMetadata(one: KubeObject, metadata: Fields): KubeObject {
  return { ...one, metadata: { ...one.metadata, ...metadata } };
}

interface Parts {
  readonly container?: Fields;
  readonly pod?: Fields;
  readonly labels?: Fields;
  readonly spec?: Fields;
}

export function workload(kind: string, name: string, parts: Parts = {}): KubeObject {
  const labels = { app: name, ...parts.labels };
  const containers = [{ name: 'main', image: 'example/program:1', ...parts.container }];
  const isJob = kind === 'Job';
  const pod = { containers, ...(isJob && { restartPolicy: 'Never' }), ...parts.pod };
  return object(kind, name, {
    spec: {
      ...(!isJob && { selector: { matchLabels: labels } }),
      template: { metadata: { labels }, spec: pod },
      ...parts.spec,
    },
  });
}

/** A server called `store`, so that its name shows nothing. */
export function store(parts: Parts = {}, name = 'store'): KubeObject {
  return workload('StatefulSet', name, {
    ...parts,
    container: { image: 'redis:8.0', ports: [{ containerPort: 6379 }], ...parts.container },
    spec: { serviceName: name, ...parts.spec },
  });
}

export function service(name: string, port = 6379, selector: Fields = { app: name }): KubeObject {
  return object('Service', name, { spec: { selector, ports: [{ port }] } });
}

export function script(text: string): Fields {
  return { command: ['sh', '-c', text] };
}

/** An account with a role and a binding, all of one name. */
export function account(name: string, rule: Fields, kind = 'Role'): readonly KubeObject[] {
  return [
    object('ServiceAccount', name),
    object(kind, name, { rules: [{ apiGroups: [''], ...rule }] }),
    object(`${kind}Binding`, name, {
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind, name },
      subjects: [{ kind: 'ServiceAccount', name }],
    }),
  ];
}

export function secretVariable(name: string): Fields {
  return { env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name, key: 'password' } } }] };
}

export function namesOf(objects: readonly KubeObject[] = []): readonly string[] {
  return objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
}

export function textOf(objects: readonly unknown[]): string {
  return objects.map((one) => JSON.stringify(one)).join('\n---\n');
}
