// SPDX-License-Identifier: MPL-2.0
// The URLs of a job, and changes of its `ingress` blocks. view: that of its page.
import m from 'mithril';

import {Action} from '../action.js';
import {change} from '../api.js';
import {hostIn} from '../cluster.js';
import {domainOf, rivalOf} from '../domain_name.js';
import {check, choice, field, link, problem, section} from '../parts.js';
import {composeCommand, isProject} from '../project.js';
import {Table} from '../table.js';
import {served, urlLink} from '../traffic.js';

// So that no request goes to a container that does not listen yet.
const kListens = {
  Name: 'listens',
  Type: 'tcp',
  Interval: 2e9,
  Timeout: 2e9
};

const servicesIn = (group) => [group, ...group.Tasks].flatMap((one) => one.Services || []);
const blocksIn = (group) => servicesIn(group).flatMap((service) => service.Ingress || []);
const isGuarded = (service) => service.Ingress?.some((one) => one.Allow?.length || one.BasicAuth?.length) ||
    service.Tags?.some((tag) => /^traefik\..*\.middlewares=/i.test(tag));

// What can get requests, as [its name, its group]: the services of a Compose file, or those of a job file.
const targets = (job) => job.TaskGroups.flatMap(
    (group) => (isProject(job) ? group.Tasks : servicesIn(group).filter((one) => one.PortLabel))
                   .map((one) => [one.Name, group]));

// A Compose service is registered once for each port that gets requests.
function serviceAt(job, group, name, port) {
  const task = group.Tasks.find((one) => one.Name === name);
  const all = (task.Services = task.Services || []);
  const known = all.find((one) => one.PortLabel === port) || all.find((one) => !one.PortLabel);
  if (known) return Object.assign(known, {PortLabel: port});
  const plain = `${job.ID}-${name}`.replace(/[^a-zA-Z0-9]+/g, '-').slice(0, 56);
  const onHost = (group.Networks?.[0]?.Mode || 'host') === 'host';
  all.push({
    Name: `${plain}-${port}`,
    Provider: 'nomad',
    PortLabel: port,
    Checks: [kListens],
    ...(onHost && {Address: '${attr.unique.network.ip-address}'}),
  });
  return all.at(-1);
}

const hostOf = (given) => domainOf(given.host).host;

function keeping(job, given) {
  const host = hostOf(given) || 'HOST', project = isProject(job);
  return m('p', [
    `The next "nomad ${
        project ? 'compose up' : 'job run'}" removes the domain, unless the service has this in your file: `,
    m('code',
      project ? `x-ingress: { host: ${host}, port: ${given.port || 'PORT'}${
                    given.https ? '' : ', https: false'} }` :
                `ingress { host = "${host}"${given.https ? '' : ' https = false'} }`),
  ]);
}

const deployCommand = (view, job) =>
    (isProject(job) ? composeCommand(job.Namespace, 'up') : view.shell('job run', 'FILE'));

// Stops at the first attempt, after which the dialog offers a box to tick.
async function confirmSharing(job, given, host) {
  const rival = rivalOf(await change('GET', '/v1/ingress'), job, host);
  if (!rival || (given.shares && given.taken === host)) return;
  const theirs = hostIn(rival.URL);
  if (rival.Namespace !== job.Namespace && theirs === host)
    throw new Error(`${rival.JobID} in the namespace ${rival.Namespace} serves ${
        host}, and two namespaces cannot share a domain.`);
  Object.assign(given, {taken: host, shares: false});
  throw new Error(`${rival.JobID} serves ${theirs}, and ${job.ID} would get a part of its visitors.`);
}

function addDomain(view, job) {
  const all = targets(job), routed = job.TaskGroups.flatMap(servicesIn).find((one) => one.Ingress?.length);
  const first = all.findIndex(([, group]) => servicesIn(group).includes(routed));
  return m(Action, {
    label: 'Add a domain',
    absent: job.Stop || !all.length,
    question:
        'Point the domain at a node first. The new version of the job may replace the service\'s containers, which lose their files outside of volumes.',
    given: {target: String(Math.max(first, 0)), port: routed?.PortLabel, https: true},
    more: (given) =>
        [field(given, 'host', 'Domain', {required: true, placeholder: 'shop.example.com'}),
         choice(given, 'target', 'Service', all.map(([name], i) => [String(i), name])),
         isProject(job) &&
             field(
                 given, 'port', 'Port in the container',
                 {type: 'number', min: 1, max: 65535, required: true}),
         check(given, 'https', 'HTTPS, with a certificate'),
         given.taken && given.taken === hostOf(given) && check(given, 'shares', 'Share the visitors'),
         keeping(job, given),
  ],
    shell: () => deployCommand(view, job),
    async run(given) {
      const [name, group] = all[given.target], {host, refusal} = domainOf(given.host);
      if (refusal) throw new Error(refusal);
      // A second block would share the requests of the first.
      if (job.TaskGroups.flatMap(blocksIn).some((one) => one.Host === host && !one.Path))
        throw new Error(`${job.ID} has the domain ${host} already.`);
      if (servicesIn(group).some(isGuarded))
        throw new Error(`${
            name} has a guard, such as a password, that a new domain would bypass. Add the domain in your file.`);
      await confirmSharing(job, given, host);
      return view.revise(job, [group.Name], (next) => {
        const service = isProject(job) ? serviceAt(job, next, name, given.port) :
                                         servicesIn(next).find((one) => one.Name === name && one.PortLabel);
        service.Ingress = [...service.Ingress || [], {Host: host, HTTPS: given.https}];
      });
    },
  });
}

// With all its paths, since one that is left might have been guarded by another. Routers of tags stay.
function removeDomain(view, job, url) {
  const host = hostIn(url);
  const groups = job.TaskGroups.filter((group) => host && blocksIn(group).some((one) => one.Host === host));
  return m(Action, {
    label: 'Remove',
    class: 'danger',
    absent: job.Stop || !groups.length,
    question: `Visitors no longer reach ${job.ID} at ${
        host}, on any path. Its settings, such as a password, are lost. Remove it from your file too, or the next deployment brings it back.`,
    shell: deployCommand(view, job),
    run: () => view.revise(
        job, groups.map((group) => group.Name),
        (next) => {
          for (const service of servicesIn(next).filter((one) => one.Ingress)) {
            service.Ingress = service.Ingress.filter((one) => one.Host !== host);
            delete service.Meta?.nomad_ingress_guarded;  // the servers set it again while a guard is left
          }
        }),
  });
}

export const takesDomains = (job) => ['service', 'system'].includes(job.Type) && targets(job).length > 0;

export function domains(view, job) {
  const {data: {ingress: report}, errors, ready} = view.related;
  const table = () => m(Table, {
    name: 'domains',
    rows: view.urls().map((one, i) => ({...one, key: `${i} ${one.URL}`})),
    none: 'No domain yet.',
    key: (one) => one.key,
    columns: [
      ['URL', (one) => urlLink(one.URL)], ['State', (one) => served(job.ID, job.Namespace, one)],
      ['Change', (one) => removeDomain(view, job, one.URL)]
    ],
  });
  return section(
      'Domains', errors.ingress ? m('p.none', `Not shown: ${errors.ingress.message}.`) : ready && table(),
      (report?.Faults || []).map((fault) => problem(`Not accepted: ${fault}`)),
      m('.buttons', [addDomain(view, job), link('/domains', 'All domains and certificates')]));
}
