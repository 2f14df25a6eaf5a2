import { describe, expect, test } from 'vitest';
import { metricsOf, startExporter } from '../../../../src/pod/exporter.ts';
import { serveHttp } from '../../../../src/pod/http.ts';
import { readMetrics, scrape } from '../../../../src/pod/observer/scrape.ts';

/** Goal: redis_exporter and ours are read alike. Method: their texts, and a server that is none. */
describe('what an exporter says', () => {
  test('ours', () => {
    const info = '# Server\r\nredis_version:7.0.15\r\n# Replication\r\nrole:slave\r\n';
    expect(readMetrics(metricsOf(info))).toEqual({ up: true, role: 'slave', error: null });
    expect(readMetrics(metricsOf(null))).toEqual({ up: false, role: null, error: null });
  });
  test('redis_exporter, whose labels come in another order and with the address asked', () => {
    const text = [
      '# HELP redis_instance_info Information about the Redis instance',
      'redis_instance_info{maxmemory_policy="noeviction",os="Linux 6.1, x86",redis_mode="standalone",role="master",run_id="1"} 1',
      'redis_up 1',
    ].join('\n');
    expect(readMetrics(text)).toEqual({ up: true, role: 'master', error: null });
  });
  test('another program’s metrics are no Redis’', () => {
    expect(readMetrics('go_goroutines 9\n')).toMatchObject({ up: null, error: 'no redis_up' });
  });
  test('our stand-in names the input that it refuses, and gives no redis_up', async () => {
    const service = await startExporter({ PORT: '0', REFUSED_INPUT: 'a password file' });
    const reply = await scrape({ host: '127.0.0.1', port: service.port }, 5000);
    await service.stop(0, 0);
    expect(reply).toEqual({
      up: null,
      role: null,
      error: 'no redis_up',
      refusal: 'a password file',
    });
  });
  test('an exporter that does not answer yields no values', async () => {
    const service = await serveHttp(() => {}, 0, '127.0.0.1');
    const address = { host: '127.0.0.1', port: service.port };
    expect(await scrape(address, 50)).toEqual({ up: null, role: null, error: 'timeout' });
    await service.stop(0, 0);
    expect(await scrape(address, 5000)).toMatchObject({ up: null, error: 'ECONNREFUSED' });
  });
});
