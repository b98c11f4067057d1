// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/jobs.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/features/ingress/traefik_files.h"

namespace core::ingress {
namespace {

using Texts = std::vector<std::string>;

model::Template task_file(std::string destination, std::string text, std::string perms = "0644") {
  model::Template out;
  out.destination = std::move(destination);
  out.data = std::move(text);
  out.perms = std::move(perms);
  out.change_mode = model::ChangeMode::noop;
  out.splay = {};
  out.wait = model::TemplateWait{20ms, 200ms};
  return out;
}

std::string part_call(std::string_view part, const std::string& rest = {}) {
  return "nomadIngress \"" + std::string(part) + rest + "\"";
}

model::Task task_of(const char* name, const Program& program, const char* image, const Texts& arguments,
                    std::int64_t memory_mb) {
  model::Task out;
  out.name = name;
  out.driver = program.path.empty() ? "docker" : program.driver;
  if (program.path.empty()) {
    out.config["image"] = {to_json(program.image.empty() ? std::string(image) : program.image)};
    out.config["network_mode"] = {"\"host\""};
  } else {
    out.config["command"] = {to_json(program.path)};
  }
  out.config["args"] = {to_json(arguments)};
  out.resources.emplace();
  out.resources->cpu = 100;
  out.resources->memory_mb = memory_mb;
  out.log_config = model::LogConfig{2, 5};  // files and MB: they must fit the small disk
  return out;
}

model::Job job_of(std::string id, model::JobType type, const Settings& settings, model::TaskGroup group) {
  model::Job out;
  out.id = {std::move(id)};
  out.ns = model::kIngressNamespace;
  out.type = type;
  out.node_pool = settings.node_pool;
  if (type == model::JobType::system && settings.proxy_in_force().outlasts_drain)
    out.meta[kOutlastsDrainMeta] = "true";
  group.ephemeral_disk = model::EphemeralDisk{.size_mb = 30};
  out.groups.push_back(std::move(group));
  return out;
}

// `ports`: by the names of Traefik's entry points.
model::TaskGroup traefik_group(const Settings& settings, const std::map<std::string, std::int64_t>& ports,
                               const std::string& routes, std::int64_t memory_mb) {
  model::TaskGroup group;
  group.name = "proxy";
  const auto proxy = settings.proxy_in_force();
  auto& network = group.networks.emplace_back();
  for (const auto& [name, port] : ports) network.reserved_ports.push_back({.label = name, .value = port});
  auto task = task_of(kProxyTask, settings.traefik, kTraefikImage,
                      {"--configFile=${NOMAD_TASK_DIR}/traefik.yml"}, memory_mb);
  task.resources->cpu = 200;
  task.resources->memory_max_mb = std::max(proxy.memory_max_mb, memory_mb);
  task.env["GOMEMLIMIT"] = std::to_string(task.resources->memory_max_mb / 10 * 9) + "MiB";
  task.env["NO_PROXY"] = "*";  // a local program inherits the agent's HTTP_PROXY
  task.kill_timeout = 15s;     // Traefik gives open requests ten seconds
  task.templates = {task_file("local/traefik.yml", static_config(proxy, ports)),
                    task_file(kRoutesFile, "{{ " + routes + " }}\n")};
  group.tasks.push_back(std::move(task));
  group.restart_policy = model::RestartPolicy{10, 1min, 2s, model::RestartMode::delay};
  group.update.emplace().max_parallel = 1;
  return group;
}

model::Job stamped(model::Job job) {
  job.meta[kDigestMeta] = to_hex(digest({to_compact_json(job)}));
  return job;
}

// Traefik takes the text of a certificate in place of a file's name, and refuses an empty list.
std::string certificates_template() {
  const auto fallback = quoted(kFallbackVariable);
  return "{{ $top := \"tls:\" }}{{ if nomadVarExists " + fallback + " }}{{ with nomadVar " + fallback + R"( }}
{{- $top = "" }}tls:
  stores:
    default:
      defaultCertificate:
        certFile: {{ .chain | toJSON }}
        keyFile: {{ .key | toJSON }}
{{- end }}{{ end }}{{ $first := true }}{{ range )" +
         part_call(kCertificatesPart) + R"( | split " " }}
{{- if nomadVarExists . }}{{ with nomadVar . }}{{ if $first }}{{ $first = false }}{{ $top }}
  certificates:{{ end }}
    - certFile: {{ .chain | toJSON }}
      keyFile: {{ .key | toJSON }}
{{- end }}{{ end }}{{ end }}
)";
}

// The name of the folder in which lego keeps the accounts for an ACME directory URL.
std::string account_folder(const std::string& directory) {
  const auto begin = directory.find("//") + 2;
  auto host = directory.substr(begin, directory.find('/', begin) - begin);
  std::replace(host.begin(), host.end(), ':', '_');
  return host;
}

bool has_only(std::string_view text, std::string_view others) {
  return std::all_of(text.begin(), text.end(), [&](char c) {
    return (ascii::lower(c) >= 'a' && ascii::lower(c) <= 'z') || (c >= '0' && c <= '9') ||
           others.find(c) != others.npos;
  });
}

Status check_program(const std::string& name, const Program& program) {
  if (!program.path.empty() && !program.image.empty())
    return invalid(name + " runs from an image or as a local program, not both");
  if (!program.path.empty() && !program.path.starts_with('/'))
    return invalid("the path of " + name + " must be absolute, not " + quoted(program.path));
  if (!has_only(program.image, "./:@_-"))
    return invalid(quoted(program.image) + " is not the name of an image");
  if (!program.driver.empty() && program.driver != "exec" && program.driver != "raw_exec")
    return invalid("the driver of a local program must be exec or raw_exec, not " + quoted(program.driver));
  return Unit{};
}

Status check_proxy(const ProxySettings& proxy) {
  if (proxy.memory_mb < limits::kProxyMemoryMbMin || proxy.memory_max_mb < proxy.memory_mb ||
      proxy.memory_max_mb > limits::kProxyMemoryMbMax)
    return invalid("a proxy needs at least 64 MB of memory, and a limit between that and 1 TB");
  if (proxy.read_timeout < 1s) return invalid("the read timeout must be at least 1s");
  for (const auto* ranges : {&proxy.trusted, &proxy.proxy_protocol})
    for (const auto& range : *ranges)
      if (!model::is_address_range(range))
        return invalid(quoted(range) + " is not an address or a range like 192.0.2.0/24");
  return Unit{};
}

}  // namespace

std::string lego_image(const Settings& settings) {
  if (settings.email.empty() || !settings.lego.path.empty()) return {};
  return settings.lego.image.empty() ? kLegoImage : settings.lego.image;
}

model::Job proxy_job(const Settings& settings) {
  auto group = traefik_group(settings, {{"web", settings.http_port}, {"websecure", settings.https_port}},
                             part_call(kRoutesPart), settings.proxy_in_force().memory_mb);
  if (settings.proxy) {
    group.networks[0].dynamic_ports.push_back({.label = kMetricsPort});
    group.tasks[0].templates[0].data += observing_config(*settings.proxy);
    group.tasks[0].templates.push_back(task_file("secrets/dynamic/own.yml", own_routes()));
    group.tasks[0].log_config = model::LogConfig{5, 5};
  }
  group.tasks[0].templates.push_back(task_file("secrets/dynamic/certificates.yml", certificates_template()));
  auto& service = group.services.emplace_back();
  service.name = kProxyService;
  service.port_label = "web";
  service.provider = "nomad";
  if (const auto image = lego_image(settings); settings.proxy && !image.empty())
    service.meta[kLegoImageMeta] = image;
  auto& check = service.checks.emplace_back();
  // Another program that holds the port would pass a TCP check.
  check.type = settings.proxy ? model::CheckType::http : model::CheckType::tcp;
  if (settings.proxy) check.path = kHealthPath;
  check.interval = check.timeout = 2s;
  return stamped(job_of(kProxyJob, model::JobType::system, settings, std::move(group)));
}

model::Job tcp_job(const Settings& settings, std::int64_t port) {
  const auto number = std::to_string(port);
  return stamped(job_of(std::string(kTcpJobs) + number, model::JobType::system, settings,
                        traefik_group(settings, {{"tcp", port}}, part_call(kTcpPart, number), 128)));
}

model::Job order_job(const Settings& settings, const std::string& host, const JobId& id) {
  model::TaskGroup group;
  group.name = "order";
  Texts arguments{"--accept-tos", "--email=" + settings.email, "--server=" + settings.directory,
                  "--domains=" + host, "--path=${NOMAD_SECRETS_DIR}"};
  if (settings.dns_provider.empty()) {
    group.networks.emplace_back().dynamic_ports.push_back({.label = "challenge"});
    arguments.insert(arguments.end(), {"--http", "--http.port=:${NOMAD_PORT_challenge}"});
  } else {
    arguments.push_back("--dns=" + settings.dns_provider);
  }
  arguments.insert(arguments.end(), settings.lego_arguments.begin(), settings.lego_arguments.end());
  arguments.emplace_back("run");
  auto task = task_of(kLegoTask, settings.lego, kLegoImage, arguments, 128);
  const auto environment = quoted(environment_variable().path);
  // lego writes files next to its account key, and may run as any user. Hence the wide permissions.
  task.templates = {
      task_file("secrets/accounts/" + account_folder(settings.directory) + "/" + settings.email + "/keys/" +
                    settings.email + ".key",
                "{{ with nomadVar " + quoted(account_variable().path) + " }}{{ .key }}{{ end }}", "0666"),
      task_file("secrets/lego.env", "{{ if nomadVarExists " + environment + " }}{{ range (nomadVar " +
                                        environment +
                                        ").Tuples }}{{ .K }}={{ .V | toJSON }}\n{{ end }}{{ end }}"),
      task_file("local/released", "{{ " + part_call(kOrderPart, id.text) + " }}\n")};
  task.templates[1].env = true;
  if (!settings.authority.empty()) {
    task.templates.push_back(task_file("local/ca.pem", "{{ " + to_json(settings.authority) + " }}"));
    task.env["LEGO_CA_CERTIFICATES"] = "${NOMAD_TASK_DIR}/ca.pem";
  }
  group.tasks.push_back(std::move(task));
  // Each run counts against the CA's rate limits, so the job never retries by itself. Only the leader orders
  // again.
  group.restart_policy = model::RestartPolicy{0, 1h, 15s, model::RestartMode::fail};
  group.reschedule_policy.emplace();
  group.reschedule_policy->attempts = 0;
  group.reschedule_policy->unlimited = false;
  auto job = job_of(id.text, model::JobType::batch, settings, std::move(group));
  job.meta[kHostMeta] = host;
  return job;
}

JobId order_id(const std::string& host, std::string_view unique) {
  constexpr std::size_t kShown = 60;
  return {std::string(kOrderJobs) + host.substr(host.starts_with("*.") ? 2 : 0, kShown) + "-" +
          std::string(unique)};
}

std::string ordered_host(const model::Job& job) {
  if (job.ns != model::kIngressNamespace || !job.id.text.starts_with(kOrderJobs)) return {};
  const auto host = job.meta.find(kHostMeta);
  return host != job.meta.end() && model::is_ingress_host(host->second) ? host->second : "";
}

std::string lego_file(const std::string& host, std::string_view ending) {
  return std::string(kLegoTask) + "/secrets/certificates/" +
         (host.starts_with('*') ? "_" + host.substr(1) : host) + std::string(ending);
}

Status check_settings(const Settings& settings) {
  for (const auto port : {settings.http_port, settings.https_port})
    if (port < 1 || port > model::kPortMax) return invalid(std::to_string(port) + " is not a port number");
  if (settings.http_port == settings.https_port) return invalid("HTTP and HTTPS need different ports");
  TRY(check_proxy(settings.proxy_in_force()));
  TRY(check_program("Traefik", settings.traefik));
  TRY(check_program("lego", settings.lego));
  const auto email = ascii::split(settings.email, '@');
  if (!settings.email.empty() &&
      (email.size() != 2 || email[0].empty() || email[1].empty() || !has_only(settings.email, "@.+_-")))
    return invalid(quoted(settings.email) + " is not an email address");
  if (!settings.directory.starts_with("https://") || account_folder(settings.directory).empty() ||
      !has_only(settings.directory, ":/.-_~%[]"))
    return invalid("the ACME directory must be an https URL, not " + quoted(settings.directory));
  if (!has_only(settings.dns_provider, "-_"))
    return invalid(quoted(settings.dns_provider) + " is not the name of a DNS provider");
  for (const auto& argument : settings.lego_arguments)
    if (!argument.starts_with("--"))
      return invalid("an argument for lego must look like --name or --name=value, not " + quoted(argument));
  return Unit{};
}

}  // namespace core::ingress
