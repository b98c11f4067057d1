// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/backups/task_streams.h"

#include <unistd.h>

#include <algorithm>

#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

namespace agent::client {
namespace {

constexpr std::size_t kDumpPiece = 256 << 10, kDumpQueued = 4 << 20, kCommandErrorBytes = 400;

// The end of what a command has written to its standard error.
class StderrTail {
 public:
  // Programs quote a password that they cannot parse, and the error goes to the history and to alerts.
  void hide_if_secret(const RemoteCommand& command) {
    hidden_ =
        std::ranges::any_of(command.words, [](const auto& word) { return word.starts_with("${secret."); });
  }
  void add(core::ByteView bytes) {
    text_ += bytes;
    if (text_.size() > kCommandErrorBytes) text_.erase(0, text_.size() - kCommandErrorBytes);
  }
  core::Status judge(const std::string& what, const core::Result<std::int64_t>& code) const {
    if (!code.ok()) return core::within(what, code.error());
    if (*code == 0) return core::ok_status();
    std::string said;
    for (const auto line : core::ascii::fields(text_, "\r\n"))
      said += (said.empty() ? ": " : "; ") + std::string(line);
    if (hidden_ && !said.empty())
      said =
          ". Its output is not shown, because it may have a secret of the command; run that in the task to "
          "see it";
    return core::Error{core::Errc::rejected, what + " ended with code " + std::to_string(*code) + said};
  }

 private:
  std::string text_;
  bool hidden_ = false;
};

class DumpStream {
 public:
  DumpStream(net::uv::Loop& loop, DumpDone done) : loop_(loop), done_(std::move(done)) {}

  core::Status start(LocalNode& node, const RemoteCommand& command, ResticCommand restic) {
    errors_.hide_if_secret(command);
    TRY(auto pipe, net::uv::pipe_to_child(loop_));
    restic.input = pipe.theirs.number();
    input_.emplace(std::move(pipe.ours));
    input_->on_drained([this] { on_drained(); });
    TRY(restic_,
        ResticProcess::start(loop_, restic, [this](core::Result<core::client::backups::ResticEnd> end) {
          const bool early = end.ok() && end->code == 0 && !complete_;
          finish(early ? core::Error{core::Errc::io, "restic has ended before the command"} : std::move(end));
        }));
    TRY(session_,
        node.open_inside(
            command, {.output = [this](bool is_error, core::ByteView bytes) { on_output(is_error, bytes); },
                      .ended = [this](const core::Result<std::int64_t>& code) { on_end(code); },
                      .input_taken = [] {}}));
    session_->end_input();
    return core::ok_status();
  }

 private:
  void on_output(bool is_error, core::ByteView bytes) {
    if (is_error) return errors_.add(bytes);
    bytes_ += bytes.size();
    input_->write(core::Bytes(bytes));
    if (input_->queued_bytes() > kDumpQueued && !std::exchange(paused_, true)) session_->pause();
  }
  void on_drained() {
    if (complete_) return input_.reset();
    if (std::exchange(paused_, false)) session_->resume();
  }
  void on_end(const core::Result<std::int64_t>& code) {
    if (const auto good = errors_.judge("the command", code); !good.ok()) return finish(good.error());
    if (bytes_ == 0)
      return finish(
          core::Error{core::Errc::rejected, "the command has written nothing to its standard output"});
    complete_ = true;
    if (input_->queued_bytes() == 0) input_.reset();
  }
  void finish(const core::Result<core::client::backups::ResticEnd>& end) {
    if (done_)
      loop_.defer(
          lifetime_.guard([done = std::exchange(done_, {}), end, bytes = bytes_] { done(end, bytes); }));
  }

  net::uv::Loop& loop_;
  DumpDone done_;
  StderrTail errors_;
  std::uint64_t bytes_ = 0;
  bool paused_ = false, complete_ = false;
  std::optional<net::uv::Stream> input_;
  std::unique_ptr<ResticProcess> restic_;  // is interrupted before its input is closed
  std::unique_ptr<CommandSession> session_;
  net::uv::Lifetime lifetime_;
};

class FeedStream {
 public:
  FeedStream(net::uv::Loop& loop, net::uv::Descriptor dump, net::uv::LazyWorker& disk,
             net::uv::Done<core::Unit> done)
      : loop_(loop),
        dump_(std::make_shared<net::uv::Descriptor>(std::move(dump))),
        disk_(disk),
        done_(std::move(done)) {}

  core::Status start(LocalNode& node, const RemoteCommand& command) {
    errors_.hide_if_secret(command);
    const auto on_output = [this](bool is_error, core::ByteView bytes) {
      if (is_error) errors_.add(bytes);
    };
    const auto on_end = [this](const core::Result<std::int64_t>& code) {
      finish(errors_.judge("restore_command", code));
    };
    TRY(session_, node.open_inside(command, {on_output, on_end, [this] { read_next(); }}));
    read_next();
    return core::ok_status();
  }

 private:
  void read_next() {
    if (std::exchange(reading_, true)) return;
    disk_.submit(
        [dump = dump_]() -> core::Result<core::Bytes> {
          core::Bytes piece(kDumpPiece, '\0');
          const auto got = ::read(dump->number(), piece.data(), piece.size());
          if (got < 0) return posix::failure("read the dump");
          piece.resize(static_cast<std::size_t>(got));
          return piece;
        },
        lifetime_.guard([this](core::Result<core::Bytes> piece) {
          if (!done_) return;
          if (!piece.ok()) return finish(piece.error());
          if (piece->empty()) return session_->end_input();
          reading_ = false;
          if (session_->input(std::move(*piece))) read_next();
        }));
  }
  void finish(const core::Status& status) {
    if (done_)
      loop_.defer(lifetime_.guard([done = std::exchange(done_, {}), status]() mutable { done(status); }));
  }

  net::uv::Loop& loop_;
  std::shared_ptr<net::uv::Descriptor> dump_;
  net::uv::LazyWorker& disk_;
  net::uv::Done<core::Unit> done_;
  StderrTail errors_;
  bool reading_ = false;
  std::unique_ptr<CommandSession> session_;
  net::uv::Lifetime lifetime_;
};

}  // namespace

core::Result<std::shared_ptr<void>> dump_from_task(net::uv::Loop& loop, LocalNode& node,
                                                   const RemoteCommand& command, ResticCommand restic,
                                                   DumpDone done) {
  auto stream = std::make_shared<DumpStream>(loop, std::move(done));
  TRY(stream->start(node, command, std::move(restic)));
  return std::shared_ptr<void>(std::move(stream));
}

core::Result<std::shared_ptr<void>> feed_to_task(net::uv::Loop& loop, LocalNode& node,
                                                 const RemoteCommand& command, net::uv::Descriptor dump,
                                                 net::uv::LazyWorker& disk, net::uv::Done<core::Unit> done) {
  auto stream = std::make_shared<FeedStream>(loop, std::move(dump), disk, std::move(done));
  TRY(stream->start(node, command));
  return std::shared_ptr<void>(std::move(stream));
}

}  // namespace agent::client
