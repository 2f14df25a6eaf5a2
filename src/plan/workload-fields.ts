import { asksForCrash } from '../model/default-faults.ts';
import { isShipped } from '../model/plan.ts';
import { workloadKinds } from '../model/schema/workloads.ts';
import { clients } from './codec/clients.ts';
import { choice, duration, integer, positive, size, text } from './codec/codec.ts';
import { probes } from './codec/probes.ts';
import { dnsLabel, isCounterPattern, isDnsLabel } from './codec/setup.ts';
import { field } from './field.ts';

/** The plan's settings for the load and the page that it requests. */
export const workloadFields = {
  workload: field('nothing', {
    path: 'workload.name',
    flag: 'workload',
    placeholder: 'NAME',
    codec: choice(workloadKinds),
    defaultText: 'counter',
    description: 'what each request does: count, add a job to a queue, or publish a message',
    of: (plan) => plan.load.workload ?? null,
  }),
  rate: field('nothing', {
    path: 'workload.rate',
    flag: 'rate',
    placeholder: 'N',
    codec: positive(100_000),
    defaultText: '200',
    description: 'requests per second over all keys',
    of: (plan) => plan.load.rate,
  }),
  requestTimeoutMs: field('nothing', {
    path: 'workload.requestTimeout',
    flag: 'request-timeout',
    placeholder: 'DURATION',
    codec: duration(),
    defaultText: '1s',
    description: 'timeout of one request',
    of: (plan) => plan.load.requestTimeoutMs,
  }),
  maxInFlight: field('nothing', {
    path: 'workload.maxInFlight',
    flag: 'max-in-flight',
    placeholder: 'N',
    codec: integer(1, 1_000_000),
    defaultText: '10000',
    description:
      'highest number of requests in flight; when it is reached, the generator falls behind',
    of: (plan) => plan.load.maxInFlight,
  }),
  generators: field('nothing', {
    path: 'workload.generators',
    flag: 'generators',
    placeholder: 'N',
    codec: integer(1, 64),
    defaultText: '1 on kubeconfig without --expose app; otherwise this process sends the load',
    description:
      'send the load from this many pods in the cluster; they share the rate and the requests in flight',
    of: (plan) => plan.load.generators ?? null,
  }),
  through: field('container', {
    path: 'workload.through',
    flag: 'through',
    placeholder: 'SERVICE',
    codec: dnsLabel,
    defaultText: 'the proxy, else the Sentinels, else a Service of the servers',
    description:
      'the built-in app connects only to this Service, such as redis-master, and not to the Sentinels',
    of: (plan) => plan.load.through ?? null,
  }),
  waitReplicas: field('nothing', {
    path: 'workload.waitReplicas',
    flag: 'wait-replicas',
    placeholder: 'N',
    codec: integer(1, 100),
    defaultText: null,
    description:
      'the built-in app acknowledges a write only when this many replicas have it (WAIT)',
    of: (plan) => plan.load.waitReplicas ?? null,
  }),
  loadPods: field('nothing', {
    path: 'workload.pods',
    flag: 'load-pods',
    placeholder: 'N',
    codec: integer(1, 20),
    defaultText: '2',
    description: 'number of pods of the built-in app',
    of: (plan) => plan.load.pods ?? null,
  }),
  clients: field('parts', {
    path: 'workload.clients',
    flag: 'client',
    input: 'clients',
    placeholder: 'NAME',
    codec: clients(),
    defaultText: 'in a default run, ioredis:tuned for information',
    description:
      'a client library to test beside the app, as NAME[:tuned][@VERSION], all, all:tuned or none (repeatable)',
    // A plan file with a crash names no fault, so its replay would get the default client.
    of: ({ load, faults, setup }) =>
      load.clients ??
      (asksForCrash(faults) && isShipped(setup) ? [{ name: 'none', tuned: false }] : null),
  }),
  probes: field('parts', {
    path: 'probes',
    flag: 'probe',
    input: 'probes',
    placeholder: 'PROBE',
    codec: probes(),
    defaultText: null,
    description:
      "a URL of a Service, or 'KIND/NAME: COMMAND' in your container, to try through the faults (repeatable)",
    of: (plan) => plan.probes ?? null,
  }),
  dataBytes: field('nothing', {
    path: 'workload.data',
    flag: 'data',
    placeholder: 'SIZE',
    codec: size(),
    defaultText: 'up to 10Mi; none with --existing',
    description:
      'data to write before the load and to verify after each fault, over all shards, such as 64Mi or 4Gi; 0 for none',
    of: (plan) => plan.load.dataBytes ?? null,
  }),
  dataChurn: field('nothing', {
    path: 'workload.dataChurn',
    flag: 'data-churn',
    placeholder: 'RATE',
    codec: positive(100_000),
    defaultText: null,
    description: 'keys of that data to rewrite per second during the run, about 1 KiB each',
    of: (plan) => plan.load.dataChurn ?? null,
  }),
  service: field('container', {
    path: 'workload.service',
    flag: 'service',
    placeholder: 'NAME',
    codec: dnsLabel,
    defaultText: 'hit-counter-lb',
    description: "your own app's Service",
    of: (plan) => plan.load.service,
  }),
  pattern: field('nothing', {
    path: 'workload.pattern',
    flag: 'pattern',
    placeholder: 'REGEX',
    codec: text({
      expected: 'a regular expression with a group, e.g. "hit (\\d+) times"',
      test: isCounterPattern,
    }),
    defaultText: "our own app's",
    description: "regular expression whose first group is the counter on your own app's page",
    of: (plan) => plan.load.pattern,
  }),
  port: field('nothing', {
    path: 'workload.port',
    flag: 'service-port',
    placeholder: 'PORT',
    codec: text({
      expected: 'the name or the number of a port of the Service',
      test: isDnsLabel,
    }),
    defaultText: 'the one whose page counts',
    description: "the port of your own app's Service that has the page, by name or number",
    of: (plan) => plan.load.port,
  }),
  path: field('container', {
    path: 'workload.path',
    flag: 'path',
    placeholder: 'PATH',
    codec: text({
      expected: 'a path that begins with /, or POST and such a path',
      test: (value) => /^(POST )?\/[^\s#]*$/.test(value),
    }),
    defaultText: '/',
    description: "path of your own app's page; 'POST /PATH' where only a POST counts",
    of: (plan) => plan.load.path,
  }),
  key: field('nothing', {
    path: 'workload.key',
    flag: 'key',
    placeholder: 'KEY',
    codec: text(),
    defaultText: 'the one that grows with the hits',
    description:
      "the key that your own app counts under (in a hash: 'HGET KEY FIELD'): its master is the fault's target",
    of: (plan) => plan.load.key,
  }),
};
