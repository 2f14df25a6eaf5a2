/** A site with one Redis server, and what pull requests change in it. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const site = readFileSync(
  join(import.meta.dirname, '../fixtures/upgrade/site.yaml'),
  'utf8',
);

export const sitePassword = 'test-value-one';
const variable =
  '{name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: kv-login, key: password}}}';

/** Only the server gets the password. Its Secret has another value too, which comes first. */
export const withServerPassword = `${site
  .replace('--appendonly yes', '$& --requirepass "$$REDIS_PASSWORD"')
  .replace(
    'image: redis:7.0',
    `$&\n          env: [{name: BACKUP_KEY, valueFrom: {secretKeyRef: {name: kv-login, key: backup}}}, ${variable}]`,
  )}---
apiVersion: v1
kind: Secret
metadata: {name: kv-login}
stringData: {backup: test-value-two, password: ${sitePassword}}
`;

export const withPassword = withServerPassword.replace('value: kv}', `$&, ${variable}`);

/** The page /cart, behind a Service of its own too. */
export const withCart = `${site.replace('PAGES = ["/"]', 'PAGES = ["/", "/cart"]')}---
apiVersion: v1
kind: Service
metadata: {name: cart}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080}]
`;
