// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/proxy_setup.h"

#include <signal.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <optional>
#include <utility>

#include "agent/client/templates/place.h"
#include "agent/discovery/consul_options.h"
#include "core/client/env/env_ports.h"
#include "core/client/services/gateway.h"
#include "core/client/services/mesh.h"
#include "core/client/task_events.h"
#include "core/model/job/connect/connect.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"
#include "net/uv/timer.h"

namespace agent::client::services {
namespace {

using core::Errc;
using core::Error;
using core::Status;

constexpr const char* kBootstrap = "envoy_bootstrap.json";
constexpr const char* kUsualImage = "docker.io/envoyproxy/envoy:v${NOMAD_envoy_version}";
constexpr const char* kTokenVariable = "CONSUL_HTTP_TOKEN";
constexpr int kAdminPort = 19000, kReadyPort = 19100;

// Sets defaults for what the node's `meta` does not contain.
Status know_defaults(core::client::TaskEnv& env, const std::string& image_key) {
  const auto& facts = env.node_facts();
  const auto find = [&](const std::string& name) {
    const auto it = facts.find(name);
    return it == facts.end() ? std::string() : it->second;
  };
  const auto envoy = find("attr.consul.envoy");
  auto image = find("meta." + image_key);
  if (image.empty()) image = kUsualImage;
  if (envoy.empty() && image.find("${NOMAD_envoy_version}") != std::string::npos)
    return Error{Errc::unavailable,
                 "Consul does not report a supported Envoy version: set the image in the node's meta key " +
                     image_key};
  env.know("NOMAD_envoy_version", envoy);
  env.know("meta." + image_key, env.replace(image));
  for (const auto& [name, value] :
       {std::pair{"meta.connect.log_level", "info"}, {"meta.connect.proxy_concurrency", "1"}})
    if (find(name).empty()) env.know(name, value);
  return core::ok_status();
}

std::string last_line(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  const auto at = text.rfind('\n');
  return at == std::string::npos ? text : text.substr(at + 1);
}

class ProxySetup final : public SetupStep {
 public:
  ProxySetup(net::uv::Loop& loop, const ProxySetupOptions& options, TaskSpec& spec,
             const core::model::Service& service, SetupOutlets outlets)
      : loop_(loop),
        options_(options),
        outlets_(std::move(outlets)),
        bootstrap_(spec.dirs.place(spec.dirs.secrets + "/" + kBootstrap)),
        proxy_(spec.id),
        service_(spec.env.replace(service.name)),
        until_(loop.now() + options.timeout),
        again_(loop, [this] { ask(); }) {
    const auto gateway = core::model::gateway_of(service);
    const auto known = know_defaults(spec.env, gateway ? "connect.gateway_image" : "connect.sidecar_image");
    if (gateway)
      config_entry_ = spec.env.replace(core::client::services::config_entry(service.name, *gateway));
    if (const auto own = spec.task->env.find(kTokenVariable); own != spec.task->env.end())
      token_ = spec.env.replace(own->second);
    const auto id = core::client::services::instance_id(
        service, {.alloc = *spec.alloc,
                  .task = "",
                  .replace = [&](std::string_view text) { return spec.env.replace(text); },
                  .places = {}});
    const auto& group = *spec.alloc->job->group(spec.alloc->task_group);
    const auto socket =
        spec.env.replace(std::string("${NOMAD_ALLOC_DIR}/") + kGrpcDirectory + "/" + kGrpcSocket);
    const auto port = [&](int first) {
      return std::to_string(core::model::envoy_port(first, group, *spec.task, service));
    };
    const auto admin = "127.0.0.2:" + port(kAdminPort), ready = "127.0.0.1:" + port(kReadyPort);
    const auto variable = core::client::clean_name(service_);
    spec.env.set("NOMAD_ENVOY_ADMIN_ADDR_" + variable, admin);
    spec.env.set("NOMAD_ENVOY_READY_ADDR_" + variable, ready);
    command_ = {options.program, "connect",
                "envoy",         "-bootstrap",
                "-proxy-id",     id + std::string(gateway ? "" : core::client::services::kProxySuffix),
                "-grpc-addr",    "unix://" + socket,
                "-http-addr",    options.address,
                "-admin-bind",   admin,
                "-address",      ready};
    if (gateway) command_.insert(command_.end(), {"-gateway", gateway->kind()});
    loop_.defer(lifetime_.guard([this, known] {
      if (!known.ok()) return finish(known.error(), true);
      ask();
    }));
  }
  ~ProxySetup() override {
    if (process_) (void)process_->kill(SIGKILL);
  }

 private:
  void on_token(const core::Result<std::string>& token) {
    if (!token.ok() && token.error().code != Errc::denied) {
      if (loop_.now() + options_.between < until_) return again_.arm(loop_.now() + options_.between);
      return finish(core::within("Consul has created no token for the service's proxy", token.error()), true);
    }
    if (!token.ok())
      outlets_.tell(
          "Consul Connect",
          "The proxy has no token: the agent's token needs acl:write to create one, or sidecar_task "
          "must set CONSUL_HTTP_TOKEN in its env");
    token_ = token.ok() ? *token : "";
    ask();
  }

  // The entry tells Consul which services the gateway leads to.
  void write_config_entry() {
    if (!options_.consul) return finish({Errc::unavailable, "Consul is not available on this node"}, false);
    if (!consul_) consul_.emplace(loop_, *options_.consul, core::Logger());
    consul_->put(
        "/v1/config", config_entry_.text, lifetime_.guard([this](const core::Result<core::Bytes>& written) {
          if (written.ok()) {
            config_entry_ = {};
            return again_.arm(loop_.now());
          }
          if (written.error().code == Errc::unavailable && loop_.now() + options_.between < until_)
            return again_.arm(loop_.now() + options_.between);
          finish(core::within("cannot write the gateway's configuration entry to Consul", written.error()),
                 true);
        }));
  }

  void ask() {
    if (config_entry_.given()) return write_config_entry();
    if (!token_ && options_.tokens != nullptr)
      return options_.tokens->of_proxy(
          proxy_, service_,
          lifetime_.guard([this](const core::Result<std::string>& token) { on_token(token); }));
    out_.clear();
    errors_.clear();
    open_ = 3;
    if (const auto begun = begin(); !begun.ok()) {
      const bool missing = begun.error().code == Errc::not_found;
      finish(missing ? Error{Errc::unsupported, "the program " + options_.program +
                                                    ", which generates the configuration of the service's "
                                                    "proxy, is not installed on this node"}
                     : begun.error(),
             !missing);
    }
  }

  Status begin() {
    TRY(auto out, net::uv::pipe_from_child(loop_));
    TRY(auto errors, net::uv::pipe_from_child(loop_));
    net::uv::ProcessOptions process;
    process.file = options_.program;
    process.args = command_;
    process.env = options_.environment;
    if (token_ && !token_->empty()) process.env->push_back(std::string(kTokenVariable) + "=" + *token_);
    process.cwd = "/";
    process.stdio = {-1, out.theirs.number(), errors.theirs.number()};
    process.detached = true;  // it must not get signals from a terminal
    TRY(auto started, net::uv::Process::spawn(loop_, process, [this](net::uv::ProcessExit exit) {
          exit_ = exit;
          one_less();
        }));
    process_.emplace(std::move(started));
    said_.emplace(std::move(out.ours));
    said_->read([this](core::ByteView bytes) { out_ += bytes; }, [this](const Status&) { one_less(); });
    complained_.emplace(std::move(errors.ours));
    complained_->read([this](core::ByteView bytes) { errors_ += bytes; },
                      [this](const Status&) { one_less(); });
    return core::ok_status();
  }

  // Called when the process and each of its two outputs end. The result is processed in the next turn of the
  // loop, because these objects are executing the callback.
  void one_less() {
    if (--open_ == 0) loop_.defer(lifetime_.guard([this] { ended(); }));
  }

  void ended() {
    if (exit_ == net::uv::ProcessExit{}) return write();
    if (loop_.now() + options_.between < until_) return again_.arm(loop_.now() + options_.between);
    finish({Errc::unavailable, "Consul has no configuration for the service's proxy: " + last_line(errors_)},
           true);
  }

  // Envoy runs as another user, which must be able to read the file.
  void write() {
    const auto written = write_to(bootstrap_, out_, {.mode = 0644, .uid = {}, .gid = {}});
    if (!written.ok()) return finish(written.error(), true);
    const auto done = outlets_.done;
    done(std::nullopt);
  }

  // Must be the last call of its caller: `done` may destroy this object.
  void finish(Error error, bool again) {
    const auto done = outlets_.done;
    auto event = core::client::events::remark("Consul Connect", error.detail, loop_.wall());
    done(SetupFailure{.error = std::move(error), .recoverable = again, .event = std::move(event)});
  }

  net::uv::Loop& loop_;
  const ProxySetupOptions& options_;
  SetupOutlets outlets_;
  paths::Place bootstrap_;
  core::client::TaskId proxy_;
  std::string service_;
  std::optional<std::string> token_;  // unset until it is known
  core::json::Raw config_entry_;      // of a gateway, until Consul has it
  std::optional<discovery::HttpService> consul_;
  std::vector<std::string> command_;
  core::Instant until_;
  core::Bytes out_, errors_;
  int open_ = 0;
  net::uv::ProcessExit exit_;
  net::uv::Timer again_;
  std::optional<net::uv::Process> process_;
  std::optional<net::uv::Stream> said_, complained_;
  net::uv::Lifetime lifetime_;
};

// Sets CONSUL_HTTP_ADDR for tasks that use Consul, unless the job sets it.
void tell_of_consul(TaskSpec& spec, const std::string& address) {
  if (spec.task->env.contains("CONSUL_HTTP_ADDR")) return;
  const bool apart = !spec.network.name_space.empty();
  spec.env.set("CONSUL_HTTP_ADDR", apart ? "unix://" + spec.env.replace("${NOMAD_ALLOC_DIR}") + "/" +
                                               kGrpcDirectory + "/" + kHttpSocket
                                         : address);
}

// A task that implements Connect itself gets the token of its service, if that has an identity.
class NativeSetup final : public SetupStep {
 public:
  NativeSetup(ConsulTokens& tokens, TaskSpec& spec, const std::string& service, SetupOutlets outlets) {
    tokens.of_service(
        {spec.id.alloc, ""}, spec.env.replace(service),
        lifetime_.guard([&spec, done = std::move(outlets.done)](const core::Result<std::string>& token) {
          if (!token.ok())
            return done(SetupFailure{.error = token.error(), .recoverable = true, .event = {}});
          if (!token->empty()) spec.env.set(kTokenVariable, *token);
          done(std::nullopt);
        }));
  }

 private:
  net::uv::Lifetime lifetime_;
};

const core::model::Service* native_service(const core::model::Task& task,
                                           const core::model::TaskGroup& group) {
  for (const auto& service : group.services)
    if (const auto connect = core::model::connect_of(service); connect.ok() && *connect && (*connect)->native)
      if (service.task_name.empty() || service.task_name == task.name) return &service;
  return nullptr;
}

}  // namespace

ProxySetupOptions proxy_setup_options(const config::Consul& consul) {
  ProxySetupOptions out;
  out.address = consul.address;
  if (auto api = discovery::consul_options(consul); api.ok()) out.consul = std::move(*api);
  if (const char* path = ::getenv("PATH")) out.environment.push_back(std::string("PATH=") + path);
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) out.environment.push_back(std::string(name) + "=" + value);
  };
  add("CONSUL_HTTP_AUTH", consul.auth.text);
  add("CONSUL_NAMESPACE", consul.ns);
  add("CONSUL_CACERT", consul.ca_file);
  add("CONSUL_CLIENT_CERT", consul.cert_file);
  add("CONSUL_CLIENT_KEY", consul.key_file);
  add("CONSUL_HTTP_SSL", consul.ssl ? "true" : "");
  add("CONSUL_HTTP_SSL_VERIFY", consul.verify_ssl == false ? "false" : "");
  return out;
}

MakeStep set_up_proxies(net::uv::Loop& loop, ProxySetupOptions options) {
  return [&loop, options = std::make_shared<const ProxySetupOptions>(std::move(options))](
             TaskSpec& spec, SetupOutlets outlets) -> std::unique_ptr<SetupStep> {
    const auto* group = spec.alloc->job->group(spec.alloc->task_group);
    if (group != nullptr && core::model::is_native(*spec.task, *group)) {
      tell_of_consul(spec, options->address);
      if (options->tokens == nullptr || spec.task->env.contains(kTokenVariable)) return nullptr;
      return std::make_unique<NativeSetup>(*options->tokens, spec, native_service(*spec.task, *group)->name,
                                           std::move(outlets));
    }
    const auto* service = group == nullptr ? nullptr : core::model::proxied_by(*spec.task, *group);
    if (service == nullptr) return nullptr;
    return std::make_unique<ProxySetup>(loop, *options, spec, *service, std::move(outlets));
  };
}

}  // namespace agent::client::services
