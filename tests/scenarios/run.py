#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""The end-to-end scenarios. `run.py --help` lists them."""
import sys

import alerts
import allocs_on_disk
import attachments
import backups
import breakages
import certificates
import changes
import cluster
import compose_checkouts
import compose_commands
import compose_data
import compose_days
import compose_instances
import compose_jobs
import compose_judge
import compose_kept
import compose_large
import compose_laptop
import compose_lasting
import compose_moving
import container_scripts
import containers
import database
import delivery
import disaster
import failover
import fetching
import firewall
import five_hosts
import guards
import guide
import habits
import https
import identity
import images
import loading
import losses
import lost_machines
import moving
import names
import outages
import past
import policies
import problems
import protections
import proxy_life
import pulls
import pushing
import reaching
import reads
import recipes
import removal
import restoring
import returning
import resumption
import runner
import runtimes
import tunnels
import tutorial
import usage
import visitors
import volume_copies
import volumes
import web_tasks
import serving
import standby
import task_logs

MODULES = [failover, cluster, tutorial, web_tasks, removal, database, volumes, backups, volume_copies, standby, lost_machines, losses, attachments, certificates, resumption, identity, guards, recipes, restoring, disaster, guide, moving, breakages, usage, problems, alerts, delivery, changes, reaching, reads, https, serving, visitors, five_hosts, containers, compose_checkouts, compose_commands, compose_data, compose_days, compose_instances, compose_jobs, compose_judge, compose_kept, compose_large, compose_laptop, compose_lasting, compose_moving, container_scripts, habits, firewall, tunnels, names, policies, protections, runtimes, images, pulls, proxy_life, pushing, task_logs, fetching, outages, returning, past, allocs_on_disk, loading]

if __name__ == '__main__':
    sys.exit(runner.main([one for module in MODULES for one in module.SCENARIOS]))
