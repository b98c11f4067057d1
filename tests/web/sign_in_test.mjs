// SPDX-License-Identifier: MPL-2.0
// Signing in with an OIDC provider, and the label that tells the cluster from others.
import assert from 'node:assert/strict';
import {generateKeyPairSync, sign} from 'node:crypto';
import {createServer} from 'node:http';

import {Agent} from './agent.mjs';
import {lookAt} from './everywhere_test.mjs';
import {group, job} from './jobs.mjs';

// It refuses the first visit and lets in the others. The code is the nonce, so nothing is remembered.
async function startProvider() {
  const {publicKey, privateKey} = generateKeyPairSync('rsa', {modulusLength: 2048});
  let visits = 0;
  const server = createServer(async (request, answer) => {
    const {pathname: path, searchParams: asked} = new URL(request.url, server.url);
    const send = (json) =>
        answer.writeHead(200, {'Content-Type': 'application/json'}).end(JSON.stringify(json));
    if (path === '/keys')
      return send({keys: [{...publicKey.export({format: 'jwk'}), alg: 'RS256', kid: 'one'}]});
    if (path === '/authorize') {
      const back = new URLSearchParams(
          ++visits > 1 ? {code: asked.get('nonce'), state: asked.get('state')} : {error: 'access_denied'});
      return answer.writeHead(302, {Location: `${asked.get('redirect_uri')}?${back}`}).end();
    }
    if (path !== '/token')
      return send({
        issuer: server.url,
        authorization_endpoint: `${server.url}/authorize`,
        token_endpoint: `${server.url}/token`,
        jwks_uri: `${server.url}/keys`
      });
    let body = '';
    for await (const piece of request) body += piece;
    const now = Math.floor(Date.now() / 1000);
    const claims = {
      iss: server.url,
      aud: 'nomad',
      sub: 'one',
      iat: now,
      exp: now + 600,
      nonce: new URLSearchParams(body).get('code')
    };
    const signed = [{alg: 'RS256', kid: 'one'}, claims]
                       .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
                       .join('.');
    send({
      access_token: 'a',
      token_type: 'Bearer',
      id_token: `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`
    });
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  server.url = `http://127.0.0.1:${server.address().port}`;
  return server;
}

export default {
  async 'the sign-in names `nomad ui`, and tells of a refusal only after a token was given'({tab, program}) {
    const agent = await Agent.start(program, 'acl { enabled = true }');
    const {SecretID: secret} = await agent.ask('PUT', '/v1/acl/bootstrap');
    try {
      for (const path
               of ['jobs/web', 'clients', 'servers', 'storage', 'domains', 'alerts', 'search/web',
                   'access-control', '']) {
        await tab.open(`${agent.url}/ui/${path}`);
        await tab.shows('signs you in: nomad ui');
        assert.doesNotMatch(await tab.value('document.body.innerText'), /denied/i, path);
      }
      await lookAt(tab, 'sign-in');
      await tab.open(`${agent.url}/ui/?ott=00000000-0000-4000-8000-000000000000`);
      await tab.shows('This link has expired, or was used. Run nomad ui again.');
      await tab.type('input[type=password]', '00000000-0000-4000-8000-000000000000');
      await tab.press('Use this token');
      await tab.shows('The cluster does not know this token');
      await tab.type('input[type=password]', secret);
      await tab.press('Use this token');
      await tab.shows('No job yet.');
      await tab.shows('Nothing: all is well.');
      await lookAt(tab, 'overview-empty');
    } finally {
      await agent.stop(secret);
    }
  },

  async 'a problem has lines of stderr only for a token with read-logs'({tab, program}) {
    const agent = await Agent.start(program, 'acl { enabled = true }');
    const {SecretID: secret} = await agent.ask('PUT', '/v1/acl/bootstrap');
    const ask = (path, body) => agent.ask('PUT', path, body, secret);
    const signIn = async (name, rights) => {
      await ask(
          `/v1/acl/policy/${name}`,
          {Name: name, Rules: `namespace "default" { capabilities = ${JSON.stringify(rights)} }`});
      const {SecretID: own} = await ask('/v1/acl/token', {Type: 'client', Policies: [name]});
      await tab.type('input[type=password]', own);
      await tab.press('Use this token');
    };
    try {
      const more = 'restart { attempts = 0 mode = "fail" }\n reschedule { attempts = 0 unlimited = false }';
      const JobHCL = job('shop', group('g', {command: 'echo wrong password >&2; exit 1', more}));
      await ask('/v1/jobs', {Job: await ask('/v1/jobs/parse', {JobHCL, Canonicalize: true})});
      await tab.open(`${agent.url}/ui/`);
      await signIn('jobs', ['list-jobs', 'read-job']);
      await tab.shows('nomad job logs shop');
      await tab.until('performance.getEntriesByType("resource").some(one => one.name.includes("/fs/logs/"))');
      assert.doesNotMatch(
          await tab.value('document.querySelector(".troubles").innerText'), /stderr|password|denied/);
      await tab.press('Forget token');
      await signIn('logs', ['list-jobs', 'read-job', 'read-logs']);
      await tab.matches(/Last lines of stderr of g in \w{8}\s+wrong password/);
    } finally {
      await agent.stop(secret);
    }
  },

  async 'a provider signs a user in, who is back at the page and sees the cluster\'s label'({tab, program}) {
    const provider = await startProvider();
    const agent = await Agent.start(
        program,
        'acl { enabled = true }\n ui { label { text = "Production" background_color = "#800" text_color = "white" } }');
    const {SecretID: secret} = await agent.ask('PUT', '/v1/acl/bootstrap');
    try {
      const Config = {
        OIDCDiscoveryURL: provider.url,
        OIDCClientID: 'nomad',
        OIDCClientSecret: 'secret',
        OIDCDisableUserInfo: true,
        BoundAudiences: ['nomad'],
        AllowedRedirectURIs: [`${agent.url}/ui/settings/tokens`]
      };
      await agent.ask(
          'PUT', '/v1/acl/auth-method',
          {Name: 'work', Type: 'OIDC', TokenLocality: 'local', MaxTokenTTL: '1h', Config}, secret);
      await agent.ask('PUT', '/v1/acl/binding-rule', {AuthMethod: 'work', BindType: 'management'}, secret);
      await tab.open(`${agent.url}/ui/jobs`);
      await tab.press('Sign in with work');
      await tab.shows('The provider says: access_denied');
      await tab.press('Sign in with work');
      await tab.shows('No job yet.');
      assert.equal(await tab.value('location.pathname + location.search'), '/ui/jobs');
      await tab.until('document.title === "Jobs – Production"');
      await lookAt(tab, 'label');
      await tab.size(375, 600);
      await tab.until('document.querySelector("header").clientHeight < 110');
    } finally {
      provider.close();
      await agent.stop(secret);
    }
  },
};
