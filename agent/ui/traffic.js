// SPDX-License-Identifier: MPL-2.0
// The URLs that the ingress serves, and their requests.
import m from 'mithril';

import {problemsOf, urlProblems} from './cluster.js';
import {Live} from './live.js';
import {badge, rated, toneOf} from './parts.js';
import {prose} from './text.js';
import {count, sum} from './words.js';

// A server asks all nodes for each reading.
const kEvery = 30e3;

export const liveTraffic = () =>
    new Live({usage: '/v1/usage?namespace=*&only_routes=true&since=1h'}, {every: kEvery});

// A wildcard and a TCP port cannot be opened.
export const urlLink = (url) =>
    (/^https?:\/\/[^*]+$/.test(url) ? m('a', {href: url, rel: 'noreferrer noopener', target: '_blank'}, url) :
                                      url);

// route: a URL as the ingress reports it, of the job with this id. What keeps a URL from working may be a
// problem of the whole job.
export function served(id, namespace, {URL: url, Trouble: trouble}) {
  const own = urlProblems(id, namespace, url), ofJob = problemsOf(['job'], id, namespace);
  if (own.length) return [rated('routed', own), ' ', prose(trouble || own[0].Detail)];
  return trouble ? [badge('not served', toneOf(ofJob) || 'odd'), ' ', prose(trouble)] : badge('routed');
}

// Those of the last hour, in words. live: from liveTraffic(). `about` chooses among the routes. Errors have
// the severity of the job's problems.
export function requests(live, about, problems) {
  if (!live?.ready) return '';
  if (!live.data.usage) return m('span.none', {title: live.errors.usage.message}, 'not known');
  const all = (live.data.usage.Routes || []).filter((one) => about(one.Route)).map((one) => one.Traffic);
  const errors =
      sum(all.flatMap((one) => [one.Errors, one.Looped, one.Broken, one.Unrouted].filter(Boolean)));
  return [
    `${count(sum(all.map((one) => one.Requests)), 'request')}, `,
    errors ? badge(count(errors, 'error'), toneOf(problems) || 'odd') : 'no errors',
  ];
}
