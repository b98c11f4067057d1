// SPDX-License-Identifier: MPL-2.0
// The step function for one run of a container without an engine.
//
//   start ─> fetching ─> preparing ─> supervised ─> releasing ─> finished
//   attach ──────────────────────────────^
//
// The container's supervisor knows whether it runs and how it has ended. No end is reported before the
// container's network, mounts and files are released, so the next run finds its ports free.
#pragma once

#include "core/base/calls.h"
#include "core/client/io.h"

namespace core::client::container {

class OciRun {
 public:
  // A Release must be carried out after the calls before it, even if those were cancelled.
  enum class Request { fetch_image, prepare, release };

  // The first input is StartAsked or AttachAsked.
  struct StartAsked {};
  struct AttachAsked {};
  struct KillAsked {
    int signal = 0;
    Duration grace{};
  };
  struct AbortStart {};
  struct SupervisorEvent {
    client::Input report;
  };
  using Replied = Reply<Unit>;
  using Input = std::variant<StartAsked, AttachAsked, KillAsked, AbortStart, SupervisorEvent, Replied, Woke>;
  using Wake = Woke;

  struct Output {
    Calls<Request> calls;
    bool launch = false, attach = false;  // the supervisor; SupervisorEvent follows
    std::optional<KillAsked> kill;        // after these
    bool began_to_run = false;
    std::vector<client::Input> to_client;
  };

  OciRun(TaskId task, std::uint64_t run) : task_(std::move(task)), run_(run) {}
  OciRun(const OciRun&) = delete;
  OciRun& operator=(const OciRun&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return std::nullopt; }
  bool running() const { return stage_ == Stage::supervised && began_; }

 private:
  enum class Stage { finished, fetching, preparing, supervised, releasing };

  void on(const StartAsked& in);
  void on(const AttachAsked& in);
  void on(const KillAsked& in);
  void on(const AbortStart& in);
  void on(const SupervisorEvent& in);
  void on(const Replied& in);
  void on(const Woke&) {}
  void call(Stage stage, Request request);
  void fail(const Error& error, bool recoverable);
  void end(client::Input report);

  TaskId task_;
  std::uint64_t run_;
  WallTime wall_;  // of the present step
  Output out_;
  Outbox<Request> outbox_;
  Waits<int, Request> waits_{outbox_};  // with one key
  Stage stage_ = Stage::finished;
  bool began_ = false;
  std::optional<KillAsked> kill_;  // not passed on yet
  std::optional<client::Input> last_;
};

}  // namespace core::client::container
