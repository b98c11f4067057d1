# SPDX-License-Identifier: MPL-2.0
"""A machine that can lose its power: it also has its own processes, /run and boot ID."""
from harness import host, programs
from harness.machines import Machine

NEEDS = ['tini-static']


class Computer(Machine):
    COMMAND_SECONDS_MAX = 1200

    def __init__(self, name: str, number: int, has_docker: bool) -> None:
        self.has_docker = has_docker
        super().__init__(name, number)

    def power_on(self) -> None:
        absent = 'podman' if self.has_docker else 'docker dockerd podman'
        self.hold(['--pid', '--fork', '--kill-child', '--mount-proc'], f"""
            mount --bind {host.WORK} /mnt; mount -t tmpfs -o mode=755 tmpfs /run; mkdir {host.WORK}; mount --move /mnt {host.WORK}
            cat /proc/sys/kernel/random/uuid >/run/boot_id; mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
            for engine in {absent}; do while path=$(which $engine); do mount --bind /dev/null "$path"; done; done
            mount --make-rshared /; echo made; exec {programs.path('tini-static')} sleep infinity""")
        if self.has_docker:
            host.start(f'{self.name}-dockerd', *self.words('exec dockerd --storage-driver overlay2'))
            host.until(f'Docker answers on {self.name}', lambda: self.run('docker version')[0] == 0)

    def words(self, script: str) -> list[str]:
        program, *rest = super().words(f'cd {self.home}; {script}')
        return [program, f'--pid=/proc/{self.holder.pid}/ns/pid_for_children', *rest]

    def power_off(self) -> None:
        """The kernel kills all processes of a namespace with its first one, and their mounts go with them."""
        groups = self.run('cat /proc/[0-9]*/cgroup')[1]
        host.shell(f'ip link delete m{self.number}; kill $(cat /proc/{self.holder.pid}/task/{self.holder.pid}/children)')

        def has_ended() -> bool:
            host.thaw(groups)
            return self.holder.poll() is not None
        host.until(f'{self.name} is off', has_ended)

    def boot(self) -> None:
        self.power_on()
        self.start_agent()

    def start_agent(self) -> None:
        self.agent = host.start(self.name, *self.words('exec nomad agent -config /etc/nomad.d'))
