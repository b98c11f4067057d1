// SPDX-License-Identifier: MPL-2.0
#include "agent/client/link/leaving.h"

#include <utility>

#include "core/base/fields.h"
#include "core/model/node/last_drain.h"

namespace agent::client {
namespace {

using namespace std::chrono_literals;

// How long past the drain's deadline this node waits for servers that have not even begun the drain.
constexpr core::Duration kGrace = 5s;
// Each query waits this long, so that a lost server is noticed.
constexpr core::Duration kAsk = 10s, kAskAgain = 1s;

struct Drain {
  std::optional<core::model::DrainStrategy> under_way;
  core::model::Eligibility eligibility = core::model::Eligibility::eligible;
  std::optional<core::model::LastDrain> last;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DrainStrategy", &Drain::under_way);
    visit("LastDrain", &Drain::last);
    visit("SchedulingEligibility", &Drain::eligibility);
  }
};

core::model::DrainStrategy strategy(const config::DrainOnShutdown& wanted) {
  return {.deadline = wanted.force ? core::Duration(-1) : wanted.deadline,
          .ignore_system_jobs = wanted.ignore_system_jobs,
          .force_deadline = {},
          .started_at = {}};
}

}  // namespace

Leaving::Leaving(net::uv::Loop& loop, RemoteGateway& gateway, ServerLink& link, core::NodeId node,
                 std::string secret, std::optional<config::DrainOnShutdown> drain_first,
                 net::uv::Done<core::Unit> done, core::Logger logger)
    : loop_(loop),
      gateway_(gateway),
      link_(link),
      node_(std::move(node)),
      secret_(std::move(secret)),
      drain_(drain_first),
      done_(std::move(done)),
      log_(std::move(logger)),
      again_(loop, [this] { look(); }),
      patience_(loop, [this] { drained(false); }) {
  if (drain_)
    drain();
  else
    link_.mark_down(lifetime_.guard([this](core::Status down) { end(std::move(down)); }));
}

void Leaving::wait_past_deadline(core::Duration extra) {
  if (drain_->force || drain_->deadline > core::Duration::zero())
    patience_.arm(loop_.now() + extra + (drain_->force ? 0s : drain_->deadline));
}

void Leaving::drain() {
  LOG(log_, info, "draining this node before it leaves", {"deadline", drain_->deadline});
  wait_past_deadline(kGrace);
  gateway_.query({core::server::GetNode{node_.text}},
                 lifetime_.guard([this](const core::Result<core::server::QueryAnswer>& answer) {
                   const auto node =
                       core::from_json<Drain>(answer.ok() && answer->json ? *answer->json : "{}");
                   was_eligible_ = !node.ok() || node->eligibility == core::model::Eligibility::eligible;
                   begin_drain();
                 }));
}

void Leaving::begin_drain() {
  gateway_.command(
      core::server::DrainNode{
          .node = node_, .drain = strategy(*drain_), .mark_eligible = false, .secret_id = secret_},
      lifetime_.guard([this](const core::Result<core::server::Answer>& begun) {
        if (begun.ok()) {
          wait_past_deadline(kPastDeadline);
          return look();
        }
        LOG(log_, warn, "this node cannot be drained", {"error", begun.error()});
        drained(false);
      }));
}

void Leaving::look() {
  core::server::Query query{.request = core::server::GetNode{node_.text}, .min_index = seen_, .wait = kAsk};
  gateway_.query(std::move(query),
                 lifetime_.guard([this](const core::Result<core::server::QueryAnswer>& answer) {
                   if (!answer.ok() || answer->json == nullptr) return again_.arm(loop_.now() + kAskAgain);
                   const auto node = core::from_json<Drain>(*answer->json);
                   if (node.ok() && !node->under_way) {
                     if (node->last && node->last->meta.contains(core::model::kLeftBehind))
                       LOG(log_, warn, "the drain has ended before its hand-over",
                           {"left_behind", node->last->meta.at(core::model::kLeftBehind)});
                     return drained(!node->last || node->last->status != core::model::DrainStatus::canceled);
                   }
                   seen_ = answer->index.value;
                   look();
                 }));
}

void Leaving::drained(bool whole) {
  patience_.disarm();
  again_.disarm();
  lifetime_.renew();
  if (!whole) LOG(log_, warn, "this node leaves before it is drained");
  link_.mark_down(lifetime_.guard([this](core::Status down) { end(std::move(down)); }));
}

// After a drain the node is ineligible. Unless an operator had made it so before, it becomes eligible again
// and gets work when it returns; while it is down nothing is placed on it.
void Leaving::end(core::Status down) {
  auto tell = std::exchange(done_, nullptr);
  if (!drain_ || !down.ok()) return tell(std::move(down));
  gateway_.command(
      core::server::DrainNode{
          .node = node_, .drain = std::nullopt, .mark_eligible = was_eligible_, .secret_id = secret_},
      lifetime_.guard([tell = std::move(tell)](const core::Result<core::server::Answer>&) mutable {
        tell(core::Unit{});
      }));
}

}  // namespace agent::client
