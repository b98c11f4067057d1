// SPDX-License-Identifier: MPL-2.0
// An agent on loopback, with ports and a directory of its own.
import {spawn} from 'node:child_process';
import {mkdtempSync, openSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {createServer} from 'node:net';
import {tmpdir} from 'node:os';
import {join} from 'node:path';

const kPatience = 60000;
// Another address than loopback belongs into a network namespace: the agent has no access control.
const kAddress = process.env.WEB_ADDRESS || '127.0.0.1';

async function freePorts(count) {
  const servers = await Promise.all(Array.from({length: count}, () => new Promise((resolve) => {
                                                                  const server = createServer().listen(
                                                                      0, '127.0.0.1', () => resolve(server));
                                                                })));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

// Looks until what it sees is good, and returns that. `more` adds to the text of a failure.
export async function eventually(what, look, good, more = () => '') {
  const end = Date.now() + kPatience;
  let last;
  while (Date.now() < end) {
    try {
      last = await look();
      if (good(last)) return last;
    } catch (error) {
      last = error;
    }
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error(`not in time: ${what}: ${last instanceof Error ? last : JSON.stringify(last)}\n${more()}`);
}

export class Agent {
  static async start(program, settings = '') {
    const agent = await Agent.launch(program, () => settings, ['-dev']);
    await agent.until('/v1/status/leader', (leader) => leader !== '');
    return agent;
  }

  // Each is a server and a client, and has a name of the list.
  static async startCluster(program, names) {
    const agents = [];
    for (const name of names) {
      const joins = agents.map((one) => `"127.0.0.1:${one.serf}"`);
      agents.push(await Agent.launch(
          program,
          ({folder, rpc, serf}) => `name = "${name}"
        data_dir = "${folder}/data"
        advertise { rpc = "127.0.0.1:${rpc}" serf = "127.0.0.1:${serf}" }
        server { enabled = true bootstrap_expect = ${names.length} server_join { retry_join = [${
              joins}] retry_interval = "1s" } }
        client { enabled = true }`));
    }
    await agents[0].until(
        '/v1/nodes', (all) => all.filter((one) => one.Status === 'ready').length === names.length);
    return agents;
  }

  // settings: makes further configuration for the agent.
  static async launch(program, settings, flags = []) {
    const agent = new Agent();
    const [http, rpc, serf] = await freePorts(3);
    Object.assign(agent, {rpc, serf});
    agent.folder = mkdtempSync(join(tmpdir(), 'nomad-web-agent-'));
    agent.url = `http://${kAddress}:${http}`;
    const config = join(agent.folder, 'agent.hcl');
    writeFileSync(config, `bind_addr = "127.0.0.1"
      addresses { http = "${kAddress}" }
      advertise { http = "${kAddress}" }
      ports { http = ${http} rpc = ${rpc} serf = ${serf} }
      plugin "raw_exec" { config { enabled = true } }
      // Leaves the host's own Consul and container engines alone.
      consul { address = "unix://${agent.folder}/none.sock" }
      client { options = { "driver.denylist" = "docker,podman" } }`);
    const more = join(agent.folder, 'more.hcl');
    writeFileSync(more, settings(agent));
    const log = openSync(join(agent.folder, 'log'), 'w');
    agent.process = spawn(
        program, ['agent', ...flags, `-config=${config}`, `-config=${more}`], {stdio: ['ignore', log, log]});
    agent.ended = new Promise((resolve) => agent.process.once('exit', resolve));
    return agent;
  }

  // The answer's JSON, or null.
  async ask(method, path, body, token = '') {
    const answer = await fetch(
        this.url + path,
        {method, headers: token ? {'X-Nomad-Token': token} : {}, body: body && JSON.stringify(body)});
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
    return text ? JSON.parse(text) : null;
  }
  async run(jobFile) {
    const job = await this.ask('PUT', '/v1/jobs/parse', {JobHCL: jobFile, Canonicalize: true});
    await this.ask('PUT', '/v1/jobs', {Job: job});
  }
  until(path, good, token = '') {
    return eventually(path, () => this.ask('GET', path, undefined, token), good, () => this.log());
  }
  log() { return readFileSync(join(this.folder, 'log'), 'utf8').slice(-3000); }

  // An allocation of the job that runs, and is to go on running.
  async running(job) {
    const stays = (one) => one.ClientStatus === 'running' && one.DesiredStatus === 'run';
    return (await this.until(`/v1/job/${job}/allocations`, (all) => all.some(stays))).find(stays);
  }
  // Waits until the job's newest version is deployed.
  async deployed(job) {
    const {Version: version} = await this.ask('GET', `/v1/job/${job}`);
    await this.until(
        `/v1/job/${job}/deployment`, (one) => one?.JobVersion === version && one.Status === 'successful');
  }

  // Tasks outlive an agent, so their jobs are stopped first.
  async stop(token) {
    for (const job of await this.ask('GET', '/v1/jobs?namespace=*', undefined, token))
      await this.ask('DELETE', `/v1/job/${encodeURIComponent(job.ID)}`, undefined, token);
    await this.until(
        '/v1/allocations', (all) => all.every((one) => !['running', 'pending'].includes(one.ClientStatus)),
        token);
    await this.end('SIGTERM');
  }
  async end(signal) {
    this.process.kill(signal);
    await this.ended;
    rmSync(this.folder, {recursive: true, force: true});
  }
}
