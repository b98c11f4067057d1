// SPDX-License-Identifier: MPL-2.0
#include "cli/common/attachments.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <format>
#include <set>

#include "cli/common/job_file.h"
#include "cli/feature.h"
#include "core/base/limits/attachments.h"

namespace cli {
namespace {

using core::jobspec::AttachmentSource;

class AttachmentReader {
 public:
  explicit AttachmentReader(std::filesystem::path root) : root_(std::move(root)) {}

  core::Status add(const std::filesystem::path& file, const std::string& path) {
    std::error_code problem;
    const auto real = std::filesystem::canonical(file, problem);
    const auto status = problem ? std::filesystem::file_status() : std::filesystem::status(real, problem);
    if (problem) return core::Error{core::Errc::not_found, file.string() + ": " + problem.message()};
    if (std::mismatch(root_.begin(), root_.end(), real.begin(), real.end()).first != root_.end())
      return core::invalid(file.string() + " is a link that leads out of " + root_.string());
    const bool folder = std::filesystem::is_directory(status);
    if (!folder && !std::filesystem::is_regular_file(status))
      return core::invalid(file.string() + " is neither a file nor a folder");
    bytes_ += path.size() + (folder ? 0 : std::filesystem::file_size(real, problem));
    if (problem || bytes_ > core::limits::kAttachedBytesMax ||
        files_.size() >= core::limits::kAttachedFilesMax)
      return core::Error{
          core::Errc::too_large,
          std::format("{} has more than {} MiB or {} files, the limit for the attachments of a job",
                      root_.string(), core::limits::kAttachedBytesMax / core::limits::kMiB,
                      core::limits::kAttachedFilesMax)};
    files_.push_back({path, folder, static_cast<std::uint32_t>(status.permissions()) & 0777U, ""});
    if (folder) return add_entries(file, real, path);
    TRY(files_.back().data, read_file(real.string()));
    return core::ok_status();
  }
  core::model::Attachment take() && {
    std::ranges::sort(files_, {}, &core::model::AttachedFile::path);
    return std::move(files_);
  }

 private:
  core::Status add_entries(const std::filesystem::path& folder, const std::filesystem::path& real,
                           const std::string& path) {
    if (!open_.insert(real).second)
      return core::invalid(folder.string() + " is a link to a folder that contains it");
    std::error_code problem;
    for (std::filesystem::directory_iterator entry(folder, problem), end; !problem && entry != end;
         entry.increment(problem))
      TRY(add(entry->path(), (path.empty() ? "" : path + "/") + entry->path().filename().string()));
    if (problem) return core::Error{core::Errc::io, folder.string() + ": " + problem.message()};
    open_.erase(real);
    return core::ok_status();
  }

  std::filesystem::path root_;
  std::set<std::filesystem::path> open_;
  core::model::Attachment files_;
  std::size_t bytes_ = 0;
};

}  // namespace

core::Result<core::model::Attachment> read_attachment(const std::string& path) {
  std::error_code problem;
  AttachmentReader reader(std::filesystem::canonical(path, problem));
  TRY(reader.add(path, ""));
  return std::move(reader).take();
}

core::Result<core::model::AttachmentContents> read_attachments(const std::vector<AttachmentSource>& sources,
                                                               const std::string& folder) {
  core::model::AttachmentContents contents;
  const auto expanders = feature_hooks(&Feature::expand_attachment);
  const auto read = [&](const AttachmentSource& source) -> core::Result<core::model::Attachment> {
    if (source.kind == AttachmentSource::Kind::value) return core::model::attached_value(source.text);
    if (source.kind == AttachmentSource::Kind::path)
      return read_attachment((std::filesystem::path(folder) / source.text).string());
    if (expanders.empty())
      return core::Error{core::Errc::unsupported, "this build cannot read attachments from the environment"};
    TRY(auto value, expanders.front()(source, folder));
    return core::model::attached_value(std::move(value));
  };
  for (const auto& source : sources) {
    auto content = read(source);
    if (!content.ok()) return core::within("attachment " + core::quoted(source.name), content.error());
    contents[source.name] = std::move(*content);
  }
  return contents;
}

void write_attachments(core::json::Writer& body, const core::model::AttachmentContents& contents) {
  if (contents.empty()) return;
  body.key("Attachments");
  core::encode(body, contents);
}

core::Status write_attachments(core::json::Writer& body, const ReadJob& file, const std::string& path) {
  TRY(auto contents, read_attachments(file.attachments, std::filesystem::path(path).parent_path().string()));
  for (const auto& [name, content] : file.attached) contents[name] = content;
  TRY(core::model::check_attachments(file.job, contents));
  write_attachments(body, contents);
  return core::ok_status();
}

bool has_attached_text(const ReadJob& file) {
  return std::ranges::count(file.attachments, AttachmentSource::Kind::value, &AttachmentSource::kind) > 0;
}

}  // namespace cli
