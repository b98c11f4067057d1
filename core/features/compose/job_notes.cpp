// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job_notes.h"

#include <algorithm>

#include "core/base/text/integer.h"

namespace core::compose {
namespace {

using NoteLink = model::JobUi::Link;

bool is_note(const NoteLink& link) { return link.label.starts_with("compose_"); }

template <class Replaced>
void replace_links(model::Job& job, Replaced replaced, const std::vector<NoteLink>& added) {
  auto ui = job.ui.value_or(model::JobUi());
  if (std::erase_if(ui.links, replaced) == 0 && added.empty()) return;
  ui.links.insert(ui.links.end(), added.begin(), added.end());
  if (ui == model::JobUi())
    job.ui.reset();
  else
    job.ui = std::move(ui);
}

}  // namespace

std::vector<std::string> notes_of(const model::Job& job, std::string_view key) {
  std::vector<std::string> out;
  if (!job.ui) return out;
  for (const auto& link : job.ui->links)
    if (link.label == key) out.push_back(link.url);
  return out;
}

void set_notes(model::Job& job, std::string_view key, const std::vector<std::string>& values) {
  if (notes_of(job, key) == values) return;
  std::vector<NoteLink> added;
  for (const auto& value : values) added.push_back({std::string(key), value});
  replace_links(
      job, [&](const NoteLink& link) { return link.label == key; }, added);
}

void copy_notes(const model::Job& from, model::Job& to) {
  auto added = from.ui ? from.ui->links : std::vector<NoteLink>();
  std::erase_if(added, [](const NoteLink& link) { return !is_note(link); });
  replace_links(to, is_note, added);
}

FeatureLevel noted_level(const model::Job& job) {
  const auto notes = notes_of(job, kLevelNote);
  const auto level = notes.empty() ? std::nullopt : parse_integer<std::uint64_t>(notes.front());
  return level ? std::max(FeatureLevel{*level}, kLevel5) : kLevel5;
}

void note_level(model::Job& job, FeatureLevel level) {
  if (level != noted_level(job)) set_notes(job, kLevelNote, {std::to_string(level.value)});
}

void carry_notes(const model::Job& registered, model::Job& next) {
  copy_notes(registered, next);
  note_level(next, std::min(noted_level(registered), kOwnLevel));
}

bool uses_stored_env(const model::Job& job) {
  return std::ranges::count(notes_of(job, kStoredEnvNote), "yes") > 0;
}

void note_stored_env(model::Job& job, bool used) {
  if (used != uses_stored_env(job)) set_notes(job, kStoredEnvNote, {used ? "yes" : "no"});
}

std::string deployed_commit(const model::Job& job) {
  auto word = job.ui ? job.ui->description.substr(0, job.ui->description.find(' ')) : "";
  return word.find_first_not_of("0123456789abcdef") == std::string::npos ? word : "";
}

}  // namespace core::compose
