'use strict';
// `node refusing-registry.cjs PORT`: a registry on loopback whose answer depends on the first folder of the name.
// `private` has an empty image for the login user:secret. Prints its port.
const { createHash } = require('node:crypto');
const { createServer } = require('node:http');

const blobs = new Map();
function stored(mediaType, content) {
  const body = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
  const digest = `sha256:${createHash('sha256').update(body).digest('hex')}`;
  blobs.set(digest, { mediaType, body });
  return { mediaType, digest, size: body.length };
}
const layer = stored('application/vnd.oci.image.layer.v1.tar', Buffer.alloc(1024));
const config = stored('application/vnd.oci.image.config.v1+json', {
  os: 'linux',
  architecture: process.arch === 'x64' ? 'amd64' : process.arch,
  rootfs: { type: 'layers', diff_ids: [layer.digest] },
});
const mediaType = 'application/vnd.oci.image.manifest.v1+json';
const manifest = stored(mediaType, { schemaVersion: 2, mediaType, config, layers: [layer] });

const statuses = { missing: 404, denied: 403, limited: 429, down: 503 };
const server = createServer(({ url, headers }, response) => {
  const [, , folder, ...rest] = url.split('/');
  if (folder !== 'private') return response.writeHead(statuses[folder] ?? 200).end();
  if (headers.authorization !== `Basic ${btoa('user:secret')}`)
    return response.writeHead(401, { 'www-authenticate': 'Basic realm="test"' }).end();
  const digest = blobs.has(rest.at(-1)) ? rest.at(-1) : manifest.digest;
  const { mediaType: type, body } = blobs.get(digest);
  const fields = { 'content-type': type, 'content-length': body.length };
  return response.writeHead(200, { ...fields, 'docker-content-digest': digest }).end(body);
});
server.listen(Number(process.argv.at(-1)), '127.0.0.1', () => console.log(server.address().port));
