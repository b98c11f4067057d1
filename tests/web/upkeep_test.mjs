// SPDX-License-Identifier: MPL-2.0
// Snapshots, checks of releases and upgrades. A dev agent has no Btrfs, proxies or service manager, so the
// agent's answers are pretended.
import assert from 'node:assert/strict';

import {lookAt} from './everywhere_test.mjs';

const kNow = new Date().toISOString();

export default {
  async 'a volume lists its snapshots, and names its newest copy when its node is lost'({tab, url}) {
    const id = 'aaaaaaaa-0000-4000-8000-000000000000', path = `/v1/volume/host/${id}`;
    const snapshot = (ID, more) => ({ID, Kind: 'snapshot', Time: kNow, NodeID: 'n', Place: 'two', ...more});
    await tab.pretend(`${path}?`, {
      ID: id,
      Name: 'shop_data',
      Namespace: 'default',
      State: 'ready',
      NodeID: 'gone',
      Lost: true,
      Snapshots: {Keep: 48 * 3600e9, Every: 10e9},
      NewestCopy:
          {Name: 'the snapshot on two', Time: kNow, Command: 'nomad volume restore -copy bbbbbbbb aaaaaaaa'}
    });
    await tab.pretend(`${path}/copies`, [
      snapshot('bbbbbbbb', {Note: 'before version 4 of job shop'}),
      snapshot('cccccccc', {Doubt: 'node one is down'})
    ]);
    await tab.open(`${url}/ui/storage/volumes/dynamic/${id}@default`);
    await tab.matches(/shop_data\s+unavailable/);
    await tab.matches(/newest copy is the snapshot on two of .*: nomad volume restore -copy bbbbbbbb/);
    await tab.matches(
        /before version 4 of job shop[^]*nomad volume restore aaaaaaaa -copy=bbbbbbbb[^]*node one is down/);
    await tab.matches(/Kept for\s+48h/);
    assert.doesNotMatch(await tab.value('document.body.innerText'), /copy=cccccccc/);
    await lookAt(tab, 'snapshots');
  },

  async 'a job says why its release has failed the check'({tab, url, agent}) {
    const {JobModifyIndex} = await agent.ask('GET', '/v1/job/steady');
    const Failure = {Kind: 'failing', Text: 'GET /cart gives 500'};
    await tab.pretend(
        '/v1/job/steady/ingress',
        {Releases: [{Release: {Group: 'g', JobModifyIndex}, Stage: 'failed', Began: kNow, Failure}]});
    await tab.open(`${url}/ui/jobs/steady`);
    await tab.matches(/Check of the release[^]*g\s+0\s+failed\s+GET \/cart gives 500/);
  },

  async 'an upgrade shows whose turn it is, and says that breaking it off undoes it'({tab, url}) {
    await tab.pretend('/v1/procedures', [{
                        ID: 'u',
                        Kind: 'upgrade',
                        Title: 'upgrade of the cluster to 0.7',
                        Active: true,
                        Cancelable: true,
                        Step: 2,
                        Steps: 5,
                        Since: kNow,
                        StageText: 'Stopped; `nomad cluster upgrade` goes on'
                      }]);
    await tab.pretend('/v1/cluster/maintenance', {Completed: 1, Current: [{Name: 'two'}]});
    for (const path of ['', 'clients']) {
      await tab.open(`${url}/ui/${path}`);
      await tab.matches(/Stopped; nomad cluster upgrade goes on\s+1 machine done; now two/);
    }
    await lookAt(tab, 'upgrade');
    await tab.press('Break off');
    await tab.shows('The upgrade is undone');
  },
};
