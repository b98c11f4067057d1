// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/volume_transfer.h"

#include <unistd.h>

#include "agent/client/copy/attributes.h"
#include "agent/client/copy/tree_receiver.h"
#include "agent/client/copy/tree_sender.h"
#include "agent/features/volumes/client/transfer/messages.h"
#include "agent/features/volumes/client/transfer/tar_source.h"
#include "agent/features/volumes/client/transfer/tar_target.h"
#include "core/base/limits.h"
#include "net/secure/keys.h"

namespace agent::client::transfer {
namespace {

constexpr std::size_t kRequestDataBytes = core::limits::kHttpBodyBytesMax * 3 / 4;

core::Error changed_meanwhile() { return {core::Errc::conflict, "it has changed while it was read"}; }

class UserEnd {
 public:
  using Kind = copy::Request::Kind;
  using Source = std::function<core::Result<core::Bytes>(const copy::Request&)>;
  using Target = std::function<core::Status(const core::Bytes& answer, copy::Batch)>;

  explicit UserEnd(const Transfer& transfer) : transfer_(transfer) {}

  const std::string secret = net::secure::random_bytes(16);
  TransferProgress progress;

  core::Status send(const Source& source) {
    TRY(ask(Step::begin));
    for (std::optional at = copy::Position{}; at;) {
      TRY(const auto answer, source({.kind = Kind::scan, .last = !transfer_.live, .at = *at}));
      TRY(const auto batch, copy::decode_batch(answer));
      const auto done = count(batch);
      TRY(const auto wanted, ask(Step::take, answer));
      TRY(send_blocks(source, wanted));
      reach(done);
      at = batch.next;
    }
    return core::ok_status();
  }

  core::Result<Imported> finish_import(bool verifies) {
    TRY(transfer_.confirm());
    TRY(const auto answer, ask(Step::finish, verifies ? kVerifies : ""));
    TRY(const auto words, decode_list(answer));
    if (words.size() != 2) return core::Error{core::Errc::corrupt, "the node's answer is garbled"};
    return Imported{std::string(words[0]), words[1] == kReplaces};
  }

  core::Status fetch(const Target& target) {
    TRY(const auto before, ask(Step::begin));
    for (std::optional at = copy::Position{}; at;) {
      TRY(const auto answer, ask_source({.kind = Kind::scan, .at = *at}));
      TRY(auto batch, copy::decode_batch(answer));
      const auto done = count(batch);
      at = batch.next;
      TRY(target(answer, std::move(batch)));
      reach(done);
    }
    TRY(const auto after, ask(Step::finish));
    if (before != after && !transfer_.live) return changed_meanwhile();
    return transfer_.confirm();
  }

  core::Result<core::Bytes> read(const std::vector<copy::Range>& ranges) {
    TRY(auto answer, ask_source({.kind = Kind::read, .ranges = ranges}));
    TRY(const auto bytes, data_bytes(answer));
    add_sent(bytes);
    return answer;
  }

 private:
  core::Result<core::Bytes> ask(Step step, core::ByteView data = {}) const {
    for (; data.size() > kRequestDataBytes; data.remove_prefix(kRequestDataBytes))
      TRY(transfer_.ask(encode(Message{Step::piece, secret, data.substr(0, kRequestDataBytes)})));
    return transfer_.ask(encode(Message{step, secret, data}));
  }

  core::Result<core::Bytes> ask_source(copy::Request request) const {
    request.last = !transfer_.live;
    return ask(Step::ask, copy::encode(request));
  }

  // Small files travel together.
  core::Status send_blocks(const Source& source, core::ByteView wanted) {
    TRY(const auto reads, decode_list(wanted));
    core::Bytes answers;
    std::uint64_t bytes = 0;
    for (const auto& one : reads) {
      TRY(auto request, copy::decode_request(one));
      request.kind = Kind::read;
      request.last = !transfer_.live;
      TRY(const auto answer, source(request));
      TRY(const auto more, data_bytes(answer));
      bytes += more;
      add_to_list(answers, answer);
      if (answers.size() < kRequestDataBytes && &one != &reads.back()) continue;
      TRY(ask(Step::write, std::exchange(answers, {})));
      add_sent(std::exchange(bytes, 0));
    }
    return core::ok_status();
  }

  static core::Result<std::uint64_t> data_bytes(core::ByteView answer) {
    TRY(const auto ranges, copy::decode_extents(answer));
    std::uint64_t bytes = 0;
    for (const auto& extents : ranges)
      for (const auto& extent : extents) bytes += extent.data.size();
    return bytes;
  }

  // Returns the bytes of all batches so far.
  std::uint64_t count(const copy::Batch& batch) {
    progress.total = batch.bytes;
    for (const auto& [entry, range, sums] : batch.parts) {
      for (const auto& [block, sum] : sums)
        listed_ += std::min(copy::kBlockBytes, entry.size - block * copy::kBlockBytes);
      if (range.from > 0) continue;
      ++progress.entries;
      if (copy::encode(copy::disarmed(entry)) != copy::encode(entry)) ++progress.privileged;
    }
    return listed_;
  }

  void add_sent(std::uint64_t bytes) {
    progress.sent += bytes;
    reach(std::min(progress.done + bytes, listed_));
  }

  void reach(std::uint64_t done) {
    progress.done = done;
    transfer_.show(progress);
  }

  const Transfer& transfer_;
  std::uint64_t listed_ = 0;
};

// Fails if the files' owners cannot be kept without root. It is called before the batch's data is fetched, to
// fail early.
core::Status check_owners(const copy::Batch& batch) {
  for (const auto& part : batch.parts)
    if (::geteuid() != 0 && part.entry.uid != ::geteuid())
      return core::Error{core::Errc::permission,
                         part.entry.path + " belongs to the user " + std::to_string(part.entry.uid) +
                             ", and only root can keep that in a folder; export to FILE.tar instead"};
  return core::ok_status();
}

}  // namespace
}  // namespace agent::client::transfer

namespace agent {

core::Result<Imported> import_folder(const std::string& path, const Transfer& transfer) {
  const client::copy::Tree tree{{path, ""}};
  TRY(const auto before, client::transfer::stamp_of_tree(tree));
  client::transfer::UserEnd end(transfer);
  client::copy::TreeSender sender(end.secret);
  TRY(end.send([&](const client::copy::Request& request) { return sender.answer(request, {tree}); }));
  TRY(const auto after, client::transfer::stamp_of_tree(tree));
  if (before != after && !transfer.live) return client::transfer::changed_meanwhile();
  return end.finish_import(!transfer.live);
}

core::Result<Imported> import_archive(int file, const Transfer& transfer) {
  const auto stamp = [file] {
    struct stat info {};
    if (::fstat(file, &info) != 0 || !S_ISREG(info.st_mode)) info = {};
    return std::tuple(info.st_size, info.st_ctim.tv_sec, info.st_ctim.tv_nsec);
  };
  const auto before = stamp();
  client::transfer::UserEnd end(transfer);
  client::transfer::TarSource source(end.secret);
  TRY(source.open(file));
  TRY(end.send([&](const client::copy::Request& request) {
    auto answer = source.answer(request);
    end.progress.lost_acls = source.lost_acls();
    return answer;
  }));
  if (before != stamp()) return client::transfer::changed_meanwhile();
  // The node verifies the import only if the archive has hard links in the order of the tree. It would report
  // any other order as a difference.
  return end.finish_import(source.has_order_of_tree());
}

core::Status export_folder(const std::string& path, bool setuid, const Transfer& transfer) {
  client::transfer::UserEnd end(transfer);
  client::copy::TreeReceiver receiver(client::copy::Tree{{path, ""}}, end.secret, !setuid);
  TRY(receiver.begin());
  const auto take = [&](const core::Bytes& answer, const client::copy::Batch& batch) -> core::Status {
    TRY(client::transfer::check_owners(batch));
    TRY(const auto wanted, receiver.take(answer));
    for (const auto& ranges : wanted.reads) {
      TRY(const auto data, end.read(ranges));
      TRY(receiver.write(ranges, data));
    }
    return core::ok_status();
  };
  TRY(end.fetch(take));
  return receiver.finish(!transfer.live);
}

core::Status export_archive(int file, const std::string& top, const Transfer& transfer) {
  client::transfer::UserEnd end(transfer);
  client::transfer::TarTarget target(file, top, end.secret, transfer.live,
                                     [&](const auto& ranges) { return end.read(ranges); });
  TRY(target.begin());
  TRY(end.fetch(
      [&](const core::Bytes&, client::copy::Batch batch) { return target.take(std::move(batch)); }));
  return target.finish();
}

}  // namespace agent
