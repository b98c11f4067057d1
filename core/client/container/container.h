// SPDX-License-Identifier: MPL-2.0
// The step function for one run of a task that is a container, from its image to its removal.
//
//   start ─> FetchingImage ─> JoiningNetwork ─> Creating ─> Starting ─> Inspecting <─> Waiting
//   attach ────────────────────────────────────────────────────────────────^ │
//                 Finished <─ Removing <─ DrainingLogs <─ RecordingExit <─ [ConfirmingExit]
//
// A kept container (tracker.h) is not removed. Its start has Finding before JoiningNetwork, and Reusing in
// the place of Creating if it exists.
//
// Decisions rest on what the engine says about the container, never on a lost connection: while the engine
// is away the question is repeated. The container's name is derived from the task, so a task cannot run
// twice, and no end is reported while the container may still run.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/calls.h"
#include "core/base/log.h"
#include "core/client/container/inspection.h"
#include "core/client/io.h"

namespace core::client::container {

struct Image {
  std::string id, name;
  bool fetched = false;  // this node fetched the image, and may remove it again
};
// The handle that an agent saves to find the container again.
struct Handle {
  std::string container, image, image_name, boot;
  bool fetched = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ContainerID", &Handle::container);
    visit("ImageID", &Handle::image);
    visit("Image", &Handle::image_name);
    visit("ImageFetched", &Handle::fetched);
    visit("Boot", &Handle::boot);
  }
};

// ---- requests; the response is Unit unless one is named. `id` is the container's id or its name ----

struct FetchImage {};   // response: Image
struct JoinNetwork {};  // of the group
struct Create {         // response: std::string, the id; Errc::conflict: the name is taken
  Image image;
};
// Gives a kept container the mounts of this run, and records its state. Errc::conflict: they do not fit.
struct Reuse {
  std::string id;
  ContainerState state;
};
// Kills a kept container, and makes a Start that is still under way fail.
struct Halt {
  std::string id;
};
struct Start {
  std::string id;
};
struct Inspect {  // response: Inspection
  std::string id;
};
struct Wait {  // until the container does not run
  std::string id;
};
struct Ping {};  // on a new connection
struct Signal {
  std::string id, signal;
};
struct Remove {  // by force
  std::string id;
};
// The exit is kept on disk, because the engine forgets it with the container.
struct RecordExit {
  ExitResult result;
};
struct ReadExit {};   // response: ExitResult; Errc::not_found: there is none for this run
struct DrainLogs {};  // until all output is in the log files, or after a timeout
using Request = std::variant<FetchImage, JoinNetwork, Create, Reuse, Halt, Start, Inspect, Wait, Ping, Signal,
                             Remove, RecordExit, ReadExit, DrainLogs>;
using Response = std::variant<Unit, std::string, Image, Inspection, ExitResult>;

class Container {
 public:
  struct Spec {
    TaskId task;
    std::uint64_t run = 0;
    std::string name;
    std::string boot;    // the id of this boot of the machine
    bool remove = true;  // containers that have ended
    bool kept = false;
  };
  // The first input is StartAsked or AttachAsked.
  struct StartAsked {};
  struct AttachAsked {
    json::Raw handle;
    // Of a kept container: the started_at that this run's Reuse has recorded; empty after its Create.
    std::optional<std::string> started_before = {};
    // The containers that had ended when the machine's last shutdown began: lines of "BOOT ID".
    std::string ended_before_shutdown = {};
  };
  struct KillAsked {
    int signal = 0;  // 0: the stop signal that the container was created with
    Duration grace{};
  };
  struct AbortStart {};
  using Replied = Reply<Response>;
  using Input = std::variant<StartAsked, AttachAsked, KillAsked, AbortStart, Replied, Woke>;
  using Wake = Woke;

  struct Output {
    Calls<Request> calls;
    std::optional<Handle> uses_image;  // the container exists, and needs its image until the run has ended
    bool began_to_run = false;         // see inspection()
    std::optional<Inspection> ended_unseen;  // while no agent ran; its output is still to be collected
    std::vector<client::Input> to_client;
  };

  Container(Spec spec, Logger logger) : spec_(std::move(spec)), log_(std::move(logger)), id_(spec_.name) {}
  Container(const Container&) = delete;
  Container& operator=(const Container&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return earlier(waits_.next_deadline(), force_at_); }

  // The last inspection of the running container; null if it does not run.
  const Inspection* inspection() const { return life_ == Life::running ? &inspection_ : nullptr; }
  bool finished() const { return std::holds_alternative<Finished>(state_); }

 private:
  struct FetchingImage {};
  struct Finding {};
  struct HaltingLeftover {};
  struct JoiningNetwork {};
  struct Creating {};
  struct Reusing {};
  struct RemovingLeftover {};  // of an earlier run, which has the name
  struct Starting {};
  struct Inspecting {};
  struct Waiting {};
  struct ConfirmingExit {
    ContainerState exited;
  };
  struct ReadingExit {};
  struct RecordingExit {
    ExitResult result;
  };
  struct DrainingLogs {
    ExitResult result;
  };
  struct Removing {
    client::Input report;
    bool may_run = false;  // then the removal is repeated until the engine answers
  };
  struct Finished {};
  using State = std::variant<Finished, FetchingImage, Finding, HaltingLeftover, JoiningNetwork, Creating,
                             Reusing, RemovingLeftover, Starting, Inspecting, Waiting, ConfirmingExit,
                             ReadingExit, RecordingExit, DrainingLogs, Removing>;
  // The client's knowledge of this run.
  enum class Life { starting, attaching, running, ending };

  void on(const StartAsked& in);
  void on(const AttachAsked& in);
  void on(const KillAsked& in);
  void on(const AbortStart& in);
  void on(const Replied& in);
  void on(const Woke&) {}
  void enter(State state);
  void enter_after(Duration delay, State state);
  void retry_start(State state, const Error& error);
  void on_found(const Result<Inspection>& found);
  void on_reused(const Status& status);
  bool has_begun(const Inspection& found) const;
  void on_created(const Result<std::string>& id);
  void on_inspected(const Result<Inspection>& found);
  void on_running(const Inspection& found);
  void on_exited(const ContainerState& exited);
  void on_gone();
  void on_removed(const Removing& state, const Status& status);
  void end(ExitResult result);
  void remove_and_report(client::Input report, bool may_run);
  void finish(client::Input report);
  TaskStartFailed start_failure(const Error& error) const;
  Handle handle() const { return {id_, image_.id, image_.name, spec_.boot, image_.fetched}; }

  Spec spec_;
  Logger log_;
  Now now_ = {};
  Output out_;
  Outbox<Request> outbox_;
  Waits<int, Request> waits_{outbox_};  // with one key
  State state_;
  Life life_ = Life::starting;
  std::string id_;  // the container's name while its id is unknown
  Image image_;
  Inspection inspection_;
  bool saved_ = false;            // an earlier agent has reported the start
  bool engine_was_away_ = false;  // since the container was last seen running
  bool cut_off_ = false;          // by a reboot, as far as is known
  bool created_ = false;          // a Create was sent
  bool reused_ = false;           // the container is a kept one, and may have files of earlier runs
  std::optional<std::string> started_before_;
  int name_conflicts_ = 0;
  std::optional<Instant> engine_deadline_;  // of a start that waits for the engine
  std::optional<KillAsked> kill_;
  std::optional<Instant> force_at_;  // when to send SIGKILL, or to send it again
};

}  // namespace core::client::container
