#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# What `make install` puts into a folder of its own, whose name has a space. NOMAD_BIN: the program.
passed=0
failed=0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root="$work/a root"
to=$root/usr/local

check() {
  what=$1; shift
  if "$@" >"$work/out" 2>&1; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    cat "$work/out"
    echo "failed: install: $what"
  fi
}
put() { DESTDIR=$root PREFIX=/usr/local agent/package/install.sh "$NOMAD_BIN"; }
lacks() { ! grep -r "$@"; }

check "it succeeds" put
check "the program runs" "$to/bin/nomad" version
check "the unit starts that program" grep -q '^ExecStart=/usr/local/bin/nomad agent' "$to/lib/systemd/system/nomad.service"
check "the unit for shutdowns is there" test -s "$to/lib/systemd/system/nomad-tasks.service"
check "the unit for standbys is there" test -s "$to/lib/systemd/system/nomad-handover.service"
check "Podman's containers wait for it" grep -qx Before=nomad-tasks.service "$to/lib/systemd/system/libpod-.scope.d/nomad.conf"
check "no folder is left unnamed" lacks -E '@(BIN|SYSCONF|DOC)@' "$to/lib" "$to/share/man"
for page in man1/nomad.1 man8/nomad-agent.8; do check "$page is a manual page" grep -q '^\.Dt' "$to/share/man/$page"; done
check "bash completes" bash -c '. "$1" && complete -p nomad' - "$to/share/bash-completion/completions/nomad"
check "zsh has completions" grep -q '^#compdef nomad' "$to/share/zsh/site-functions/_nomad"
check "fish has completions" grep -q '^complete ' "$to/share/fish/vendor_completions.d/nomad.fish"
check "the manual is there" test -s "$to/share/doc/nomad/reference/cluster-by-hand.md"
check "the files for monitoring are there" test -s "$to/share/doc/nomad/monitoring/alerts.yml"
check "the example configuration is valid" "$to/bin/nomad" config validate "$root/etc/nomad.d"
check "it is that of the earlier releases, so dpkg asks nothing" test "$(git hash-object "$root/etc/nomad.d/nomad.hcl")" = \
  "$(git rev-parse 35355046:agent/package/config/nomad.hcl)"
check "the page that it names is there" test -s "$to/share/doc/nomad/configuration.md"
echo '# mine' >"$root/etc/nomad.d/nomad.hcl"
put
check "a configuration that is there stays" grep -qx '# mine' "$root/etc/nomad.d/nomad.hcl"
mv "$root/etc/nomad.d/nomad.hcl" "$root/etc/nomad.d/cluster.hcl"
put
check "another configuration gets no nomad.hcl beside it" test ! -e "$root/etc/nomad.d/nomad.hcl"
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
