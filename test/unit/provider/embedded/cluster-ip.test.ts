import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { applyObjects } from '../../../../src/provider/embedded/agent/apply.ts';
import { fakeCluster } from './cluster.ts';

/** Goal: a Service has the address that it chose, and nobody else gets it. */
function services() {
  const { store } = fakeCluster();
  let next = 1;
  const addresses = { clusterIp: () => `10.96.1.${next++}`, loadBalancerIp: () => '172.18.255.1' };
  return (name: string, spec: object) => {
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec };
    applyObjects(store, [service as KubeObject], addresses);
    return store.get('Service', name)?.spec.clusterIP;
  };
}

const ports = [{ port: 6379 }];

test('a Service keeps the address that it chose, and others are given another one', () => {
  const apply = services();
  expect(apply('a', { clusterIP: '10.96.1.1', ports })).toBe('10.96.1.1');
  expect(apply('b', { clusterIP: '172.20.7.7', ports })).toBe('172.20.7.7');
  expect(apply('c', { ports })).toBe('10.96.1.2');
  expect(apply('a', { ports: [{ port: 6380 }] })).toBe('10.96.1.1');
});

test('an address that is taken, or another one for the same Service, is refused', () => {
  const apply = services();
  apply('a', { clusterIP: '10.96.7.7', ports });
  expect(() => apply('b', { clusterIP: '10.96.7.7', ports })).toThrow('to Service/a');
  expect(() => apply('b', { clusterIP: '10.96.0.10', ports })).toThrow("to the cluster's DNS");
  expect(() => apply('a', { clusterIP: '10.96.7.8', ports })).toThrow('cannot be changed');
});
