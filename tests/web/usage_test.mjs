// SPDX-License-Identifier: MPL-2.0
// Past usage on the pages of jobs and nodes.
export default {
  async 'the pages of a job and of a node chart their past usage'({tab, url, agent}) {
    const {NodeID} = await agent.running('steady');
    await agent.until('/v1/usage', (all) => all.Nodes && all.Tasks?.some((task) => task.JobID === 'steady'));
    const drawn = (label) =>
        `document.querySelector('[aria-label^="${label}"] polyline')?.points.length >= 2`;
    await tab.open(`${url}/ui/jobs/steady@default?tab=usage`);
    await tab.until(drawn('Peak memory of g.g'));
    await tab.shows('20 MB reserved');
    await tab.act(`document.querySelector('[aria-label="Time shown"]')`, `one => {
      one.value = '1h';
      one.dispatchEvent(new Event('change'));
    }`);
    await tab.shows('nomad job usage -since 1h steady');
    await tab.until(drawn('CPU of g.g'));
    await tab.open(`${url}/ui/clients/${NodeID}`);
    await tab.until(drawn('CPU of the machine'));
  },
};
