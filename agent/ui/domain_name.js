// SPDX-License-Identifier: MPL-2.0
// The domain that somebody has typed or pasted, and the jobs that it would take visitors from.
import {hostIn} from './cluster.js';

const kLabel = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
const kNameBytes = 253;

function parsed(text) {
  try {
    return new URL(`http://${text}`);
  } catch {
    return null;
  }
}

// {host}, in lower case and with umlauts as DNS has them, or {refusal}: one sentence.
export function domainOf(typed = '') {
  const text = typed.trim().replace(/^https?:\/\//i, ''), wildcard = text.startsWith('*.') ? '*.' : '';
  const url = !/\s|:\/\//.test(text) && parsed(text.slice(wildcard.length));
  const name = url ? url.hostname.replace(/\.$/, '') : '', labels = name.split('.'), host = wildcard + name;
  if (!labels.every((label) => kLabel.test(label)) || host.length > kNameBytes ||
      (wildcard && labels.length < 2))
    return {refusal: 'This is no domain: enter a name such as shop.example.com.'};
  if (url.pathname !== '/' || url.port || url.search || url.hash || url.username || url.password)
    return {
      refusal: `Enter only the domain, ${host}: a path, a port or a password can be set only in your file.`
    };
  return {host};
}

// The other job that gets requests for the host, on any path or by a wildcard, as {JobID, Namespace, URL}.
export function rivalOf({Jobs: all}, job, host) {
  const covers = (other) => other === host || (other?.startsWith('*.') && host.endsWith(other.slice(1)));
  return (all || [])
      .filter((one) => one.JobID !== job.ID || one.Namespace !== job.Namespace)
      .flatMap((one) => (one.URLs || []).map(({URL: url}) => ({...one, URL: url})))
      .find((one) => covers(hostIn(one.URL)));
}
