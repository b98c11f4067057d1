// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/alloc_packer.h"

#include "core/server/rpc/client_api.h"

namespace core::server {
namespace {

// The metrics are large, and of no use to a client.
void write_without_metrics(json::Writer& w, const model::Allocation& alloc) {
  static const model::Allocation kUsual;
  w.begin_object();
  model::Allocation::fields([&](json::Name name, auto at, auto...) {
    if constexpr (!std::is_same_v<decltype(at), decltype(&model::Allocation::metrics)>)
      core::detail::encode_member(w, name, alloc.*at, kUsual.*at, Zeros::keep);
  });
  w.end_object();
}

}  // namespace

const std::string& AllocPacker::text_of(const model::Allocation& alloc, model::JobParts& parts) {
  Part part{alloc.job.get(), alloc.task_group};
  if (const auto kept = texts_.find(part); kept != texts_.end() && !kept->second.job.expired())
    return kept->second.json;
  if (bytes_ >= bytes_max_) {  // those that are still asked for come back at once
    texts_.clear();
    bytes_ = 0;
  }
  auto& text = texts_[std::move(part)];
  text = {alloc.job, to_compact_json(parts.of(alloc.job, alloc.task_group))};
  bytes_ += text.json.size() + sizeof(model::Job);  // a weak pointer keeps the job's own block
  return text.json;
}

void AllocPacker::write_members(json::Writer& w, const std::vector<model::AllocPtr>& allocs) {
  if (allocs.empty()) return;
  FetchedAllocs only_job_of;
  model::JobParts parts;
  std::map<Part, std::uint32_t> numbers;
  w.field("Jobs");
  w.begin_array();
  for (const auto& alloc : allocs) {
    ASSERT(alloc->job != nullptr);
    const auto [number, first] = numbers.try_emplace({alloc->job.get(), alloc->task_group},
                                                     static_cast<std::uint32_t>(numbers.size()));
    if (first) w.raw(text_of(*alloc, parts));
    only_job_of.job_of.push_back(number->second);
  }
  w.end_array();
  w.field("Allocs");
  w.begin_array();
  for (const auto& alloc : allocs) write_without_metrics(w, *alloc);
  w.end_array();
  encode_members(w, only_job_of);
}

}  // namespace core::server
