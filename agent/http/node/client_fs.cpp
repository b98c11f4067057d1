// SPDX-License-Identifier: MPL-2.0
// /v1/client/fs: the files of an allocation. client::AllocDir resolves paths and keeps them inside the
// allocation's directory.
#include <unistd.h>

#include <algorithm>

#include "agent/client/logs/kept_logs.h"
#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "agent/http/streaming/file_stream.h"
#include "core/base/text/integer.h"
#include "core/base/time.h"

namespace agent::http {
namespace {

using client::AllocDir;
using client::FileInfo;
using core::Errc;
using core::Error;
using core::Result;
using core::model::AllocPtr;

constexpr std::size_t kSniffBytes = 512;

std::string parameter(const Call& call, std::string_view name, std::string_view absent = "") {
  const auto given = call.request().query.get(name);
  return std::string(given && !given->empty() ? *given : absent);
}

// A byte count; Errc::rejected in Go's words.
Result<std::int64_t> integer(const Call& call, std::string_view name) {
  const auto text = parameter(call, name, "0");
  if (const auto value = core::parse_integer<std::int64_t>(text)) return *value;
  return Error{Errc::rejected, "error parsing " + std::string(name) + ": strconv.ParseInt: parsing \"" +
                                   text + "\": invalid syntax"};
}

Result<Range> range(const Call& call) {
  Range out;
  TRY(const auto offset, integer(call, "offset"));
  out.offset = static_cast<std::uint64_t>(std::max<std::int64_t>(offset, 0));
  const auto origin = parameter(call, "origin", "start");
  if (origin != "start" && origin != "end") return Error{Errc::invalid, "origin must be start or end"};
  out.from_end = origin == "end";
  return out;
}

void write_info(core::json::Writer& w, const FileInfo& info, std::string_view type) {
  const auto text = [&](const char* name, std::string_view value) {
    w.key(name);
    w.string(value);
  };
  w.begin_object();
  text("Name", info.name);
  w.key("IsDir");
  w.boolean(info.is_directory);
  w.key("Size");
  w.uint64(info.size);
  text("FileMode", info.mode);
  text("ModTime", core::format_rfc3339(info.modified));
  if (!type.empty()) text("ContentType", type);
  w.end_object();
}

// Runs `render` on the worker thread and answers with its JSON.
template <class Render>
void look_up(const Call& call, OwnNode& own, const AllocPtr& alloc, Render render) {
  const auto submitted =
      own.files.submit([dir = own.node.directory(alloc->id),
                        render = std::move(render)]() -> Result<std::string> { return render(dir); },
                       [call](Result<std::string> json) {
                         // As v1.1.0, answers 500 to all errors of the file system.
                         if (json.ok()) return call.ok(std::move(*json));
                         call.fail(json.error().code == Errc::denied ? 403 : 500, json.error().detail);
                       });
  if (!submitted.ok()) call.fail(submitted.error());
}

void ls(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  look_up(call, own, alloc,
          [path = parameter(call, "path", "/")](const AllocDir& dir) -> Result<std::string> {
            TRY(const auto files, dir.list(path));
            core::json::Writer w;
            w.begin_array();
            for (const auto& file : files) write_info(w, file, "");
            w.end_array();
            return w.take();
          });
}

Result<std::string> sniff(const AllocDir& dir, const std::string& path) {
  TRY(const auto file, dir.open(path));
  char beginning[kSniffBytes];
  const auto n = ::pread(file.number(), beginning, sizeof beginning, 0);
  return std::string(content_type({beginning, static_cast<std::size_t>(std::max<ssize_t>(n, 0))}));
}

void stat(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  auto path = parameter(call, "path");
  if (path.empty()) return call.fail(400, "must provide a file name");
  look_up(call, own, alloc, [path = std::move(path)](const AllocDir& dir) -> Result<std::string> {
    TRY(const auto info, dir.stat(path));
    const auto type = sniff(dir, path);
    core::json::Writer w;
    write_info(w, info, type.ok() ? *type : "");
    return w.take();
  });
}

// For bytes that a task wrote: browsers must not treat them as a web page.
Response untrusted_bytes() {
  Response head;
  head.headers.set("Content-Type", "text/plain; charset=utf-8");
  head.headers.set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; sandbox");
  head.headers.set("X-Content-Type-Options", "nosniff");
  head.headers.set("X-Xss-Protection", "1; mode=block");
  return head;
}

void send_bytes(const Call& call, OwnNode& own, const AllocPtr& alloc, Range range) {
  auto path = parameter(call, "path");
  if (path.empty()) return call.fail(400, "must provide a file name");
  stream_file(call, own.loop, own.files, file_source(own.node.directory(alloc->id), std::move(path), range),
              {.follow = false, .plain = true, .head = untrusted_bytes()});
}

void cat(const Call& call, OwnNode& own, const AllocPtr& alloc) { send_bytes(call, own, alloc, {}); }

void readat(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  if (!call.request().query.has("offset"))
    return call.fail(500, "error parsing offset: strconv.ParseInt: parsing \"\": invalid syntax");
  auto wanted = range(call);
  if (!wanted.ok()) return call.fail(wanted.error());
  const auto limit = integer(call, "limit");
  if (!limit.ok()) return call.fail(limit.error());
  if (*limit > 0) wanted->length = static_cast<std::uint64_t>(*limit);
  send_bytes(call, own, alloc, *wanted);
}

void stream(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  auto path = parameter(call, "path");
  if (path.empty()) return call.fail(400, "must provide a file name");
  const auto wanted = range(call);
  if (!wanted.ok()) return call.fail(wanted.error());
  const auto follow = bool_parameter(call.request(), "follow", true);
  if (!follow.ok()) return call.fail(follow.error());
  stream_file(call, own.loop, own.files, file_source(own.node.directory(alloc->id), std::move(path), *wanted),
              {.follow = *follow, .plain = false, .head = Response::json({})});
}

void send_log(const Call& call, OwnNode& own, const AllocDir& dir, bool has_task, bool may_grow) {
  const auto task = parameter(call, "task"), type = parameter(call, "type");
  if (task.empty()) return call.fail(400, "must provide task name");
  if (type != "stdout" && type != "stderr") return call.fail(400, "must provide log type (stdout/stderr)");
  const auto wanted = range(call);
  if (!wanted.ok()) return call.fail(wanted.error());
  const auto follow = bool_parameter(call.request(), "follow", false);
  if (!follow.ok()) return call.fail(follow.error());
  const auto plain = bool_parameter(call.request(), "plain", false);
  if (!plain.ok()) return call.fail(plain.error());
  if (!has_task) return call.fail(400, "unknown task name \"" + task + "\"");
  StreamOptions options{.follow = *follow && may_grow, .plain = *plain, .head = Response::json({})};
  if (*plain) options.head = untrusted_bytes();
  stream_file(call, own.loop, own.files, log_source(dir, task, type, *wanted), std::move(options));
}

void send_logs(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  send_log(call, own, own.node.directory(alloc->id),
           own.node.task_states(alloc->id).contains(parameter(call, "task")), true);
}

// The servers may have forgotten the allocation, so its namespace is checked here.
void send_kept_logs(const Call& call, OwnNode& own, const core::logs::AllocLogs& logs) {
  if (!may(call.asker(), call.right(), logs.ns))
    return call.fail(permission_denied(call.asker(), describe_for_object(call.right(), "allocation")));
  if (logs.gone) return call.fail(404, core::logs::missing_logs({&logs}));
  const auto task = parameter(call, "task");
  const auto is_task = [&](const core::logs::Stream& stream) { return stream.task == task; };
  const auto is_asked = [&](const core::logs::Stream& stream) {
    return is_task(stream) && stream.type() == parameter(call, "type");
  };
  if (std::ranges::any_of(logs.streams, is_task) && std::ranges::none_of(logs.streams, is_asked))
    return call.send(Response::empty(200));
  if (!task.empty() && std::ranges::none_of(logs.streams, is_task))
    return call.fail(404, "the allocation was removed, and has left no logs of a task " + core::quoted(task));
  send_log(call, own, own.node.kept_logs()->view()->directory(logs.alloc), true, false);
}

}  // namespace

void list_files(const Call& call) { with_alloc(call, ls); }
void stat_file(const Call& call) { with_alloc(call, stat); }
void cat_file(const Call& call) { with_alloc(call, cat); }
void read_file_at(const Call& call) { with_alloc(call, readat); }
void follow_file(const Call& call) { with_alloc(call, stream); }
void task_logs(const Call& call) {
  auto* own = call.api().own_node;
  const auto* kept = own == nullptr ? nullptr : own->node.kept_logs();
  const auto logs = kept == nullptr ? nullptr : kept->view()->find(call.id());
  logs ? send_kept_logs(call, *own, *logs) : with_alloc(call, send_logs);
}

}  // namespace agent::http
