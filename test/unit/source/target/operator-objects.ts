/** A made-up operator as manifests, for tests that run nothing. */
import { object, workload } from '../../cli/searched-repository.ts';

export const resource = object('RedisFailover', 'store', 'spec: {}', 'example.org/v1');

export function definition(version = 'v1'): string {
  const spec = `spec:
  group: example.org
  scope: Namespaced
  names: {kind: RedisFailover, plural: redisfailovers}
  versions: [{name: ${version}, served: true, storage: true}]`;
  return object(
    'CustomResourceDefinition',
    'redisfailovers.example.org',
    spec,
    'apiextensions.k8s.io/v1',
  );
}

export function operator(image = 'example/operator:1', pod = ''): string {
  const rbac = 'rbac.authorization.k8s.io';
  const rules = 'rules: [{apiGroups: [apps, example.org], resources: ["*"], verbs: ["*"]}]';
  const binding = `roleRef: {apiGroup: ${rbac}, kind: Role, name: manager}
subjects: [{kind: ServiceAccount, name: default}]`;
  return [
    workload('manager', `image: ${image}`, pod).replace('StatefulSet', 'Deployment'),
    object('Role', 'manager', rules, `${rbac}/v1`),
    object('RoleBinding', 'manager', binding, `${rbac}/v1`),
  ].join('');
}
