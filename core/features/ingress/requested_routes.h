// SPDX-License-Identifier: MPL-2.0
// What a job asks of the ingress, by its `ingress` blocks and by Traefik's tags.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/model/job/job.h"

namespace core::ingress {

// Where a service is reached from outside.
struct Entry {
  std::string host = {}, path = {};  // no host: a TCP port
  bool https = false;
  std::int64_t tcp_port = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Host", &Entry::host);
    visit("Path", &Entry::path);
    visit("HTTPS", &Entry::https);
    visit("TCPPort", &Entry::tcp_port);
  }
  friend auto operator<=>(const Entry&, const Entry&) = default;
};

struct RequestedRoutes {
  std::set<Entry> entries;
  std::map<std::string, bool> hosts;  // each with whether the proxies need a certificate for it
  std::set<std::int64_t> tcp_ports;
  std::vector<std::string> faults;  // tags that the ingress does not accept, each with the reason
  bool incomplete = false;          // some tags have variables, and are left out
};

enum class WithTags : bool { no, yes };
// Leaves out the tags that have variables: only the registered instances show their values.
RequestedRoutes requested_routes(const model::Job& job, WithTags tags = WithTags::yes);
void add_tag_routes(const std::string& service, const std::vector<std::string>& tags, RequestedRoutes& out);
bool asks_for_ingress(const model::Job& job);

struct ProxyPorts {
  std::int64_t http = 80, https = 443;
};
// "https://shop.example.com/api"; for a TCP port "tcp://<any node>:5432".
std::string url_of(const Entry& entry, ProxyPorts ports = {});
std::vector<std::string> urls_of(const model::Job& job, ProxyPorts ports = {});

}  // namespace core::ingress
