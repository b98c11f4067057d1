// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/holders.h"

#include <algorithm>
#include <utility>

#include "agent/client/drivers/docker/container.h"
#include "core/base/text/tar.h"

extern "C" const char pause_program[], pause_program_end[];  // pause_program.S

namespace agent::client::docker {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using net::http::Method;

constexpr const char* kHolderImage = "nomad_hold:2";
constexpr int kTriesMax = 4;

std::string holder_body(const Holders::Group& group) {
  core::json::Writer w;
  const auto say = [&](const char* key, const std::string& value) {
    w.key(key);
    w.string(value);
  };
  w.begin_object();
  say("Image", kHolderImage);
  say("Hostname", group.hostname);
  w.key("Cmd");
  w.raw(R"(["/hold"])");
  w.key("Labels");
  w.begin_object();
  say(kAllocLabel, group.alloc.text);
  say(kNodeLabel, group.node_id);
  w.end_object();
  w.key("HostConfig");
  w.begin_object();
  say("NetworkMode", "none");
  say("UsernsMode", "host");  // under userns-remap it could not enter the namespace otherwise
  w.key("ReadonlyRootfs");
  w.boolean(true);
  w.key("CapAdd");
  w.raw(R"(["SYS_ADMIN"])");  // needed to enter the namespace
  w.key("Binds");
  w.begin_array();
  w.string(group.name_space + ":/net:ro");
  w.end_array();
  w.end_object();
  w.end_object();
  return w.take();
}

}  // namespace

void Holders::hold(const Group& group, net::uv::Done<core::Unit> done) {
  auto& waiting = waiting_[group.name];
  waiting.push_back(std::move(done));
  if (waiting.size() > 1) return;
  if (const auto removal = removing_.find(group.name); removal != removing_.end())
    removal->second = group;
  else
    begin(group);
}

bool Holders::has(const std::string& container) const {
  return users_.contains(container) ||
         std::ranges::any_of(addresses_, [&](const auto& one) { return one.second == container; });
}

// A holder that has the address as its id would be found first, and is in the network of an earlier run.
void Holders::begin(const Group& group) {
  addresses_.contains(group.name) ? replace(group, 0) : create(group, 0);
}

void Holders::replace(const Group& group, int tries) {
  engine_.ask({.method = Method::delete_, .target = "/containers/" + address(group.name) + "?force=1"},
              [this, group, tries](const Result<core::Bytes>&) { create(group, tries); });
}

void Holders::finish(const std::string& name, const core::Status& status) {
  auto waiting = std::exchange(waiting_[name], {});
  waiting_.erase(name);
  if (const auto users = users_.find(name); users == users_.end() || users->second <= 0)
    remove(name);  // all tasks have ended meanwhile
  for (auto& done : waiting) {
    if (status.ok())
      done(core::Unit{});
    else
      done(core::within("the group's network cannot be joined", status.error()));
  }
}

void Holders::create(const Group& group, int tries) {
  const auto name = address(group.name);
  engine_.ask(
      {.method = Method::post, .target = "/containers/create?name=" + name, .body = holder_body(group)},
      [this, group, tries](const Result<core::Bytes>& created) {
        if (created.ok()) return start(group.name);
        if (tries >= kTriesMax) return finish(group.name, created.error());
        const auto again = [this, group, tries](const Result<core::Bytes>&) { create(group, tries + 1); };
        if (created.error().code == Errc::conflict && users_[group.name] > 1)
          return start(group.name);  // another task of the group has created it
        if (created.error().code == Errc::conflict) return replace(group, tries + 1);
        if (created.error().code != Errc::not_found) return finish(group.name, created.error());
        auto image = holder_archive();
        if (image.empty())
          return finish(group.name, Error{Errc::unsupported,
                                          "no pause container is available for this CPU architecture"});
        net::http::Headers headers;
        headers.set("Content-Type", "application/x-tar");
        engine_.ask({.method = Method::post,
                     .target = "/images/create?fromSrc=-&repo=nomad_hold&tag=2",
                     .body = std::move(image),
                     .headers = std::move(headers)},
                    again);
      });
}

void Holders::start(const std::string& name) {
  engine_.ask({.method = Method::post, .target = "/containers/" + address(name) + "/start"},
              [this, name](const Result<core::Bytes>& started) {
                finish(name, started.ok() ? core::ok_status() : core::Status(started.error()));
              });
}

void Holders::release(const std::string& name) {
  const auto it = users_.find(name);
  if (it == users_.end() || --it->second > 0) return;
  if (!waiting_.contains(name)) remove(name);  // otherwise finish() removes it
}

void Holders::remove(const std::string& name) {
  const auto container = address(name);
  users_.erase(name);
  addresses_.erase(name);
  if (!removing_.try_emplace(name).second) return;
  engine_.ask({.method = Method::delete_, .target = "/containers/" + container + "?force=1"},
              [this, name](const Result<core::Bytes>&) {
                if (const auto next = removing_.extract(name).mapped()) begin(*next);
              });
}

core::Bytes holder_archive() {
  const std::string_view program(pause_program, pause_program_end);
  return program.empty() ? core::Bytes() : core::tar_file("hold", program, 0755, {}) + core::tar_end();
}

}  // namespace agent::client::docker
