// SPDX-License-Identifier: MPL-2.0
// Submits a job file, a new one or that of a job: first its plan is shown, and what is registered is exactly
// what was planned.
import m from 'mithril';

import {address, change} from '../api.js';
import {changes} from '../diff.js';
import {JobEditor} from '../job_editor.js';
import {facts, inShell, inSpace, jobPath, problem, section, title, TokenForm} from '../parts.js';
import {deployHint, isProject} from '../project.js';
import {prose} from '../text.js';
import {reasons} from '../unplaced.js';
import {attachmentsIn, refuseUnread} from '../unread.js';

const kUpdates = {
  Place: 'to start',
  Canary: 'as canary to start',
  Stop: 'to stop',
  Migrate: 'to move',
  InPlaceUpdate: 'to update in place',
  DestructiveUpdate: 'to replace',
  Preemptions: 'to displace',
  Ignore: 'unchanged',
};

const inGroup = (updates) => Object.entries(kUpdates)
                                 .filter(([name]) => updates[name] > 0)
                                 .map(([name, words]) => `${updates[name]} ${words}`)
                                 .join(', ');

const planned =
    ({Annotations: notes, FailedTGAllocs: failed, Remedies: remedies, Warnings: warnings, Diff: diff}) =>
        [section('Changes', changes(diff)),
         section(
             'Allocations',
             facts(Object.entries(notes?.DesiredTGUpdates || {})
                       .map(([group, updates]) => [group, inGroup(updates) || 'nothing to do']))),
         failed && section('Cannot be placed now', m('.problem', reasons(failed, remedies))),
         warnings && section('Warnings', m('pre', prose(warnings))),
];

const kExample = `job "hello" {
  group "hello" {
    task "hello" {
      driver = "docker"
      config {
        image = "busybox"
        args  = ["sleep", "3600"]
      }
    }
  }
}`;

const edit = (state, news) => Object.assign(state, {plan: null, error: null}, news);
const asJson = (job) => ({text: JSON.stringify(job, null, 2), variables: ''});
const isJson = (text) => text.trimStart().startsWith('{');

// The text that the job was written in. Without one, or if its variables were given as flags, the job as
// JSON.
async function open(state, [id, namespace]) {
  const job = state.stored = await change('GET', address`/v1/job/${id}?namespace=${namespace}`);
  const written =
      await change('GET', address`/v1/job/${id}/submission?namespace=${namespace}&version=${job.Version}`)
          .catch(() => null);
  const whole = written?.Source && !Object.keys(written.VariableFlags || {}).length;
  edit(
      state,
      whole ? {text: written.Source, opened: written.Source, variables: written.Variables || ''} :
              asJson(job));
}

async function parsed({text, variables, stored}) {
  const given = isJson(text) ?
      JSON.parse(text) :
      await change(
          'PUT', '/v1/jobs/parse?namespace=*', {JobHCL: text, Variables: variables, Canonicalize: true});
  const job = given.Job || given;
  if (!job.ID) throw new Error('The job has no ID.');
  // A file that names no namespace was run in the one that a flag named.
  const unnamed = !job.Namespace || job.Namespace === 'default';
  return {...job, Namespace: unnamed ? stored?.Namespace || 'default' : job.Namespace};
}

async function plan(state) {
  const {text, variables} = state;
  refuseUnread(text, state.opened);
  const job = await parsed(state);
  const answer =
      await change('PUT', address`/v1/job/${job.ID}/plan?namespace=${job.Namespace}`, {Job: job, Diff: true});
  if (state.text === text && state.variables === variables) Object.assign(state, {job, plan: answer});
}

async function run({job, plan, text, variables}) {
  await change('PUT', address`/v1/jobs?namespace=${job.Namespace}`, {
    Job: job,
    EnforceIndex: true,
    JobModifyIndex: plan.JobModifyIndex,
    Submission: {Source: text, Format: isJson(text) ? 'json' : 'hcl2', Variables: variables},
  });
  m.route.set(jobPath(job.ID, job.Namespace));
}

async function attempt(state, work) {
  Object.assign(state, {busy: true, error: null});
  await work(state).catch((error) => (state.error = error));
  state.busy = false;
  m.redraw();
}

function editor(state) {
  const area = (name, more) => m('textarea', {
    spellcheck: false,
    value: state[name],
    oninput: ({target}) => edit(state, {[name]: target.value}),
    ...more
  });
  const read = ({target: {files: [file]}}) =>
      file && attempt(state, async () => edit(state, {text: await file.text()}));
  const submit = (event) => {
    event.preventDefault();
    attempt(state, plan);
  };
  return m('form', {onsubmit: submit}, [
    m(JobEditor, {
      label: 'Job file, in HCL or JSON',
      text: state.text,
      placeholder: kExample,
      faulty: Number(/\.hcl:(\d+)/.exec(state.error?.message)?.[1]) || 0,
      onchange: (text) => edit(state, {text}),
    }),
    (state.variables !== '' || /^\s*variable\s/m.test(state.text)) &&
        m('label', ['Values of its variables', area('variables', {rows: 3, placeholder: 'name = "value"'})]),
    m('.buttons',
      [
        m('button', {disabled: state.busy, class: state.plan ? '' : 'main'}, 'Plan'),
        state.stored && !isJson(state.text) &&
            m('button', {type: 'button', onclick: () => edit(state, asJson(state.stored))}, 'Edit as JSON'),
        m('input', {type: 'file', 'aria-label': 'Read a job file', onchange: read}),
      ]),
  ]);
}

export const Run = {
  oninit({state, attrs: {id}}) {
    Object.assign(state, {text: '', variables: ''});
    if (id) attempt(state, () => open(state, inSpace(id)));
  },
  view({state, attrs: {id}}) {
    const {error, plan, busy} = state;
    if (id && !state.stored && error)
      return error.needsToken ? m(TokenForm, {error}) : [title('Not available'), problem(error)];
    if (id && busy && !state.text) return m('p', {role: 'status'}, 'Loading …');
    const button = {type: 'button', disabled: busy, onclick: () => attempt(state, run)};
    return [
      title(id ? `Edit ${state.stored.ID}` : 'Run a job'),
      id && isProject(state.stored) &&
          m('p.warning',
            'This job was made of a Compose file, and the next deployment undoes what you change here.'),
      editor(state),
      attachmentsIn(state.text).length > 0 && m('p.none', 'Attachments keep the contents that are stored.'),
      (!id || isProject(state.stored)) &&
          deployHint(id ? 'edit the project' : 'deploy a Compose project', state.stored?.Namespace),
      error && problem(error),
      plan &&
          m('div', {oncreate: ({dom}) => dom.scrollIntoView({block: 'nearest'})},
            [planned(plan), m('.buttons', m('button.main', button, `Run ${state.job.ID}`))]),
      inShell(plan ? `nomad job run -check-index ${plan.JobModifyIndex} FILE` : 'nomad job plan FILE'),
    ];
  },
};
