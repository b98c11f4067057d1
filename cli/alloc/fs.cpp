// SPDX-License-Identifier: MPL-2.0
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/alloc_files.h"

namespace cli {
namespace {

using core::model::Allocation;

struct File {
  std::string name, mode, type;
  bool directory = false;
  std::uint64_t size = 0;
  core::Timestamp modified;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &File::name);
    visit("IsDir", &File::directory);
    visit("Size", &File::size);
    visit("FileMode", &File::mode);
    visit("ModTime", &File::modified);
    visit("ContentType", &File::type);
  }
};

class Directory {
 public:
  Directory(const Call& call, const Allocation& alloc, std::string path, Tail tail)
      : call_(call), alloc_(alloc), path_(std::move(path)), tail_(tail) {}

  core::Result<int> show() const {
    File file;
    TRY(look_up("stat", file));
    if (call_.has("stat")) return show_stat(file);
    return file.directory ? list() : print(file);
  }

 private:
  template <class T>
  core::Status look_up(const std::string& what, T& out) const {
    return on_node(call_.api, alloc_.node_id, [&](const Api& agent) -> core::Status {
      TRY(const auto reply, agent.get(target(what), {{"path", path_}}));
      return decode_shown(reply.body.root(), out);
    });
  }
  std::string target(const std::string& what) const {
    return "/v1/client/fs/" + what + "/" + path_id(alloc_.id.text);
  }
  std::string size_of(const File& file) const {
    return call_.has("H") ? std::to_string(file.size) : size_text(file.size);
  }

  int show_stat(const File& file) const {
    call_.out(call_.table({{"Mode", "Size", "Modified Time", "Content Type", "Name"},
                           {file.mode, size_of(file), absolute_time(file.modified.at), file.type,
                            file.name + (file.directory ? "/" : "")}}));
    return 0;
  }

  core::Result<int> list() const {
    std::vector<File> files;
    if (auto listed = look_up("ls", files); !listed.ok())
      return core::within("Error listing alloc dir", std::move(listed).error());
    std::vector<Row> rows{{"Mode", "Size", "Modified Time", "Name"}};
    for (const auto& file : files)
      rows.push_back({file.mode, size_of(file), absolute_time(file.modified.at),
                      file.name + (file.directory ? "/" : "")});
    call_.out(call_.table(rows));
    return 0;
  }

  core::Result<int> print(const File& file) const {
    auto status = call_.has("f") ? follow() : print_bytes(file);
    if (!status.ok()) return core::within("Error reading file", std::move(status).error());
    return 0;
  }

  core::Status print_bytes(const File& file) const {
    const bool hold = tail_.by_lines();
    const auto size = static_cast<std::int64_t>(file.size);
    const auto offset = tail_.tail ? size - std::min(size, tail_.offset()) : 0;
    std::string held;
    const auto status = on_node(call_.api, alloc_.node_id, [&](const Api& agent) {
      return agent.stream(target("readat"),
                          {{"path", path_}, {"offset", std::to_string(offset)}, {"limit", "-1"}},
                          [&](std::string_view bytes) {
                            if (!hold) return call_.context.ui.raw(bytes);
                            held += bytes;
                            return true;
                          });
    });
    if (hold) call_.context.ui.raw(last_lines(held, static_cast<std::size_t>(tail_.lines)));
    return status;
  }

  core::Status follow() const {
    FramePrinter printer(call_.context.ui, tail_);
    const bool tail = tail_.tail;
    auto status = on_node(call_.api, alloc_.node_id, [&](const Api& agent) {
      return agent.stream(target("stream"),
                          {{"path", path_},
                           {"origin", tail ? "end" : "start"},
                           {"offset", std::to_string(tail ? tail_.offset() : 0)}},
                          [&](std::string_view bytes) { return printer.take(bytes); });
    });
    if (auto finished = printer.finish(); status.ok()) return finished;
    return status;
  }

  const Call& call_;
  const Allocation& alloc_;
  std::string path_;
  Tail tail_;
};

core::Result<int> fs(Call& call) {
  TRY(const auto tail, Tail::of(call));
  TRY(const auto alloc, named_alloc(call));
  return Directory(call, alloc, call.words.size() == 2 ? call.word(1) : "/", tail).show();
}

}  // namespace

Commands alloc_fs_commands() {
  std::vector<Flag> flags{flag("stat", "Show the file's metadata instead of its content."),
                          flag("H", "Show file sizes in bytes."),
                          flag("f", "Follow the file as it grows."),
                          kByJob,
                          kOfGroup,
                          kVerbose};
  flags.insert(flags.end(), Tail::flags().begin(), Tail::flags().end());
  return {{{"alloc fs",
            "Shows the files of an allocation",
            {"allocation", "[path]"},
            flags,
            "Lists a directory of an allocation, or prints a file. The path is relative to the allocation "
            "directory.",
            {},
            {"fs"}},
           fs}};
}

}  // namespace cli
