// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/compose/projects.h"

#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "tests/sim/cluster.h"
#include "tests/sim/faults.h"
#include "tests/sim/setup.h"
#include "tests/support/project_scene.h"

namespace sim {
namespace {

using namespace std::chrono_literals;

class ProjectHistory {
 public:
  explicit ProjectHistory(std::uint64_t seed) : world_(seed) {}

  std::string run() {
    for (const auto& server : cluster_.nodes())
      server->follow([this](const core::server::Applied& applied) { follow(applied); });
    cluster_.start();
    faults_.start(plan_strikes(world_.rng().fork(), 4s, kTrouble));
    serve_as_node();
    act_as_user();
    world_.run_until(core::Instant{kTrouble});
    faults_.stop();
    cluster_.heal();
    calm_ = true;
    // A command may still be on its way.
    world_.run_until(world_.now() + 15s);
    for (const auto end = world_.now() + 1min; world_.broken().empty() && !unfinished().empty();) {
      if (world_.now() > end) world_.fail("I34: " + unfinished());
      world_.run_until(world_.now() + 1s);
    }
    return world_.broken().empty() ? "" : "projects: " + world_.broken();
  }

 private:
  using Status = core::model::ClientStatus;

  static Options project_options() {
    Options out;
    out.servers = out.founders = 3;
    out.timings = {.sync = 10ms, .apply = 30ms, .store = 200ms, .schedule = 100ms};
    out.network.delay = 10ms;
    out.faults.partitions = out.faults.pauses = out.faults.hunts = true;
    out.segment_bytes = 1 << 18;
    out.snapshot_every = 100'000;
    return out;
  }

  void send(core::server::Command command) {
    if (auto* server = cluster_.any(); server != nullptr && !server->paused())
      server->submit(std::move(command), [](const auto&) {});
  }

  // The first server that applies an entry gets no snapshot in its place, so no change is missed.
  void follow(const core::server::Applied& applied) {
    if (view_ && applied.view->index() <= view_->index()) return;
    for (const auto& change : applied.changes)
      if (!view_ || change.index > view_->index()) observe(change.fact);
    view_ = applied.view;
  }

  void observe(const core::model::Fact& fact) {
    if (const auto* node = fact.get_if<core::model::NodeChanged>()) was_down_ |= node->node->away();
    if (const auto* changed = fact.get_if<core::model::AllocChanged>()) {
      const auto& alloc = *changed->alloc;
      migrations_.erase(alloc.id);
      if (alloc.task_group == "migrate" && !alloc.terminal() && alloc.job->job_modify_index == version_)
        migrations_.insert(alloc.id);
    }
    const auto* changed = fact.get_if<core::model::JobChanged>();
    if (changed == nullptr || changed->job->job_modify_index == version_) return;
    if (!changed->job->stop && !migrations_.empty() && !was_down_)
      world_.fail("I34: an update replaces a migration that has not ended");
    version_ = changed->job->job_modify_index;
    migrations_.clear();
  }

  void act_as_user() {
    namespace project = test::project;
    if (calm_) return;
    world_.after(world_.rng().jitter(500ms), [this] { act_as_user(); });
    if (!view_) return;
    const auto id = core::make_uuid(world_.rng());
    const auto job = view_->job(project::kShop);
    const auto kind = job && !job->stop ? world_.rng().below(100) : 0;
    send(kind < 70   ? project::up(*view_, id, ++release_)
         : kind < 93 ? project::renew(*view_, id, ++release_)
                     : project::down(*view_, id));
  }

  // Each change of a container or a volume takes a random number of turns.
  void serve_as_node() {
    world_.after(200ms, [this] { serve_as_node(); });
    if (!view_) return;
    const auto known = view_->node(node_.id);
    if (!known || known->away()) return send(core::server::RegisterNode{node_});
    if (world_.rng().chance(300)) send(core::server::UpdateNodeStatus{node_.id, node_.secret_id});
    for (const auto& [volume, change] : core::server::orders_for(*view_, node_.id).volumes)
      if (volume.state != core::model::DynamicHostVolumeState::ready && world_.rng().chance(500))
        send(core::server::ReportHostVolume{node_.id, node_.secret_id, volume.ns, volume.id, change, "",
                                            "/v"});
    for (const auto& alloc : view_->pick_on(node_.id, core::model::holds_room))
      if (const auto status = next_status(*alloc); status && world_.rng().chance(400)) {
        auto report = test::project::report(*alloc, *status, world_.wall());
        report.client_description = Ledger::report_name(++reports_);
        send(core::server::UpdateAllocs{node_.id, node_.secret_id, {std::move(report)}});
      }
  }

  static std::optional<Status> next_status(const core::model::Allocation& alloc) {
    if (alloc.server_terminal()) return Status::complete;
    if (alloc.client_status == Status::pending) return Status::running;
    if (alloc.task_group == "migrate") return Status::complete;
    // An update in place asks for the health again.
    return alloc.deployment_id->empty() || alloc.is_healthy() ? std::nullopt : std::optional(Status::running);
  }

  std::string unfinished() const {
    const auto* stored = view_ ? view_->get<core::model::ProjectOperations>("default/shop") : nullptr;
    if (stored == nullptr) return "";
    const auto& last = stored->operations.front();
    if (last.active()) return "an operation stays in the stage " + std::string(core::to_word(last.stage));
    if (was_down_) return "";  // then its volume cannot be deleted
    if (last.stage != core::model::ProjectStage::done) return "the last operation has failed: " + last.error;
    for (const auto& id : last.work.volumes)
      if (view_->record(core::model::dynamic_host_volume_key("default", id)))
        return "a volume is not deleted";
    const auto job = view_->job(test::project::kShop);
    if (last.verb == core::model::ProjectVerb::down) return job ? "`down -v` has left the job" : "";
    return job && !job->stop && job->groups[0].count == 1 ? "" : "`up` has left the services stopped";
  }

  World world_;
  Options options_ = project_options();
  Ledger ledger_{world_};
  Cluster cluster_{world_, ledger_, options_};
  Faults faults_{world_, cluster_, options_.faults};
  const core::model::Node node_ = test::project::node();
  std::shared_ptr<const core::model::StateView> view_;  // the newest of any server
  core::Index version_;
  std::set<core::AllocId> migrations_;  // of that version, that have not ended
  bool calm_ = false, was_down_ = false;
  int release_ = 0;
  std::uint64_t reports_ = 0;
};

}  // namespace

std::string check_projects(std::uint64_t seed) { return seed % 5 == 2 ? ProjectHistory(seed).run() : ""; }

}  // namespace sim
