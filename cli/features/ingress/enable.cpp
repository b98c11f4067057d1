// SPDX-License-Identifier: MPL-2.0
// `ingress enable` and `ingress disable`.
#include "cli/call.h"
#include "cli/common/job_file.h"
#include "cli/common/job_health.h"
#include "cli/common/progress.h"
#include "cli/features/ingress/requests.h"
#include "core/base/text/ascii.h"
#include "core/features/ingress/jobs.h"

namespace cli {
namespace {

using core::ingress::Program;
using core::ingress::Settings;

constexpr core::Duration kProxiesPoll = std::chrono::milliseconds(250);
// Time for the leader to replace the job, and for the nodes to pull an image.
constexpr core::Duration kProxiesSettle = std::chrono::milliseconds(1500),
                         kProxiesAwaited = std::chrono::minutes(3);

core::Status read_program(const Call& call, const char* image, const char* path, Program& out) {
  if (call.has(image) && call.has(path))
    return call.misused("Give only one of -" + std::string(image) + " and -" + path);
  if (call.has(image) || call.has(path)) out = {.image = call.text(image), .path = call.text(path)};
  if (call.has("driver")) out.driver = call.text("driver");
  return core::ok_status();
}

void read_ranges(const Call& call, const char* flag, std::vector<std::string>& out) {
  if (call.has(flag)) out.clear();
  for (const auto& list : call.all(flag))
    for (const auto range : core::ascii::fields(list, ", \n")) out.emplace_back(range);
}

// `out` is unset if the caller may not read the settings.
core::Status read_proxy_settings(const Call& call, std::optional<core::ingress::ProxySettings>& out) {
  auto proxy = out.value_or(core::ingress::ProxySettings{});
  proxy.memory_mb = call.number("memory", proxy.memory_mb);
  proxy.memory_max_mb = call.number("memory-max", std::max(proxy.memory_max_mb, proxy.memory_mb));
  read_ranges(call, "trusted-proxies", proxy.trusted);
  read_ranges(call, "proxy-protocol", proxy.proxy_protocol);
  if (call.given("keep-on-drain")) proxy.outlasts_drain = call.has("keep-on-drain");
  if (call.has("read-timeout")) {
    const auto time = core::parse_duration(call.text("read-timeout"));
    if (!time.ok()) return call.misused("-read-timeout needs a duration such as 5m");
    proxy.read_timeout = *time;
  }
  if (call.has("access-log")) {
    const auto log = core::from_word<core::ingress::AccessLog>(call.text("access-log"));
    if (!log) return call.misused("-access-log is paths, queries or off");
    proxy.access_log = *log;
  }
  if (out)
    out = proxy;
  else if (proxy != core::ingress::ProxySettings{} || call.has("keep-on-drain"))
    return core::invalid("The settings of the proxies need a management token");
  return core::ok_status();
}

core::Status read_settings(const Call& call, Settings& out) {
  if (call.has("email") && call.has("no-acme")) return call.misused("Give only one of -email and -no-acme");
  if (call.has("email") || call.has("no-acme")) out.email = call.text("email");
  if (out.email.empty() && !call.has("no-acme") && !out.enabled)
    return call.misused(
        "Give the address for the CA with -email, or use only your own certificates with -no-acme");
  out.http_port = call.number("http-port", out.http_port);
  out.https_port = call.number("https-port", out.https_port);
  if (call.has("node-pool")) out.node_pool = call.text("node-pool");
  TRY(read_program(call, "traefik-image", "traefik-path", out.traefik));
  TRY(read_program(call, "lego-image", "lego-path", out.lego));
  if (call.has("driver") && out.traefik.path.empty() && out.lego.path.empty())
    return call.misused("-driver is for a local program: give -traefik-path or -lego-path");
  if (call.has("acme-directory")) {
    out.directory = call.text("acme-directory");
    out.authority.clear();
  }
  if (call.has("acme-ca")) {
    TRY(out.authority, read_file(call.text("acme-ca")));
  }
  if (call.has("dns-provider")) out.dns_provider = call.text("dns-provider");
  if (call.has("lego-arg")) out.lego_arguments = call.all("lego-arg");
  std::erase(out.lego_arguments, "");
  TRY(read_proxy_settings(call, out.proxy));
  return core::ingress::check_settings(out);
}

// Unset: keep the stored environment.
core::Result<std::optional<core::model::Items>> lego_environment(const Call& call) {
  using Environment = std::optional<core::model::Items>;
  if (!call.has("lego-env")) return call.has("reset") ? Environment(std::in_place) : Environment();
  TRY(auto items, call.pairs("lego-env"));
  for (auto& [name, value] : items) {
    if (!value.starts_with('@')) continue;
    TRY(const auto text, read_file(value.substr(1)));
    value = core::ascii::trim(text, "\r\n");
  }
  return Environment(std::move(items));
}

core::Result<int> follow_proxies(const Call& call) {
  const auto began = call.context.now();
  const auto job = core::ingress::job_key(core::ingress::kProxyJob);
  const auto why = "nomad why -namespace " + job.ns + " " + job.id.text;
  core::ingress::Report report;
  bool troubled = false, changing = false;
  TRY(poll_progress(kProxiesPoll, [&]() -> core::Result<bool> {
    TRY(report, read_ingress(call));
    const auto waited = call.context.now() - began;
    changing |= report.trying;
    if (waited < kProxiesSettle) return false;
    if (!report.enabled) return core::Error{core::Errc::conflict, "The ingress has been disabled meanwhile"};
    if (report.trying || !report.reverted.empty()) return !report.trying;
    const auto health = health_of(call.api, job);
    changing &= health && health->health == core::model::Health::deploying;
    if (report.proxies_ready > 0 && report.proxies_starting == 0 && !changing) return true;
    troubled = health && needs_attention(health->health) && waited > 10 * kProxiesSettle;
    return troubled || waited > kProxiesAwaited;
  }));
  if (!report.reverted.empty())
    return core::Error{
        core::Errc::rejected,
        "The new settings have failed on the first node, and are taken back: " + report.reverted +
            "\nThe proxy's output: nomad job logs -namespace " + job.ns + " " + job.id.text};
  if (report.proxies_ready > 0)
    call.out("The proxy runs on " + std::to_string(report.proxies_ready) +
             (report.proxies_ready == 1 ? " node." : " nodes."));
  if (report.proxies_ready > 0 && report.proxies_starting == 0) return 0;
  call.err(std::string(report.proxies_ready == 0 ? "No proxy is ready" : "Some proxies are not ready") +
           (troubled ? "" : " yet") + ". This says why: " + why);
  return 2;
}

core::Result<int> enable_ingress(Call& call) {
  TRY(const auto reply, call.get("Error querying the ingress", kIngressPath));
  core::ingress::Report stored;
  TRY(core::decode(reply.body.root(), stored));
  auto settings = call.has("reset") ? Settings{} : stored.settings.value_or(Settings{});
  if (call.has("reset") && stored.settings) settings.proxy.emplace();
  TRY(read_settings(call, settings));
  if (stored.trying && !call.has("reset"))
    call.err("An earlier change is still being tried. The two succeed or fail together.");
  TRY(const auto environment, lego_environment(call));
  TRY(call.put("Error enabling the ingress", kIngressPath,
               "{\"Settings\":" + core::to_json(settings) + ",\"LegoEnvironment\":" +
                   (environment && environment->empty() ? "{}" : core::to_json(environment)) + "}"));
  call.say("The ingress is enabled on ports " + std::to_string(settings.http_port) + " and " +
           std::to_string(settings.https_port) + ".");
  if (!settings.email.empty())
    call.say("Certificates come from " + settings.directory +
             ", whose terms of service you have thereby accepted.");
  return call.has("detach") ? 0 : follow_proxies(call);
}

core::Result<int> disable_ingress(Call& call) {
  if (auto reply = call.api.remove(kIngressPath); !reply.ok())
    return core::within("Error disabling the ingress", std::move(reply).error());
  call.say("The ingress is disabled: its proxies stop. Its settings and certificates are kept.");
  return 0;
}

}  // namespace

Commands ingress_enable_commands() {
  return {
      {{"ingress enable",
        "Starts the proxies that serve HTTPS for services",
        {},
        {option("email", "address", "The address of the account at the CA."),
         flag("no-acme", "Order no certificates: serve only those of 'ingress cert add'."),
         option("acme-directory", "url", "The CA's ACME directory; by default that of Let's Encrypt."),
         option("acme-ca", "path", "A PEM file with the CA that has signed the directory's own certificate."),
         option("dns-provider", "name",
                "Use DNS challenges with this provider of lego, such as rfc2136 or cloudflare."),
         option(
             "lego-env", "key=value",
             "A variable for lego, such as a provider's token; key=@path reads a file. May be repeated. The "
             "variables are stored encrypted, and replace all earlier ones."),
         option("lego-arg", "--flag", "A further global option of lego. May be repeated."),
         number("http-port", "The proxies' port for HTTP; by default 80."),
         number("https-port", "The proxies' port for HTTPS; by default 443."),
         option("node-pool", "name", "Run the proxies and lego only in this node pool."),
         option("traefik-image", "image", "Another image of Traefik 3."),
         option("traefik-path", "path", "Run this program of the nodes instead of an image of Traefik."),
         option("lego-image", "image", "Another image of lego 4."),
         option("lego-path", "path", "Run this program of the nodes instead of an image of lego."),
         option("driver", "name",
                "The driver of local programs: raw_exec by default if all nodes have it, otherwise exec."),
         number("memory", "The MB that each proxy reserves; by default 256."),
         number("memory-max", "The MB that it may use; by default 2048."),
         option("trusted-proxies", "ranges",
                "The addresses of a CDN or load balancer, with commas. Their X-Forwarded headers count."),
         option("proxy-protocol", "ranges",
                "The addresses of a load balancer that sends the PROXY protocol."),
         option("read-timeout", "duration", "The time for a visitor to send a request; by default 1h."),
         option("access-log", "mode", "What is logged of a URL: paths (the default), queries, or off."),
         flag("keep-on-drain",
              "A drain leaves the node's proxy running. The default, unless release 0.4 has enabled the "
              "ingress."),
         flag("reset", "Begin with the default settings instead of the stored ones."),
         flag("detach", "Do not wait for the proxies.")},
        "Runs Traefik on every node, as the job \"proxy\" in the namespace \"nomad-ingress\". It passes "
        "requests "
        "to the services that have an ingress block or Traefik's tags. The cluster gets a certificate for "
        "each of "
        "their hosts with lego, and renews it. With -email you accept the CA's terms of service.\n\nRun the "
        "command again to change settings; those that you do not name stay. A change is tried on one node, "
        "and taken back if it fails. Exit code 2: not all proxies are "
        "ready."},
       enable_ingress},
      {{"ingress disable",
        "Stops the proxies",
        {},
        {},
        "Stops the proxies and the renewal of certificates. Settings and certificates are kept for the next "
        "'ingress enable'."},
       disable_ingress}};
}

}  // namespace cli
