import { expect, test } from 'vitest';
import { addressesIn, linksOf } from '../../../../src/workload/http-counter/page/page-links.ts';

/** Goal: a counter is found where the page leads on its own host, however the page writes that. */
const at = { origin: 'http://10.0.0.1:5000', path: '/shop/', host: 'shop.example' };

test('a script names the app by path, by address, or by the host name that the app was given', () => {
  const body = `<script>fetch('/api/visits'); fetch("http://10.0.0.1:5000/a");
    fetch('https://shop.example/b?x=1'); fetch('https://elsewhere.example/c')</script>`;
  expect(linksOf(body, at)).toEqual(['/api/visits', '/a', '/b?x=1', 'POST /shop/']);
});

test.each([
  ['<form method=post action="/vote">', 'POST /vote'],
  ['<form action="vote?for=1" method="post">', 'POST /shop/vote?for=1'],
  ['<form method="POST" action="https://shop.example/vote">', 'POST /vote'],
  ['<form method="post">', 'POST /shop/'],
  ['<form method="post" action="https://elsewhere.example/vote">', 'POST /shop/'],
  ['no form at all', 'POST /shop/'],
])('%s leads to %s', (body, lead) => {
  expect(linksOf(body, at)).toEqual([lead]);
});

test("a probe's Host header names the page, a variable HOST does not", () => {
  const container = {
    env: [{ name: 'HOST', value: '0.0.0.0' }],
    readinessProbe: { httpGet: { httpHeaders: [{ name: 'Host', value: 'shop.test' }] } },
  };
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'shop' },
    spec: { containers: [container] },
  };
  expect(addressesIn([pod]).map(({ host }) => host)).toEqual(['shop.test']);
});
