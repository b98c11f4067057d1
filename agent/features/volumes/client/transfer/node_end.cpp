// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/transfer/node_end.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdio>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/volume_plugins.h"
#include "core/base/limits/volume_transfers.h"
#include "core/features/volumes/client/snapshots/staging.h"
#include "net/secure/keys.h"

namespace agent::client::transfer {
namespace {

core::Error out_of_turn() { return core::invalid("the transfer is not at that step"); }

}  // namespace

NodeEnd::NodeEnd(std::shared_ptr<core::client::volumes::Disk> disk, std::string volumes)
    : disk_(std::move(disk)),
      volumes_(std::move(volumes)),
      imports_(volumes_ + "/" + kHiddenVolumeFolder + "/imports/") {}

core::Result<core::Bytes> NodeEnd::answer(const Request& request, const paths::Place& place,
                                          core::ByteView body, core::WallTime now) {
  TRY(const auto message, decode_message(body));
  auto source = place;
  if (request.entry.empty()) {
    TRY(check_transfer(*disk_, request));
  } else {
    TRY(const auto entry,
        core::client::snapshots::find_entry(*disk_, {request.ns, request.name}, request.entry));
    source = {entry.path, ""};
  }
  // A volume has one import at a time, and any number of exports.
  const auto key = core::to_hex(core::digest(
      {request.ns, "\n", request.name, request.imports ? "" : "\n", request.imports ? "" : message.secret}));
  if (message.step == Step::begin) {
    attempts_.erase(key);
    if (attempts_.size() >= core::limits::kTransfersMax)
      attempts_.erase(
          std::ranges::min_element(attempts_, {}, [](const auto& one) { return one.second.used; }));
    attempts_[key].secret = message.secret;
  }
  const auto attempt = attempts_.find(key);
  if (attempt == attempts_.end() || attempt->second.secret != message.secret)
    return core::Error{core::Errc::conflict,
                       "the node has restarted, or another transfer has taken the place of this one"};
  attempt->second.used = now;
  auto done = carry_out(request, source, key, message, now);
  if (!done.ok() || message.step == Step::finish) attempts_.erase(key);
  // An import that has filled the disk is removed at once, so that the node's tasks can write again.
  if (!done.ok() && done.error().code == core::Errc::no_space) (void)paths::remove_tree(imports_ + key);
  return done;
}

core::Result<core::Bytes> NodeEnd::carry_out(const Request& request, const paths::Place& place,
                                             const std::string& key, Message message, core::WallTime now) {
  auto& attempt = attempts_.at(key);
  if (attempt.pieces.size() + message.data.size() > core::limits::kTransferMessageBytesMax)
    return core::Error{core::Errc::too_large, "a message of the transfer is too large"};
  attempt.pieces += message.data;
  if (message.step == Step::piece) return core::Bytes();
  const auto data = std::exchange(attempt.pieces, {});
  message.data = data;
  if (!request.imports) return give(attempt, request, copy::Tree{place}, message);
  if (message.step == Step::finish) return finish_import(attempt, request, key, data == kVerifies, now);
  if (message.step != Step::begin) return receive(attempt, message);
  TRY(begin_import(attempt, request, key));
  return core::Bytes();
}

// The directory "data" gets the times and the mode of the source. So the time of the attempt, which tidy()
// needs, is kept as the mtime of its parent.
core::Status NodeEnd::begin_import(Attempt& attempt, const Request& request, const std::string& key) const {
  if (volumes_.empty()) return core::Error{core::Errc::unsupported, "this node has no directory for volumes"};
  const auto folder = imports_ + key;
  TRY(posix::make_directories(volumes_, 0711));
  TRY(posix::make_directories(imports_, 0700));
  TRY(posix::make_directories(folder + "/data", 0700));
  TRY(const auto opened, posix::open_directory(folder));
  if (::futimens(opened.number(), nullptr) != 0) return posix::failure("touch " + folder);
  return attempt.receiver.emplace(copy::Tree{{folder + "/data", ""}}, attempt.secret, !request.setuid)
      .begin();
}

core::Result<core::Bytes> NodeEnd::receive(Attempt& attempt, const Message& message) {
  core::Bytes out;
  if (message.step == Step::take && attempt.wanted.empty() && !attempt.listed) {
    TRY(const auto wanted, attempt.receiver->take(message.data));
    attempt.listed = !wanted.next;
    attempt.wanted.assign(wanted.reads.begin(), wanted.reads.end());
    for (const auto& ranges : wanted.reads)
      add_to_list(out, copy::encode(copy::Request{.kind = copy::Request::Kind::read, .ranges = ranges}));
    return out;
  }
  if (message.step != Step::write) return out_of_turn();
  TRY(const auto answers, decode_list(message.data));
  if (answers.size() > attempt.wanted.size()) return out_of_turn();
  for (const auto data : answers) {
    TRY(attempt.receiver->write(attempt.wanted.front(), data));
    attempt.wanted.pop_front();
  }
  return out;
}

core::Result<core::Bytes> NodeEnd::finish_import(Attempt& attempt, const Request& request,
                                                 const std::string& key, bool verifies,
                                                 core::WallTime now) const {
  if (!attempt.listed || !attempt.wanted.empty()) return out_of_turn();
  TRY(attempt.receiver->finish(verifies));
  const auto data = imports_ + key + "/data";
  const auto fill = [&](const std::string& path) {
    return ::rename(data.c_str(), path.c_str()) == 0 ? core::ok_status() : posix::failure("move " + data);
  };
  TRY(const auto entry,
      shelve_import(*disk_, imported_volume(request, net::secure::random_uuid()), now, fill));
  (void)paths::remove_tree(imports_ + key);
  core::Bytes out;
  add_to_list(out, entry);
  add_to_list(out, request.offered || request.replace ? kReplaces : "");
  return out;
}

core::Result<core::Bytes> NodeEnd::give(Attempt& attempt, const Request& request, const copy::Tree& tree,
                                        const Message& message) {
  const auto present =
      request.entry.empty() ? request.offered->id + request.offered->generation.id : request.entry;
  if (message.step == Step::begin) {
    attempt.exported = present;
    attempt.sender.emplace(attempt.secret);
  }
  if (attempt.exported != present)
    return core::Error{core::Errc::conflict, "the volume has been replaced meanwhile"};
  if (message.step == Step::begin || message.step == Step::finish) return stamp_of_tree(tree);
  if (message.step != Step::ask) return out_of_turn();
  TRY(const auto asked, copy::decode_request(message.data));
  return attempt.sender->answer(asked, {tree});
}

void NodeEnd::tidy(core::WallTime now) {
  std::erase_if(attempts_,
                [&](const auto& one) { return now - one.second.used > core::limits::kIdleTransferKept; });
  if (volumes_.empty()) return;
  for (const auto& key : posix::list(imports_))
    if (struct stat info{};
        !attempts_.contains(key) && ::stat((imports_ + key).c_str(), &info) == 0 &&
        now - (core::WallTime{} + std::chrono::seconds(info.st_mtime)) > core::limits::kPartialImportKept)
      (void)paths::remove_tree(imports_ + key);
}

}  // namespace agent::client::transfer
