// SPDX-License-Identifier: MPL-2.0
// What every page needs to know: the servers' list of problems, and whether the state is current. All
// severities come from this one list, so that a fault has the same colour on every page.
import {token} from './api.js';
import {Live} from './live.js';

// No event tells that there is no leader.
const kEvery = 2000;
// A machine that was switched off does not refuse requests: they hang.
const kPatience = 8000;
// The first is open to all tokens.
const kPaths = {
  leader: '/v1/status/leader',
  problems: '/v1/problems?namespace=*'
};

let live, tokenChanges;

export function cluster() {
  if (tokenChanges !== token.changes) {
    live?.stop();
    tokenChanges = token.changes;
    live = new Live(kPaths, {every: kEvery, patience: kPatience});
  }
  return live;
}

// Why the state may be old: "unreachable" or "leaderless". Empty if it is current.
export function staleness() {
  const {ready, connected, data, errors} = cluster();
  if (!connected) return 'unreachable';
  const noLeader = data.leader === '' || errors.leader?.status >= 500 ||
      data.problems?.some((one) => one.Cause === 'no_leader');
  return ready && noLeader ? 'leaderless' : '';
}

// The worst first. Empty also if the token may not read them.
export const allProblems = () => cluster().data.problems || [];

// Long lists look up each of their rows, so a reading is indexed once.
const indexes = new WeakMap();
function named(name) {
  const all = allProblems();
  if (!indexes.has(all)) {
    const index = new Map();
    for (const one of all) (index.get(one.Name) || index.set(one.Name, []).get(one.Name)).push(one);
    indexes.set(all, index);
  }
  return indexes.get(all).get(name) || [];
}

// Without a namespace, those of any.
export const problemsOf = (kinds, name, namespace) =>
    named(name).filter((one) => kinds.includes(one.Kind) && (!namespace || one.Namespace === namespace));

export const jobProblems = (id, namespace) => problemsOf(['job', 'route'], id, namespace);
export const nodeProblems = (name) => problemsOf(['node'], name);
// Gossip adds the region to a server's name, and some problems do not.
export const serverProblems =
    ({Name: name}) => [name, name.replace(/\.[^.]*$/, '')].flatMap((one) => problemsOf(['server'], one));
export const volumeProblems = (one) => problemsOf(['volume', 'backup', 'procedure'], one.Name, one.Namespace);

export const hostIn = (url) => /^https?:\/\/([^/:]+)/.exec(url)?.[1];
const certificateProblems = (url) =>
    (url.startsWith('https:') ? problemsOf(['certificate'], hostIn(url)) : []);

const worstFirst = (problems) => [...new Set(problems)].sort(
    (a, b) => (b.Severity === 'critical') - (a.Severity === 'critical'));

export const urlProblems = (id, namespace, url) => worstFirst([
  ...problemsOf(['route'], id, namespace).filter((one) => one.ObjectID === url), ...certificateProblems(url)
]);

// Those of a job, and of the certificates and volumes that it depends on. urls: as the ingress reports them.
export const applicationProblems = (job, urls, volumes) => worstFirst([
  ...problemsOf(['job', 'route', 'procedure'], job.ID, job.Namespace),
  ...urls.flatMap((one) => certificateProblems(one.URL)),
  ...volumes.flatMap(volumeProblems),
]);
