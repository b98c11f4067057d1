// SPDX-License-Identifier: MPL-2.0
#include "core/model/validation/warnings_unfit.h"

#include "core/model/job/service.h"

namespace core::model {
namespace {

void add_unfit(const ServiceCheck& check, const std::string& where, std::vector<std::string>& out) {
  const bool http = check.type == CheckType::http, grpc = check.type == CheckType::grpc,
             script = check.type == CheckType::script;
  const auto only = [&](bool fits, bool given, const char* key) {
    if (given && !fits)
      out.push_back(where + key + " has no effect on a check of type " + quoted(check.type));
  };
  only(http, !check.path.empty(), "path");
  only(http, !check.protocol.empty(), "protocol");
  only(http, !check.method.empty(), "method");
  only(http, !check.body.empty(), "body");
  only(http, check.header.filled(), "header");
  only(script, !check.command.empty(), "command");
  only(script, !check.args.empty(), "args");
  only(script, check.from_image, "from_image");
  only(script, check.no_warning, "no_warning");
  only(grpc, !check.grpc_service.empty(), "grpc_service");
  only(grpc, check.grpc_use_tls, "grpc_use_tls");
  only(http || grpc, check.tls_skip_verify, "tls_skip_verify");
  only(http || grpc, !check.tls_server_name.empty(), "tls_server_name");
  only(!script, !check.port_label.empty(), "port");
  only(!script, !check.address_mode.empty(), "address_mode");
}

void add_unfit(const std::vector<Service>& services, const std::string& where,
               std::vector<std::string>& out) {
  for (const auto& service : services)
    for (const auto& check : service.checks) {
      const auto inside = where + "Service " + service.name + ": ";
      add_unfit(check, inside, out);
      if (service.provider == kNative && !check.notes.empty())
        out.push_back(inside + "notes of a check has no effect: only Consul keeps them");
    }
}

void add_unfit(const WorkloadIdentity& identity, const std::string& where, std::vector<std::string>& out) {
  const bool notifies =
      identity.change_mode == ChangeMode::restart || identity.change_mode == ChangeMode::signal;
  if (notifies && (identity.ttl == Duration{} || !identity.is_delivered()))
    out.push_back(where + "change_mode of identity " + quoted(identity.name) +
                  " has no effect: only a token with a ttl, and with env or file, is renewed");
}

}  // namespace

std::vector<std::string> unfit_settings(const TaskGroup& group) {
  std::vector<std::string> out;
  add_unfit(group.services, "", out);
  for (const auto& task : group.tasks) {
    const auto where = "Task " + task.name + ": ";
    add_unfit(task.services, where, out);
    for (const auto& identity : identities_of(task)) add_unfit(identity, where, out);
  }
  return out;
}

}  // namespace core::model
