// SPDX-License-Identifier: MPL-2.0
// Shared by the `logs` and `fs` commands: finding the allocation, reaching its node, and reading the frames
// in which files and logs are streamed.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "cli/api.h"
#include "cli/call.h"
#include "core/model/alloc/alloc.h"

namespace cli {

// The allocation that a user named: by its id or a prefix of it, or with `by_job` by its job. Of a job's
// allocations the newest running one is taken, or else the newest; with `group` only of that group. Includes
// job and task states.
core::Result<core::model::Allocation> find_alloc(const Api& api, const std::string& typed, bool by_job,
                                                 const std::string& group = {});
// The same for a command with these flags.
inline constexpr Flag kByJob = flag("job", "The argument is a job: use one of its allocations.");
inline constexpr Flag kOfGroup = option("group", "name", "With -job: use an allocation of this group.");
inline core::Result<core::model::Allocation> named_alloc(const Call& call) {
  return find_alloc(call.api, call.word(0), call.has("job"), call.text("group"));
}
// The name of the allocation's only task. If there are several, Errc::invalid, with a list of them.
core::Result<std::string> only_task(const core::model::Allocation& alloc, bool verbose);
// The node's own agent, if it differs from `api` and answers within a second. Asking it spares the servers.
// Unset if `api` has a token: nodes are not trusted with tokens.
core::Result<std::optional<Api>> agent_of(const Api& api, const core::NodeId& node);
// Calls `use` with the node's agent; if that cannot be reached, with `api`.
template <class Use>
core::Status on_node(const Api& api, const core::NodeId& node, Use use) {
  TRY(const auto direct, agent_of(api, node));
  if (direct)
    if (auto status = use(*direct); status.ok() || status.error().code != core::Errc::unavailable)
      return status;
  return use(api);
}

// Decodes frames: concatenated JSON objects, which arrive in pieces of any size.
class Frames {
 public:
  struct Frame {
    std::string data;   // decoded
    std::string event;  // "file deleted", ...
    bool heartbeat = false;
    std::string file = {};
    std::uint64_t offset = 0;  // of the end of `data` in it
  };
  // Returns false if the stream is malformed; do not continue after that.
  bool feed(std::string_view bytes, const std::function<void(const Frame&)>& on_frame);

 private:
  std::string pending_;
};

// The last `lines` lines, or everything if there are fewer. A final newline does not start another line.
std::string_view last_lines(std::string_view text, std::size_t lines);

// The options -tail, -n and -c.
struct Tail {
  bool tail = false;
  std::int64_t lines = -1, bytes = -1;

  static const std::vector<Flag>& flags();
  static core::Result<Tail> of(const Call& call);
  // Sets defaults for options not given. Errc::invalid: "Both -n and -c set".
  core::Status complete();
  // How many bytes before the end to start reading; a line is estimated at 120 bytes.
  std::int64_t offset() const;
  bool by_lines() const { return tail && bytes < 0; }
};

// Prints frames as they arrive. For the last n lines it first collects the end of the file, then prints
// these.
class FramePrinter {
 public:
  // `over` tells whether the task that writes the log has ended. It is called whenever everything available
  // has been printed. Once it returns true, the printer waits for one more heartbeat, so that output written
  // just before the end is not lost.
  FramePrinter(Ui& ui, Tail tail, std::function<bool()> over = {})
      : ui_(ui), tail_(tail), over_(std::move(over)), holding_(tail.by_lines()) {}
  // Callback for Api::stream. Returns false to stop: the stream is malformed, the output is closed, or the
  // log is complete.
  bool take(std::string_view bytes);
  // Call it at the end of the stream. Errc::corrupt if the stream was malformed.
  core::Status finish();

 private:
  void print(std::string_view text);
  void release();
  void rest();

  Ui& ui_;
  Tail tail_;
  std::function<bool()> over_;
  bool last_round_ = false, done_ = false;
  Frames frames_;
  bool broken_ = false;
  bool unread_ = false;
  bool holding_;
  std::string held_;
};

}  // namespace cli
