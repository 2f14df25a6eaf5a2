import { describe, expect, test } from 'vitest';
import type { Disturbance } from '../../../../src/provider/disturbance.ts';
import { beginScript } from '../../../../src/provider/kind/node-scripts.ts';

/** Goal: on the node the heal is a file and a timer before anything is done, whatever is done. */
const witness = { pod: { name: 'p', uid: 'u' }, ip: '10.0.0.1', port: 6379 };
const deeds: readonly (readonly [Disturbance, string, string])[] = [
  [{ how: 'pause', container: 'redis' }, 'kill -CONT', 'kill -STOP'],
  [{ how: 'cut', from: null, ports: [53], witness }, 'delete table inet rkc_f1_a', 'create table'],
  [{ how: 'cordon' }, 'uncordon worker', ' cordon worker'],
];

describe.each(deeds)('%o', (disturbance, heal, deed) => {
  test('the script has the undo, then the timer, then the action', () => {
    const script = beginScript('rkc-f1-a', 'worker', disturbance, 12_300);
    const places = [heal, '--on-active=13s', deed].map((text) => script.indexOf(text));
    expect(places).not.toContain(-1);
    expect([...places].sort((a, b) => a - b)).toEqual(places);
  });
});
