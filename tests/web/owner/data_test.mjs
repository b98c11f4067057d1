// SPDX-License-Identifier: MPL-2.0
// The project's volume, and the machines that it moves between.
import assert from 'node:assert/strict';

import {lookAt} from '../everywhere_test.mjs';

import {agree, fill, pressIn, tick} from './site.mjs';

const kShop = 'shop.example.com';

async function openVolume(tab, site) {
  await site.open(tab, 'search/p_dat');
  await tab.press('shop_data');
}
const settled = (site) => site.until('/v1/procedures', (all) => !all.some((one) => one.Active));
const nodeNamed = async (site, name) => (await site.ask('GET', '/v1/nodes')).find((one) => one.Name === name);

export default {
  async 'a volume is backed up and restored, and the replaced data is erased from the trash'({tab, site}) {
    await site.shell(
        'nomad compose exec -T web sh -c "echo first >/data/note; head -c 3000000 /dev/urandom >/data/big; ln /data/big /data/same; ln -s / /data/root"');
    await settled(site);
    await openVolume(tab, site);
    await tab.matches(/Size\s+2.9 MB\s+Used by\s+shop/);
    await tab.confirm('Back up now');
    await tab.until('!document.querySelector("dialog")');
    await settled(site);
    await site.shell('nomad compose exec -T web sh -c "echo second >/data/note"');
    const [{ID: volume}] = await site.ask('GET', '/v1/volumes?type=host');
    const {Backups: [{ID: backup}]} = await site.ask('GET', `/v1/volume/host/${volume}/backups`);
    await pressIn(tab, 'backups', backup.slice(0, 8), 'Restore');
    await tab.shows('shop_data loses what was written after');
    await lookAt(tab, 'owner-restore');
    await agree(tab);
    await site.serves(kShop, '/data/note', '200 first');
    await tab.matches(/restore of volume "shop_data".*\s+done/);
    await tab.shows('until erased');
    await tab.shows('x-snapshots: 48h');
    await lookAt(tab, 'owner-volume');
    await tab.size(1280, 800);
    await tab.press('Overview');
    await tab.matches(/Deployed\s+Backup\s+shop\s[^]*\d+ \w+ ago\s+\d+ \w+ ago/);
    await tab.press('shop');
    await tab.turnTo('Volumes');
    await tab.matches(/shop_data\s+ready\s+one/);
    await tab.press('Volumes');
    await tab.shows('Host volumes');
    await tab.matches(/shop_data\s+ready\s+one\s+[\d.]+ MB\s+shop\s+\d+ \w+ ago/);
    await lookAt(tab, 'owner-volumes');
    await pressIn(tab, 'trash', 'replaced', 'Erase');
    await tab.matches(/is lost for good: [\d.]+ MB/);
    await agree(tab);
    await site.until('/v1/volumes/trash', (all) => !all.length);
  },

  async 'a machine joins with the command that the page shows'({tab, site}) {
    await site.open(tab, 'clients');
    await tab.confirm('Add a machine');
    const command = await tab.until('document.querySelector(".joining .card code").innerText');
    await lookAt(tab, 'owner-add-machine');
    site.startOnSecond(command.replace('sudo nomad cluster join', 'exec nomad cluster join -foreground'));
    await tab.matches(/two\s+ready/);
    await tab.confirm('Revoke the ticket');
    await tab.until('!document.querySelector(".joining .card")');
  },

  async 'a move shows its progress and is broken off, and another takes the volume to that machine'(
      {tab, site}) {
    await site.until(
        '/v1/cluster/network', (all) => all.Nodes.filter((one) => one.State === 'ready').length === 2);
    await openVolume(tab, site);
    // So the copy would take minutes.
    await site.shell(
        `nft 'add table inet slow; add chain inet slow copy { type filter hook input priority 0; }'
        nft add rule inet slow copy tcp sport 4646 limit rate over 10 kbytes/second drop`,
        'two');
    await tab.confirm('Move');
    await tab.shows('Copying while the jobs run');
    await tab.until('document.querySelector("[aria-label=procedures] progress").value > 0');
    await lookAt(tab, 'owner-move');
    await tab.confirm('Break off');
    await tab.shows('it was canceled');
    await site.shell('nft delete table inet slow', 'two');
    await settled(site);
    await tab.press('Move');
    await fill(tab, 'To', 'two');
    await agree(tab);
    await tab.matches(/move of volume "shop_data" from one to two\s+done/);
    await tab.matches(/Node\s+two/);
    await site.serves(kShop, '/data/note', '200 first');
  },

  async 'a drain takes the volume along, and leaves system jobs if it is asked to'({tab, site}) {
    const {ID: id} = await nodeNamed(site, 'two');
    await site.shell(
        `echo 'job "watch" {\ntype = "system"\ntask "t" {\ndriver = "docker"\nconfig {\nimage = "shop:1"\ninit = true\nargs = ["sleep", "1000"]\n}\n}\n}' |
        nomad job run -detach -`);
    const runs = (all) => all.some(
        (one) => one.JobID === 'watch' && one.ClientStatus === 'running' && one.DesiredStatus === 'run');
    await site.until(`/v1/node/${id}/allocations`, runs);
    await site.open(tab, `clients/${id}`);
    await tab.press('Drain');
    await tick(tab, 'Leave system jobs');
    await tick(tab, 'Move the host volumes');
    await tab.shows('The proxy of the ingress stays');
    await tab.shows('-ignore-system -move-volumes');
    await lookAt(tab, 'owner-drain');
    await agree(tab);
    await site.until(`/v1/node/${id}`, (node) => !node.DrainStrategy);
    assert.ok(runs(await site.ask('GET', `/v1/node/${id}/allocations`)));
    assert.equal(
        (await site.ask('GET', '/v1/volumes?type=host'))[0].NodeID, (await nodeNamed(site, 'one')).ID);
    await site.serves(kShop, '/data/note', '200 first');
  },

  async 'the volume of a stopped project is deleted, and brought back from the trash'({tab, site}) {
    await settled(site);
    await site.open(tab, 'jobs/shop');
    await tab.confirm('Stop');
    await site.until('/v1/job/shop', (job) => job.Stop);
    await site.until('/v1/volumes?type=host', ([one]) => !one.UsedByJobs);
    await openVolume(tab, site);
    await tab.press('Delete');
    await tab.shows(
        'All data of shop_data goes to the trash, and is lost for good after 7 days. Its newest backup was made');
    await agree(tab);
    await site.until('/v1/volumes?type=host', (all) => !all.length);
    await site.open(tab, 'storage');
    await pressIn(tab, 'trash', 'deleted', 'Bring back');
    await agree(tab);
    await tab.matches(/shop_data\s+ready/);
    await site.open(tab, 'jobs/shop');
    await tab.confirm('Start again');
    await site.serves(kShop, '/data/note', '200 first');
  },
};
