// SPDX-License-Identifier: MPL-2.0
// The part of each step that looks at the server itself: whether it was stalled, and whether it is behind.
#include "core/base/limits/load.h"
#include "core/server/load/stuck.h"
#include "core/server/state.h"

namespace core::server {
namespace {

void excuse_silence(State& s, Duration length, Output& out) {
  s.excused_at = s.now;
  step_raft(s, raft::Stalled{length}, out);
  if (!s.duties) return;
  s.duties->unconfirmed_since = s.duties->unconfirmed_since.value_or(s.now - length);
  s.duties->stall_ended = s.now;
  confirm_leadership(s, out);
}

// A follower waits for its leader, and a leader for its voters.
void excuse_peer(State& s, const LoadReported& stuck, Output& out) {
  const auto status = s.raft.status();
  if (status.leader != stuck.stuck_under || !status.configuration.is_voter(stuck.server)) return;
  if (s.elected || stuck.server == stuck.stuck_under)
    excuse_silence(s, std::min(s.now - s.excused_at, 2 * s.config.pulse), out);
}

}  // namespace

// A server without peers has only the nodes to listen to, whose timeouts are longer.
std::optional<Instant> next_pulse(const State& s) {
  if (s.config.pulse == Duration::zero() || s.now == Instant{}) return std::nullopt;
  return s.now + s.config.pulse * (s.raft.next_deadline() ? 1 : 5);
}

void excuse_stall(State& s, Duration late, Output& out) {
  if (late <= s.config.pulse / 2) return;
  if (s.duties) s.duties->heartbeats.on_stalled(late, s.now);
  if (s.duties && late > s.config.raft.election_timeout) {
    s.duties->variable_locks.renew_all(s.now);
    s.duties->turns.prolong(late);
  }
  excuse_silence(s, late, out);
}

std::optional<LoadReported> report_stuck(const ServerId& self, const ServerId& leader, Duration unseen,
                                         Duration pulse) {
  if (leader.empty() || unseen < pulse * 3 / 2 || unseen > limits::kStuckMax) return std::nullopt;
  return LoadReported{self, {.turn = unseen}, leader};
}

void on_load(State& s, const LoadReported& input, Output& out) {
  if (input.server == s.config.raft.self) return s.pressure.on_measured(input.load);
  if (!input.stuck_under.empty()) return excuse_peer(s, input, out);
  if (s.duties) s.pressure.on_report(input.server, input.load, s.now);
}

// Loading the state and a full disk hold up applying too, but less work would not help.
void report_load(State& s, Output& out) {
  auto load = s.loading || s.disk_full ? std::nullopt : s.pressure.take_report(s.now);
  if (!load) return;
  const bool known = s.pressure.any_far_behind(s.now);
  s.pressure.on_report(s.config.raft.self, *load, s.now);
  if (!known && s.pressure.any_far_behind(s.now))
    LOG(s.log, info, "this server is far behind with its work", {"refuses", load->refuses},
        {"mostly", load->busiest}, {"unapplied", load->unapplied});
  if (!s.elected) out.load = LoadReported{s.config.raft.self, std::move(*load)};
  if (s.duties && s.pressure.any_far_behind(s.now))
    s.duties->problems.look_at(leader::ProblemTracker::Part::servers, s.now + 1s);
}

}  // namespace core::server
