// SPDX-License-Identifier: MPL-2.0
#include "agent/server/archives.h"

#include <algorithm>
#include <utility>

#include "core/base/digests/digest_stream.h"
#include "core/base/id.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/epochs.h"
#include "core/server/cluster/takeover.h"
#include "store/snapshot/snapshots.h"
#include "store/state/image.h"
#include "store/state/read/reader.h"
#include "store/state/restoration.h"

namespace agent::server {
namespace {

using core::Bytes;
using core::Errc;
using core::Error;
using core::Result;
using core::Status;

// Size of the pieces in which a snapshot goes through the log; base64 makes each a third larger.
constexpr std::uint64_t kPieceBytes = 1 * core::limits::kMiB;
static_assert(kPieceBytes * 4 / 3 + 1024 <= core::limits::kEventBytesMax);

Result<Bytes> sha256_of(store::File& file, std::uint64_t size) {
  core::Sha256 hash;
  for (std::uint64_t at = 0; at < size;) {
    TRY(const auto piece, file.read_exactly(at, std::min<std::uint64_t>(core::limits::kMiB, size - at)));
    hash.add(piece);
    at += piece.size();
  }
  return hash.take();
}

// The file is unlinked while it is open, so that nothing is left behind even after a crash.
Result<SavedState> make_archive(store::Env& env, const std::string& directory,
                                const std::string& state_path) {
  TRY(auto archives, store::snapshot::Snapshots::open(env, directory, store::state::check_image));
  for (const auto& left_over : archives.list()) TRY(env.remove(left_over.path));
  SavedState out;
  TRY(const auto made,
      archives.create([&](const std::string& path, const auto& between) -> Result<core::raft::SnapshotMeta> {
        TRY(auto reader, store::state::open_reader(state_path));
        TRY(const auto meta, store::state::write_image(reader, path, between));
        TRY(auto image, store::state::open_reader(path));
        TRY(out.index, store::state::read_index(image));
        return meta;
      }));
  TRY(out.file, env.open(made.path, store::Open::write));  // so that it can be truncated, see SavedState
  TRY(env.remove(made.path));
  out.bytes = made.bytes;
  TRY(out.sha256, sha256_of(*out.file, out.bytes));
  return out;
}

// Unlinked at once, like a saved one.
Result<std::unique_ptr<store::File>> open_upload(store::Env& env, const std::string& directory) {
  TRY(env.make_directories(directory));
  TRY(auto file, env.open(directory + "/upload", store::Open::replace));
  TRY(env.remove(file->path()));
  return file;
}

// A server that runs out of space while it applies a restore cannot go on until it has some. It needs it for
// the pieces in its log and in its database, for their scratch copy, and for the transaction that stores it.
Status check_space(store::Env& env, const std::string& directory, std::uint64_t database_bytes) {
  constexpr std::uint64_t kMiB = core::limits::kMiB;
  const auto needed = database_bytes * 9 / 2;
  TRY(const auto free, env.free_bytes(directory));
  if (free + database_bytes >= needed) return core::ok_status();  // the upload is removed in time
  return Error{Errc::no_space, "restoring the snapshot needs " + std::to_string(needed / kMiB + 1) +
                                   " MiB of free disk space on each server, and " + directory + " has " +
                                   std::to_string((free + database_bytes) / kMiB)};
}

struct CheckedUpload {
  store::snapshot::Trailer trailer;
  core::FeatureLevel level;
  std::shared_ptr<const core::model::StateView> view;
};

// The first database_bytes of a snapshot are the database.
Result<CheckedUpload> check_upload(store::Env& env, store::File& file, const Archives::Options& options) {
  auto trailer = store::snapshot::read_trailer(file);
  if (!trailer.ok() && trailer.error().detail.starts_with(file.path() + ": "))
    return Error{trailer.error().code, trailer.error().detail.substr(file.path().size() + 2)};
  if (!trailer.ok()) return trailer.error();
  const auto size = trailer->database_bytes;
  TRY(check_space(env, options.directory, size));
  std::uint64_t at = 0;
  const auto next = [&] {
    const auto bytes = std::min(kPieceBytes, size - at);
    return file.read_exactly(std::exchange(at, at + bytes), bytes);
  };
  TRY(const auto image, store::state::open_image(next, {.scratch_path = options.directory + "/upload.check",
                                                        .digest = core::to_hex(trailer->digest),
                                                        .region = options.region}));
  return CheckedUpload{std::move(*trailer), image.level, image.view};
}

}  // namespace

struct Archives::Coming {
  std::string name;
  ByteSource source;
  Bytes received;                     // and not written yet
  std::unique_ptr<store::File> file;  // used on the worker only
  std::uint64_t size = 0, sent = 0;   // bytes of its database
  std::string digest;
  RestoreOptions options;
  core::server::RestorePlan plan;
  net::uv::Done<Restoration> done;

  core::model::SnapshotRestored event() const {
    return {.restore = name,
            .size = size,
            .digest = digest,
            .takeover = options.takeover,
            .trial = options.trial};
  }
};

Archives::Archives(net::uv::Loop& loop, store::Env& env, ServerDriver& driver, Forwarder& forwarder,
                   Queries& queries, WrappingKeys& wrapping, Options options, core::Rng rng,
                   core::Logger logger)
    : env_(env),
      driver_(driver),
      forwarder_(forwarder),
      queries_(queries),
      wrapping_(wrapping),
      options_(std::move(options)),
      rng_(rng),
      log_(std::move(logger)),
      worker_(loop, {.name = "archive"}) {}

void Archives::save(bool stale, net::uv::Done<SavedState> done) {
  if (saving_) return done(Error{Errc::busy, "another snapshot is being saved; try again later"});
  saving_ = true;
  auto finish = [this, done = std::move(done)](Result<SavedState> saved) mutable {
    saving_ = false;
    done(std::move(saved));
  };
  if (stale) return make(std::move(finish));
  queries_.confirm(lifetime_.guard(
      [this, finish = std::move(finish)](const Result<core::server::QueryAnswer>& current) mutable {
        if (!current.ok()) return finish(current.error());
        make(std::move(finish));
      }));
}

void Archives::make(net::uv::Done<SavedState> done) {
  driver_.when_stored(lifetime_.guard([this, done = std::move(done)](const core::Status& stored) mutable {
    if (!stored.ok()) return done(stored.error());

    worker_.submit_or_refuse([&env = env_, directory = options_.directory,
                              path = driver_.state_path()] { return make_archive(env, directory, path); },
                             lifetime_.guard(std::move(done)));
  }));
}

void Archives::restore(ByteSource snapshot, RestoreOptions options, net::uv::Done<Restoration> done) {
  if (restoring_) return done(Error{Errc::busy, "another snapshot is being restored; try again later"});
  restoring_ = true;
  auto coming = std::make_shared<Coming>();
  coming->name = core::make_uuid(rng_);
  coming->source = std::move(snapshot);
  coming->options = options;
  coming->done = std::move(done);
  receive(coming);
}

// The job only borrows `coming`, which holds callbacks of the loop: the completion keeps it alive.
template <class Work, class Then>
void Archives::run(const ComingPtr& coming, Work work, Then then) {
  using Outcome = std::invoke_result_t<Work&, Coming&>;
  const auto submitted = worker_.submit([borrowed = coming.get(), work]() mutable { return work(*borrowed); },
                                        lifetime_.guard([this, coming, then](Outcome outcome) {
                                          if (outcome.ok()) return then(std::move(*outcome));
                                          finish(coming, Error{Errc::rejected, outcome.error().detail});
                                        }));
  if (!submitted.ok()) finish(coming, submitted.error());
}

void Archives::receive(const ComingPtr& coming) {
  coming->source(lifetime_.guard([this, coming](const Result<Bytes>& bytes) {
    if (!bytes.ok()) return finish(coming, bytes.error());
    coming->received += *bytes;
    const bool all = bytes->empty();
    if (!all && coming->received.size() < kPieceBytes) return receive(coming);
    const auto write = [&env = env_, directory = options_.directory](Coming& upload) -> Status {
      if (!upload.file) {
        TRY(upload.file, open_upload(env, directory));
      }
      return upload.file->append(std::exchange(upload.received, {}));
    };
    run(coming, write, [this, coming, all](core::Unit) { all ? check(coming) : receive(coming); });
  }));
}

void Archives::check(const ComingPtr& coming) {
  run(
      coming,
      [&env = env_, options = options_](Coming& upload) { return check_upload(env, *upload.file, options); },
      [this, coming](const CheckedUpload& checked) {
        coming->size = checked.trailer.database_bytes;
        coming->digest = core::to_hex(checked.trailer.digest);
        // The level in force is the leader's, which this server may not have applied yet.
        queries_.confirm(
            lifetime_.guard([this, coming, checked](const Result<core::server::QueryAnswer>& current) {
              if (!current.ok()) return finish(coming, current.error());
              wrapping_.reread(lifetime_.guard([this, coming, checked](const Status& read) {
                read.ok() ? judge(coming, *checked.view, checked.level) : finish(coming, read.error());
              }));
            }));
      });
}

void Archives::judge(const ComingPtr& coming, const core::model::StateView& snapshot,
                     core::FeatureLevel level) {
  if (level > core::model::cluster_level(*driver_.view()))
    return finish(coming,
                  Error{Errc::rejected,
                        "the snapshot needs release " + release_of(level) +
                            " on all servers, and one runs an earlier release or has not been reached yet"});
  if (const auto allowed = core::server::check_takeover(*driver_.view(), snapshot, coming->event());
      !allowed.ok())
    return finish(coming, allowed.error());
  const auto unreadable = unreadable_variables(snapshot, wrapping_.keys());
  if (coming->options.plan) {
    coming->plan = core::server::plan_restore(driver_.view().get(), snapshot);
    coming->plan.unreadable = unreadable;
    return finish(coming, core::Index{});
  }
  if (unreadable == 0 || coming->options.without_keys) return send_next(coming);
  finish(
      coming,
      Error{Errc::rejected,
            "these servers lack the key that decrypts " + std::to_string(unreadable) +
                " of the snapshot's variables, so nothing was changed. Copy the file secrets.keyring from a "
                "server of the snapshot's cluster to " +
                wrapping_.path() +
                " on this server, and restore again. To restore without those variables, use -without-keys "
                "(the parameter without_keys=true)"});
}

void Archives::send_next(const ComingPtr& coming) {
  if (coming->sent == coming->size) return replace_state(coming);
  const auto bytes = std::min(kPieceBytes, coming->size - coming->sent);
  const auto read = [bytes](Coming& upload) -> Result<std::string> {
    TRY(const auto piece, upload.file->read_exactly(upload.sent, bytes));
    return core::to_base64(piece);
  };
  run(coming, read, [this, coming, bytes](std::string piece) {
    forwarder_.submit(
        core::server::SendSnapshotPiece{
            {.restore = coming->name, .offset = coming->sent, .bytes = std::move(piece)}},
        lifetime_.guard([this, coming, bytes](const Result<core::server::Answer>& answer) {
          if (answer.ok()) {
            coming->sent += bytes;
            return send_next(coming);
          }
          // The pieces sent so far are useless now: an empty piece at offset 0 makes the state drop them.
          forwarder_.submit(
              core::server::SendSnapshotPiece{{.restore = coming->name, .offset = 0, .bytes = ""}},
              [](const auto&) {});
          finish(coming, answer.error());
        }));
  });
}

void Archives::replace_state(const ComingPtr& coming) {
  const auto close = [](Coming& upload) { return upload.file->close(); };  // frees its space
  run(coming, close, [this, coming](core::Unit) {
    forwarder_.submit(core::server::RestoreSnapshot{coming->event()},
                      lifetime_.guard([this, coming](const Result<core::server::Answer>& answer) {
                        if (answer.ok()) return finish(coming, answer->index);
                        if (answer.error().code != Errc::unknown_fate) return finish(coming, answer.error());
                        await_outcome(coming, answer.error());
                      }));
  });
}

// A large state takes longer to apply than a follower waits for the leader's answer. Its own state tells.
void Archives::await_outcome(const ComingPtr& coming, const Error& unknown) {
  const auto epochs = core::model::Epochs::of(*driver_.view());
  for (const auto& epoch : epochs.list)
    if (epoch.restore == coming->name) return finish(coming, epoch.index);
  if (!driver_.leadership().applying) return finish(coming, unknown);
  driver_.watch({core::server::Topic::records, {}}, std::chrono::seconds(1),
                lifetime_.guard([this, coming, unknown] { await_outcome(coming, unknown); }));
}

void Archives::finish(const ComingPtr& coming, Result<core::Index> result) {
  restoring_ = false;
  auto done = std::exchange(coming->done, nullptr);
  if (!result.ok()) {
    LOG(log_, warn, "a snapshot was not restored", {"error", result.error()});
    return done(result.error());
  }
  if (!coming->options.plan)
    LOG(log_, warn, "restored a snapshot; it replaces the state", {"index", *result});
  done(Restoration{*result, std::move(coming->plan)});
}

}  // namespace agent::server
