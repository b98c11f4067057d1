// SPDX-License-Identifier: MPL-2.0
#include "core/client/seeding/seed_notes.h"

#include <algorithm>

#include "core/model/volume/seed_manifest.h"

namespace core::client {
namespace {

// Forgetting a checkout keeps a file that could go, and forgetting a revision replaces a container once more.
constexpr std::size_t kCheckoutsNoted = 4, kRevisionsNoted = 64;

bool is_at_or_below(const std::string& path, const std::string& top) {
  return path == top || path.starts_with(top + "/");
}

std::vector<std::string> changed_paths(const model::SeedEntries& before, const model::SeedEntries& after) {
  std::vector<std::string> out;
  for (const auto& [path, entry] : before)
    if (const auto now = after.find(path); now == after.end() || now->second != entry) out.push_back(path);
  for (const auto& [path, entry] : after)
    if (!before.contains(path)) out.push_back(path);
  return out;
}

}  // namespace

model::SeedRecord with_whole_base(model::SeedRecord record) {
  record.base.merge(record.absent);
  record.absent.clear();
  return record;
}

model::SeedRecord with_absent_apart(model::SeedRecord record) {
  for (const auto& [path, note] : record.notes)
    if ((note.traits & model::SeedTrait::kAbsent) != 0) record.absent.insert(record.base.extract(path));
  return record;
}

bool has_checkout(const model::SeedNote& note, const std::string& checkout) {
  for (std::size_t at = 0; !checkout.empty() && at < note.checkouts.size(); at += model::kSeedCheckoutBytes)
    if (note.checkouts.compare(at, model::kSeedCheckoutBytes, checkout) == 0) return true;
  return false;
}

void add_checkout(model::SeedNote& note, const std::string& checkout) {
  if (checkout.size() == model::kSeedCheckoutBytes && !has_checkout(note, checkout))
    note.checkouts = checkout + note.checkouts.substr(0, (kCheckoutsNoted - 1) * model::kSeedCheckoutBytes);
}

void note_earlier_revision(model::SeedRecord& record) {
  if (record.notes.empty() && record.revisions.empty() && !record.base.empty())
    record.revisions.push_back({"", "."});
}

bool has_seeded(const model::SeedRecord& record, const std::string& revision) {
  return !revision.empty() &&
         std::ranges::count(record.revisions, revision, &model::SeededRevision::revision) > 0;
}

std::vector<std::string> current_revisions(const model::SeedRecord& record, const std::string& top) {
  std::vector<std::string> out;
  for (const auto& one : record.revisions)
    if (one.is_current && (one.top == top || one.revision.empty())) out.push_back(one.revision);
  std::ranges::sort(out);
  return out;
}

void complete_record(model::SeedRecord& record, const SortedSeed& sorted, model::SeedEntries after) {
  const auto before = std::exchange(record.base, std::move(after));
  if (!sorted.has_notes) return;
  const auto top = model::seed_path(sorted.source.subpath, "");
  std::erase_if(record.notes, [&](const auto& note) { return !record.base.contains(note.first); });
  std::erase_if(record.moving_in, [&](const std::string& unit) {
    return is_at_or_below(unit, top) || std::ranges::binary_search(sorted.moving_in, unit);
  });
  const auto changed = changed_paths(before, record.base);
  for (auto& one : record.revisions)
    one.is_current = one.is_current && std::ranges::none_of(changed, [&](const std::string& path) {
                       return is_at_or_below(path, one.top);
                     });
  const auto& revision = sorted.source.revision;
  if (revision.empty()) return;
  const auto known = std::ranges::find_if(
      record.revisions, [&](const auto& one) { return one.revision == revision && one.top == top; });
  if (known != record.revisions.end() && known->is_current) return;
  if (known != record.revisions.end()) record.revisions.erase(known);
  if (record.revisions.size() >= kRevisionsNoted)
    record.revisions.erase(
        std::ranges::min_element(record.revisions, {}, &model::SeededRevision::is_current));
  record.revisions.push_back({revision, top});
}

}  // namespace core::client
