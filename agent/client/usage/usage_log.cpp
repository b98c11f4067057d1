// SPDX-License-Identifier: MPL-2.0
#include "agent/client/usage/usage_log.h"

#include <utility>

#include "store/env_posix.h"
#include "store/usage/usage_db.h"

namespace agent::client {

struct UsageLog::File {
  explicit File(const std::string& directory) : db(env, directory) {}
  store::PosixEnv env;
  store::usage::UsageDb db;
};

UsageLog::UsageLog(net::uv::Loop& loop, const std::string& directory, core::Logger logger)
    : loop_(loop),
      log_(std::move(logger)),
      file_(std::make_shared<File>(directory)),
      disk_(loop, {.name = "usage-db"}) {}

void UsageLog::write(std::vector<core::usage::Sample> samples, std::vector<core::usage::RouteUsage> routes) {
  using Loss = std::optional<core::Error>;
  if (samples.empty() && routes.empty()) return;
  (void)disk_.submit(
      [file = file_, samples = std::move(samples), routes = std::move(routes),
       now = loop_.wall()]() -> core::Result<Loss> {
        TRY(file->db.write(samples, now));
        if (!routes.empty()) TRY(file->db.write_traffic(routes));
        return file->db.take_loss();
      },
      lifetime_.guard([this](const core::Result<Loss>& written) {
        if (written.ok() && *written)
          LOG(log_, warn, "the usage database was damaged and begins again", {"error", **written});
        if (!std::exchange(failing_, !written.ok()) && !written.ok())
          LOG(log_, warn, "cannot store the resource usage of tasks", {"error", written.error()});
      }));
}

void UsageLog::read(core::usage::Question question, net::uv::Done<core::usage::Report> done) {
  disk_.submit_or_refuse([file = file_, question = std::move(question)] { return file->db.read(question); },
                         std::move(done));
}

}  // namespace agent::client
