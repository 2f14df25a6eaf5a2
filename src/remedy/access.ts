/** Remedies that let replicas, Sentinels, exporters and clients reach a server. */
import { canonicalJson } from '../model/json-value.ts';
import type { PasswordFacts } from '../model/server-facts.ts';
import { redisConf, sentinelConf } from '../model/verdict/fix.ts';
import { directives, whichVariable } from './directives.ts';
import { exampleLines, type Field, fields } from './fields.ts';
import { dataServerOf, inContainer } from './forms.ts';
import { remedy } from './remedy.ts';
import { settingRemedy } from './settings.ts';

const passwordLines = ['requirepass PASSWORD', 'masterauth PASSWORD'];

export const samePassword = remedy(
  { id: 'same-password', title: "Give masterauth the servers' password" },
  redisConf(...passwordLines),
  ({ server, servers }) => {
    // Beside an ACL, or a login that is hidden, requirepass would be a second password.
    const isByRequirepass = ['none', 'requirepass'].includes(server.login ?? 'none');
    return {
      ...directives(server, ...passwordLines.slice(isByRequirepass ? 0 : 1)),
      ...(servers.some(
        ({ kind, password }) =>
          kind === 'data' &&
          canonicalJson(password?.secret) !== canonicalJson(server.password?.secret),
      ) && { question: 'Does the master have the same password as this server?' }),
      ...(!('requirepass' in server.settings || server.password?.variable) && {
        question: isByRequirepass
          ? 'Do all clients of this server have the password?'
          : 'Which Secret has the password, and which user, for masteruser, if it is not default?',
      }),
    };
  },
);

export const replicaUser = settingRemedy(
  { id: 'replica-user', title: 'Give the replicas a user of their own' },
  'user replica on >PASSWORD +psync +replconf +ping',
  'masteruser replica',
  'masterauth PASSWORD',
);

const fromSecret = (name: string, secret: PasswordFacts['secret'] = null): Field => ({
  kind: 'entry',
  path: ['env'],
  value: { name, valueFrom: { secretKeyRef: secret ?? { name: 'redis-auth', key: 'password' } } },
});

export const sentinelPassword = remedy(
  { id: 'sentinel-password', title: "Give the Sentinels the servers' password" },
  sentinelConf('# after sentinel monitor', 'sentinel auth-pass mymaster PASSWORD'),
  (setup) => {
    const { server } = setup;
    if (server.masterName === null) return null;
    const line = `sentinel auth-pass ${server.masterName} PASSWORD`;
    const password = dataServerOf(setup)?.password;
    if (!password?.variable || !password.secret)
      return directives({ ...server, password: null }, line);
    const set = directives({ ...server, password }, line);
    if (!set.goals) return set;
    const variable = fields(
      server,
      { of: 'container' },
      fromSecret(password.variable, password.secret),
    );
    const caveat = `their container needs ${password.variable} from the Secret ${password.secret.name}`;
    return { ...set, goals: [...variable.goals, ...set.goals], caveat };
  },
);

/** The variable that redis_exporter reads. */
const exporterVariable = 'REDIS_PASSWORD';

export const exporterPassword = remedy(
  { id: 'exporter-password', title: "Give the exporter the servers' password from their Secret" },
  inContainer(...exampleLines(fromSecret(exporterVariable))),
  ({ server }) => {
    const { exporter, password } = server;
    if (exporter === null) return null;
    if (exporter.hasPassword) return { inForce: 'a password for the exporter' };
    return {
      ...fields(
        server,
        { of: 'container', container: exporter.container },
        fromSecret(exporterVariable, password?.secret),
      ),
      ...(!password?.secret && { question: whichVariable }),
    };
  },
);

export const listenOnPodAddress = remedy(
  { id: 'listen-on-pod-address', title: "Listen on the pod's address" },
  redisConf('# before Redis 6.2: bind 0.0.0.0', 'bind * -::*'),
  ({ server }) => ({
    ...directives(server, server.mayPredate62 ? 'bind 0.0.0.0' : 'bind * -::*'),
    ...(!server.password && { question: 'May other pods reach this server without a password?' }),
  }),
);
