// SPDX-License-Identifier: MPL-2.0
// An attachment that is too large for the log is encrypted, and stored as a pushed image. What is submitted
// with the job is a reference with the key. The servers add the image's digest to the revision, so the job's
// versions keep the image as they keep those of their tasks.
//
//   configuration   kLargeFormat
//   layer 0         the FileList
//   further layers  the bytes of the files, one after another
//
// A layer is a series of pieces that are encrypted one by one (net/secure/pieces.h).
#pragma once

#include "core/base/bytes.h"
#include "core/model/job/attachment.h"

namespace core::model {

inline constexpr std::string_view kLargeFormat = R"({"attachment":1})";
inline constexpr std::size_t kLargePieceBytes = 256 << 10;
// In the mode of the one entry that holds a reference.
inline constexpr std::uint32_t kLargeMark = 1U << 16;

struct LargeReference {
  std::string digest;
  Bytes key;
};
inline bool is_large(const Attachment& content) {
  return !content.empty() && (content.front().mode & kLargeMark) != 0;
}
Attachment large_content(const LargeReference& reference);
Result<LargeReference> large_reference(const Attachment& content);

// What a revision for the content ends with; empty unless that is large.
std::string revision_suffix(const Attachment& content);
// The digest of the pushed image; empty if the revision is not that of a large attachment.
std::string image_of_revision(std::string_view revision);

struct ListedFile {
  enum class Kind : std::uint8_t { file, folder, link };
  std::string path;
  Kind kind = Kind::file;
  std::uint32_t mode = 0;
  std::uint64_t size = 0;
  std::string content = {};  // the SHA-256 of a file; the target of a link
  std::uint8_t layer = 0;
  std::uint64_t offset = 0;  // in the decrypted layer; for list_of(), the index of the entry
  friend bool operator==(const ListedFile&, const ListedFile&) = default;
};
using FileList = std::vector<ListedFile>;  // sorted by path

// REQUIRES: not is_large().
FileList list_of(const Attachment& content);
// The entries without their data.
Attachment outline_of(const FileList& files);
// Each entry's folder must come before it, so nothing is written through a file or a link, or outside.
Status check_attached_files(const Attachment& files);

// Sets `layer` and `offset`. A layer ends after a file by a draw from its path and size, so most layers stay
// the same when some files change.
void assign_layers(FileList& files);
Bytes pack_file_list(const FileList& files);
// For untrusted bytes. Errc::corrupt, invalid or too_large.
Result<FileList> unpack_file_list(ByteView packed);
// Counts an entry against the limits.
class LargeTotal {
 public:
  Status add(const ListedFile& file);

 private:
  std::uint64_t bytes_ = 0, names_ = 0, files_ = 0;
};

// Whether all tasks mount the attachment, which is the only use of a large one.
bool is_only_mounted(const Job& job, const std::string& name);
// The attachments among `candidates` that must be large for the rest to fit into the log.
std::vector<std::string> choose_large(const AttachmentContents& contents,
                                      const std::vector<std::string>& candidates);

}  // namespace core::model
