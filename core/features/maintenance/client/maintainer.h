// SPDX-License-Identifier: MPL-2.0
// A machine's part in upgrades and reboots: it keeps the servers' copy of its status current, and follows
// their orders one at a time. Without its root's permission it only tells them so, once.
//
// The new program is installed only after it has run as the agent. Until then any end of that process, a
// power failure too, brings the old program back.
#pragma once

#include <deque>
#include <variant>

#include "core/base/calls.h"
#include "core/features/maintenance/model/machine.h"

namespace core::maintenance {

// What the machine remembers across restarts. An earlier and a later release read it too.
struct Journal {
  std::string procedure = {}, attempt = {};  // `attempt` is set once the file is prepared
  bool package = false;
  std::string next_release = {};
  Duration trial = {};  // set when the new program is started as the agent
  std::string failed_order = {}, failure = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ProcedureID", &Journal::procedure);
    visit("Attempt", &Journal::attempt);
    visit("Package", &Journal::package);
    visit("NextRelease", &Journal::next_release);
    visit("Trial", &Journal::trial);
    visit("FailedOrder", &Journal::failed_order);
    visit("Failure", &Journal::failure);
  }
};

struct Host {
  bool allowed = false;
  bool announced = false;    // the servers may know of the permission
  bool connected = false;    // its server has a leader, and its client is registered
  MachineStatus facts = {};  // up to `reboot_required`, and `has_previous`
  Journal journal = {};
  bool has_next = false;  // a new program lies beside the installed one
  bool runs_next = false;
  std::string last_words = {};     // of the last agent on trial
  bool installs_packages = false;  // a package manager runs
};
MachineStatus status_of(const Host& host);

class Maintainer {
 public:
  struct Observe {};   // answered by Host
  struct AskOrder {};  // answered by Order
  struct Report {
    MachineStatus status;
    bool allowed = true;
  };
  struct NoteAnnounced {
    bool announced = true;
  };
  struct Save {
    Journal journal;
  };
  // Fetches the file, and runs its program once. Keeps that beside the installed one, unless they are the
  // same. Answered by its release.
  struct Prepare {
    ProgramFile file;
    FeatureLevel level;
  };
  // Never answered if it succeeds. The next program is killed after `trial`; that is zero for the installed
  // one.
  struct Restart {
    Duration trial = {};
  };
  struct Install {};  // keeps the installed program as the previous one, unless there is one already
  struct RestorePrevious {};
  struct DeletePrograms {};  // the next and the previous one
  struct InstallPackage {};  // Errc::busy: another installation is under way
  // Refuses new connections to the node's proxy for this time; zero ends that. A browser then tries another
  // machine, while a proxy that is ending may accept a connection and never answer. Does not fail.
  struct CloseProxy {
    Duration time = {};
  };
  struct Reboot {};  // Errc::busy: a package manager runs. Otherwise none can start until the machine is down
  // All but those named are answered by Unit.
  using Request = std::variant<Observe, AskOrder, Report, NoteAnnounced, Save, Prepare, Restart, Install,
                               RestorePrevious, DeletePrograms, InstallPackage, CloseProxy, Reboot>;
  using Replied = Reply<std::variant<Unit, Host, Order, std::string>>;

  // The permission may have changed. Also the first input.
  struct Changed {};
  struct Wake {};
  using Input = std::variant<Changed, Replied, Wake>;
  using Output = Calls<Request>;
  struct Now {
    Instant at;
    WallTime wall;
  };

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return calling_ ? std::nullopt : due_; }

 private:
  void on_reply(const Replied& reply, Instant now);
  void on_host(Host host, Instant now);
  void on_order(const Order& order, Instant now);
  void on_failure(const Error& error, Instant now);
  void follow(const Order& order);
  Journal with_attempt(std::string next_release) const;

  Outbox<Request> outbox_;
  std::deque<Request> requests_;  // the first is under way if `calling_`
  bool calling_ = false;
  std::optional<Instant> due_;  // of the next Observe
  Host host_;
  std::optional<Instant> first_look_;
  std::optional<Order> order_;  // that `requests_` carry out
  std::string closing_;         // the order for which the proxy is closed
  std::string rebooting_;       // the order that has asked for the reboot
};

}  // namespace core::maintenance
