// SPDX-License-Identifier: MPL-2.0
// Writes the allocations that a client has asked for (FetchedAllocs in client_api.h). Each comes with its
// group's part of the job. Thousands of clients ask for the same parts within seconds, so their texts are
// kept.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/model/alloc/alloc.h"
#include "core/model/job/derived/job_part.h"

namespace core::server {

class AllocPacker {
 public:
  explicit AllocPacker(std::size_t bytes_max = limits::kJobPartsKeptBytes) : bytes_max_(bytes_max) {}

  // REQUIRES: `w` is compact and inside an object; each allocation has its job.
  void write_members(json::Writer& w, const std::vector<model::AllocPtr>& allocs);
  // The size of the texts that were kept since all were last dropped; exceeds `bytes_max` by one text at
  // most.
  std::size_t bytes() const { return bytes_; }

 private:
  // A version of a job is known by its address. Its number would not do: a job that is purged and registered
  // again starts at version 0, while clients still fetch the allocations of the old one to stop them.
  using Part = std::pair<const model::Job*, std::string>;
  struct Text {
    std::weak_ptr<const model::Job> job;  // once it has expired, another job may have the address
    std::string json;
  };
  const std::string& text_of(const model::Allocation& alloc, model::JobParts& parts);

  std::size_t bytes_max_, bytes_ = 0;
  std::map<Part, Text> texts_;
};

}  // namespace core::server
