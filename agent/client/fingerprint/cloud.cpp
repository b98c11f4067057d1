// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/cloud.h"

#include <algorithm>
#include <map>
#include <span>
#include <vector>

#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/text/utf8.h"
#include "net/http/client/client.h"

namespace agent::client {
namespace {
namespace metadata {

using core::Result;
using core::Status;
using Attributes = std::map<std::string, std::string>;

constexpr const char* kAddress = "http://169.254.169.254";
constexpr core::Duration kTimeout = std::chrono::seconds(2);  // of each request
constexpr std::string_view kUnique = "unique.";               // the value differs on every instance

// Sends requests to the service, each with the same headers.
struct Service {
  net::http::Url url;
  net::http::Headers headers = {};

  // The body without white space around it. Empty: the instance has no such value.
  Result<std::string> ask(const std::string& target,
                          net::http::Method method = net::http::Method::get) const {
    TRY(const auto response, net::http::fetch(url, {.method = method,
                                                    .target = target,
                                                    .headers = headers,
                                                    .timeout = kTimeout,
                                                    .body_bytes_max = core::limits::kMiB}));
    if (response.status == 404) return std::string();
    if (response.status != 200)
      return core::Error{core::Errc::unavailable,
                         target + " was answered with status " + std::to_string(response.status)};
    auto text = core::utf8::repaired(response.body.text());
    text.erase(text.find_last_not_of(" \t\r\n") + 1);
    return text.erase(0, text.find_first_not_of(" \t\r\n"));
  }

  template <class T>
  Result<T> ask_json(const std::string& target) const {
    TRY(const auto text, ask(target));
    if (text.empty()) return T();
    auto value = core::from_json<T>(text);
    if (!value.ok()) return core::within(target, value.error());
    return value;
  }
};

// Sets [unique.]<prefix><name>, if there is a value. Operators may begin the name of a tag with "unique."
// too.
void set(Attributes& out, std::string_view prefix, std::string_view name, const std::string& value) {
  const bool unique = name.starts_with(kUnique);
  if (unique) name.remove_prefix(kUnique.size());
  if (!value.empty()) out[std::string(unique ? kUnique : "").append(prefix).append(name)] = value;
}

std::string last_part(const std::string& path) { return path.substr(path.rfind('/') + 1); }

struct Key {
  std::string_view name, path;
  bool last_part_only = false;  // of a value like "projects/1/zones/europe-west1-b"
};

// ---- AWS -----------------------------------------------------------------------------------------

constexpr Key kAwsKeys[] = {{"unique.instance-id", "instance-id"},
                            {"ami-id", "ami-id"},
                            {"instance-type", "instance-type"},
                            {"instance-life-cycle", "instance-life-cycle"},
                            {"placement.availability-zone", "placement/availability-zone"},
                            {"unique.hostname", "hostname"},
                            {"unique.local-hostname", "local-hostname"},
                            {"unique.local-ipv4", "local-ipv4"},
                            {"unique.public-hostname", "public-hostname"},
                            {"unique.public-ipv4", "public-ipv4"},
                            {"unique.public-ipv6", "ipv6"},
                            {"unique.mac", "mac"}};

// Version 2 of the service wants a token; version 1 gives none and answers without it.
void prepare_aws(Service& service) {
  auto asking = service;
  asking.headers.set("X-aws-ec2-metadata-token-ttl-seconds", "60");
  const auto token = asking.ask("/latest/api/token", net::http::Method::put);
  if (token.ok() && !token->empty()) service.headers.set("X-aws-ec2-metadata-token", *token);
}

// ---- Azure ---------------------------------------------------------------------------------------

constexpr Key kAzureKeys[] = {{"unique.id", "compute/vmId"},
                              {"unique.name", "compute/name"},
                              {"location", "compute/location"},
                              {"resource-group", "compute/resourceGroupName"},
                              {"scale-set", "compute/vmScaleSetName"},
                              {"vm-size", "compute/vmSize"},
                              {"zone", "compute/zone"},
                              {"unique.local-ipv4", "network/interface/0/ipv4/ipAddress/0/privateIpAddress"},
                              {"unique.public-ipv4", "network/interface/0/ipv4/ipAddress/0/publicIpAddress"},
                              {"unique.local-ipv6", "network/interface/0/ipv6/ipAddress/0/privateIpAddress"},
                              {"unique.public-ipv6", "network/interface/0/ipv6/ipAddress/0/publicIpAddress"},
                              {"unique.mac", "network/interface/0/macAddress"}};

struct AzureTag {
  std::string name, value;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("name", &AzureTag::name);
    visit("value", &AzureTag::value);
  }
};

Status add_azure_tags(const Service& service, Attributes& out) {
  TRY(const auto tags, service.ask_json<std::vector<AzureTag>>(
                           "/metadata/instance/compute/tagsList?api-version=2019-06-04&format=json"));
  for (const auto& tag : tags) set(out, "platform.azure.tag.", tag.name, tag.value);
  return core::ok_status();
}

// ---- DigitalOcean --------------------------------------------------------------------------------

constexpr Key kDigitalOceanKeys[] = {{"unique.id", "id"},
                                     {"unique.hostname", "hostname"},
                                     {"region", "region"},
                                     {"unique.private-ipv4", "interfaces/private/0/ipv4/address"},
                                     {"unique.private-ipv6", "interfaces/private/0/ipv6/address"},
                                     {"unique.public-ipv4", "interfaces/public/0/ipv4/address"},
                                     {"unique.public-ipv6", "interfaces/public/0/ipv6/address"},
                                     {"unique.mac", "interfaces/public/0/mac"}};

// ---- GCE -----------------------------------------------------------------------------------------

constexpr Key kGceKeys[] = {{"unique.id", "id"},
                            {"unique.hostname", "hostname"},
                            {"cpu-platform", "cpu-platform"},
                            {"scheduling.automatic-restart", "scheduling/automatic-restart"},
                            {"scheduling.on-host-maintenance", "scheduling/on-host-maintenance"},
                            {"machine-type", "machine-type", true},
                            {"zone", "zone", true}};

struct GceAccess {
  std::string external_ip;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("externalIp", &GceAccess::external_ip);
  }
};

struct GceInterface {
  std::string network, ip;
  std::vector<GceAccess> access;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("network", &GceInterface::network);
    visit("ip", &GceInterface::ip);
    visit("accessConfigs", &GceInterface::access);
  }
};

Status add_gce_lists(const Service& service, Attributes& out) {
  const std::string base = "/computeMetadata/v1/instance/";
  TRY(const auto interfaces,
      service.ask_json<std::vector<GceInterface>>(base + "network-interfaces/?recursive=true"));
  for (const auto& interface : interfaces) {
    const auto name = "platform.gce.network." + last_part(interface.network);
    out[name] = "true";
    set(out, name + ".", "unique.ip", interface.ip);
    for (std::size_t i = 0; i < interface.access.size(); ++i)
      set(out, name + ".", "unique.external-ip." + std::to_string(i), interface.access[i].external_ip);
  }
  TRY(const auto tags, service.ask_json<std::vector<std::string>>(base + "tags?alt=json"));
  for (const auto& tag : tags) set(out, "platform.gce.tag.", tag, "true");
  TRY(const auto custom, service.ask_json<Attributes>(base + "attributes/?recursive=true"));
  for (const auto& [name, value] : custom) set(out, "platform.gce.attr.", name, value);
  return core::ok_status();
}

// ---- all of them ---------------------------------------------------------------------------------

struct Cloud {
  std::string_view name, link;
  std::span<const Key> keys;            // the first is the id of the instance
  std::string_view before, after = {};  // around the path of a key
  std::string_view zone = {};           // an attribute that comes before the id in the link
  void (*prepare)(Service&) = nullptr;  // sets the headers that the service requires
  Status (*add_lists)(const Service&, Attributes&) = nullptr;
};

constexpr Cloud kKnown[] = {
    {.name = "aws",
     .link = "aws.ec2",
     .keys = kAwsKeys,
     .before = "/latest/meta-data/",
     .zone = "platform.aws.placement.availability-zone",
     .prepare = prepare_aws},
    {.name = "azure",
     .link = "azure",
     .keys = kAzureKeys,
     .before = "/metadata/instance/",
     .after = "?api-version=2019-06-04&format=text",
     .prepare = [](Service& service) { service.headers.set("Metadata", "true"); },
     .add_lists = add_azure_tags},
    {.name = "digitalocean", .link = "digitalocean", .keys = kDigitalOceanKeys, .before = "/metadata/v1/"},
    {.name = "gce",
     .link = "gce",
     .keys = kGceKeys,
     .before = "/computeMetadata/v1/instance/",
     .prepare = [](Service& service) { service.headers.set("Metadata-Flavor", "Google"); },
     .add_lists = add_gce_lists}};

struct Instance {
  std::string link;
  Attributes attributes;
};

Result<Instance> describe(const Cloud& cloud, Service service) {
  if (cloud.prepare != nullptr) cloud.prepare(service);
  const auto prefix = "platform." + std::string(cloud.name) + ".";
  Instance out;
  for (const auto& key : cloud.keys) {
    TRY(const auto value, service.ask(std::string(cloud.before).append(key.path).append(cloud.after)));
    if (out.link.empty()) out.link = value;
    if (out.link.empty())
      return core::Error{core::Errc::not_found, "the cloud's metadata service returned no instance ID"};
    set(out.attributes, prefix, key.name, key.last_part_only ? last_part(value) : value);
  }
  if (cloud.add_lists != nullptr) TRY(cloud.add_lists(service, out.attributes));
  if (const auto zone = out.attributes.find(std::string(cloud.zone)); zone != out.attributes.end())
    out.link = zone->second + "." + out.link;
  return out;
}

}  // namespace metadata
}  // namespace

core::Status fingerprint_cloud(const std::string& cloud, const std::string& address,
                               core::model::Node& node) {
  const auto* known = std::find_if(std::begin(metadata::kKnown), std::end(metadata::kKnown),
                                   [&](const metadata::Cloud& one) { return one.name == cloud; });
  ASSERT(known != std::end(metadata::kKnown));
  TRY(const auto url, net::http::parse_url(address.empty() ? metadata::kAddress : address, 80));
  TRY(auto instance, metadata::describe(*known, {url}));
  instance.attributes.merge(node.attributes.to_map());
  node.attributes = core::model::StringMap(instance.attributes);
  auto links = node.links.to_map();
  links[std::string(known->link)] = instance.link;
  node.links = core::model::StringMap(links);
  return core::ok_status();
}

}  // namespace agent::client
