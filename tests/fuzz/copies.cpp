// SPDX-License-Identifier: MPL-2.0
// The protocol that copies volumes and disks, with a hostile node at the other end.
#include <unistd.h>

#include "agent/client/copy/tree_receiver.h"
#include "agent/client/copy/tree_sender.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/transfer/messages.h"
#include "core/base/assert.h"
#include "tests/fuzz/target.h"

namespace fuzz {
namespace {

namespace copy = agent::client::copy;
namespace posix = agent::client::posix;
namespace transfer = agent::client::transfer;
using Kind = copy::Request::Kind;

// A volume with a file, beside a directory that no copy may touch.
struct Scene {
  Scene() {
    for (const auto& folder : {volume, outside})
      ASSERT(posix::make_directories(folder, 0755).ok() &&
             posix::replace_file(folder, "a", "data", 0644).ok());
  }
  Scene(const Scene&) = delete;
  Scene& operator=(const Scene&) = delete;
  ~Scene() { ASSERT(agent::client::paths::remove_tree(root).ok()); }

  core::Bytes surroundings() const {
    struct stat file {};
    ASSERT(posix::list(root).size() == 1 && posix::list(root + "/node").size() == 2);
    ASSERT(::stat((outside + "/a").c_str(), &file) == 0 && file.st_nlink == 1);
    return transfer::stamp_of_tree({{outside, ""}}).value();
  }

  std::string root = "/tmp/nomad-fuzz-" + std::to_string(::getpid()), volume = root + "/node/volume",
              outside = root + "/node/outside";
  copy::Tree tree{{volume, ""}};
};

copy::Request first_scan() { return {Kind::scan, 1, false, {copy::kWholeTree}}; }

void copy_messages(core::ByteView in) {
  if (const auto batch = copy::decode_batch(in); batch.ok())
    ASSERT(encode(copy::decode_batch(encode(*batch)).value()) == encode(*batch));
  (void)copy::decode_extents(in);
  if (const auto message = transfer::decode_message(in); message.ok())
    (void)transfer::decode_list(message->data);
  const auto request = copy::decode_request(in);
  if (!request.ok() || (request->kind != Kind::scan && request->kind != Kind::read)) return;
  ASSERT(encode(copy::decode_request(encode(*request)).value()) == encode(*request));
  const Scene scene;
  copy::TreeSender sender("secret");
  ASSERT(sender.answer(first_scan(), {scene.tree}).ok());
  (void)sender.answer(*request, {scene.tree});
}

std::vector<core::Bytes> copy_examples() {
  const Scene scene;
  copy::TreeSender sender("secret");
  std::vector<core::Bytes> out;
  for (const auto& request :
       {first_scan(), copy::Request{.kind = Kind::read, .pass = 1, .ranges = {{1, 0, 1}}}})
    out.insert(out.end(), {encode(request), sender.answer(request, {scene.tree}).value()});
  out.push_back(encode(transfer::Message{transfer::Step::ask, "secret", out.front()}));
  return out;
}

// Free names could make a faulty receiver damage this machine. So every four bytes describe an entry: its
// type, its name, what it links to, and its size.
copy::Batch batch_of(core::ByteView in, const std::string& outside) {
  const auto names = std::to_array<std::string>({"./a", "./b", "./a/a", "./a/b", "./b/a", ".", "./..",
                                                 "./a/..", "./a/", "./../outside/a", "../outside",
                                                 "../outside/a", outside, outside + "/a", ""});
  constexpr auto kTypes =
      std::to_array<std::uint32_t>({S_IFREG, S_IFDIR, S_IFLNK, S_IFIFO, S_IFCHR, 0});  // 0: a hard link
  copy::Batch out;
  auto& top = out.parts.emplace_back().entry;
  top.path = copy::kWholeTree;
  top.mode = S_IFDIR | 0755;
  for (; in.size() >= 4; in.remove_prefix(4)) {
    const auto byte = [&](std::size_t i) { return std::size_t{static_cast<unsigned char>(in[i])}; };
    const auto type = kTypes.at(byte(0) % kTypes.size());
    auto& [entry, range, sums] = out.parts.emplace_back();
    entry.path = names.at(byte(1) % names.size());
    entry.mode = (type == 0 ? S_IFREG : type) | 0777;
    if (type == S_IFLNK || type == 0)
      (type == 0 ? entry.same_as : entry.target) = names.at(byte(2) % names.size());
    if (type == S_IFREG) entry.size = byte(3) << 10;
    range = {out.parts.size() - 1, 0, copy::blocks_of(entry.size)};
    if (entry.size > 0) sums[0] = core::digest({in});
  }
  return out;
}

core::Status receive(copy::TreeReceiver& receiver, const copy::Batch& batch) {
  TRY(receiver.begin());
  TRY(const auto wanted, receiver.take(encode(batch)));
  for (const auto& ranges : wanted.reads) {
    core::Bytes answer;
    for (const auto& range : ranges) {
      copy::add_extent(answer, {range.from * copy::kBlockBytes, "written"});
      copy::add_extent(answer, {});
    }
    TRY(receiver.write(ranges, answer));
  }
  return receiver.finish(false);
}

// The second pass meets the links of the first.
void copy_passes(core::ByteView in) {
  const Scene scene;
  const auto before = scene.surroundings();
  copy::TreeReceiver receiver(scene.tree, "secret");
  for (const auto part : {in.substr(0, in.size() / 2), in.substr(in.size() / 2)}) {
    const auto received = receive(receiver, batch_of(part.substr(0, 32), scene.outside));
    ASSERT(received.ok() || ::geteuid() != 0 ||
           part != core::ByteView("\0\0\0\1", 4));  // a plain file arrives
  }
  ASSERT(scene.surroundings() == before);
}

}  // namespace

std::vector<Target> copy_targets() {
  return {{"copy-messages", copy_messages, copy_examples},
          {"copy-passes", copy_passes, [] { return std::vector{core::Bytes("\2\0\13\0\0\0\0\1", 8)}; }}};
}

}  // namespace fuzz
