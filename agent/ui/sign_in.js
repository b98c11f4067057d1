// SPDX-License-Identifier: MPL-2.0
// Signing in with OIDC. The provider sends the browser back to the address that Nomad's own pages have for
// it.
import {change, token} from './api.js';

const kReturnPath = '/ui/settings/tokens';
const kBegunKey = 'nomad-sign-in';

// `error`: why the last attempt failed.
export const signIn = {
  error: null
};

export const oidcMethods = () =>
    change('GET', '/v1/acl/auth-methods').then((all) => all.filter((one) => one.Type === 'OIDC'), () => []);

export async function leaveForProvider(method) {
  const nonce = Array.from(crypto.getRandomValues(new Uint32Array(4)), (n) => n.toString(36)).join('-');
  const asked = {AuthMethodName: method, RedirectURI: location.origin + kReturnPath, ClientNonce: nonce};
  const {AuthURL: url} = await change('PUT', '/v1/acl/oidc/auth-url', asked);
  if (!/^https?:\/\//i.test(url)) throw new Error('The provider\'s address is not that of a web page');
  sessionStorage.setItem(kBegunKey, JSON.stringify({asked, page: location.pathname + location.search}));
  location.assign(url);
}

// Only an answer to what this tab has begun counts.
export async function returnFromProvider() {
  const begun = JSON.parse(sessionStorage.getItem(kBegunKey));
  if (!begun || location.pathname !== kReturnPath) return;
  const answer = Object.fromEntries(new URLSearchParams(location.search));
  sessionStorage.removeItem(kBegunKey);
  history.replaceState(null, '', begun.page);
  try {
    if (!answer.code)
      throw new Error(`The provider says: ${answer.error_description || answer.error || 'nothing'}`);
    const made = await change(
        'PUT', '/v1/acl/oidc/complete-auth',
        {...begun.asked, State: answer.state, Code: answer.code, Iss: answer.iss});
    token.set(made.SecretID);
  } catch (error) {
    signIn.error = error;
  }
}
