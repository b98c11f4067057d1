// SPDX-License-Identifier: MPL-2.0
// The dialogs that follow a repository and change its settings, as `nomad git follow` does.
import m from 'mithril';

import {Action} from '../action.js';
import {change} from '../api.js';
import {check, field, warnings} from '../parts.js';
import {command, duration, secondsIn} from '../words.js';

import {reportAddress, repositoryPath, usesSsh} from './branches.js';

// limits::kGitNameBytesMax
const kNameLength = 32;

function nanosecondsIn(text) {
  if (!/^(\d+(\.\d+)?[hms])+$/.test(text)) throw new Error(`"${text}" is no duration such as 30s or 72h.`);
  return secondsIn(text) * 1e9;
}

// The kinds of settings. show: makes the text of a field from the API's value. read: the reverse. words:
// makes the values of the flag.
const kText = {
  show: String,
  read: String,
  words: (text) => [text]
};
const kNumber = {
  ...kText,
  read: Number,
  input: {type: 'number', min: 1}
};
const kDuration = {
  ...kText,
  show: duration,
  read: nanosecondsIn
};
const listIn = (text) => text.split(',').map((one) => one.trim()).filter(Boolean);
const kList = {
  show: (list) => list.join(', '),
  read: listIn,
  words: (text) => (text ? listIn(text) : [''])
};
const kDomain = {
  show: (domain) => domain && `*.${domain}`,
  read: (text) => text.toLowerCase().replace(/^\*\.(?=.)/, ''),
  words: (text) => [kDomain.show(kDomain.read(text))],
};
const kSwitch = {
  show: Boolean,
  read: Boolean,
  words: (on) => [on]
};

// Each setting by its name in the API: its kind, its flag, and the label and placeholder of its field.
const kOwn = {
  URL: [kText, '', 'URL', 'git@example.com:ann/shop.git'],
  Branch: [kText, 'branch', 'Branch of production', 'main'],
  Namespace: [kText, 'namespace', 'Namespace', 'the name'],
  Files: [kList, 'file', 'Compose files, with commas between', 'the usual names'],
  Volumes: [kList, 'volume', 'Volumes of other projects that it may mount', 'none'],
  Poll: [kDuration, 'poll', 'Time between polls', '30s'],
  BuildTime: [kDuration, 'build-time', 'Longest build', '30m'],
  BuildMemoryMB: [kNumber, 'build-memory', 'Memory of a build, in MB', '2048'],
};
const kOfPreviews = {
  Domain: [kDomain, 'previews', 'Domain of previews (optional)', '*.preview.example.com'],
  Public: [kSwitch, 'preview-public', 'Previews are public, and ask for no password'],
  CopyData: [
    {...kSwitch, words: (on, name) => [on ? name : '']}, 'data-from',
    'Previews begin with a copy of production\'s data'
  ],
  Branches: [kText, 'preview-branches', 'Branches with a preview, such as feature/*,fix/*', '*'],
  Max: [kNumber, 'preview-max', 'Most previews at a time', '5'],
  MemoryMB: [kNumber, 'preview-memory', 'Memory of a preview\'s container, in MB', '1024'],
  TTL: [kDuration, 'preview-ttl', 'Time that a preview lasts after a push', '168h'],
};
const kSettings = {
  ...kOwn,
  ...kOfPreviews
};

const holderOf = (settings, key) => (key in kOwn ? settings : settings.Previews);
const trimmed = (value = '') => (typeof value === 'string' ? value.trim() : value);

function fieldValues(settings) {
  const text = (kind, value) => (value === undefined || value === null ? '' : kind.show(value));
  return Object.fromEntries(
      Object.entries(kSettings).map(([key, [kind]]) => [key, text(kind, holderOf(settings, key)[key])]));
}

// The settings that differ from those with which the dialog was opened. Hidden fields do not count.
const changedIn = (given) => Object.keys(kSettings).filter(
    (key) => (trimmed(given[key]) || '') !== (given.before[key] || '') &&
        (key in kOwn || key === 'Domain' || trimmed(given.Domain)));

const takesToken = (given) => trimmed(given.URL).startsWith('https://');
const tokenIn = (given) => takesToken(given) && trimmed(given.token);
const knownHostsIn = (given) => usesSsh(trimmed(given.URL)) && trimmed(given.knownHosts);
const hasPassword = (given) => Boolean(trimmed(given.Domain)) && !given.Public;

// An emptied field is left out, so that it gets the server's default.
function requestOf(given, settings) {
  for (const key of changedIn(given)) {
    const value = trimmed(given[key]);
    holderOf(settings, key)[key] = value === '' ? undefined : kSettings[key][0].read(value);
  }
  return {
    Settings: settings,
    NewPassword: hasPassword(given) && Boolean(given.newPassword),
    ...(tokenIn(given) && {Token: tokenIn(given), Username: trimmed(given.username) || 'git'}),
    ...(knownHostsIn(given) && {KnownHosts: `${knownHostsIn(given)}\n`}),
  };
}

// name: as the command would get it.
function shellOf(given, name, isNamed) {
  const flags = changedIn(given).filter((key) => key !== 'URL').flatMap((key) => {
    const [kind, flag, , placeholder] = kSettings[key], value = trimmed(given[key]);
    const usual = value === '' && key !== 'Namespace' && [kText, kNumber, kDuration].includes(kind);
    return kind.words(usual ? placeholder : value, name)
        .map((word) => (word === true ? `-${flag}` : `-${flag}=${word}`));
  });
  return command(
      'nomad', 'git', 'follow', isNamed && `-name=${name}`, ...flags, tokenIn(given) && '-token-file=-',
      tokenIn(given) && trimmed(given.username) && `-username=${trimmed(given.username)}`,
      knownHostsIn(given) && '-known-hosts=FILE', hasPassword(given) && given.newPassword && '-new-password',
      trimmed(given.URL) || 'URL');
}

// As core::git::name_after_url.
const nameAfter = (url) => url.replace(/\/+$/, '')
                               .replace(/\.git$/, '')
                               .split(/[/:]/)
                               .pop()
                               .toLowerCase()
                               .replace(/[^a-z0-9]+/g, '-')
                               .replace(/^-/, '')
                               .slice(0, kNameLength)
                               .replace(/-$/, '');
const nameIn = (given) => trimmed(given.name) || nameAfter(trimmed(given.URL));

function setting(given, key, more) {
  const [kind, , label, placeholder] = kSettings[key];
  return kind.read === Boolean ?
      check(given, key, label) :
      field(given, key, label, {placeholder, spellcheck: false, ...kind.input, ...more});
}

// source: undefined for a new repository.
function previewFields(given, source) {
  return [
    setting(given, 'Public'),
    source?.Settings.Previews.Domain && hasPassword(given) &&
        check(given, 'newPassword', 'Replace the password of previews'),
    setting(given, 'CopyData'),
    given.CopyData &&
        warnings(`Whoever can push a branch${
            given.Public ? ', or visits a preview,' : ''} can read production's data.`),
  ];
}

function fields(given, source) {
  const several = (...keys) => keys.map((key) => setting(given, key));
  const hasPreviews = Boolean(trimmed(given.Domain));
  const keepsToken = source?.HasToken && trimmed(given.URL) === source.Settings.URL;
  return [
    setting(given, 'URL', {required: true}),
    takesToken(given) && field(given, 'token', 'Token for HTTPS', {
      type: 'password',
      autocomplete: 'new-password',
      placeholder: keepsToken ? 'the stored one' : 'none for a public repository'
    }),
    setting(given, 'Branch'),
    !source &&
        field(
            given, 'name', 'Name of the project (optional)',
            {placeholder: nameAfter(trimmed(given.URL)), spellcheck: false}),
    setting(given, 'Domain'),
    hasPreviews && previewFields(given, source),
    m('details',
      [
        m('summary', 'More settings'),
        !source && setting(given, 'Namespace'),
        tokenIn(given) && field(given, 'username', 'User of the token', {placeholder: 'git'}),
        several('Files', 'Volumes', 'Poll', 'BuildTime', 'BuildMemoryMB'),
        hasPreviews && several('Branches', 'Max', 'MemoryMB', 'TTL'),
        usesSsh(trimmed(given.URL)) &&
            field(
                given, 'knownHosts', 'SSH keys of the host', {
                  rows: 2,
                  spellcheck: false,
                  placeholder: source?.KnownHosts || 'those of the first connection'
                },
                'textarea'),
      ]),
  ];
}

// The password of previews is only in the answer that has made it. The repository's page takes it from here.
export const newPasswords = new Map();

async function store(name, request) {
  const {PreviewPassword: password} = await change('PUT', reportAddress(name), request);
  if (password) newPasswords.set(name, password);
}

// The request would replace all settings of a repository with this name.
async function checkIsNew(name) {
  if (!name) throw new Error('The URL does not end with a name, so enter one.');
  const other = (await change('GET', '/v1/git/repositories')).find((one) => one.Source.Name === name);
  if (other)
    throw new Error(`The cluster follows ${other.Source.Settings.URL} as ${
        name}. Choose another name, or change the settings on its page.`);
}

export const followButton = () => m(Action, {
  label: 'Follow a repository',
  question: 'Each push then builds and deploys its Compose file. This needs a management token.',
  given: {before: {}},
  more: (given) => fields(given),
  shell: (given) => shellOf(given, nameIn(given), trimmed(given.name)),
  async run(given) {
    const name = nameIn(given), request = requestOf(given, {Previews: {}});
    await checkIsNew(name);
    await store(name, request);
    m.route.set(repositoryPath(name, 'access'));
  },
});

export function settingsButton(live, source) {
  const before = fieldValues(source.Settings);
  return m(Action, {
    label: 'Change settings',
    absent: source.Ending,
    question:
        'Previews begin anew, and lose their data, when they get a password or stop copying production\'s data.',
    given: {...before, before},
    more: (given) => fields(given, source),
    shell: (given) => shellOf(given, source.Name, true),
    // A request replaces all settings, so others' changes since the dialog was opened are read first.
    async run(given) {
      const newest = await change('GET', reportAddress(source.Name));
      await store(source.Name, requestOf(given, newest.Source.Settings));
      await live.reload();
    },
  });
}
