# SPDX-License-Identifier: MPL-2.0
"""Finds the real programs, and installs those that Debian or conda-forge has."""
import glob
import os
import pathlib
import platform
import re
import shutil
import subprocess
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[3]
OURS = os.path.abspath(os.environ.get('NOMAD_BIN', ROOT / 'build/nomad'))
RELEASES = {'next-release': os.environ.get('NOMAD_NEXT_BIN', ROOT / 'build/release/nomad-next'),  # tests/next_release
            'last-release': os.environ.get('NOMAD_RELEASED_BIN', ROOT / 'build/nomad-5098d0cc7')}  # tests/released.sh
# Versions in conda-forge. The integration tests use the same folders. OFFICIAL_NOMAD and so on may name other builds.
CONDA = {'nomad': '1.11.3', 'vault': '2.0.1', 'consul': '1.7.3', 'traefik': '3.7', 'docker-compose': '5.5.1', 'minio': '2025.01.20.14.49.07'}
CONDA_PACKAGES = {'minio': 'minio-server'}
DEBIAN = {'prometheus': 'prometheus', 'dig': 'bind9-dnsutils', 'chromium-headless-shell': 'chromium-headless-shell', 'mmdebstrap': 'mmdebstrap',
          'dockerd': 'docker.io', 'podman': 'podman', 'buildah': 'buildah', 'promtool': 'prometheus', 'postgres': 'postgresql',
          'pebble': 'pebble', 'pebble-challtestsrv': 'pebble', 'lego': 'lego', 'tcpdump': 'tcpdump', 'pgrep': 'procps',
          'nginx': 'nginx-light', 'redis-server': 'redis-server', 'javac': 'default-jdk-headless', 'openssl': 'openssl',
          'wireguard-go': 'wireguard-go', 'wg': 'wireguard-tools', 'iperf3': 'iperf3', 'wrk': 'wrk', 'restic': 'restic',
          'faketime': 'faketime', 'prometheus-alertmanager': 'prometheus-alertmanager', 'runc': 'runc', 'zstd': 'zstd', 'sqlite3': 'sqlite3',
          'aiosmtpd': 'python3-aiosmtpd', 'sshd': 'openssh-server', 'rsyslogd': 'rsyslog-openssl', 'systemd-journald': 'systemd',
          'btrfs': 'btrfs-progs', 'mkfs.btrfs': 'btrfs-progs', 'nft': 'nftables', 'mkfs.ext4': 'e2fsprogs', 'tini-static': 'tini', 'docker-registry': 'docker-registry', 'seccomp.json': 'golang-github-containers-common'}
# Unpacked and not installed: Podman would take it, also on a machine that crun refuses.
CRUN = ROOT / 'build/others/crun/usr/bin/crun'


def prefix(name: str) -> pathlib.Path:
    return ROOT / 'build/others' / f'{name}-{CONDA[name]}'


def find(name: str) -> str | None:
    if name in RELEASES:
        return shutil.which(os.path.abspath(RELEASES[name]))
    if name in CONDA and (named := os.environ.get(f'OFFICIAL_{name.upper()}')):
        return named
    if name == 'crun' and CRUN.exists():
        return str(CRUN)
    if name == 'seccomp.json':
        return next(iter(glob.glob('/usr/share/containers/seccomp.json')), None)
    folders = [str(prefix(name) / 'bin')] if name in CONDA else []
    if name not in ('nomad', 'docker-compose'):  # those on the PATH may be ours, or Compose 1
        folders += [os.environ['PATH'], '/usr/sbin', '/lib/systemd', *glob.glob('/usr/lib/postgresql/*/bin')]
    return shutil.which(name, path=':'.join(folders))


def path(name: str) -> str:
    found = find(name)
    assert found, f'the scenario does not say that it needs {name}'
    return found


def unpack_crun() -> None:
    CRUN.parents[3].mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        subprocess.call(['sh', '-c', '"$0" libyajl2 && { apt-get download -qq crun || { apt-get update -qq && apt-get download -qq crun; }; } '
                         '2>/dev/null && dpkg -x crun_*.deb "$1"', ROOT / 'tests/deps.sh', CRUN.parents[2]], cwd=folder)


def install(names: list[str]) -> str:
    """Returns why a program cannot be had; empty if all are there."""
    for name in names:
        if find(name):
            continue
        if name == 'next-release':
            return f'{name} is not built; `make next-release` links it'
        if name in RELEASES:
            return f'{name} is not built; `make released` builds it from the git history'
        if name == 'crun':
            unpack_crun()
        elif name in DEBIAN:
            subprocess.call([ROOT / 'tests/deps.sh', DEBIAN[name]])
        elif shutil.which('micromamba'):
            subprocess.call(['micromamba', 'create', '-y', '-q', '-p', prefix(name),
                             '--override-channels', '-c', 'conda-forge', f'{CONDA_PACKAGES.get(name, name)}={CONDA[name]}'], stdout=subprocess.DEVNULL)
        if not find(name):
            hint = f', and Debian does not package it; install micromamba, or name the program in OFFICIAL_{name.upper()}'
            return f'{name} is not installed' + (hint if name in CONDA else '')
    return ''


def libraries(*files: str | pathlib.Path) -> list[str]:
    """Those of Debian, which load in any root. This machine may prefer those of a newer GCC, in another folder."""
    environment = {**os.environ, 'LD_LIBRARY_PATH': f'/lib/{platform.machine()}-linux-gnu'}
    said = subprocess.run(['ldd', *files], env=environment, capture_output=True, text=True).stdout
    return sorted(set(re.findall(r'(/\S+) \(0x', said)))
