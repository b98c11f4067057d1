// SPDX-License-Identifier: MPL-2.0
#include "cli/common/parallel_reads.h"

namespace cli {

std::vector<core::Result<std::string>> read_bodies(const Api& api, const std::vector<ReadRequest>& requests,
                                                   ReadPace pace) {
  const auto url = api.url();
  std::vector<core::Result<std::string>> out(
      requests.size(),
      url.ok() ? core::Error{core::Errc::timeout, "there was no time left to ask"} : url.error());
  if (!url.ok() || requests.empty()) return out;
  net::uv::Loop loop;
  net::http::Client client(loop);
  const auto give_up_at = loop.now() + pace.timeout;
  std::size_t next = 0, open = 0;
  const std::function<void()> send_more = [&] {
    for (; next < requests.size() && open < pace.at_once && loop.now() < give_up_at; ++next, ++open)
      client.send(url->server,
                  {.target = url->base_path + api.target(requests[next].path, requests[next].parameters),
                   .headers = api.headers(),
                   .tls = api.tls(),
                   .timeout = pace.timeout},
                  [&, at = next](const core::Result<net::http::Response>& response) {
                    if (const auto refused = response.ok() ? refusal(*response) : response.error();
                        refused.ok())
                      out[at] = response->body.text();
                    else
                      out[at] = refused.error();
                    --open;
                    send_more();
                    if (open == 0) loop.stop();
                  });
  };
  send_more();
  if (open > 0) loop.run();
  return out;
}

}  // namespace cli
