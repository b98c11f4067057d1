// SPDX-License-Identifier: MPL-2.0
// Reads files and task logs for streams: on a worker thread, a batch at a time, so that the loop never waits
// for a disk. Only one job uses a source at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "core/base/bytes.h"

namespace agent::http {

// A piece of a file, or something that happened to the file.
struct Frame {
  core::Bytes data;
  std::string file;          // as seen from the allocation's directory
  std::uint64_t offset = 0;  // of the end of the data
  std::string event;         // "file deleted", "file truncated"; mostly empty
};
struct Batch {
  std::vector<Frame> frames;
  bool end = false;   // nothing more is available now
  bool last = false;  // nothing more will ever come
};

class FileSource {
 public:
  virtual ~FileSource() = default;
  // Called on the loop before each read().
  virtual void prepare() {}
  // Reads the next batch. The first call opens the file; its error says why there is nothing to read.
  virtual core::Result<Batch> read() = 0;
};

struct Range {
  std::uint64_t offset = 0;
  bool from_end = false;         // `offset` counts from the end
  std::uint64_t length = ~0ull;  // at most so many bytes
};

std::unique_ptr<FileSource> file_source(client::AllocDir dir, std::string path, Range range);
// `type`: "stdout" or "stderr".
std::unique_ptr<FileSource> log_source(client::AllocDir dir, std::string task, std::string type, Range range);

// A frame in the JSON of the API, without members that are zero.
std::string frame_json(const Frame& frame);
// The content type for a browser: text, or binary data to save.
std::string_view content_type(core::ByteView beginning);

}  // namespace agent::http
