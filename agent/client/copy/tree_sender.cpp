// SPDX-License-Identifier: MPL-2.0
#include "agent/client/copy/tree_sender.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "agent/client/posix.h"

namespace agent::client::copy {
namespace {

// Bounds the time and the size of one answer. An entry costs as much as reading this many times its own
// bytes.
constexpr std::int64_t kBatchBudget = 256 << 20, kEntryCost = 64 << 10, kEntryByteCost = 32;

core::Status add_extents(int file, const Range& range, core::Bytes& answer) {
  const auto end = static_cast<off_t>(range.to * kBlockBytes);
  std::string buffer;
  for (auto at = static_cast<off_t>(range.from * kBlockBytes); at < end;) {
    const auto data = ::lseek(file, at, SEEK_DATA);
    const auto hole = data < 0 ? data : ::lseek(file, data, SEEK_HOLE);
    if (hole < 0 && errno != ENXIO) return posix::failure("seek");
    if (hole <= data || data >= end) break;
    buffer.resize(static_cast<std::size_t>(std::min(hole, end) - data));
    const auto n = ::pread(file, buffer.data(), buffer.size(), data);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return posix::failure("read");
    if (n == 0) break;
    add_extent(answer, {static_cast<std::uint64_t>(data), {buffer.data(), static_cast<std::size_t>(n)}});
    at = data + n;
  }
  return core::ok_status();
}

}  // namespace

core::Result<core::Bytes> TreeSender::answer(const Request& request, const std::vector<Tree>& trees) {
  const bool scans = request.kind == Request::Kind::scan;
  if (scans && request.at == Position{}) TRY(begin(request, trees));
  if (pass_ != request.pass || last_ != request.last)
    return core::Error{core::Errc::unavailable, "the source no longer knows this pass"};
  TRY(const auto base, paths::find_directory(tree_.base));
  return scans ? scan(base.number(), request.at) : read(base.number(), request.ranges);
}

core::Status TreeSender::begin(const Request& request, const std::vector<Tree>& trees) {
  pass_.reset();
  sums_.sweep();
  for (const auto& tree : trees) {
    tree_ = tree;
    if (!tree.is_volume())
      std::erase_if(tree_.roots,
                    [&](const std::string& root) { return std::ranges::count(request.roots, root) == 0; });
    auto listed = list_tree(tree_);
    const bool empty = listed.ok() ? listed->entries.empty() : listed.error().code == core::Errc::not_found;
    if (empty && &tree != &trees.back()) continue;
    TRY(listing_, std::move(listed));
    break;
  }
  pass_ = request.pass;
  last_ = request.last;
  return core::ok_status();
}

core::Result<std::optional<paths::Descriptor>> TreeSender::open(int base, const Entry& entry) const {
  auto file = open_untouched(base, entry.path, O_RDONLY);
  if (file.ok()) return std::optional(std::move(*file));
  const auto code = file.error().code;
  if (last_ || code == core::Errc::permission) return file.error();
  return std::optional<paths::Descriptor>();
}

core::Result<core::Bytes> TreeSender::scan(int base, Position at) {
  Batch batch{listing_.bytes, {}, {}};
  for (auto budget = kBatchBudget; budget > 0 && at.entry < listing_.entries.size();) {
    const auto& entry = listing_.entries[at.entry];
    const auto blocks = entry.same_as.empty() ? blocks_of(entry.size) : 0;
    if (at.block > blocks) return core::invalid("the scan begins after the end of " + entry.path);
    auto& part = batch.parts.emplace_back(Part{entry, {at.entry, at.block, blocks}});
    if (at.block < blocks) {
      TRY(const auto file, open(base, entry));
      const auto keep = last_ ? BlockSums::Keep::never : BlockSums::Keep::if_settled;
      const auto reached =
          file ? sums_.add(file->number(), at.block, blocks, keep, budget, part.sums) : blocks;
      if (!reached.ok()) return core::within(entry.path, reached.error());
      part.range.to = *reached;
    }
    budget -= kEntryCost + kEntryByteCost * static_cast<std::int64_t>(encode(entry).size());
    at = part.range.to < blocks ? Position{at.entry, part.range.to} : Position{at.entry + 1, 0};
  }
  if (at.entry < listing_.entries.size()) batch.next = at;
  return encode(batch);
}

core::Result<core::Bytes> TreeSender::read(int base, const std::vector<Range>& ranges) const {
  core::Bytes answer;
  for (const auto& range : ranges) {
    if (range.entry >= listing_.entries.size()) return core::invalid("the pass has no such file");
    const auto& entry = listing_.entries[range.entry];
    TRY(const auto file, open(base, entry));
    if (const auto added = file ? add_extents(file->number(), range, answer) : core::ok_status(); !added.ok())
      return core::within(entry.path, added.error());
    add_extent(answer, {});
  }
  return answer;
}

}  // namespace agent::client::copy
