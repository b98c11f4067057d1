// SPDX-License-Identifier: MPL-2.0
// Requests to the agent that served the page. The access token lives as long as the tab, and travels only in
// a header.
const kTokenKey = 'nomad-token';
export const kHealth = '/v1/operator/autopilot/health';

export const token = {
  get: () => sessionStorage.getItem(kTokenKey) || '',
  changes: 0,
  set(secret) {
    secret ? sessionStorage.setItem(kTokenKey, secret) : sessionStorage.removeItem(kTokenKey);
    ++token.changes;
  },
};

export class Refusal extends Error {
  constructor(status, text) {
    super(text || `The agent answered with status ${status}`);
    this.status = status;
    // Other refusals with 403 are about the page's address; a token would not help.
    this.needsToken = [403, 404].includes(status) && /permission denied|token/i.test(this.message);
  }
}

// The answer as fetch gives it; throws a Refusal unless it is a success.
export async function request(method, path, {body, signal} = {}) {
  // Over plain HTTP only a header of its own tells the agent that a script asks, not a link on another site.
  const headers = {'X-Requested-With': 'nomad', ...(token.get() && {'X-Nomad-Token': token.get()})};
  let answer;
  try {
    answer = await fetch(path, {method, headers, signal, body: body && JSON.stringify(body)});
  } catch (error) {
    if (error.name === 'AbortError') throw error;
    throw new Error('The agent does not answer');
  }
  // The servers' health has this status when it is bad.
  const unwell = answer.status === 429 && path.startsWith(kHealth);
  if (!answer.ok && !unwell) throw new Refusal(answer.status, (await answer.text()).trim());
  return answer;
}

export async function change(method, path, body) {
  const text = await (await request(method, path, {body})).text();
  return text ? JSON.parse(text) : null;
}

// `nomad ui -authenticate` opens a page with a secret that stands for the user's token once.
export async function signInOnce() {
  const here = new URL(location.href);
  const secret = here.searchParams.get('ott');
  if (!secret) return;
  here.searchParams.delete('ott');
  history.replaceState(null, '', here);
  const {Token} = await change('PUT', '/v1/acl/token/onetime/exchange', {OneTimeSecretID: secret});
  token.set(Token.SecretID);
}

// address`/v1/job/${id}`: each value is escaped.
export const address = (texts, ...values) =>
    texts.reduce((out, text, i) => out + encodeURIComponent(values[i - 1]) + text);
