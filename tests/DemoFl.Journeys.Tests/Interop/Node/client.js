// Asks a server of DemoFl, and one that takes jobs, by @grpc/grpc-js. Prints what they say in one line.
// client.js ADDRESS ADDRESS-OF-JOBS TOKEN MESSAGES [AUTHORITY]
'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const fs = require('node:fs');
const { promisify } = require('node:util');
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');
const protobuf = require('protobufjs/ext/descriptor') && require('protobufjs');

const [server, jobs, token, messages, authority] = process.argv.slice(2);
const described = fs.readFileSync(messages);
const services = grpc.loadPackageDefinition(loader.loadFileDescriptorSetFromBuffer(described, { keepCase: true }));
const types = protobuf.Root.fromDescriptor(described);
const credentials = authority ? grpc.credentials.createSsl(fs.readFileSync(authority)) : grpc.credentials.createInsecure();
// Node.js refuses an IP address as the server's name in TLS.
const named = { 'grpc.ssl_target_name_override': 'localhost' };
const patient = () => ({ deadline: Date.now() + 60_000 });
const ask = (client, method, metadata = new grpc.Metadata()) => promisify(client[method]).call(client, {}, metadata, patient());

/** Joins with a proof that is none. */
async function refusal(coordinator) {
  const call = coordinator.Attend(patient());
  const ended = new Promise((resolve) => { call.on('error', resolve); });
  call.write({ join: { protocol_version: 2, incarnation: Buffer.alloc(16), credentials: { name: 'mallory', public_key: Buffer.alloc(91) } } });
  const [answer] = await once(call, 'data');
  assert(answer.challenge);
  call.write({ proof: { signature: Buffer.alloc(64) } });
  const error = await ended;
  const status = types.lookupType('google.rpc.Status').decode(error.metadata.get('grpc-status-details-bin')[0]);
  assert.deepEqual([status.code, status.message], [error.code, error.details]);
  return { code: status.code, info: types.lookupType('google.rpc.ErrorInfo').decode(status.details[0].value) };
}

async function main() {
  const coordinator = new services.demofl.v1.Coordinator(server, credentials, named);
  const health = await ask(new services.grpc.health.v1.Health(server, credentials, named), 'Check');
  const status = await ask(coordinator, 'GetStatus');
  const operator = new grpc.Metadata();
  operator.set('authorization', `Bearer ${token}`);
  operator.set('demofl-protocol', '2');
  const listed = await ask(new services.demofl.v1.Jobs(jobs, credentials, named), 'List', operator);
  const { code, info } = await refusal(coordinator);
  console.log(health.status, status.rounds_wanted, ...listed.jobs.map((job) => job.name), code, info.domain, info.reason);
  process.exit(0);
}

main();
