// SPDX-License-Identifier: MPL-2.0
// The ingress: the URLs of all jobs with their requests, and the certificates.
import m from 'mithril';

import {Action} from '../action.js';
import {address} from '../api.js';
import {jobProblems, problemsOf, urlProblems} from '../cluster.js';
import {Live} from '../live.js';
import {facts, field, inShell, jobLink, once, rated, section, title, toneOf, when} from '../parts.js';
import {Table} from '../table.js';
import {prose} from '../text.js';
import {liveTraffic, requests, served, urlLink} from '../traffic.js';
import {command} from '../words.js';

// No event tells of certificates.
const kEvery = 3000;

export const routesOf = (ingress) =>
    (ingress.Jobs || [])
        .flatMap(
            (job) => (job.URLs ||
                      []).map((one, i) => ({...job, ...one, key: `${i} ${job.JobID}@${job.Namespace}`})));

function gravity({JobID: id, Namespace: namespace, URL: url, Trouble: trouble}) {
  const tone = toneOf([...urlProblems(id, namespace, url), ...(trouble ? jobProblems(id, namespace) : [])]);
  return tone === 'bad' ? 2 : Number(Boolean(tone || trouble));
}

const routes = (traffic, ingress) => m(Table, {
  name: 'domains',
  rows: routesOf(ingress).sort((a, b) => gravity(b) - gravity(a)),
  none: 'No job has a domain.',
  key: (one) => one.key,
  text: (one) => `${one.URL} ${one.JobID} ${one.Namespace}`,
  columns: [
    ['URL', (one) => urlLink(one.URL)],
    ['Job', (one) => jobLink(one.JobID, one.Namespace)],
    ['State', (one) => served(one.JobID, one.Namespace, one)],
    [
      'Last hour',
      (one) => requests(
          traffic, (route) => ['URL', 'JobID', 'Namespace'].every((name) => route[name] === one[name]),
          jobProblems(one.JobID, one.Namespace))
    ],
  ],
});

const pem = (given, name, label) =>
    field(given, name, label, {rows: 4, required: true, spellcheck: false, autocomplete: 'off'}, 'textarea');

const addCertificate = (live) => m(Action, {
  label: 'Add your own certificate',
  question:
      'The proxies serve it for all its names. It replaces an earlier one of yours with the same first name.',
  more: (given) =>
      [pem(given, 'Chain', 'The certificate and its chain, in PEM'), pem(given, 'Key', 'Its key, in PEM')],
  shell: () => 'nomad ingress cert add CHAIN KEY',
  run: (given) => live.change('PUT', '/v1/ingress/certificates', given),
});

// Of two certificates with one name, the route removes the own one.
const certificateActions = (live, all, {Name: name, Own: own, Issued: issued, Failure: failure}) =>
    m('.buttons', [
      m(Action, {
        label: 'Order again',
        absent: own || !failure,
        question: `The certificate of ${name} is ordered now. The CA allows only a few failures an hour.`,
        shell: command('nomad', 'ingress', 'cert', 'retry', name),
        run: () => live.change('PUT', address`/v1/ingress/certificate/${name}/retry`),
      }),
      m(Action, {
        label: 'Remove',
        class: 'danger',
        absent: !issued || (!own && all.some((one) => one.Own && one.Name === name)),
        question: `The certificate of ${
            name} and its key are deleted for good. Browsers warn the visitors of its domains until these have another.`,
        shell: command('nomad', 'ingress', 'cert', 'remove', name),
        run: () => live.change('DELETE', address`/v1/ingress/certificate/${name}`),
      }),
    ]);

const certificates = (live, all) => m(Table, {
  name: 'certificates',
  rows: all,
  key: (one) => `${one.Own} ${one.Name}`,
  text: (one) => `${one.Name} ${one.Issued?.Names.join(' ')} ${one.State}`,
  columns: [
    ['Names', (one) => one.Issued?.Names.join(', ') || one.Name],
    ['State', (one) => [rated(one.State, problemsOf(['certificate'], one.Name)), ' ', prose(one.Failure)]],
    ['Issuer', (one) => [one.Issued?.Issuer, one.Own && ' (your own)']],
    ['Expires', (one) => one.Issued && when(one.Issued.NotAfter)],
    ['Next order', (one) => !one.Own && when(one.NextOrder)],
    ['Change', (one) => certificateActions(live, all, one)],
  ],
});

function proxies({
  Enabled: enabled,
  Settings: settings,
  ProxiesReady: ready,
  ProxiesStarting: starting,
  Reverted: reverted
}) {
  if (!enabled)
    return m('p.card.shell', [
      'The ingress is off, so no domain is served. This starts it, and accepts the terms of Let\'s Encrypt: ',
      m('code', 'nomad ingress enable -email ADDRESS')
    ]);
  return facts([
    ['Proxies', `${ready} of ${ready + starting} ready`],
    ['Ports', `${settings.HTTPPort}, ${settings.HTTPSPort}`],
    ['CA', settings.Email ? settings.ACMEDirectory : 'none'],
    ['Last change taken back', prose(reverted)],
  ]);
}

function draw(state, {ingress}) {
  if (ingress.Enabled && !state.traffic) state.traffic = liveTraffic();
  return [
    title('Domains'),
    proxies(ingress),
    section(
        'URLs', routes(state.traffic, ingress),
        m('p.none', 'Add or remove a domain on the page of its project or job.')),
    section(
        'Certificates', certificates(state.live, ingress.Certificates || []),
        m('.buttons', addCertificate(state.live))),
    inShell('nomad', 'ingress', 'status'),
  ];
}

export const Domains = {
  oninit: ({state}) => void (state.live = new Live({ingress: '/v1/ingress'}, {every: kEvery})),
  onremove: ({state}) => [state.live, state.traffic].forEach((live) => live?.stop()),
  view: ({state}) => once(state.live, (data) => draw(state, data)),
};
