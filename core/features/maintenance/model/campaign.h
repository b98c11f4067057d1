// SPDX-License-Identifier: MPL-2.0
// An upgrade or a reboot of the whole cluster, as it is stored. There is one at a time.
//
//   trying ──> servers ──> clients ──> finishing ──> proxies ──> done
//     └───────────┴───────────┴──> stopped ──> trying, by the same command
//     └───────────┴───────────┴───────┴──────> undoing ──> cancelled
//
//   rebooting ──> parting ──> done
//       └───> ending ──> cancelled
//
// Either may fail. An upgrade fails only where nothing is left to undo, and is stopped otherwise.
#pragma once

#include <vector>

#include "core/features/maintenance/model/machine.h"

namespace core::maintenance {

enum class Stage {
  trying,
  servers,
  clients,
  finishing,
  proxies,
  stopped,
  undoing,
  rebooting,
  parting,
  ending,
  done,
  failed,
  cancelled
};
constexpr std::array<std::string_view, 13> words(Stage) {
  return {"trying",    "servers", "clients", "finishing", "proxies", "stopped",  "undoing",
          "rebooting", "parting", "ending",  "done",      "failed",  "cancelled"};
}

enum class Step { handing_over, restarting, recovering, installing };
constexpr std::array<std::string_view, 4> words(Step) {
  return {"handing_over", "restarting", "recovering", "installing"};
}

// A machine whose turn it is.
struct Current {
  std::string machine = {}, name = {};
  NodeId node = {};
  std::string boot = {};  // when its turn began
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MachineID", &Current::machine);
    visit("Name", &Current::name);
    visit("NodeID", &Current::node);
    visit("BootID", &Current::boot);
  }
};

// What worked when a turn began, and must work again before the next.
struct Baseline {
  struct Job {
    model::JobKey job = {};
    std::int64_t healthy = 0;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Job", &Job::job);
      visit("Healthy", &Job::healthy);
    }
  };
  std::vector<Job> jobs = {};
  std::vector<std::string> volumes = {};  // "NAMESPACE/ID" of those with a current standby
  std::int64_t voters = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Jobs", &Baseline::jobs);
    visit("Volumes", &Baseline::volumes);
    visit("Voters", &Baseline::voters);
  }
};

struct Request {
  bool reboots = false;
  std::vector<ProgramFile> files = {};
  std::uint64_t batch = 0;  // clients that are upgraded at a time; 0: a tenth
  bool only_required = false;
  Duration timeout = {};  // 0: the default
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Reboot", &Request::reboots);
    visit("Files", &Request::files);
    visit("Batch", &Request::batch);
    visit("OnlyRequired", &Request::only_required);
    visit("Timeout", &Request::timeout);
  }
  // Null if none fits the machine.
  const ProgramFile* file_for(const MachineStatus& machine) const;
};

struct Campaign {
  static constexpr model::RecordPlace kPlace{.prefix = "maintenance/campaign"};
  std::string id = {};
  std::string attempt = {};  // changes when a stopped upgrade goes on, or is undone
  Request request = {};
  std::string release = {};  // of the files, once they have been tried
  Index began = {};
  FeatureLevel level = {};  // of the cluster, when it began
  Stage stage = Stage::trying;
  Timestamp changed = {};  // when it reached this stage or this turn
  std::string error = {};
  std::string waiting = {};           // what holds it up
  std::uint64_t completed = 0;        // machines
  std::vector<Current> current = {};  // several only for clients in an upgrade
  Step step = Step::restarting;
  Baseline baseline = {};
  bool made_ineligible = false;         // the node of the current machine
  std::string move_ns = {}, move = {};  // of a volume to its standby
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Campaign::id);
    visit("Attempt", &Campaign::attempt);
    visit("Request", &Campaign::request);
    visit("Release", &Campaign::release);
    visit("BeginIndex", &Campaign::began);
    visit("FeatureLevel", &Campaign::level);
    visit("Stage", &Campaign::stage);
    visit("Changed", &Campaign::changed);
    visit("Error", &Campaign::error);
    visit("Waiting", &Campaign::waiting);
    visit("Completed", &Campaign::completed);
    visit("Current", &Campaign::current);
    visit("Step", &Campaign::step);
    visit("Baseline", &Campaign::baseline);
    visit("MadeIneligible", &Campaign::made_ineligible);
    visit("MoveNamespace", &Campaign::move_ns);
    visit("MoveID", &Campaign::move);
  }

  bool active() const { return stage < Stage::done; }
  // An upgrade that can still be undone.
  bool is_reversible() const {
    return stage <= Stage::clients || stage == Stage::stopped || stage == Stage::undoing;
  }
  std::string_view noun() const { return request.reboots ? "reboot" : "upgrade"; }
  const Current* turn_of(const std::string& machine) const;
  // What the machine has reported about that order of this attempt; empty if it has not failed.
  std::string failure_of(const MachineStatus& machine, Verb verb) const;
};
model::Record record_of(const Campaign& campaign);
// The last one; null if there has been none.
inline const Campaign* campaign_of(const model::StateView& view) { return view.get<Campaign>(""); }

}  // namespace core::maintenance
