# SPDX-License-Identifier: MPL-2.0
"""Routes that are judged against their own past, with the real Traefik: sites that break, and healthy ones beside them."""
from features.ingress.visitors import NEEDS, block, curl, route_problems, run, start
from features.network import tunnels
from harness import acme, host
from harness.client import await_state
from harness.scenario import Results, Scenario

BREAKING = {'missing': 'requests_not_found', 'loops': 'redirect_loop', 'cut': 'answers_broken', 'slow': 'requests_slow',
            'checkout': 'requests_failing'}
UNROUTED = {'typo': 'route_missing', 'stopped': 'route_stopped'}


def pasts(results: Results) -> None:
    one, _ = start()
    sites = [*BREAKING, *UNROUTED, 'polled']
    for name in sites:
        run(one, name)
    for name in sites:
        host.until(f'{name} answers', lambda name=name: curl(one.ip, f'http://{name}/').startswith('200'))

    def visit(urls: list[str], pause: float, patience: int = 30) -> None:
        host.start('visitor', 'sh', '-c', f"""while sleep {pause}; do curl --noproxy '*' -sLZ --parallel-immediate --max-redirs 10 \
            -m {patience} --connect-to ::{one.ip}: {' '.join(f"'http://{url}'" for url in urls)} > /dev/null 2>&1 & done""")
    visit([f'{name}/' for name in sites] + ['polled/admin.php', 'unknown/'], 1)
    visit(['polled/poll'] * 3, 1, patience=2)

    def requests(name: str) -> dict[str, int]:
        routes = one.get('/v1/usage?only_routes=true&since=1h')['Routes'] or []
        return next((route['Traffic'] for route in routes if route['Route']['URL'] == f'http://{name}'), {'Requests': 0})
    await_state('all sites have a past', lambda: all(requests(name)['Requests'] >= 15 for name in sites))
    for name in BREAKING:
        one.write(f'{acme.TOOLS}/{name}', name)
    visit(['checkout/checkout?token=hunter2'], 10)
    run(one, 'typo', block(host='tpyo', https=False))
    one.ok('nomad job scale -detach stopped 0')

    wanted = BREAKING | UNROUTED
    found = await_state('all faults are problems', lambda: (now := route_problems(one)) and all(
        now.get(name, {}).get('Cause') == cause for name, cause in wanted.items()) and now, 120)
    results.equal('the jobs with a problem', set(found), set(wanted))
    for name, key, text in (('checkout', 'Detail', 'requests for /checkout get'), ('loops', 'Detail', 'in a loop'),
                            ('typo', 'Detail', 'http://tpyo'), ('typo', 'Remedy', 'nomad job revert typo 0'),
                            ('stopped', 'Remedy', 'nomad job scale stopped g 1')):
        results.check(text in found[name][key], f'the problem of {name}: {found[name]}')
    status = one.ok('nomad ingress status 2>&1')
    for text in ('were redirected in a loop', 'broke off', 'the URL had no route'):
        results.check(text in status, f'{text} is not in {status}')
    counted = requests('cut').get('Broken', 0)
    await_state('a site without any whole answer is still counted', lambda: requests('cut').get('Broken', 0) > counted)

    one.crash()
    one.set_up('nomad cluster init')
    tunnels.await_nodes(one, 1)
    before = requests('missing')['Requests']
    await_state('the new leader has had samples', lambda: requests('missing')['Requests'] >= before + 20)
    results.equal('the problems after a restart', {name: problem['Since'] for name, problem in route_problems(one).items()},
                  {name: problem['Since'] for name, problem in found.items()})

    for name in BREAKING:
        one.write(f'{acme.TOOLS}/{name}', '')
    for name in UNROUTED:
        one.ok(found[name]['Remedy'].rsplit(': ', 1)[1])
    await_state('the problems end with their causes', lambda: not route_problems(one), 120)


SCENARIOS = [Scenario('visitors-pasts', NEEDS, pasts)]
