import { expect, test } from 'vitest';
import { templateLineOf } from '../../../../src/kube/helm/template-line.ts';

const linesOf = (template: readonly string[], rendered: readonly string[]) =>
  rendered.map((_, index) => templateLineOf(template.join('\n'), rendered, index));

test('finds literal and partly templated lines, and none that a helper or a comment has', () => {
  const template = [
    '{{- if .Values.on }}',
    'kind: Pod',
    '{{/* {{ end }}',
    'b: 2',
    '*/}}',
    '{{ include "b" . }}',
    'c: {{ .Values.c | default "}}" }}',
    '{{- end }}',
  ];
  expect(linesOf(template, ['kind: Pod', 'b: 2', 'c: 3'])).toEqual([2, null, 7]);
});

test('names no line of a branch that may not have been taken', () => {
  const template = [
    'kind: Pod',
    '{{ if .a }}',
    '{{ toYaml .a }}',
    '{{ else }}',
    'a: 1',
    '{{ end }}',
    'b: 2',
  ];
  expect(linesOf(template, ['kind: Pod', 'a: 1', 'b: 2'])).toEqual([1, null, 7]);
});

test('names no line that could have written two', () => {
  const template = ['kind: Pod', '- name: {{ .a }}', '{{ toYaml .more }}'];
  expect(linesOf(template, ['kind: Pod', '- name: a', '- name: b'])).toEqual([1, null, null]);
});

test('tells documents apart by their kind and their literal lines', () => {
  const after = (kind: string) => [`kind: ${kind}`, 'a: 1', '---', 'kind: Pod', 'a: 1'];
  expect(linesOf(after('Service'), ['kind: Pod', 'a: 1'])).toEqual([4, 5]);
  expect(linesOf(after('Pod'), ['kind: Pod', 'a: 1'])).toEqual([null, null]);
  expect(linesOf(['b: 2', ...after('Pod')], ['kind: Pod', 'a: 1'])).toEqual([5, 6]);
});
