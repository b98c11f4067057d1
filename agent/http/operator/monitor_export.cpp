// SPDX-License-Identifier: MPL-2.0
// /v1/agent/monitor/export: what this agent has logged so far, from its log file or from the journal.
#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>
#include <utility>

#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "agent/http/streaming/file_stream.h"
#include "agent/http/streams.h"
#include "core/base/limits.h"
#include "core/base/time.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"

namespace agent::http {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kExportPiece = 64 * core::limits::kKiB;

// The agent's log file, up to its present end.
class WrittenLog final : public FileSource {
 public:
  explicit WrittenLog(std::string path) : path_(std::move(path)) {}

  core::Result<Batch> read() override {
    if (!file_) file_.emplace(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
    core::Bytes data(kExportPiece, '\0');
    const auto n = file_->number() < 0 ? -1 : ::read(file_->number(), data.data(), data.size());
    if (n < 0) return core::Error{core::Errc::io, path_ + ": " + std::strerror(errno)};
    Batch batch;
    batch.end = batch.last = n == 0;
    data.resize(static_cast<std::size_t>(n));
    if (n > 0) batch.frames.push_back({.data = std::move(data), .file = {}, .offset = 0, .event = {}});
    return batch;
  }

 private:
  std::string path_;
  std::optional<net::uv::Descriptor> file_;
};

struct JournalOptions {
  std::string unit;
  core::Duration since = 72h;
  bool follow = false, plain = false;
};

// Streams the output of journalctl. Streams keeps it until the program or the client has ended.
class JournalTalk : public std::enable_shared_from_this<JournalTalk> {
 public:
  JournalTalk(const Call& call, bool plain) : call_(call), plain_(plain) {}

  core::Status begin(const JournalOptions& journal) {
    auto& streams = call_.api().streams;
    TRY(auto pipe, net::uv::pipe_from_child(streams.loop));
    net::uv::ProcessOptions options{
        .file = "journalctl",
        .args = {"journalctl", "--no-pager", "--quiet", "--output=short-iso", "--unit=" + journal.unit,
                 "--since=-" + std::to_string(journal.since / 1s) + "s"},
        .stdio = {-1, pipe.theirs.number(), -1}};
    if (journal.follow) options.args.insert(options.args.end(), {"--follow", "--no-tail"});
    TRY(auto process, net::uv::Process::spawn(streams.loop, options, [](net::uv::ProcessExit) {}));
    process_.emplace(std::move(process));
    output_.emplace(std::move(pipe.ours));
    auto head = Response::empty(200);
    head.headers.set("Content-Type", plain_ ? "text/plain" : "application/json");
    call_.start(std::move(head));
    output_->read([this](core::ByteView bytes) { tell(bytes); }, [this](const core::Status&) { end(); });
    const auto weak = weak_from_this();
    call_.responder().on_drained([weak] {
      if (const auto self = weak.lock(); self && self->output_) self->output_->resume();
    });
    call_.responder().on_gone([weak] {
      if (const auto self = weak.lock()) self->end();
    });
    return core::ok_status();
  }

 private:
  void tell(core::ByteView bytes) {
    if (!call_.responder().write(plain_ ? core::Bytes(bytes)
                                        : frame_json({.data = core::Bytes(bytes), .file = {}, .event = {}})))
      output_->pause();
  }
  void end() {
    if (std::exchange(over_, true)) return;
    static_cast<void>(process_->kill(SIGTERM));
    call_.responder().finish();
    call_.api().streams.drop(this);
  }

  Call call_;
  bool plain_, over_ = false;
  std::optional<net::uv::Process> process_;
  std::optional<net::uv::Stream> output_;
};

// Only units of Nomad: others' logs are not the agent's to show.
bool is_own_unit(std::string_view name) {
  return name.find("nomad") != name.npos && name.front() != '-' &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                  std::string_view("-_.@:").find(c) != std::string_view::npos;
         });
}

void export_journal(const Call& call, const JournalOptions& journal) {
  if (!is_own_unit(journal.unit))
    return call.fail(400, "service_name must be a systemd unit with \"nomad\" in its name");
  auto& streams = call.api().streams;
  if (streams.crowded())
    return call.fail(500, "this agent has reached its limit of open streaming connections; try again later");
  const auto talk = std::make_shared<JournalTalk>(call, journal.plain);
  if (const auto begun = talk->begin(journal); !begun.ok()) return call.fail(begun.error());
  streams.keep(talk);
}

core::Result<JournalOptions> journal_options(const Request& request) {
  JournalOptions journal;
  journal.unit = request.query.get("service_name").value_or("");
  TRY(journal.follow, bool_parameter(request, "follow", false));
  TRY(journal.plain, bool_parameter(request, "plain", false));
  if (const auto since = request.query.get("logs_since"); since && !since->empty()) {
    TRY(journal.since, core::parse_duration(*since));
  }
  if (journal.since < 0s) return core::invalid("logs_since must not be negative");
  return journal;
}

}  // namespace

void export_log(const Call& call) {
  const auto journal = journal_options(call.request());
  if (!journal.ok()) return call.fail(400, journal.error().detail);
  const auto on_disk = bool_parameter(call.request(), "on_disk", false);
  if (!on_disk.ok()) return call.fail(400, on_disk.error().detail);
  if (*on_disk && !journal->unit.empty())
    return call.fail(400, "Cannot target journald and nomad log file simultaneously");
  if (!*on_disk && journal->unit.empty())
    return call.fail(400, "Either -service-name or -on-disk must be set");
  if (*on_disk && journal->follow)
    return call.fail(400, "Cannot follow log file: follow cannot be used with the agent's log file");
  if (asks_another(call)) return;
  if (!*on_disk) return export_journal(call, *journal);
  const auto& file = call.api().self.log_file;
  if (file.empty()) return call.fail(400, "this agent has no log file: log_file is not set");
  auto& streams = call.api().streams;
  auto head = Response::empty(200);
  head.headers.set("Content-Type", journal->plain ? "text/plain" : "application/json");
  stream_file(call, streams.loop, streams.worker, std::make_unique<WrittenLog>(file),
              {.follow = false, .plain = journal->plain, .head = std::move(head)});
}

}  // namespace agent::http
