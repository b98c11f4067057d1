// SPDX-License-Identifier: MPL-2.0
// Translates a service's image, command, environment, privileges and logging.
#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/container/policy.h"
#include "core/features/compose/job/draft.h"

namespace core::compose::drafting {
namespace {

struct KeyNote {
  std::string_view key, text;
};
constexpr KeyNote kRefusedKeys[] = {
    {"cgroup_parent",
     "the agent chooses the cgroups of its tasks; remove this, and set limits on the service"},
    {"credential_spec", "is for Windows containers; remove it"},
    {"models", "needs Docker Model Runner; run the model as a service, and set its address in `environment`"},
    {"provider", "runs a plugin of Docker Compose on your machine; use a service with an image"},
    {"use_api_socket", "would pass on your own logins; mount /var/run/docker.sock in `volumes` instead"},
    {"pre_start",
     "is not supported; use a service of its own, and depend on its service_completed_successfully"},
    {"post_start",
     "is not supported; run the command in the entrypoint, or in a service that depends on this one"},
    {"pre_stop", "is not supported; let the entrypoint run the command when it gets the stop signal"}};
constexpr KeyNote kWarnedKeys[] = {
    {"annotations", "has no effect: they are not passed to the container's runtime"},
    {"develop", "has no effect: there is no `compose watch`; run `nomad compose up` after a change"},
    {"pull_refresh_after", "has no effect: a node keeps an image while it is in use"}};
// Keys that the Compose reader or the CLI has already handled.
constexpr std::string_view kEarlierKeys[] = {"attach",  "build",      "env_file",
                                             "extends", "label_file", "profiles"};

void draft_image(Draft& draft, Service& service) {
  const auto& image = draft.take(service["image"]);
  const auto name = is_given(image) ? image.text : draft.project.name + "-" + service.name;
  const auto* known = draft.image_of(service.name);
  const bool pinned =
      known != nullptr && known->name == name && !known->digest.empty() && name.find('@') == name.npos;
  service.config.text("image", literal(pinned ? name + "@" + known->digest : name));
  if (!draft.is_legacy(service.name))
    service.meta[kImageMeta] = known != nullptr ? to_compact_json(*known) : "unknown";
  const auto& pull = draft.take(service["pull_policy"]);
  if (!is_given(service["build"])) {
    service.config.flag("force_pull", pull.text == "always" && known == nullptr);
    if (pull.text != "always" && pull.text != "missing" && pull.text != "if_not_present")
      draft.warn(pull,
                 "has no effect: a node pulls the image if it lacks it; `nomad image push` sends your own");
  }
  const auto& platform = draft.take(service["platform"]);
  const auto parts = ascii::split(platform.text, '/');
  if (is_given(platform) && parts[0] != "linux")
    draft.refuse(platform, "only Linux containers can run; use an image for Linux");
  else if (parts.size() > 1)
    service.group.needs.push_back({"attr.cpu.arch", "=",
                                   parts[1] == "x86_64"    ? "amd64"
                                   : parts[1] == "aarch64" ? "arm64"
                                                           : std::string(parts[1]),
                                   &platform,
                                   "no node has this architecture; add one, or remove `platform`"});
}

void draft_process(Draft& draft, Service& service) {
  auto& config = service.config;
  const auto& entrypoint = service["entrypoint"];
  if (entrypoint.is_list()) config.expression("entrypoint", "[]");
  config.list("entrypoint", draft.command_words(entrypoint, service.name + "-entrypoint", service.task));
  config.list("args", draft.command_words(service["command"], service.name + "-command", service.task));
  config.text("work_dir", literal(draft.take(service["working_dir"]).text));
  config.flag("tty", draft.take(service["tty"]).is_true());
  config.flag("interactive", draft.take(service["stdin_open"]).is_true());
  config.flag("init", draft.take(service["init"]).is_true());
  config.list("group_add", draft.texts(service["group_add"]));
  service.task.text("user", literal(draft.take(service["user"]).text));

  std::string signal = draft.take(service["stop_signal"]).text;
  for (auto& c : signal) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
  if (parse_integer<int>(signal))
    draft.refuse(service["stop_signal"], "write the signal's name, such as SIGTERM");
  else
    service.task.text("kill_signal", signal.empty() || signal.starts_with("SIG") ? signal : "SIG" + signal);
  const auto grace = draft.time(service["stop_grace_period"], 10s);
  service.task.time("kill_timeout", grace);
  if (grace > model::kGracePeriodMax)
    draft.warn(service["stop_grace_period"],
               "a node waits 10 minutes at most, unless it sets max_kill_timeout");
}

void draft_environment(Draft& draft, Service& service) {
  TextMap plain;
  for (const auto& variable : draft.take(service["environment"]).children) {
    if (variable.is_null()) continue;
    if (variable.source == Source::file) {
      plain[variable.key] = literal(variable.text);
      continue;
    }
    const auto name = service.name + "/" + variable.key;
    draft.attach_value(name, variable, variable.key);
    service.add("attach", name).text("env", variable.key);
  }
  service.task.map("env", plain);
}

// Traefik's labels are for the ingress (services.cpp).
void draft_labels(Draft& draft, Service& service) {
  auto labels = draft.text_map(service["labels"]);
  labels.merge(draft.text_map(service["deploy"]["labels"]));
  std::erase_if(labels, [](const auto& label) { return label.first.starts_with("traefik."); });
  service.config.map("labels", labels);
}

void need_privileges(Group& group, const Node& at) {
  group.needs.push_back(
      {"attr.driver.DRIVER.privileged.enabled", "=", "true", &at,
       "no node allows this; remove it, or set allow_privileged = true in plugin \"DRIVER\" of a "
       "node's configuration",
       true, "privileged"});
}

void draft_security_options(Draft& draft, Service& service) {
  Texts options;
  for (const auto& option : draft.take(service["security_opt"]).children) {
    auto text = literal(option.text);
    if (const auto path = seccomp_path(draft.project, option); !path.empty()) {
      text = "seccomp=local/seccomp.json";
      service.add("attach", draft.attach_path(path, option)).text("destination", "local/seccomp.json");
    }
    if (container::matches({"unmask*", "systempaths*", "writable-cgroups*"}, text))
      need_privileges(service.group, option);
    if (text.starts_with("label") && !text.ends_with("disable")) service.group.need_engine(option);
    options.push_back(std::move(text));
  }
  service.config.list("security_opt", options);
}

void draft_rights(Draft& draft, Service& service) {
  auto& config = service.config;
  const bool privileged = draft.take(service["privileged"]).is_true();
  config.flag("privileged", privileged);
  if (privileged) need_privileges(service.group, service["privileged"]);
  config.flag("readonly_rootfs", draft.take(service["read_only"]).is_true());
  config.list("cap_drop", draft.texts(service["cap_drop"]));
  const auto usual = container::capability_names(container::Policy().allow_caps);
  Texts added;
  for (const auto& entry : draft.take(service["cap_add"]).children) {
    if (privileged) break;  // a privileged container has all capabilities
    const auto name = container::capability_names({entry.text}).front();
    added.push_back(literal(name));
    if (std::ranges::count(usual, name) == 0)
      service.group.need_permission(entry, "cap:" + name + ",cap:ALL",
                                    "add " + quoted(ascii::lower(name)) + " to allow_caps");
  }
  config.list("cap_add", added);
  draft_security_options(draft, service);
  config.map("sysctl", draft.text_map(service["sysctls"]));
  if (!privileged)
    draft.refuse(service["device_cgroup_rules"], "is not supported; name each device in `devices`");
  draft.take(service["device_cgroup_rules"]);
  Texts devices;
  for (const auto& device : draft.take(service["devices"]).children) {
    const auto& source = device["source"].text;
    if (!source.starts_with('/')) draft.refuse(device, "must be a path; ask for a GPU with `gpus`");
    devices.push_back(literal(source + ":" + (is_given(device["target"]) ? device["target"].text : source) +
                              ":" + (is_given(device["permissions"]) ? device["permissions"].text : "rwm")));
  }
  config.list("devices", devices);
}

void draft_namespaces(Draft& draft, Service& service) {
  for (const auto& [key, name] :
       {std::pair{"pid", "pid"}, {"ipc", "ipc"}, {"uts", "uts"}, {"userns_mode", "userns"}}) {
    const auto& mode = draft.take(service[key]);
    if (!is_given(mode) || mode.text == "private") continue;
    if (mode.text == "host")
      service.group.need_permission(mode, name + std::string(":host"),
                                    "add " + std::string(name) + " = [\"host\"] to allowed_modes");
    else if (std::string_view(key) != "ipc" || (mode.text != "shareable" && mode.text != "none"))
      draft.refuse(
          mode,
          "only the node's namespace can be shared; use \"host\", or run both programs in one container");
    service.config.text(name + std::string("_mode"), literal(mode.text));
  }
  service.config.text("cgroupns", literal(draft.take(service["cgroup"]).text));
  if (draft.take(service["isolation"]).text != "default")
    draft.refuse(service["isolation"], "is for Windows containers; remove it");
  const auto& runtime = draft.take(service["runtime"]);
  if (!is_given(runtime)) return;
  service.config.text("runtime", literal(runtime.text));
  service.group.need_permission(runtime, "runtime:" + runtime.text, "add it to allow_runtimes");
  if (runtime.text != "runc" && runtime.text != "crun")
    service.group.needs.push_back({"attr.driver.DRIVER.runtimes", "set_contains_any", runtime.text, &runtime,
                                   "no node's engine has this runtime; install it, or remove `runtime`"});
}

// Parses a size of Docker's log drivers, such as "10m". Returns MiB, rounded up, or 0 if the text is invalid.
std::int64_t log_size_mb(const std::string& text) {
  const auto digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const std::int64_t number = parse_integer<std::int32_t>(text.substr(0, digits)).value_or(0);
  const auto unit = std::string_view("bkmg").find(digits < text.size() ? ascii::lower(text[digits]) : 'b');
  return unit == std::string_view::npos ? 0 : ((number << (10 * unit)) + (1 << 20) - 1) >> 20;
}

void draft_logging(Draft& draft, Service& service) {
  const auto& driver = draft.take(service["logging"]["driver"]);
  const auto& options = service["logging"]["options"];
  model::LogConfig logs;
  if (driver.text == "none") {
    service.add("logs").flag("disabled");
  } else if (is_given(driver) && driver.text != "json-file" && driver.text != "local") {
    service.config.add("logging").text("type", literal(driver.text)).map("config", draft.text_map(options));
    service.group.need_engine(driver);
  } else if (is_given(options)) {
    for (const auto& option : options.children) {
      const auto files = parse_integer<std::int16_t>(option.text).value_or(0);
      if (option.key == "max-size" && log_size_mb(option.text) > 0)
        logs.max_file_size_mb = log_size_mb(option.text);
      else if (option.key == "max-file" && files > 0)
        logs.max_files = files;
      else
        draft.warn(option, "has no effect: the agent keeps the logs, and takes only max-size and max-file");
    }
    service.add("logs").number("max_files", logs.max_files).number("max_file_size", logs.max_file_size_mb);
  }
  draft.take(options);
  service.group.log_mb += logs.max_files * logs.max_file_size_mb;
}

}  // namespace

std::string seccomp_path(const Project& project, const Node& option) {
  if (!option.text.starts_with("seccomp:") && !option.text.starts_with("seccomp=")) return "";
  auto path = option.text.substr(std::string_view("seccomp=").size());
  if (path == "unconfined") return "";
  if (path.starts_with("./")) path.erase(0, 2);
  return path.starts_with('/') ? path : project.directory + "/" + path;
}

void draft_container(Draft& draft, Service& service) {
  for (const auto key : kEarlierKeys) draft.take(service[key]);
  for (const auto& [key, text] : kRefusedKeys) draft.refuse(service[key], text);
  for (const auto& [key, text] : kWarnedKeys) draft.warn(service[key], text);
  draft_image(draft, service);
  draft_process(draft, service);
  draft_environment(draft, service);
  draft_labels(draft, service);
  draft_rights(draft, service);
  draft_namespaces(draft, service);
  draft_logging(draft, service);
}

}  // namespace core::compose::drafting
