import { type ServerSettings, secretValues } from '../../model/event/settings.ts';
import { asList } from '../../model/json-value.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import { remarksOfKind } from '../../model/remark.ts';
import { secretSetting } from '../../model/text/password-names.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { serversUnderTest } from '../../source/places.ts';
import type { TopologyContext } from '../context.ts';
import { type RedisServer, redisServers, sentinelServers } from '../watch/world.ts';
import { withMissedSettings } from './missed-settings.ts';
import { listOwnedWorkloads, workloadDigests } from './workload-digests.ts';

type Setting = readonly [name: string, value: string];

/** The other fields of SENTINEL MASTERS are state. */
const masterSettings = [
  'quorum',
  'down-after-milliseconds',
  'failover-timeout',
  'parallel-syncs',
  'notification-script',
  'client-reconfig-script',
];
/** These errors mean that a command is renamed, denied or too new for the server. */
const refusals = ['ERR', 'NOPERM', 'NOAUTH', 'WRONGPASS'];
const maxAttempts = 3;

/** Records the settings of every server and Sentinel. */
export async function recordSettings(
  context: TopologyContext,
  stage: 'installed' | 'upgraded',
): Promise<void> {
  // The run does not know every secret of a set-up that it did not deploy.
  if (context.plan.setup.existing) return;
  const [servers, owned] = await Promise.all([
    readAllSettings(context),
    listOwnedWorkloads(context),
  ]);
  const { before = [], upgrade } = context.setup;
  const resources = (stage === 'upgraded' && upgrade?.byOperator?.next.objects) || before;
  const { objects } = (stage === 'upgraded' && upgrade) || context.setup;
  const declared = serversUnderTest({ ...context.setup, objects });
  const untried = remarksOfKind(context.setup.remarks, 'untested-hook');
  context.recorder.record({
    kind: 'server-settings',
    stage,
    servers: servers.map((one) => withMissedSettings(one, { objects, servers: declared })),
    ...(stage === 'upgraded' && { untried }),
    ...(owned.length > 0 && { digests: workloadDigests(owned, resources, context) }),
  });
}

export function readAllSettings(context: TopologyContext): Promise<ServerSettings[]> {
  return Promise.all([
    ...redisServers(context).map((server) => readSettings(context, server, false)),
    ...sentinelServers(context).map((server) => readSettings(context, server, true)),
  ]);
}

export async function readSettings(
  context: TopologyContext,
  { pod, address }: Pick<RedisServer, 'pod' | 'address'>,
  isSentinel: boolean,
): Promise<ServerSettings> {
  const ask = async (...argv: string[]): Promise<AskReply> => {
    for (let attempt = 1; ; attempt++) {
      const one = await context.observer.ask(address, argv, isSentinel ? { kind: 'sentinel' } : {});
      if (one.ok || refusals.includes(one.error.class) || attempt === maxAttempts) return one;
    }
  };
  const [info, config, masters] = await Promise.all([
    ask('INFO'),
    ask(...(isSentinel ? ['SENTINEL'] : []), 'CONFIG', 'GET', '*'),
    isSentinel ? ask('SENTINEL', 'MASTERS') : null,
  ]);
  const settings = [
    ...pairsOf(config.ok ? config.reply : []).map(
      ([name, value]): Setting => [isSentinel ? `sentinel ${name}` : name, value],
    ),
    ...(masters?.ok ? settingsOfMasters(masters.reply) : []),
  ];
  const [error] = [masters, config].flatMap((one) => (one && !one.ok ? one.error : []));
  const infoText = info.ok ? String(info.reply) : '';
  const file = /^config_file:(\/.*)/m.exec(infoText)?.[1];
  const state = [...context.recorder.world.pods.values()].find((one) => one.pod.name === pod)?.pod;
  return {
    pod,
    workload: (state && workloadOf(state)) ?? pod,
    role: isSentinel ? 'sentinel' : /^role:master/m.test(infoText) ? 'master' : 'replica',
    configFile: file === undefined ? null : context.redact(file),
    settings: Object.fromEntries(settings.map((one) => [one[0], storedValue(context, one)]).sort()),
    ...(error && { unread: { answer: error.message, isRefused: refusals.includes(error.class) } }),
  };
}

function pairsOf(reply: unknown): readonly Setting[] {
  const words = asList(reply).map((word) => String(word ?? ''));
  return words.flatMap((name, at): Setting[] =>
    at % 2 === 0 ? [[name, words[at + 1] ?? '']] : [],
  );
}

function settingsOfMasters(reply: unknown): readonly Setting[] {
  const masters = asList(reply).map((one) => new Map(pairsOf(one)));
  const names = masters.map((one) => one.get('name')).sort();
  return [
    ['sentinel monitor', names.join(' ')],
    ...masters.flatMap((one) =>
      masterSettings.map(
        (name): Setting => [`sentinel ${name} ${one.get('name')}`, one.get(name) ?? ''],
      ),
    ),
  ];
}

/** The value without secrets, and without the run's id, which no other run shares. */
function storedValue({ setup, redact, runId }: TopologyContext, [name, value]: Setting): string {
  if (value === '') return value;
  if (!secretSetting.test(name)) {
    const isPlain = /^(yes|no|[\d -]+)$/.test(value) || redact(value) === value;
    return isPlain ? value.replaceAll(runId, 'RUN') : secretValues.other;
  }
  const field = name.startsWith('sentinel ') ? 'sentinelPassword' : 'password';
  if (value === (setup.upgrade ?? setup)[field]) return secretValues.current;
  return value === setup[field] ? secretValues.replaced : secretValues.other;
}
