// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/git/pushes.h"

#include <format>

#include "core/features/git/jobs.h"
#include "core/features/git/model/order.h"
#include "core/features/git/server/commands.h"
#include "core/model/network/modes.h"
#include "tests/sim/cluster.h"
#include "tests/sim/faults.h"
#include "tests/sim/setup.h"
#include "tests/support/project_scene.h"

namespace sim {
namespace {

using namespace std::chrono_literals;

class PushHistory {
 public:
  explicit PushHistory(std::uint64_t seed) : world_(seed) {}

  std::string run() {
    for (const auto& server : cluster_.nodes())
      server->follow([this](const core::server::Applied& applied) { follow(applied); });
    cluster_.start();
    faults_.start(plan_strikes(world_.rng().fork(), 4s, kTrouble));
    branches_["main"] = next_commit();
    serve_as_node();
    act_as_author();
    world_.run_until(core::Instant{kTrouble});
    faults_.stop();
    cluster_.heal();
    calm_ = true;
    world_.run_until(world_.now() + 15s);
    await([this] { return undeployed(); });
    unfollowing_ = true;
    await([this] { return leftover(); });
    return world_.broken().empty() ? "" : "git: " + world_.broken();
  }

 private:
  using Status = core::model::ClientStatus;
  using Outcome = core::git::Outcome;
  static constexpr std::uint64_t kMostPreviews = 2;

  static Options push_options() {
    Options out;
    out.servers = out.founders = 3;
    out.timings = {.sync = 10ms, .apply = 30ms, .store = 200ms, .schedule = 100ms};
    out.network.delay = 10ms;
    out.faults.partitions = out.faults.pauses = out.faults.hunts = true;
    out.segment_bytes = 1 << 18;
    out.snapshot_every = 100'000;
    return out;
  }

  void await(const std::function<std::string()>& missing) {
    for (const auto end = world_.now() + 15min; world_.broken().empty() && !missing().empty();) {
      if (world_.now() > end) world_.fail(missing());
      world_.run_until(world_.now() + 1s);
    }
  }

  void send(core::server::Command command) {
    if (auto* server = cluster_.any(); server != nullptr && !server->paused())
      server->submit(std::move(command), [](const auto&) {});
  }

  const core::git::Source* source() const { return view_ ? view_->get<core::git::Source>("shop") : nullptr; }
  core::git::Commit next_commit() {
    return {std::format("{:040x}", ++commits_), world_.rng().chance(400) ? "bad" : "good"};
  }

  void follow(const core::server::Applied& applied) {
    if (view_ && applied.view->index() <= view_->index()) return;
    view_ = applied.view;
    if (source() == nullptr) return;
    const auto& previews = source()->previews;
    if (std::ranges::count(previews, false, &core::git::Target::ending) >
        static_cast<std::ptrdiff_t>(kMostPreviews))
      world_.fail("there are too many previews");
    if (std::ranges::count_if(previews, [](const auto& one) { return one.is_running() && !one.ending; }) > 1)
      world_.fail("two previews are built at a time");
    const auto& runs = source()->production.runs;
    if (runs.empty()) return;
    if (runs.front().outcome == Outcome::build_failed) failed_.insert(runs.front().commit.id);
    if (runs.front().outcome == Outcome::running && failed_.contains(runs.front().commit.id))
      world_.fail("a commit that has failed is deployed again");
    if (runs.front().outcome == Outcome::deployed && !succeeded_.contains(runs.front().commit.id))
      world_.fail("a commit counts as deployed, but no task has deployed it");
  }

  // "a/b" and "a-b" would have the same label.
  void act_as_author() {
    if (calm_) return;
    auto& rng = world_.rng();
    world_.after(rng.jitter(2s), [this] { act_as_author(); });
    const std::string branch = std::array{"main", "main", "a/b", "a-b", "c"}[rng.below(5)];
    if (branch == "main" && rng.chance(500))
      std::swap(branches_[branch], earlier_.id.empty() ? branches_[branch] : earlier_);
    else if (branch == "main")
      earlier_ = std::exchange(branches_[branch], next_commit());
    else if (rng.chance(300))
      branches_.erase(branch);
    else
      branches_[branch] = next_commit();
  }

  void poll() {
    if (source() == nullptr && !unfollowing_)
      return send(core::server::FollowRepository{
          .name = "shop",
          .request = {{.url = "git@example.com:shop.git",
                       .previews = {.domain = "p.example.com", .most = kMostPreviews}}},
          .preview_login = "preview:$apr1$abcdefgh$0123456789012345678901",
          .sealed_key = {.key_id = "key", .bytes = "sealed"}});
    if (source() == nullptr) return;
    if (unfollowing_) return send(core::server::ChangeRepository{"shop", core::server::GitVerb::unfollow});
    core::git::BranchReport report{.revision = source()->revision};
    for (const auto& [branch, commit] : branches_) report.heads.push_back({branch, commit});
    send(core::server::ReportBranches{"shop", std::move(report)});
  }

  void serve_as_node() {
    world_.after(300ms, [this] { serve_as_node(); });
    if (!view_) return;
    const auto known = view_->node(node_.id);
    if (!known || known->away()) return send(core::server::RegisterNode{node_});
    if (world_.rng().chance(400)) send(core::server::UpdateNodeStatus{node_.id, node_.secret_id});
    if (world_.rng().chance(500)) poll();
    for (const auto& alloc : view_->pick_on(node_.id, core::model::holds_room))
      if (world_.rng().chance(500)) run_task(*alloc);
  }

  void run_task(const core::model::Allocation& alloc) {
    const auto order = core::git::decode_order(core::git::order_in(*alloc.job)).value();
    const bool ends = alloc.server_terminal() || (order.run > 0 && alloc.client_status == Status::running);
    if (!ends && alloc.client_status == Status::running) return;
    // A task that is stopped exits with 0 for all that the servers can tell. It repeats its first report.
    const auto fate = !ends || alloc.server_terminal()     ? Outcome::deployed
                      : !calm_ && world_.rng().chance(150) ? Outcome::interrupted
                      : order.commit.subject == "bad"      ? Outcome::build_failed
                                                           : Outcome::deployed;
    const auto outcome = ends ? ends_.try_emplace(alloc.id, fate).first->second : fate;
    if (ends && !alloc.server_terminal() && outcome == Outcome::deployed) succeeded_.insert(order.commit.id);
    auto report = test::project::report(alloc,
                                        !ends                          ? Status::running
                                        : outcome == Outcome::deployed ? Status::complete
                                                                       : Status::failed,
                                        world_.wall());
    if (ends)
      report.task_states[alloc.task_group].events.push_back(
          {"Terminated",
           world_.wall(),
           "",
           {{"exit_code", std::to_string(core::git::exit_code_of(outcome))}}});
    report.client_description = Ledger::report_name(++reports_);
    send(core::server::UpdateAllocs{node_.id, node_.secret_id, {std::move(report)}});
  }

  std::string undeployed() const {
    if (source() == nullptr) return "the repository is not stored";
    std::uint64_t previews = 0;
    for (const auto& [branch, commit] : branches_) {
      const auto* target = source()->target(branch);
      if (target == nullptr) continue;
      previews += target->is_preview() ? 1 : 0;
      const auto run = std::ranges::find(target->runs, commit, &core::git::Run::commit);
      if (run == target->runs.end() ||
          (commit.subject == "good" ? run != target->runs.begin() || run->outcome != Outcome::deployed
                                    : run->outcome != Outcome::build_failed))
        return "the newest commit of " + branch + " is not settled: " + core::to_json(target->runs);
    }
    const auto wanted = std::min<std::uint64_t>(kMostPreviews, branches_.size() - 1);
    return previews == wanted && source()->previews.size() == wanted ? ""
                                                                     : "other previews exist than branches";
  }

  std::string leftover() const {
    std::string out = source() != nullptr ? "the repository" : "";
    view_->each_job([&](const core::model::JobPtr& job) { out = "the job " + job->id.text; });
    view_->each_variable([&](const core::model::VariablePtr& one) { out = "the variable " + one->key.path; });
    view_->each_record(core::model::RecordKind::acl_policy,
                       [&](const auto& one) { out = "the policy " + one->name; });
    view_->each_record(core::model::RecordKind::name_space, [&](const auto& one) {
      if (one->name.starts_with("shop--")) out = "the namespace " + one->name;
    });
    return out.empty() ? "" : out + " is left";
  }

  World world_;
  Options options_ = push_options();
  Ledger ledger_{world_};
  Cluster cluster_{world_, ledger_, options_};
  Faults faults_{world_, cluster_, options_.faults};
  const core::model::Node node_ = test::NodeBuilder(1)
                                      .driver(core::git::kDriver)
                                      .attribute("network.modes", "bridge")
                                      .attribute(std::string(core::model::kClusterNetworkAttribute), "true")
                                      .attribute(core::model::kLevelAttribute, to_string(core::kOwnLevel))
                                      .build();
  std::shared_ptr<const core::model::StateView> view_;  // the newest of any server
  std::map<std::string, core::git::Commit> branches_;
  core::git::Commit earlier_;                 // of main
  std::set<std::string> failed_, succeeded_;  // commits
  std::map<core::AllocId, Outcome> ends_;
  bool calm_ = false, unfollowing_ = false;
  std::uint64_t commits_ = 0, reports_ = 0;
};

}  // namespace

std::string check_pushes(std::uint64_t seed) { return seed % 10 == 6 ? PushHistory(seed).run() : ""; }

}  // namespace sim
