// SPDX-License-Identifier: MPL-2.0
#include "agent/client/disk_survey.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>

#include "agent/client/drivers/kept_containers.h"
#include "agent/client/drivers/oci/containers.h"
#include "agent/client/feature_table.h"
#include "agent/client/paths/tree_size.h"
#include "agent/metrics/disk_space.h"
#include "core/base/text/ascii.h"
#include "core/model/job/containers.h"

namespace agent::client {
namespace {

using core::model::DiskConsumer;

// An agent that stops waits for the survey. Each tree may take half of the time that is left, so that one
// with millions of files does not keep the others from being measured.
constexpr auto kSurveyTime = std::chrono::seconds(15);

core::Result<std::string> mounts_of_process(const std::string& proc) {
  TRY(const auto directory, paths::open_root(proc));
  TRY(const auto file, paths::open_file(directory.number(), "mountinfo", O_RDONLY));
  return paths::read_all(file.number(), 1 << 20, proc + "/mountinfo");
}

bool is_same_inode(const std::string& a, const std::string& b) {
  struct stat first {};
  struct stat second {};
  return ::stat(a.c_str(), &first) == 0 && ::stat(b.c_str(), &second) == 0 && first.st_dev == second.st_dev &&
         first.st_ino == second.st_ino;
}

class Surveyor {
 public:
  explicit Surveyor(const SurveyRequest& request)
      : request_(request), kept_(read_kept_records(request.state_dir)) {}

  core::watch::DiskSurvey run() && {
    for (const auto& [name, path] : request_.volumes) add({DiskConsumer::Kind::volume, name}, path);
    for (const auto& one : request_.allocs) {
      const auto& id = one.alloc->id.text;
      add(one.ended ? DiskConsumer{DiskConsumer::Kind::finished}
                    : DiskConsumer{DiskConsumer::Kind::allocation, id},
          request_.alloc_root + "/" + id);
      if (const auto* group = one.alloc->job->group(one.alloc->task_group))
        for (std::size_t i = 0; i < group->tasks.size(); ++i)
          if (core::model::is_container_driver(group->tasks[i].driver))
            add_container({DiskConsumer::Kind::container, id, i}, one, group->tasks[i].name);
    }
    const auto disk = metrics::disk_space({request_.directory});
    out_.disk = disk.empty() ? core::watch::DiskSpace{request_.directory} : disk.front();
    return std::move(out_);
  }

 private:
  void add_container(const DiskConsumer& consumer, const SurveyRequest::Allocation& of,
                     const std::string& task) {
    for (const auto& record : kept_)
      if (record.alloc == of.alloc->id && record.task == task)
        add(consumer, KeptDirectory{request_.state_dir, record}.path());
    const auto own = request_.state_dir + "/containers/" + oci::Containers::id_of({of.alloc->id, task});
    const auto process = of.processes.find(task);
    if (paths::open_root(own).ok() || process == of.processes.end()) return add(consumer, own);
    // An engine has the files in a place of its own. Without overlayfs they cannot be told from the image's.
    const auto proc = "/proc/" + std::to_string(process->second);
    // The container has ended, and a process of the host has its number now.
    if (is_same_inode(proc + "/root", "/")) return;
    const auto mounts = mounts_of_process(proc);
    // In a user namespace a task may mount its own root, and so name any path of the host as its layer.
    const bool trusted = mounts.ok() && is_same_inode(proc + "/ns/user", "/proc/self/ns/user");
    if (const auto upper = trusted ? upper_directory_in(*mounts) : ""; !upper.empty())
      return add(consumer, upper);
    add(consumer, proc + "/root", metrics::disk_space({request_.directory, proc + "/root"}));
  }

  void add(const DiskConsumer& consumer, const std::string& path) {
    add(consumer, path, disks_of_volumes({request_.directory, path}));
  }

  // `disks`: the surveyed one, and that of `path`.
  void add(const DiskConsumer& consumer, const std::string& path,
           const std::vector<core::watch::DiskSpace>& disks) {
    if (disks.size() < 2 || !core::watch::is_same_disk(disks[0], disks[1])) return;
    const auto until = ends_at_ - (ends_at_ - std::chrono::steady_clock::now()) / 2;
    const auto size = paths::tree_size({path, ""}, [&] { return std::chrono::steady_clock::now() < until; });
    if (!size.ok()) return;
    auto known = std::ranges::find(out_.sizes, consumer, &core::watch::DiskSurvey::Size::consumer);
    if (known == out_.sizes.end()) known = out_.sizes.insert(known, {consumer});
    known->bytes += size->bytes;
    known->complete = known->complete && size->complete;
  }

  const SurveyRequest& request_;
  std::chrono::steady_clock::time_point ends_at_ = std::chrono::steady_clock::now() + kSurveyTime;
  std::vector<core::model::KeptContainer> kept_;
  core::watch::DiskSurvey out_;
};

}  // namespace

core::watch::DiskSurvey survey_disk(const SurveyRequest& request) { return Surveyor(request).run(); }

std::vector<core::watch::DiskSpace> disks_of_volumes(std::vector<std::string> paths) {
  each_table([&](const FeatureTable& table) {
    if (table.find_disk != nullptr) std::ranges::for_each(paths, table.find_disk);
  });
  return metrics::volume_space(std::move(paths));
}

std::string upper_directory_in(std::string_view mountinfo) {
  constexpr std::string_view kOption = "upperdir=";
  for (const auto line : core::ascii::fields(mountinfo, "\n")) {
    const auto words = core::ascii::fields(line);
    if (words.size() < 10 || words[4] != "/" || words[words.size() - 3] != "overlay") continue;
    for (const auto option : core::ascii::fields(words.back(), ","))
      if (option.starts_with(kOption) && option.substr(kOption.size()).starts_with('/'))
        return std::string(option.substr(kOption.size()));
  }
  return "";
}

}  // namespace agent::client
