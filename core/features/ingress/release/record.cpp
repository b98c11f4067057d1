// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/record.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace core::ingress {
namespace {

// A digest, because the id of a job may contain a slash.
std::string release_folder(const model::JobKey& job) {
  return std::string(Release::kPlace.prefix) + job.ns + "/" + to_hex(digest({job.id.text})) + "/";
}

}  // namespace

model::RecordKey release_record_key(const model::JobKey& job, const std::string& group) {
  return {model::RecordKind::cluster, release_folder(job) + group};
}

model::Record record_of(const Release& release) {
  return {.kind = model::RecordKind::cluster,
          .name = release_record_key(release.key.job, release.key.group).name,
          .doc = {to_json(release)},
          .create_index = {},
          .modify_index = {}};
}

const Release* find_release(const model::StateView& view, const model::JobKey& job,
                            const std::string& group) {
  const auto record = view.record(release_record_key(job, group));
  return record ? model::contents_of<Release>(*record) : nullptr;
}

std::vector<const Release*> releases_of(const model::StateView& view, const model::JobKey& job) {
  std::vector<const Release*> out;
  const auto folder = release_folder(job);
  view.each_record_in({.prefix = folder}, [&](const model::RecordPtr& record) {
    if (const auto* release = model::contents_of<Release>(*record)) out.push_back(release);
  });
  return out;
}

bool is_among(const std::vector<AllocId>& ids, const AllocId& id) {
  return std::ranges::find(ids, id) != ids.end();
}

}  // namespace core::ingress
